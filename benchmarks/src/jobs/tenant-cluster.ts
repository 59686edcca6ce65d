import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Child, compileCache } from '../child.ts'
import type { Round } from '../pair.ts'
import type { TenantsWork, Work } from '../subject.ts'
import { lostAfterMs } from './job-ledger.ts'
import { type DatabaseServer, startPostgres } from './servers.ts'
import { largeTenant, TenantLedger, tenancy } from './tenant-ledger.ts'
import type { Command, Reply } from './tenant-process.ts'

const pollMs = 100
/** Lets every worker learn that the queue has been resumed. */
const resumeMs = 300
const idealPerS = (tenancy.limit * 1_000) / tenancy.jobMs

/** A producer, the workers, and a PostgreSQL server that nothing else uses. */
export class TenantCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  /** The first is the producer. */
  readonly #nodes: Child<Command, Reply>[] = []
  readonly #ledger = new TenantLedger()
  readonly #server: DatabaseServer

  private constructor(server: DatabaseServer) {
    this.#server = server
  }

  static async start(isBuilt: boolean): Promise<TenantCluster> {
    const cluster = new TenantCluster(await startPostgres())
    try {
      await cluster.#startNode('producer', isBuilt)
      const workers = Array.from({ length: tenancy.workers }, (_, at) => `worker${at + 1}`)
      await Promise.all(workers.map((name) => cluster.#startNode(name, isBuilt)))
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  /**
   * The queue is paused between rounds, so that its backlog takes no CPU time from the other case.
   *
   * @throws if a job is lost or handled twice, or if a tenant exceeds its limit
   */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'tenants') throw new Error(`"${work.kind}" is not a load of tenants`)
    const { large } = this.#ledger
    await this.#tell({ command: 'resume' })
    const count = work.backlog - large.pending
    await this.#tell({ command: 'enqueue-large', firstId: large.reserve(count), count })
    await sleep(resumeMs)
    const round = await ('ms' in work ? this.#runLarge(work.ms) : this.#runSmall(work))
    await this.#tell({ command: 'pause' })
    await this.#until('the store has exactly the jobs that have not run', async () => {
      const { waiting, running } = await this.#producer.request({ command: 'count' }, 'counted')
      return running === 0 && waiting === large.pending
    })
    this.#ledger.assertLimits()
    return round
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close({ command: 'close' })))
    await this.#server.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  get #producer(): Child<Command, Reply> {
    return this.#nodes[0] as Child<Command, Reply>
  }

  async #runLarge(ms: number): Promise<Round> {
    const fromNs = process.hrtime.bigint()
    await sleep(ms)
    const toNs = process.hrtime.bigint()
    await this.#collect()
    const count = this.#ledger.spans.filter(({ endNs }) => endNs > fromNs && endNs <= toNs).length
    const seconds = Number(toNs - fromNs) / 1e9
    const jobsPerS = count / seconds
    return { value: jobsPerS / idealPerS, seconds, count, cpuUs: 0, more: { jobsPerS } }
  }

  async #runSmall({ tenants }: Extract<TenantsWork, { tenants: number }>): Promise<Round> {
    const { small, spans } = this.#ledger
    const count = tenants * tenancy.jobsPerTenant
    const fromNs = process.hrtime.bigint()
    await this.#tell({ command: 'enqueue-small', firstId: small.reserve(count), count })
    await this.#until("the small tenants' jobs have run", async () => small.pending === 0)
    const own = spans.filter(({ tenant, endNs }) => tenant !== largeTenant && endNs > fromNs)
    const seconds = Math.max(...own.map(({ endNs }) => Number(endNs - fromNs))) / 1e9
    return { value: seconds, seconds, count, cpuUs: 0, more: {} }
  }

  /** Waits for as long as the small tenants make progress. */
  async #until(what: string, holds: () => Promise<boolean>): Promise<void> {
    const { large, small } = this.#ledger
    let progressMs = performance.now()
    for (;;) {
      const { pending } = small
      await this.#collect()
      if (await holds()) return
      if (small.pending < pending) progressMs = performance.now()
      if (performance.now() - progressMs > lostAfterMs) {
        const left = `${large.pending} of the large tenant and ${small.pending} of the small ones`
        throw new Error(`Timed out waiting until ${what}. Jobs that have not run: ${left}`)
      }
      await sleep(pollMs)
    }
  }

  async #collect(): Promise<void> {
    const workers = this.#nodes.slice(1)
    const replies = workers.map((worker) => worker.request({ command: 'collect' }, 'spans'))
    for (const { spans } of await Promise.all(replies)) this.#ledger.record(spans)
  }

  async #tell(command: Command): Promise<void> {
    await this.#producer.request(command, 'done')
  }

  async #startNode(name: string, isBuilt: boolean): Promise<void> {
    const options = { isBuilt, env: compileCache }
    const node = new Child<Command, Reply>(name, 'jobs/tenant-process.ts', [], options)
    this.#nodes.push(node)
    const settings = { name, directory: this.#directory, port: this.#server.port, poolIdleMs: 0 }
    await node.request({ command: 'start', settings }, 'done')
  }
}
