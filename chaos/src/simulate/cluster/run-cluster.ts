import { seededRandom } from '@nodosum/kernel'
import type { Violation } from './run-log.ts'
import { SimulatedCluster } from './simulated-cluster.ts'

/** Range of node counts that a seed picks from by default. */
export const nodesMin = 3
export const nodesMax = 5

/** A scenario that runs complete nodes. */
export interface ClusterScenario {
  readonly name: string
  readonly summary: string
  /** Replaces the number that the seed picks. */
  readonly nodes?: number | undefined
  workload(cluster: SimulatedCluster): ClusterWorkload
}

export interface ClusterWorkload {
  /** Starts the cluster, makes calls, injects faults, and reports violations to the cluster's log. */
  run(): Promise<void>
  /** Counts to report beside those of the log. */
  metrics?(): Record<string, number>
  /** Called after the cluster has closed. */
  close?(): void
}

export interface ClusterResult {
  readonly scenario: string
  readonly nodes: number
  readonly seed: number
  readonly outcome: 'ok' | 'violation' | 'crash'
  readonly virtualMs: number
  readonly wallMs: number
  readonly metrics: Readonly<Record<string, number>>
  readonly violations: readonly Violation[]
  /** Hash of every packet and every recorded event. */
  readonly traceHash: string
}

/** Runs one scenario with one seed; the same seed and number of nodes give the same run. */
export async function runCluster(
  scenario: ClusterScenario,
  seed: number,
  options: { readonly nodes?: number | null } = {},
): Promise<ClusterResult> {
  const startedMs = performance.now()
  const fullSeed = `${scenario.name} ${seed}`
  const nodes =
    options.nodes ??
    scenario.nodes ??
    seededRandom(fullSeed).stream('nodes').integer(nodesMin, nodesMax)
  const ids = Array.from({ length: nodes }, (_, index) => `n${index + 1}`)
  const cluster = new SimulatedCluster(fullSeed, ids)
  const { log } = cluster
  const workload = scenario.workload(cluster)
  const rejected = (error: unknown): void => log.threw(error, 'unhandled: ')
  process.on('unhandledRejection', rejected)
  let isCrash = false
  try {
    await workload.run()
  } catch (error) {
    isCrash = true
    log.threw(error)
  }
  const virtualMs = Math.round(cluster.nowMs())
  await cluster[Symbol.asyncDispose]().finally(() => workload.close?.())
  process.off('unhandledRejection', rejected)
  return {
    scenario: scenario.name,
    nodes,
    seed,
    outcome: isCrash ? 'crash' : log.hasFailed ? 'violation' : 'ok',
    virtualMs,
    wallMs: Math.round(performance.now() - startedMs),
    metrics: { ...workload.metrics?.(), ...log.counts },
    violations: log.violations,
    traceHash: log.trace.digest(),
  }
}
