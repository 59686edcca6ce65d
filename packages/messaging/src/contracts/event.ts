import { parseEventName } from '@nodosum/kernel/internal'
import type { Schema } from '../base/standard-schema.ts'
import { checkProperties } from './definitions.ts'

/** Something that has happened. It belongs to no contract, so that two modules can subscribe to each other. */
export interface EventDefinition<Payload extends Schema = Schema> {
  readonly kind: 'event'
  readonly name: string
  readonly payload: Payload
}

/**
 * Defines an event for `node.emit`. A job subscribes to it with `job({ on })`.
 *
 * @param name 1 to 64 characters from `A-Z a-z 0-9 . _ -`, such as `orders.placed`. Subscribers are matched by it
 * @throws `CONFIG_INVALID`
 */
export function event<Payload extends Schema>(
  name: string,
  definition: {
    /** The schema of the payload, from any Standard Schema library. */
    readonly payload: Payload
  },
): EventDefinition<Payload> {
  const call = 'event(name, { payload })'
  parseEventName(name, call)
  checkProperties(call, definition, ['payload'], [])
  return Object.freeze({ kind: 'event', name, payload: definition.payload })
}

export function isEvent(value: unknown): value is EventDefinition {
  return (value as EventDefinition | null | undefined)?.kind === 'event'
}
