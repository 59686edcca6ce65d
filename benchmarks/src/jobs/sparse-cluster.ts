import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Child, compileCache } from '../child.ts'
import type { Round } from '../pair.ts'
import type { SparseJobsWork, Work } from '../subject.ts'
import { type CountingProxy, startProxy } from './counting-proxy.ts'
import { JobLedger } from './job-ledger.ts'
import { jobSubjectNamed } from './job-subjects.ts'
import { type DatabaseServer, startPostgres, startRedis } from './servers.ts'
import type { Command, Reply } from './sparse-process.ts'

/** All have the same role, except that `producer` creates the tables. */
const nodeNames = ['producer', 'node2', 'node3']
const warmUpLoad = { ms: 2_000, perSecond: 100 }
const restMs = 2_000
const idleMs = 10_000
/** Lets delayed acks and wake-ups count toward their round. */
const settleMs = 150

type Counter = keyof CountingProxy['totals'] | 'ms' | 'nodesCpuUs' | 'serverCpuUs'
/** Returns the growth of a counter during a window. */
type Usage = (counter: Counter) => number

/** Three nodes and a distant server. The server is not shared, because the polls of other queues would dominate its CPU time. */
export class SparseCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  readonly #nodes: Child<Command, Reply>[] = []
  readonly #ledger = new JobLedger()
  readonly #server: DatabaseServer
  readonly #proxy: CountingProxy
  #idle: Usage | undefined

  private constructor(server: DatabaseServer, proxy: CountingProxy) {
    this.#server = server
    this.#proxy = proxy
  }

  static async start(subject: string, isBuilt: boolean): Promise<SparseCluster> {
    const protocol = jobSubjectNamed(subject).server ?? 'postgres'
    const server = await (protocol === 'redis' ? startRedis() : startPostgres())
    const cluster = new SparseCluster(server, await startProxy(protocol, server.port))
    try {
      for (const name of nodeNames) await cluster.#startNode(subject, name, isBuilt)
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  async warmUp(work: SparseJobsWork): Promise<void> {
    await this.round({ ...work, ...warmUpLoad })
  }

  /** Measures the background rates, which later rounds subtract. */
  async measureIdle(): Promise<void> {
    // Queues may poll faster just after their last job.
    await sleep(restMs)
    this.#idle = await this.#usageDuring(() => sleep(idleMs))
  }

  /** @throws if a job is lost or handled twice */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'sparse-jobs') throw new Error(`"${work.kind}" is not a load of single jobs`)
    const perNode = Math.ceil((work.perSecond * work.ms) / 1_000 / nodeNames.length)
    const count = perNode * nodeNames.length
    const latenciesMs: number[] = []
    const used = await this.#usageDuring(async () => {
      const enqueues = this.#nodes.map((node) => {
        const ids = Array.from({ length: perNode }, () => this.#ledger.reserve(1))
        return node.request({ command: 'enqueue', work, ids }, 'done')
      })
      await Promise.all([...enqueues, sleep(work.ms + settleMs)])
      await this.#ledger.waitUntilHandled(() =>
        this.#nodes.map(async (node) => {
          const handled = await node.request({ command: 'collect' }, 'handled')
          latenciesMs.push(...handled.latenciesMs)
          return handled
        }),
      )
    })
    const idlePerMs: Usage = (counter) => (this.#idle ? this.#idle(counter) / this.#idle('ms') : 0)
    const net: Usage = (counter) => used(counter) - idlePerMs(counter) * used('ms')
    // The window outlasts the load, and the background work of that extra time does not count.
    const total: Usage = (counter) => net(counter) + idlePerMs(counter) * work.ms
    return {
      seconds: work.ms / 1_000,
      count,
      value: net('statements') / count,
      cpuUs: total('nodesCpuUs') + total('serverCpuUs'),
      latenciesMs,
      more: {
        totalStatementsPerJob: total('statements') / count,
        idleStatementsPerS: idlePerMs('statements') * 1_000,
        nodesCpuUsPerJob: total('nodesCpuUs') / count,
        serverCpuUsPerJob: total('serverCpuUs') / count,
        roundTripMs: (2 * used('heldMs')) / used('chunks'),
      },
    }
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close({ command: 'close' })))
    this.#proxy.close()
    await this.#server.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #startNode(subject: string, name: string, isBuilt: boolean): Promise<void> {
    const options = { isBuilt, env: compileCache }
    const script = 'jobs/sparse-process.ts'
    const node = new Child<Command, Reply>(`${subject} ${name}`, script, [subject], options)
    this.#nodes.push(node)
    const { port } = this.#proxy
    const settings = { name, directory: this.#directory, port, poolIdleMs: 0 }
    await node.request({ command: 'start', settings }, 'done')
  }

  async #usageDuring(action: () => Promise<void>): Promise<Usage> {
    const before = await this.#counters()
    await action()
    const after = await this.#counters()
    return (counter) => after[counter] - before[counter]
  }

  async #counters(): Promise<Record<Counter, number>> {
    const nodes = await Promise.all(
      this.#nodes.map((node) => node.request({ command: 'usage' }, 'usage')),
    )
    return {
      ...this.#proxy.totals,
      ms: performance.now(),
      nodesCpuUs: nodes.reduce((sum, { cpuUs }) => sum + cpuUs, 0),
      serverCpuUs: this.#server.cpuUs(),
    }
  }
}
