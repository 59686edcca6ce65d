import type { Node } from 'nodosum'
import type { TestCluster, TestNodeOptions } from 'nodosum/testing'
import type { ChurnProcess } from './churn-process.ts'

/** An application with its checker, run by a `ChurnCluster`. */
export interface Workload {
  options(process: ChurnProcess): TestNodeOptions
  /** Sets up what needs a running node, before its first step. */
  started?(process: ChurnProcess, node: Node, cluster: TestCluster): void
  close?(): void
  /** Makes a few random calls, without waiting for them. */
  step(process: ChurnProcess, node: Node): void
  /** Checks a round, once its faults have ended and membership has converged. */
  audit(cluster: TestCluster, running: readonly ChurnProcess[]): Promise<void>
}

/** Advances time until `problem` returns null. Returns the problem that remains after two minutes. */
export async function remainingProblem(
  cluster: TestCluster,
  problem: () => string | null,
): Promise<string | null> {
  const deadlineMs = cluster.nowMs() + 120_000
  while (problem() !== null && cluster.nowMs() < deadlineMs) await cluster.advance(250)
  return problem()
}
