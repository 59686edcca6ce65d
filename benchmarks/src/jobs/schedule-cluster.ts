import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { Child, compileCache } from '../child.ts'
import type { Round } from '../pair.ts'
import { canReadUsage } from '../process-usage.ts'
import type { SchedulesWork, Work } from '../subject.ts'
import { JobLedger } from './job-ledger.ts'
import type { Command, Reply } from './schedule-process.ts'
import { type DatabaseServer, queryRow, startPostgres } from './servers.ts'

/** The key of the schedule whose id is `n`. */
const keySql = `'digests/send/' || n`

/** The nodes of one schedules case, and a PostgreSQL server that nothing else uses. */
export class ScheduleCluster {
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
  readonly #nodes: Child<Command, Reply>[] = []
  readonly #server: DatabaseServer

  private constructor(server: DatabaseServer) {
    this.#server = server
  }

  static async start(work: SchedulesWork, isBuilt: boolean): Promise<ScheduleCluster> {
    if (work.measure === 'cpu' && !canReadUsage)
      throw new Error('it reads /proc, which only Linux has')
    const isStored = work.measure !== 'statements'
    const settings = isStored ? [] : ['shared_preload_libraries=pg_stat_statements']
    const cluster = new ScheduleCluster(await startPostgres(settings))
    try {
      await cluster.#startNode('producer', work, isBuilt)
      if (isStored) {
        await cluster.#startNode('worker', work, isBuilt)
        await cluster.#copyFirstSchedule(work.count)
      } else await queryRow(cluster.#server.port, 'CREATE EXTENSION pg_stat_statements')
      return cluster
    } catch (error) {
      await cluster.close()
      throw error
    }
  }

  /** @throws if a tick is lost or handled twice */
  async round(work: Work): Promise<Round> {
    if (work.kind !== 'schedules')
      throw new Error(`schedules cannot run the workload "${work.kind}"`)
    if (work.measure === 'due') return this.#runTicks(Math.ceil(work.count / 10), work.ms)
    const read = async (): Promise<number> =>
      work.measure === 'cpu' ? this.#server.cpuUs() : this.#countStatements()
    const before = await read()
    const startMs = performance.now()
    await sleep(work.ms)
    const used = (await read()) - before
    const seconds = (performance.now() - startMs) / 1_000
    // A node that has crashed would cost the database nothing, so each must still respond.
    await this.#waitUntilHandled(new JobLedger())
    const value = work.measure === 'cpu' ? (100 * used) / 1e6 / seconds : used / seconds
    return { value, seconds, count: work.count, cpuUs: work.measure === 'cpu' ? used : 0, more: {} }
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close({ command: 'close' })))
    await this.#server.stop()
    rmSync(this.#directory, { recursive: true, force: true })
  }

  async #startNode(name: string, work: SchedulesWork, isBuilt: boolean): Promise<void> {
    const node = new Child<Command, Reply>(name, 'jobs/schedule-process.ts', [], {
      isBuilt,
      env: compileCache,
    })
    this.#nodes.push(node)
    const settings = { name, directory: this.#directory, port: this.#server.port }
    await node.request({ command: 'start', settings, work }, 'done')
  }

  async #copyFirstSchedule(count: number): Promise<void> {
    const { port } = this.#server
    const row = await queryRow(port, 'SELECT * FROM nodosum.schedules')
    if (row === undefined) throw new Error('the store has no schedule to copy')
    const columns = Object.keys(row).filter((name) => name !== 'key')
    await queryRow(
      port,
      `INSERT INTO nodosum.schedules (key, ${columns})
        SELECT ${keySql}, ${columns} FROM nodosum.schedules, generate_series(1, ${count - 1}) AS n`,
    )
    // Otherwise the server would do this work while it should be idle.
    await queryRow(port, 'VACUUM ANALYZE nodosum.schedules')
    await queryRow(port, 'CHECKPOINT')
  }

  /** Brings the next tick of `count` schedules forward, and measures from that tick until the last handler starts. */
  async #runTicks(count: number, leadMs: number): Promise<Round> {
    const ledger = new JobLedger()
    ledger.reserve(count)
    const dueMs = Date.now() + leadMs
    const dueNs = process.hrtime.bigint() + BigInt(leadMs * 1e6)
    await queryRow(
      this.#server.port,
      `UPDATE nodosum.schedules SET tick_ms = ${dueMs}, due_ms = ${dueMs}
        FROM generate_series(0, ${count - 1}) AS n WHERE key = ${keySql}`,
    )
    const beforeUs = this.#server.cpuUs()
    const seconds = Number((await this.#waitUntilHandled(ledger)) - dueNs) / 1e9
    return { value: seconds, seconds, count, cpuUs: this.#server.cpuUs() - beforeUs, more: {} }
  }

  #waitUntilHandled(ledger: JobLedger): Promise<bigint> {
    return ledger.waitUntilHandled(() =>
      this.#nodes.map((node) => node.request({ command: 'collect' }, 'handled')),
    )
  }

  async #countStatements(): Promise<number> {
    const sql = `SELECT sum(calls) FROM pg_stat_statements WHERE query NOT LIKE '%pg_stat_statements%'`
    return Number((await queryRow(this.#server.port, sql))?.sum)
  }
}
