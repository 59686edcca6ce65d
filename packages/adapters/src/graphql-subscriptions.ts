import { PubSubEngine } from 'graphql-subscriptions'
import { type Node, NodosumError } from 'nodosum'
import type { GraphqlOptions } from './graphql/event-bus.ts'
import { EventBus, type Listener } from './graphql/event-bus.ts'
import { EventIterator } from './graphql/event-iterator.ts'

export type { GraphqlOptions }

/** A `PubSubEngine` whose events reach every node. `Events` maps triggers to payload types. */
export interface ClusterPubSub<Events = Record<string, unknown>> extends PubSubEngine {
  /**
   * Resolves when the event is queued for each node.
   *
   * @throws `PAYLOAD_INVALID`, and the errors of `node.publish`. `MESSAGE_TOO_LARGE` also causes a gap for the
   * trigger's subscriptions.
   */
  publish<Trigger extends keyof Events & string>(
    trigger: Trigger,
    payload: Events[Trigger],
  ): Promise<void>
  /** Resolves with an id for `unsubscribe`. The callback stays subscribed after a gap. */
  subscribe<Trigger extends keyof Events & string>(
    trigger: Trigger,
    onMessage: (payload: Events[Trigger]) => unknown,
    options?: object,
  ): Promise<number>
  /** The name of `asyncIterableIterator` before graphql-subscriptions 3. It works with every version. */
  asyncIterator<Payload>(triggers: string | readonly string[]): AsyncIterableIterator<Payload>
  /** Ignores an unknown id. */
  unsubscribe(id: number): void
  /** Ends all subscriptions with `SHUT_DOWN`, as closing the node does. */
  close(): void
}

/**
 * Creates a `PubSubEngine` for graphql-subscriptions. Resolves once this node receives the cluster's events.
 *
 * @throws `CONFIG_INVALID`, and the errors of `node.subscribe`
 */
export async function createPubSub<Events = Record<string, unknown>>(
  node: Node,
  options: GraphqlOptions = {},
): Promise<ClusterPubSub<Events>> {
  return new Engine(await EventBus.open('createPubSub', node, options))
}

/** The library declares its own iterator class, with private members, and does not export it. */
type LibraryIterator<Payload> = ReturnType<
  typeof PubSubEngine.prototype.asyncIterableIterator<Payload>
>

class Engine extends PubSubEngine {
  readonly #bus: EventBus
  readonly #callbacks = new Map<number, readonly [trigger: string, listener: Listener]>()
  #lastId = 0

  constructor(bus: EventBus) {
    super()
    this.#bus = bus
  }

  async publish(trigger: string, payload: unknown): Promise<void> {
    await this.#bus.publish(parseTrigger(trigger), payload)
  }

  async subscribe(
    trigger: string,
    onMessage: (payload: never) => unknown,
    options?: object,
  ): Promise<number> {
    const name = parseTrigger(trigger, options)
    if (typeof onMessage !== 'function') throw invalid('onMessage must be a function')
    const listener: Listener = {
      push: (payload) => void this.#bus.runCallback(() => onMessage(payload as never)),
    }
    this.#bus.add(name, listener)
    this.#lastId += 1
    this.#callbacks.set(this.#lastId, [name, listener])
    return this.#lastId
  }

  unsubscribe(id: number): void {
    const callback = this.#callbacks.get(id)
    if (callback !== undefined) this.#bus.remove(...callback)
    this.#callbacks.delete(id)
  }

  /** Replaces the library's iterator, which buffers without a limit and cannot report a gap. */
  override asyncIterableIterator<Payload>(
    triggers: string | readonly string[],
    options?: object,
  ): LibraryIterator<Payload> {
    return this.asyncIterator(triggers, options) as LibraryIterator<Payload>
  }

  asyncIterator<Payload>(
    triggers: string | readonly string[],
    options?: object,
  ): AsyncIterableIterator<Payload> {
    const names = [triggers].flat().map((trigger) => parseTrigger(trigger, options))
    return new EventIterator(this.#bus, names)
  }

  close(): void {
    this.#bus.close()
    this.#callbacks.clear()
  }
}

function parseTrigger(trigger: unknown, options?: { readonly pattern?: unknown }): string {
  // An option of graphql-redis-subscriptions. Ignoring it would leave the subscription silent.
  if (options?.pattern) throw invalid('patterns are not supported; use one trigger and withFilter')
  // The in-memory PubSub accepts numeric ids and enums too.
  if (typeof trigger === 'string' || typeof trigger === 'number') return String(trigger)
  throw invalid(`a trigger must be a string, not ${typeof trigger}`)
}

function invalid(reason: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', `GraphQL adapter: ${reason}`)
}
