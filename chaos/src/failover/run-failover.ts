import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { generateSecret } from 'nodosum'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { nowMs, readJournals } from '../diskless/journal.ts'
import { compileCache, ProcessHarness } from '../process-harness.ts'
import { makeSwitchedNetwork } from '../switched-network.ts'
import {
  auditFailover,
  type Entry,
  type FailoverAudit,
  missingJobs,
  resumeTimes,
} from './failover-audit.ts'
import {
  connectionsFor,
  type FaultName,
  faults,
  firstNodeHost,
  primaryHost,
} from './failover-faults.ts'
import type { FailoverOrder } from './failover-process.ts'

export interface FailoverRun {
  readonly fault: FaultName
  readonly nodes: number
  /** At least 20 s, so that every lock expires in its first half. */
  readonly outageMs: number
  /** Of the nodes, which write to stderr. */
  readonly logLevel: string
}

/** Longer than the 30 s of a job's lease. */
export const defaultOutageMs = 33_000

const program = join(import.meta.dirname, 'failover-process.ts')
/** Well above `resumeMsMax`, so that a failed run tells a slow recovery from none. */
const waitMsMax = 150_000
const pollIntervalMs = 500
let runs = 0

/** Takes the database away from processes in production form, gives it back, and audits their journals. */
export async function runFailover(run: FailoverRun): Promise<FailoverAudit> {
  await using cleanup = new AsyncDisposableStack()
  const nodeHosts = Array.from({ length: run.nodes }, (_, index) => firstNodeHost + index)
  const network = makeSwitchedNetwork(`nf${process.pid}-${runs++}-`, firstNodeHost + run.nodes)
  cleanup.defer(() => network.remove())
  const enter = network.enter(primaryHost)
  const primary = await PostgresServer.start(connectionsFor(run.nodes), { enter })
  cleanup.defer(() => primary.stop())
  const outage = await faults[run.fault]({ network, nodeHosts, primary, cleanup })

  const env = {
    DATABASE_URL: primary.url({ host: network.addressOf(primaryHost) }),
    NODOSUM_SECRET: generateSecret(),
    NODOSUM_LOG_LEVEL: run.logLevel,
    ...compileCache,
  }
  const launchedMs = nowMs()
  const harness = cleanup.use(new ProcessHarness<FailoverOrder>(program, primary.directory))
  for (const host of nodeHosts) {
    harness.spawn(`host${host}`, [primary.directory], { wrapper: network.enter(host), env })
  }
  await harness.ready()
  const pids = harness.all.map(({ pid }) => pid)
  const read = (): Entry[] => readJournals(primary.directory)
  const worksSince = (sinceMs: number): Promise<boolean> =>
    until(() => Object.values(resumeTimes(read(), pids, sinceMs)).every(Number.isFinite))
  if (!(await worksSince(launchedMs))) throw new Error('the cluster did not work before the fault')

  await outage.begin()
  const startMs = nowMs()
  await sleep(run.outageMs)
  await outage.prepareEnd?.()
  const endMs = nowMs()
  await outage.end()

  // The audit reports what these waits did not see.
  await worksSince(endMs)
  // This rejects if a process has crashed.
  await harness.askAll({ order: 'stop' })
  let entries: Entry[] = []
  await until(() => {
    entries = read()
    return missingJobs(entries).length === 0
  })
  return auditFailover({ entries, pids, outage: { startMs, endMs } })
}

/** Resolves with false if the condition does not hold in time. */
async function until(condition: () => boolean): Promise<boolean> {
  for (const endMs = nowMs() + waitMsMax; nowMs() < endMs; await sleep(pollIntervalMs)) {
    if (condition()) return true
  }
  return false
}
