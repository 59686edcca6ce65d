import { setTimeout as sleep } from 'node:timers/promises'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { Deployment } from './deployment.ts'
import { type Audit, auditDiskless, type Entry, type Evidence } from './diskless-audit.ts'
import { faults } from './diskless-faults.ts'
import { readJournals } from './journal.ts'

export interface DisklessRun {
  readonly nodes: number
  readonly leaseMs: number
  /** The longest acceptable duration of `createNode`. */
  readonly joinMs: number
  readonly ipv6?: boolean
  /** Names in `faults`, injected in this order. */
  readonly faults: readonly string[]
  /** Receives the time from the end of a fault until all work has resumed. */
  onRecovered?(fault: string, recoveryMs: number): void
}

const recoveryMsMax = 90_000
const pollIntervalMs = 100

/** Injects faults into processes that keep their locks in PostgreSQL, and audits what they recorded. */
export async function runDiskless(run: DisklessRun): Promise<Audit> {
  const server = await PostgresServer.start(20 + 10 * run.nodes)
  try {
    await using deployment = new Deployment(server.directory, server.url(), run)
    // No keys, so that duplicates are visible.
    await server.pool.query(`CREATE TABLE writes (name text, token float8, position serial);
      CREATE TABLE jobs (id text);
      CREATE TABLE ticks (planned float8, position serial)`)
    const failures: string[] = []
    await injectFaults(run, deployment, server).catch((error) => failures.push(String(error)))
    await deployment.kill()
    const { counts, problems } = auditDiskless(await readEvidence(server), run.joinMs)
    return {
      counts: { processes: deployment.started, ...counts },
      problems: [...failures, ...problems],
    }
  } finally {
    await server.stop()
  }
}

async function injectFaults(run: DisklessRun, deployment: Deployment, server: PostgresServer) {
  await deployment.scaleTo(run.nodes)
  await until(() => deployment.isOneCluster(), 'no single cluster after the start')
  await awaitProgress(server, 'the start')
  for (const name of run.faults) {
    const inject = faults[name]
    if (inject === undefined) throw new Error(`unknown fault "${name}"`)
    await deployment.scaleTo(run.nodes)
    await inject({ deployment, server, outageMs: 1.5 * run.leaseMs })
    const endMs = performance.now()
    await until(() => deployment.isOneCluster(), `no single cluster after ${name}`)
    await awaitProgress(server, name)
    run.onRecovered?.(name, Math.round(performance.now() - endMs))
  }
  // Covers the ticks that fell due during the last recovery.
  await awaitProgress(server, 'the last recovery')
  await Promise.all(deployment.replicas.map((replica) => replica.ask({ order: 'stop' })))
  const isEmpty = async () =>
    (await server.pool.query('SELECT FROM nodosum.messages')).rowCount === 0
  await until(isEmpty, 'jobs remain in the queue')
}

async function until(condition: () => Promise<boolean>, problem: string): Promise<void> {
  const endMs = performance.now() + recoveryMsMax
  while (!(await condition())) {
    if (performance.now() > endMs) throw new Error(problem)
    await sleep(pollIntervalMs)
  }
}

/** Waits until the lock, the singleton and the register are in use again, and the schedule has caught up. */
async function awaitProgress({ pool }: PostgresServer, after: string): Promise<void> {
  const read = async (): Promise<Record<string, number>> => {
    const { rows } = await pool.query(`SELECT (SELECT max(position) FROM writes) AS lock,
      (SELECT max(planned) FROM ticks) AS schedule,
      (SELECT version::float8 FROM nodosum.registers WHERE name LIKE '%settings') AS register,
      (SELECT date_part('epoch', expires) FROM nodosum.locks WHERE name = 'singleton/leader') AS singleton`)
    return rows[0]
  }
  const startMs = Date.now()
  let stalled = Object.entries({ ...(await read()), schedule: startMs })
  while (stalled.length > 0) {
    if (Date.now() - startMs > recoveryMsMax) {
      throw new Error(`no progress after ${after}: ${stalled.map(([name]) => name).join(', ')}`)
    }
    await sleep(pollIntervalMs)
    const latest = await read()
    stalled = stalled.filter(([name, before]) => (latest[name] ?? 0) <= before)
  }
}

async function readEvidence({ pool, directory }: PostgresServer): Promise<Evidence> {
  const entries = readJournals<Entry>(directory)
  const writes = await pool.query('SELECT name, token FROM writes ORDER BY position')
  const ticks = await pool.query('SELECT planned FROM ticks ORDER BY position')
  const jobs = (await pool.query('SELECT id FROM jobs')).rows.map(({ id }) => id)
  return { entries, jobs, writes: writes.rows, ticks: ticks.rows.map(({ planned }) => planned) }
}
