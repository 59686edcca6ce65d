import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeOptions } from 'nodosum'
import { freePorts } from '../../../../tools/test-support/src/free-ports.ts'
import { Child } from '../../child.ts'
import { ViewJournals, writeAction } from '../../cluster/view-journal.ts'
import { ViewTimeline } from '../../cluster/view-timeline.ts'
import { type CpuQuota, limitCpu, type Throttle } from '../../cpu-quota.ts'
import { issueCredentials } from '../../issue-credentials.ts'
import type { Cell } from './cells.ts'
import {
  type GoodputOrder,
  type GoodputSettings,
  type NodeStats,
  type Step,
  type StepResult,
  timeoutMs,
} from './goodput-orders.ts'

export interface CellRun {
  readonly steps: readonly Step[]
  readonly warmUpRequests: number
  readonly capacityForMs: number
  readonly capacityRoundsMax: number
  readonly transport: NodeOptions['transport']
  readonly throttle: Throttle
}

/** Measurements of a cell. The counts of `NodeStats` are sums over all nodes, during the steps. */
export interface CellResult extends NodeStats {
  readonly cell: Cell
  readonly throttle: Throttle | null
  /** Calls of the main method per second, for all servers together. */
  readonly capacityPerSecond: number
  readonly steps: readonly StepResult[]
  /** Counted once for each node that declared another one failed. */
  readonly falseDeaths: number
}

type Process = Child<GoodputOrder>

const program = join(import.meta.dirname, 'goodput-process.ts')
const host = '127.0.0.1'
/** The matrix starts a hundred processes from source. Tests use the same cache. */
const env = { NODE_COMPILE_CACHE: join(import.meta.dirname, '../../../../.nodosum/compile-cache') }

/**
 * Starts a caller and the servers of a cell, measures their capacity, and runs the steps.
 *
 * @param whenWarm awaited before the first measurement
 */
export async function runCell(
  cell: Cell,
  run: CellRun,
  whenWarm: () => Promise<void>,
): Promise<CellResult> {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-goodput-'))
  const processes: Process[] = []
  const quotas: CpuQuota[] = []
  try {
    const { caller, servers } = await startCluster(cell, run, directory, processes)
    // Compiling under a quota would take most of the run.
    await caller.ask({ order: 'warm-up', requests: run.warmUpRequests })
    await whenWarm()
    for (const { pid } of servers) {
      if (cell.quota !== undefined) quotas.push(limitCpu(pid, cell.quota, run.throttle))
    }
    const [first = 0, ...others] = await measureCapacity(caller, run)
    const factor = cell.slowdown ?? 1
    await servers[0]?.ask({ order: 'slow-down', factor })
    const capacityPerSecond = others.reduce((sum, rate) => sum + rate, first / factor)
    if (capacityPerSecond === 0) throw new Error(`${cell.name}: no server answered a request`)
    const before = await sumStats(processes)
    const offer = { order: 'offer', capacityPerSecond, steps: run.steps } as const
    const steps = (await caller.ask(offer)) as StepResult[]
    // The caller does not wait for the handlers of unconfirmed messages.
    if (cell.call === 'message') await sleep(timeoutMs)
    for (const quota of quotas) quota.release()
    const after = await sumStats(processes)
    return {
      cell,
      throttle: quotas[0]?.throttle ?? null,
      capacityPerSecond: Math.round(capacityPerSecond * 10) / 10,
      steps,
      falseDeaths: new ViewTimeline(new ViewJournals(directory).read()).deaths.length,
      ...mapStats((name) => after[name] - before[name]),
    }
  } finally {
    for (const quota of quotas) quota.release()
    await Promise.all(processes.map((each) => each.kill()))
    rmSync(directory, { recursive: true, force: true })
  }
}

/** Returns each server's rate. Repeats while the total rises, as it does while code is being optimized. */
async function measureCapacity(caller: Process, run: CellRun): Promise<number[]> {
  const order = { order: 'measure-capacity', forMs: run.capacityForMs } as const
  const total = (rates: readonly number[]): number => rates.reduce((sum, rate) => sum + rate, 0)
  let best: number[] = []
  for (let round = 0; round < run.capacityRoundsMax; round++) {
    const rates = (await caller.ask(order)) as number[]
    const hasSettled = total(rates) < 1.1 * total(best)
    if (total(rates) > total(best)) best = rates
    if (hasSettled) break
  }
  return best
}

/** @param started receives each process as it is spawned, so that a failed start leaks none */
async function startCluster(
  cell: Cell,
  { transport }: CellRun,
  directory: string,
  started: Process[],
): Promise<{ caller: Process; servers: Process[] }> {
  const ports = await freePorts(cell.servers + 1)
  const nodes = ports.map((port, at) => ({ nodeId: `n${at}`, host, port }))
  const ids = nodes.map(({ nodeId }) => nodeId)
  await issueCredentials(directory, ids)
  writeFileSync(join(directory, 'seeds'), ports.map((port) => `${host}:${port}\n`).join(''))
  writeAction(directory, { kind: 'start', nodes: ids })
  for (const [at, node] of nodes.entries()) {
    const settings: GoodputSettings = {
      nodes: [node],
      directory,
      expect: nodes.length,
      joinTimeoutMs: 60_000,
      cell,
      role: at === 0 ? 'caller' : 'server',
      servers: ids.slice(1),
      transport,
    }
    started.push(new Child(program, [JSON.stringify(settings)], { env }))
  }
  await Promise.all(started.map(({ ready }) => ready))
  const [caller, ...servers] = started
  if (caller === undefined) throw new Error(`${cell.name} has no caller`)
  return { caller, servers }
}

async function sumStats(processes: readonly Process[]): Promise<NodeStats> {
  const all = (await Promise.all(
    processes.map((one) => one.ask({ order: 'stats' })),
  )) as NodeStats[]
  return mapStats((name) => all.reduce((sum, stats) => sum + stats[name], 0))
}

function mapStats(count: (name: keyof NodeStats) => number): NodeStats {
  return {
    finishedInTime: count('finishedInTime'),
    startedLate: count('startedLate'),
    finishedLate: count('finishedLate'),
    stalledConnections: count('stalledConnections'),
  }
}
