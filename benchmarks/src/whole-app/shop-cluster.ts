/** One subject's servers and processes, and what they have used so far. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { Ledger } from '../../../apps/cli/src/load-test/shop/ledger.ts'
import type { Counts } from '../../../apps/cli/src/load-test/shop/order.ts'
import { ShopProcess } from '../../../apps/cli/src/load-test/shop/shop-process.ts'
import { workspace } from '../../../chaos/src/releases.ts'
import { startBroker } from '../../peers/broker.ts'
import { compileCache } from '../child.ts'
import { postgresUrl } from '../jobs/job-queue.ts'
import { startPostgres, startRedis } from '../jobs/servers.ts'
import { cpuUsOf, endedChildrenUsOf, wakeUpsOf } from '../process-usage.ts'
import type { Turn } from '../rounds.ts'
import { connectInTurns } from '../running-cluster.ts'
import type { WholeAppCase } from './cases.ts'
import type { Setup } from './shop-process.ts'
import { statementsByKind } from './statements.ts'

/** Totals, read without waking a process of the shop. */
export interface Usage {
  readonly ms: number
  /** Of the processes and the servers. */
  readonly cpuMs: number
  readonly serverCpuMs: number
  readonly wakeUps: number
  readonly statements: Readonly<Record<string, number>>
}

interface Parts {
  readonly pool: pg.Pool
  readonly ledger: Ledger
  readonly servers: readonly { cpuUs(): number }[]
  readonly setup: Setup
}

const schema = 'nodosum'

/** Longer than a drain with the default deadline, and the closing after it. */
const stopTimeoutMs = 60_000

export class ShopCluster {
  /** The processes that get orders, oldest first. */
  readonly serving: ShopProcess<Setup>[] = []
  readonly pool: pg.Pool
  readonly ledger: Ledger
  readonly #running = new Set<ShopProcess<Setup>>()
  readonly #turn: Turn<WholeAppCase>
  readonly #parts: Parts

  private constructor(turn: Turn<WholeAppCase>, parts: Parts) {
    this.#turn = turn
    this.#parts = parts
    this.pool = parts.pool
    this.ledger = parts.ledger
  }

  /** Starts only the servers. `cleanUp` ends them, and all processes that start later. */
  static async create(
    turn: Turn<WholeAppCase>,
    cleanUp: AsyncDisposableStack,
  ): Promise<ShopCluster> {
    const own = <Server extends { stop(): unknown }>(server: Server): Server =>
      cleanUp.adopt(server, async () => void (await server.stop()))
    const settings = ['max_connections=900', 'shared_preload_libraries=pg_stat_statements']
    const postgres = own(await startPostgres(settings))
    const servers: { cpuUs(): number }[] = [postgres]
    let brokers: Setup['brokers']
    if (turn.subject === 'brokers') {
      const redis = own(await startRedis())
      const argumentsFor = (port: number) => ['--addr', '127.0.0.1', '--port', String(port)]
      const nats = own(await startBroker('nats-server', argumentsFor))
      servers.push(redis, { cpuUs: () => cpuUsOf(Number(nats.pid)) })
      brokers = { redis: redis.port, nats: nats.port }
    }
    const databaseUrl = postgresUrl(postgres.port)
    // A new connection in the middle of a phase would count as the server's work.
    const pool = new pg.Pool({ connectionString: databaseUrl, max: 1, idleTimeoutMillis: 0 })
    cleanUp.defer(() => pool.end())
    await pool
      .on('error', () => undefined)
      .query(`CREATE EXTENSION pg_stat_statements; CREATE SCHEMA ${schema}`)
    const ledger = new Ledger(pool, schema)
    await ledger.createTables()
    const secret = randomBytes(32).toString('base64')
    const setup = { databaseUrl, brokers, schema, secret, hubs: turn.subject === 'hubs' }
    const cluster = new ShopCluster(turn, { pool, ledger, servers, setup })
    cleanUp.defer(async () => {
      await Promise.all(cluster.#running.values().map((one) => one.stop('SIGKILL')))
    })
    return cluster
  }

  /** Resolves when every process knows all others. */
  async start(): Promise<void> {
    const { processes } = this.#turn.traffic
    await this.#add()
    await connectInTurns(Array.from({ length: processes - 1 }, Object), () => this.#add())
    await Promise.all(this.serving.map((one) => one.meet(processes)))
  }

  /** Starts a process, and then stops the oldest as a deploy does. Resolves to the seconds from SIGTERM to its exit. */
  async replaceOldest(): Promise<number> {
    await this.#add()
    const old = this.serving.shift() as ShopProcess<Setup>
    await old.finishOrders()
    const startMs = performance.now()
    await Promise.race([old.stop('SIGTERM'), sleep(stopTimeoutMs, null, { ref: false })])
    if (old.isRunning) throw new Error(`a process still ran ${stopTimeoutMs} ms after SIGTERM`)
    this.#running.delete(old)
    return (performance.now() - startMs) / 1_000
  }

  async usage(): Promise<Usage> {
    const statements = await statementsByKind(this.pool)
    if (this.#running.values().some((one) => !one.isRunning)) throw new Error('a process crashed')
    const total = (read: (pid: number) => number): number =>
      this.#running.values().reduce((sum, { pid }) => sum + read(pid), 0)
    const serverUs = this.#parts.servers.reduce((sum, server) => sum + server.cpuUs(), 0)
    return {
      ms: performance.now(),
      cpuMs: (total(cpuUsOf) + endedChildrenUsOf(process.pid) + serverUs) / 1_000,
      serverCpuMs: serverUs / 1_000,
      wakeUps: total(wakeUpsOf),
      statements,
    }
  }

  /** Makes every process work, so it belongs between two phases. */
  async counts(): Promise<Counts> {
    const all = await Promise.all(this.serving.map((one) => one.counts()))
    const messages: Record<string, number> = {}
    for (const [kind, count] of all.flatMap((one) => Object.entries(one.messages)))
      messages[kind] = (messages[kind] ?? 0) + count
    return { messages, suspicions: all.reduce((sum, one) => sum + one.suspicions, 0) }
  }

  async #add(): Promise<void> {
    const { isBuilt, release = workspace } = this.#turn
    const one = new ShopProcess<Setup>(join(import.meta.dirname, 'shop-process.ts'), {
      execArgv: isBuilt ? [] : ['-C', 'nodosum-source'],
      env: { ...process.env, ...compileCache, SHOP_CHECKOUT: release },
    })
    this.#running.add(one)
    await one.open(this.#parts.setup)
    this.serving.push(one)
  }
}
