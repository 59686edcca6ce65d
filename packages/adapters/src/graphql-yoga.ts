import { setTimeout } from 'node:timers/promises'
import { GraphQLError, versionInfo } from 'graphql'
import { isNodosumError, type Node } from 'nodosum'
import type { GraphqlOptions } from './graphql/event-bus.ts'
import { EventBus } from './graphql/event-bus.ts'
import { EventIterator } from './graphql/event-iterator.ts'

export type { GraphqlOptions }

/** The `eventTarget` of Yoga's `createPubSub`. Publish and subscribe through that, not on the target. */
export interface ClusterEventTarget {
  addEventListener(type: string, listener: unknown): void
  removeEventListener(type: string, listener: unknown): void
  /** @throws `PAYLOAD_INVALID`, `SHUT_DOWN`. The errors of `node.publish` go to `onError`. */
  dispatchEvent(event: { readonly type: string; readonly detail?: unknown }): boolean
  /** Ends all subscriptions with `SHUT_DOWN`, as closing the node does. */
  close(): void
}

type YogaListener = (event: CustomEvent) => void

const overflowRetryMs = 100

/**
 * Creates an event target for Yoga's `createPubSub`. Resolves once this node receives the cluster's events.
 *
 * @throws `CONFIG_INVALID`, and the errors of `node.subscribe`
 */
export async function createEventTarget(
  node: Node,
  options: GraphqlOptions = {},
): Promise<ClusterEventTarget> {
  const bus = await EventBus.open('createEventTarget', node, options)
  const iterators = new WeakMap<YogaListener, Map<string, EventIterator<unknown>>>()
  return {
    addEventListener(type, listener: YogaListener) {
      const byType = iterators.get(listener) ?? new Map<string, EventIterator<unknown>>()
      if (byType.has(type)) return
      const events = new EventIterator(bus, [type])
      iterators.set(listener, byType.set(type, events))
      void forward(events, async (detail) => {
        const event = new CustomEvent(type, { detail })
        // Yoga's queue does not signal when it has capacity again.
        while (byType.get(type) === events && !tryPush(bus, listener, event)) {
          await setTimeout(overflowRetryMs, undefined, { ref: false })
        }
      })
    },
    removeEventListener(type, listener: YogaListener) {
      const byType = iterators.get(listener)
      void byType?.get(type)?.return()
      byType?.delete(type)
    },
    dispatchEvent({ type, detail }) {
      bus.publish(type, detail).catch((error: unknown) => bus.reporter.error(error))
      return true
    },
    close: () => bus.close(),
  }
}

async function forward(
  events: AsyncIterable<unknown>,
  push: (detail: unknown) => Promise<void>,
): Promise<void> {
  try {
    for await (const payload of events) await push(payload)
  } catch (error) {
    // An event target has no error channel, but Yoga pushes `detail` into a Repeater, which a rejection ends.
    const rejection = Promise.reject(toGraphqlError(error as Error))
    rejection.catch(() => undefined)
    await push(rejection)
  }
}

/** Returns false if Yoga's queue of 1,024 events is full. */
function tryPush(bus: EventBus, listener: YogaListener, event: CustomEvent): boolean {
  try {
    listener(event)
  } catch (error) {
    if (error instanceof Error && error.name === 'RepeaterOverflowError') return false
    bus.reporter.error(error)
  }
  return true
}

/** Yoga masks any other error as "Unexpected error". */
function toGraphqlError(error: Error): Error {
  if (!isNodosumError(error)) return error
  const extensions = { code: error.code }
  if (versionInfo.major >= 17) return new GraphQLError(error.message, { extensions })
  // Before graphql 16.3, the extensions can only be the seventh argument.
  return Reflect.construct(GraphQLError, [error.message, ...Array(5), extensions])
}
