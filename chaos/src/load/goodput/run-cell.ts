import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeOptions } from 'nodosum'
import type { Child } from '../../child.ts'
import { ViewJournals, writeAction } from '../../cluster/view-journal.ts'
import { ViewTimeline } from '../../cluster/view-timeline.ts'
import { type CpuQuota, limitCpu, type Throttle } from '../../cpu-quota.ts'
import { compileCache, loopbackEndpoints, ProcessHarness } from '../../process-harness.ts'
import { type Step, type StepResult, timeoutMs } from './caller.ts'
import type { Cell } from './cells.ts'
import type { GoodputOrder, GoodputSettings, NodeStats } from './goodput-process.ts'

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
  await using harness = new ProcessHarness<GoodputOrder>(program)
  const { directory } = harness
  const quotas: CpuQuota[] = []
  try {
    const { caller, servers } = await startCluster(cell, run, harness)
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
    const before = await sumStats(harness)
    const offer = { order: 'offer', capacityPerSecond, steps: run.steps } as const
    const steps = (await caller.ask(offer)) as StepResult[]
    // The caller does not wait for the handlers of unconfirmed messages.
    if (cell.call === 'message') await sleep(timeoutMs)
    for (const quota of quotas) quota.release()
    const after = await sumStats(harness)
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

async function startCluster(
  cell: Cell,
  { transport }: CellRun,
  harness: ProcessHarness<GoodputOrder>,
): Promise<{ caller: Process; servers: Process[] }> {
  const { directory } = harness
  const nodes = await loopbackEndpoints(cell.servers + 1)
  const ids = nodes.map(({ nodeId }) => nodeId)
  await harness.provision(nodes)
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
    harness.spawn(node.nodeId, [settings], { env: compileCache })
  }
  await harness.ready()
  const [caller, ...servers] = harness.all
  if (caller === undefined) throw new Error(`${cell.name} has no caller`)
  return { caller, servers }
}

async function sumStats(harness: ProcessHarness<GoodputOrder>): Promise<NodeStats> {
  const all = (await harness.askAll({ order: 'stats' })) as NodeStats[]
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
