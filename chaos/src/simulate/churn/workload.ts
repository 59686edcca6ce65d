import type { Node } from 'nodosum'
import type { TestCluster, TestNodeOptions } from 'nodosum/testing'
import type { SimulatedCluster } from '../cluster/simulated-cluster.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'

/** An application with its checker, run by `ChurnRounds`. */
export interface Workload {
  options(process: SimulatedProcess): TestNodeOptions
  /** Sets up what needs a running node, before its first step. */
  started?(process: SimulatedProcess, node: Node, cluster: TestCluster): void
  close?(): void
  /** Makes a few random calls, without waiting for them. */
  step(process: SimulatedProcess, node: Node): void
  /** Checks a round, once its faults have ended and membership has converged. */
  audit(cluster: SimulatedCluster, running: readonly SimulatedProcess[]): Promise<void>
}
