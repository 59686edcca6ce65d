interface AbortListener {
  handleEvent(): void
}

/** `addEventListener` scans a signal's listeners, so each signal gets only one, which calls all of these. */
const listenersBySignal = new WeakMap<AbortSignal, Set<AbortListener>>()

export function addAbortListener(signal: AbortSignal, listener: AbortListener): void {
  const listeners = listenersBySignal.get(signal) ?? new Set()
  if (listeners.size === 0) signal.addEventListener('abort', callListeners)
  listenersBySignal.set(signal, listeners.add(listener))
}

export function removeAbortListener(signal: AbortSignal, listener: AbortListener): void {
  const listeners = listenersBySignal.get(signal)
  listeners?.delete(listener)
  if (listeners?.size === 0) signal.removeEventListener('abort', callListeners)
}

function callListeners(this: AbortSignal): void {
  for (const listener of listenersBySignal.get(this) ?? []) listener.handleEvent()
}
