import type { ClusterReport } from './cluster-report.ts'
import { type ClusterProblem, mergeProblems } from './merge-problems.ts'

export type { ClusterProblem }

/** Lists the problems of all health checks of the present nodes, most severe first. */
export function clusterProblems(nodes: ClusterReport['nodes']): readonly ClusterProblem[] {
  return mergeProblems(nodes).map(({ reports: _reports, ...problem }) => problem)
}
