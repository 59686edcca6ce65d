import { churnScenarios, runChurn } from '../churn/churn-scenarios.ts'
import { simulateStored } from '../stored/simulate-stored.ts'
import { storedScenarios } from '../stored/stored-scenarios.ts'
import { runStack } from './run-stack.ts'
import type { StackResult } from './run-to-completion.ts'
import { stackScenarios } from './stack-scenarios.ts'

/** A scenario that runs complete nodes. */
export interface WholeScenario {
  readonly name: string
  readonly summary: string
  /** Deterministic for a given seed and node count. By default the seed determines the count. */
  run(seed: number, options?: { readonly nodes?: number | null }): Promise<StackResult>
}

const allScenarios: readonly WholeScenario[] = [
  ...[...stackScenarios.values()].map(
    (scenario): WholeScenario => ({
      name: scenario.name,
      summary: scenario.summary,
      run: (...given) => runStack(scenario, ...given),
    }),
  ),
  ...[...storedScenarios.values()].map(
    (scenario): WholeScenario => ({
      name: scenario.name,
      summary: scenario.summary,
      run: (...given) => simulateStored(scenario, ...given),
    }),
  ),
  ...churnScenarios.map(
    ({ name, summary }): WholeScenario => ({
      name,
      summary,
      run: (...given) => runChurn(name, ...given),
    }),
  ),
]

/** All scenarios with complete nodes, by name. */
export const wholeScenarios: ReadonlyMap<string, WholeScenario> = new Map(
  allScenarios.map((each) => [each.name, each]),
)
