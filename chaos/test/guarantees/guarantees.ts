/** The guarantees of Nodosum. Each entry runs in every set-up of `setups.ts` to which it applies. */

import { accessGuarantees } from './access-guarantees.ts'
import { callGuarantees } from './call-guarantees.ts'
import { departureGuarantees } from './departure-guarantees.ts'
import { eventGuarantees } from './event-guarantees.ts'
import type { Guarantee } from './guarantee.ts'
import { healthGuarantees } from './health-guarantees.ts'
import { jobGuarantees } from './job-guarantees.ts'
import { lockGuarantees } from './lock-guarantees.ts'
import { overloadGuarantees } from './overload-guarantees.ts'
import { queueGuarantees } from './queue-guarantees.ts'
import { rateLimitGuarantees } from './rate-limit-guarantees.ts'
import type { Setup } from './setups.ts'
import { startGuarantees } from './start-guarantees.ts'
import { stateGuarantees } from './state-guarantees.ts'
import { topicGuarantees } from './topic-guarantees.ts'

export const guarantees = [
  ...callGuarantees,
  ...overloadGuarantees,
  ...departureGuarantees,
  ...queueGuarantees,
  ...accessGuarantees,
  ...jobGuarantees,
  ...startGuarantees,
  ...eventGuarantees,
  ...healthGuarantees,
  ...stateGuarantees,
  ...rateLimitGuarantees,
  ...topicGuarantees,
  ...lockGuarantees,
] as const satisfies readonly Guarantee[]

export type GuaranteeName = (typeof guarantees)[number]['name']

export function guaranteesOf(setup: Setup): Guarantee[] {
  return (guarantees as readonly Guarantee[]).filter(({ appliesTo }) => appliesTo?.(setup) ?? true)
}
