import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Child, compileCache } from '../child.ts'
import { tlsOptionsOf } from '../credentials.ts'
import { type DatabaseServer, startRedisWithTls } from '../jobs/servers.ts'
import type { Round } from '../pair.ts'
import type { WebWork, Work } from '../subject.ts'
import {
  commandAll,
  measureSubscriptions,
  preparePublish,
  prepareRateLimit,
  prepareSocketIo,
  type RunRound,
  type WebProcess,
} from './workloads.ts'

/** The servers of one `--redis` case, with their Redis server and their Socket.IO clients, if any. */
export class WebCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  readonly #subject: string
  readonly #isBuilt: boolean
  readonly #processes = new Map<string, WebProcess>()
  readonly #servers: readonly WebProcess[]
  #redis: DatabaseServer | null = null
  #prepared: { readonly load: WebWork['load']; readonly run: RunRound } | null = null

  private constructor(subject: string, isBuilt: boolean, servers: number) {
    this.#subject = subject
    this.#isBuilt = isBuilt
    this.#servers = Array.from({ length: servers }, (_, at) => this.#spawn(`server${at + 1}`))
  }

  static async start(subject: string, isBuilt: boolean, servers = 3): Promise<WebCluster> {
    const cluster = new WebCluster(subject, isBuilt, servers)
    try {
      await cluster.#connect()
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  /** Measures the memory of subscriptions in new processes, which have no tables left from an earlier round. */
  static async subscriptionsRound(count: number, isBuilt: boolean): Promise<Round> {
    const cluster = await WebCluster.start('nodosum', isBuilt, 2)
    try {
      const [publisher, subscriber] = cluster.#servers as [WebProcess, WebProcess]
      const { retainedMiB, residentMiB } = await measureSubscriptions(publisher, subscriber, count)
      return { value: retainedMiB, count, seconds: 0, cpuUs: 0, more: { residentMiB } }
    } finally {
      await cluster.close()
    }
  }

  /** @throws at a gap, at a lost, repeated or reordered event, and at a wrong count */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'web') throw new Error(`web servers cannot run the workload "${work.kind}"`)
    const { load, ms } = work
    if (this.#prepared?.load !== load) this.#prepared = { load, run: await this.#prepare(load) }
    const before = await this.#cpuUsage()
    const { count, seconds } = await this.#prepared.run(ms)
    const used = [...(await this.#cpuUsage())].map(([name, us]) => ({
      name,
      us: us - (before.get(name) ?? 0),
    }))
    return {
      seconds,
      count,
      cpuUs: used.reduce((sum, { us }) => sum + us, 0),
      more: Object.fromEntries(used.map(({ name, us }) => [`${name}CpuUs`, us / count])),
    }
  }

  /** Profiles the main threads during a round, and writes one `<prefix>-<process>.cpuprofile` for each. */
  async profile(work: Work, prefix: string): Promise<string[]> {
    await commandAll([...this.#processes.values()], { command: 'profile' })
    await this.round(work)
    return Promise.all(
      [...this.#processes].map(async ([name, child]) => {
        const file = `${prefix}-${name}.cpuprofile`
        await child.request({ command: 'save-profile', file }, 'done')
        return file
      }),
    )
  }

  async close(): Promise<void> {
    await Promise.all([...this.#processes.values()].map((one) => one.close({ command: 'close' })))
    await this.#redis?.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #spawn(name: string): WebProcess {
    const subject = this.#subject
    const options = { isBuilt: this.#isBuilt, env: compileCache }
    const child: WebProcess = new Child(
      `${subject} ${name}`,
      'redis/web-process.ts',
      [subject],
      options,
    )
    this.#processes.set(name, child)
    return child
  }

  async #connect(): Promise<void> {
    const directory = this.#directory
    if (this.#subject !== 'nodosum')
      this.#redis = await startRedisWithTls(await tlsOptionsOf(directory, 'broker'))
    const port = this.#redis?.port ?? 0
    await Promise.all(
      [...this.#processes].map(([name, child]) =>
        child.request({ command: 'open', settings: { name, directory, port } }, 'done'),
      ),
    )
    await commandAll(this.#servers, { command: 'await-servers', count: this.#servers.length })
  }

  #prepare(load: WebWork['load']): Promise<RunRound> {
    if (load === 'socket-io') return prepareSocketIo(this.#servers, this.#spawn('clients'))
    if (load === 'rate-limit') return prepareRateLimit(this.#servers)
    return preparePublish(this.#servers, load === 'publish-bytes')
  }

  async #cpuUsage(): Promise<ReadonlyMap<string, number>> {
    const usage = new Map<string, number>()
    for (const [name, child] of this.#processes) {
      usage.set(name, (await child.request({ command: 'usage' }, 'usage')).cpuUs)
    }
    if (this.#redis !== null) usage.set('redis', this.#redis.cpuUs())
    return usage
  }
}
