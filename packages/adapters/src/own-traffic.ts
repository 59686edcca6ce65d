/** Marks an adapter's traffic, so that middleware sees `isAdapter`, and the adapter learns of refusals. */
import { NodosumError } from 'nodosum'

/** Messaging reads this in `middleware/adapter-mark.ts`. */
const markKey = Symbol.for('nodosum.adapter-mark')

export type MiddlewareOption = 'middleware' | 'outgoingMiddleware'

/** The labels that an adapter's subscription wants. It may get messages with other labels too. */
export interface WantedLabels {
  /** Takes effect at once. Each call needs its own `delete`. */
  add(label: string): void
  delete(label: string): void
  /** Reports that the adapter had no use for a labelled message of this node. */
  unwanted(from: string): void
}

/** The listeners are for middleware that throws before the handler or call has run. No function may throw. */
export interface Mark {
  readonly onIncomingRefusal?: (
    cause: unknown,
    call: { readonly from: string; readonly payload: unknown; readonly key?: unknown },
  ) => void
  readonly onOutgoingRefusal?: (cause: unknown) => void
  /** Returns the labels of a message that is being published, or undefined if it is for every subscriber. */
  readonly labelsOf?: (key: unknown, payload: unknown) => readonly string[] | undefined
  /** Narrows each subscription to the topic as it opens, before its first message. It starts with no labels. */
  readonly narrow?: (labels: WantedLabels) => void
}

/** @param holder a topic, a request handler, or the options of a request; it is changed */
export function marked<Holder extends object>(holder: Holder, mark: Mark): Holder {
  return Object.assign(holder, { [markKey]: mark })
}

export function refusalError(
  option: MiddlewareOption,
  library: string,
  cause: unknown,
): NodosumError {
  const reason = cause instanceof Error ? cause.message : cause
  const quoted = typeof reason === 'string' ? ` (${reason})` : ''
  const message = `${option} refused a call of the ${library} adapter${quoted}; unless it checks credentials, start it with: if (call.isAdapter) return next()`
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { cause })
}
