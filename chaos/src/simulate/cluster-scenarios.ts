import { ChurnRounds } from './churn/churn-rounds.ts'
import { churnScenarios } from './churn/churn-scenarios.ts'
import type { ClusterScenario, ClusterWorkload } from './cluster/run-cluster.ts'
import type { SimulatedCluster } from './cluster/simulated-cluster.ts'
import { stackScenarios } from './stack/stack-scenarios.ts'
import { StackWorkload } from './stack/stack-workload.ts'
import { storedScenarios } from './stored/stored-scenarios.ts'
import { StoredWorkload } from './stored/stored-workload.ts'
import { virtualDays } from './virtual-day.ts'

/** All scenarios with complete nodes, by name. */
export const clusterScenarios: ReadonlyMap<string, ClusterScenario> = new Map([
  ...entriesOf(stackScenarios, StackWorkload),
  ...entriesOf(storedScenarios, StoredWorkload),
  ...entriesOf(churnScenarios, ChurnRounds),
  ...virtualDays.map((day) => [day.name, day] as const),
])

export function scenarioOf(name: string): ClusterScenario {
  const scenario = clusterScenarios.get(name)
  if (scenario === undefined) throw new Error(`unknown scenario ${name}`)
  return scenario
}

function entriesOf<Scenario extends Omit<ClusterScenario, 'workload'>>(
  scenarios: readonly Scenario[],
  Workload: new (cluster: SimulatedCluster, scenario: Scenario) => ClusterWorkload,
): [string, ClusterScenario][] {
  return scenarios.map((scenario) => {
    const { name, summary, nodes } = scenario
    return [name, { name, summary, nodes, workload: (cluster) => new Workload(cluster, scenario) }]
  })
}
