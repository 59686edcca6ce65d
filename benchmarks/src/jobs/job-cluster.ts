import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Child, compileCache } from '../child.ts'
import type { Round } from '../pair.ts'
import type { JobsWork, Work } from '../subject.ts'
import { JobLedger } from './job-ledger.ts'
import type { Command, Reply } from './job-process.ts'
import type { QueueSettings } from './job-queue.ts'
import { jobSubjectNamed } from './job-subjects.ts'
import {
  type DatabaseServer,
  type SharedPostgres,
  startPostgres,
  startPostgresWithSnapshot,
  startRedis,
} from './servers.ts'

const workerNames = ['worker1', 'worker2'] as const
const processNames = ['producer', ...workerNames] as const
type ProcessName = (typeof processNames)[number]

const jobsPerRoundMin = 100
const warmUpMs = 4_500

/** The producer, the two workers and the server of one jobs case. */
export class JobCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  readonly #processes: Readonly<Record<ProcessName, Child<Command, Reply>>>
  readonly #ledger = new JobLedger()
  #server: DatabaseServer | null = null
  /** The rate of the previous round, which sizes the next. */
  #jobsPerMs = 1
  #warmUpJobs = 0
  readonly #hasDefaultSlots: boolean | undefined
  readonly #jobsPerEnqueue: number

  private constructor(subject: string, isBuilt: boolean) {
    const { hasDefaultSlots, subscribers = 1 } = jobSubjectNamed(subject)
    this.#hasDefaultSlots = hasDefaultSlots
    this.#jobsPerEnqueue = subscribers
    const start = (name: ProcessName): Child<Command, Reply> =>
      new Child(`${subject} ${name}`, 'jobs/job-process.ts', [subject], {
        isBuilt,
        // A case idles while the others run. V8 would then discard its optimised code before some rounds only.
        flags: ['--no-memory-reducer'],
        env: compileCache,
      })
    this.#processes = {
      producer: start('producer'),
      worker1: start('worker1'),
      worker2: start('worker2'),
    }
  }

  static async start(
    subject: string,
    isBuilt: boolean,
    postgres: SharedPostgres,
  ): Promise<JobCluster> {
    const {
      server,
      subscribers,
      hasOrders,
      snapshotJobs = 0,
      retriedJobs = 0,
    } = jobSubjectNamed(subject)
    const cluster = new JobCluster(subject, isBuilt)
    try {
      cluster.#warmUpJobs = snapshotJobs + retriedJobs
      if (snapshotJobs > 0) cluster.#server = await startPostgresWithSnapshot()
      else if (server === 'redis') cluster.#server = await startRedis()
      // These are compared by CPU time, which on a shared server includes the other cases' polls and vacuums.
      else if (subscribers !== undefined || hasOrders) cluster.#server = await startPostgres()
      else if (server !== null) cluster.#server = await postgres.createDatabase()
      await cluster.#startRole('producer', 'start-producer')
      await Promise.all(workerNames.map((name) => cluster.#startRole(name, 'start-worker')))
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  /** Warms up the JIT and the connection pools, and finds the size of a round. */
  async warmUp(work: JobsWork): Promise<void> {
    const endMs = performance.now() + warmUpMs
    for (let jobs = 0; performance.now() < endMs || jobs < this.#warmUpJobs;)
      jobs += (await this.round(work)).count
  }

  /**
   * Runs as many jobs as take about `work.ms`. A fixed time for the producer would not limit the round, because
   * some producers are much faster than their workers.
   *
   * @throws if a job is lost or handled twice
   */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'jobs') throw new Error(`a job queue cannot run the workload "${work.kind}"`)
    const count = Math.max(jobsPerRoundMin, Math.round(this.#jobsPerMs * work.ms))
    const firstId = this.#ledger.reserve(count * this.#jobsPerEnqueue)
    const before = await this.#cpuUsage()
    const { startedNs, endedNs } = await this.#processes.producer.request(
      { command: 'enqueue', work, firstId, count },
      'enqueued',
    )
    const handledNs = await this.#ledger.waitUntilHandled(() =>
      workerNames.map((name) => this.#processes[name].request({ command: 'collect' }, 'handled')),
    )
    await this.#processes.producer.request({ command: 'check-result' }, 'done')
    const used = [...(await this.#cpuUsage())].map(([name, us]) => ({
      name,
      us: us - (before.get(name) ?? 0),
    }))
    const seconds = Math.max(Number(handledNs - startedNs), Number(endedNs - startedNs)) / 1e9
    this.#jobsPerMs = count / seconds / 1_000
    return {
      seconds,
      count,
      cpuUs: used.reduce((sum, { us }) => sum + us, 0),
      more: {
        enqueuedPerS: count / (Number(endedNs - startedNs) / 1e9),
        ...Object.fromEntries(used.map(({ name, us }) => [`${name}CpuUsPerJob`, us / count])),
      },
    }
  }

  /** Profiles the main threads during a round, and writes one `<prefix>-<process>.cpuprofile` for each. */
  async profile(work: Work, prefix: string): Promise<string[]> {
    const all = processNames.map((name) => ({
      child: this.#processes[name],
      file: `${prefix}-${name}.cpuprofile`,
    }))
    await Promise.all(all.map(({ child }) => child.request({ command: 'profile' }, 'done')))
    await this.round(work)
    await Promise.all(
      all.map(({ child, file }) => child.request({ command: 'save-profile', file }, 'done')),
    )
    return all.map(({ file }) => file)
  }

  async close(): Promise<void> {
    await Promise.all(processNames.map((name) => this.#processes[name].close({ command: 'close' })))
    await this.#server?.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #startRole(name: ProcessName, command: 'start-producer' | 'start-worker'): Promise<void> {
    const settings: QueueSettings = {
      name,
      directory: this.#directory,
      port: this.#server?.port ?? 0,
      database: this.#server?.database,
      hasDefaultSlots: this.#hasDefaultSlots,
    }
    await this.#processes[name].request({ command, settings }, 'done')
  }

  async #cpuUsage(): Promise<ReadonlyMap<string, number>> {
    const usage = new Map<string, number>()
    for (const name of processNames) {
      usage.set(name, (await this.#processes[name].request({ command: 'usage' }, 'usage')).cpuUs)
    }
    if (this.#server !== null) usage.set('server', this.#server.cpuUs())
    return usage
  }
}
