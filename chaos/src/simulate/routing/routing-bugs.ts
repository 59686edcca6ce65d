import { plantedBugs } from '../../../../packages/topology/test/planted-bugs.ts'
import type { BugSearch } from '../bug-search.ts'
import { type RoutingScenario, routingScenarios } from './routing-scenarios.ts'
import { type RoutingResult, runRouting } from './run-routing.ts'

export const routingBugs: BugSearch<RoutingResult> = {
  bugs: plantedBugs,
  elsewhere: 'routing-cuts',
  seedsMax: 100,
  run: (name, seed) => runRouting(routingScenarios.get(name) as RoutingScenario, seed),
  places: {
    'goes-in-circles': ['routing-cuts', 3],
    'goes-on-for-ever': ['routing-zones', 1],
    'asks-no-second-relay': ['routing-zones', 1],
    'trusts-dead-links': ['routing', 320],
  },
}
