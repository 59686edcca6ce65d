/**
 * `@nodosum/adapters` sets this on its topics, its request handlers and the options of its requests. A name
 * would not do: users choose the adapters' names, and may have a contract with the same one.
 */
const markKey = Symbol.for('nodosum.adapter-mark')

/** An incoming call that did not reach the adapter. `key` is set for a topic. */
interface RefusedCall {
  readonly from: string
  readonly payload: unknown
  readonly key?: unknown
}

/** The labels that an adapter's subscription wants. It may get messages with other labels too. */
export interface WantedLabels {
  /** Takes effect at once. Each call needs its own `delete`. */
  add(label: string): void
  delete(label: string): void
  /** Reports that the adapter had no use for a labelled message of this node. */
  unwanted(from: string): void
}

/** The listeners tell an adapter that middleware has thrown before `next()` reached the handler or call. */
export interface AdapterMark {
  readonly onIncomingRefusal?: (cause: unknown, call: RefusedCall) => void
  readonly onOutgoingRefusal?: (cause: unknown) => void
  /** Returns the labels of a message that is being published, or undefined if it is for every subscriber. */
  readonly labelsOf?: (key: unknown, payload: unknown) => readonly string[] | undefined
  /** Narrows each subscription to the topic as it opens, before its first message. It starts with no labels. */
  readonly narrow?: (labels: WantedLabels) => void
}

export function adapterMarkOf(holder: object | undefined): AdapterMark | undefined {
  return (holder as { [markKey]?: AdapterMark } | undefined)?.[markKey]
}

export function setAdapterMark(holder: object, mark: AdapterMark): void {
  Object.assign(holder, { [markKey]: mark })
}
