import type { Scenario } from '../step.ts'
import * as crashes from './crashes.ts'
import * as news from './events.ts'
import * as formation from './formation.ts'
import * as networks from './networks.ts'
import * as overload from './overload.ts'
import * as slow from './slow.ts'
import * as strangers from './strangers.ts'
import { swarm } from './swarm.ts'

/** Scenarios by name, in listing order. */
export const scenarios: ReadonlyMap<string, Scenario> = new Map(
  [
    ...Object.values(formation),
    ...Object.values(crashes),
    ...Object.values(networks),
    ...Object.values(slow),
    ...Object.values(overload),
    ...Object.values(news),
    ...Object.values(strangers),
    swarm,
  ].map((scenario) => [scenario.name, scenario]),
)
