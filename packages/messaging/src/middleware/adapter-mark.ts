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

/** Tells an adapter that middleware has thrown before `next()` reached the handler or call. */
export interface AdapterMark {
  readonly onIncomingRefusal?: (cause: unknown, call: RefusedCall) => void
  readonly onOutgoingRefusal?: (cause: unknown) => void
}

export function adapterMarkOf(holder: object | undefined): AdapterMark | undefined {
  return (holder as { [markKey]?: AdapterMark } | undefined)?.[markKey]
}

export function setAdapterMark(holder: object, mark: AdapterMark): void {
  Object.assign(holder, { [markKey]: mark })
}
