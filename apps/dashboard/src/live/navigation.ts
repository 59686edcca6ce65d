/**
 * The URL fragment is the only state of the page's fields. A keystroke changes it at once, so that no list,
 * link or action is ever behind its field. Only the queries wait for the typing to pause.
 */

const typingPauseMs = 300

const listeners = new Set<(hash: string) => void>()
/** The last change of the fragment, if it was a keystroke. */
let typing: { readonly field: Element; readonly atMs: number } | null = null

/** Calls the listener on each change, and returns the function that stops it. */
export function onNavigation(listener: (hash: string) => void): () => void {
  const read = (): void => {
    typing = null
    listener(location.hash)
  }
  listeners.add(listener)
  // A `hashchange` could arrive after the next keystroke or click.
  addEventListener('popstate', read)
  return () => {
    listeners.delete(listener)
    removeEventListener('popstate', read)
  }
}

/** @param field the input that was typed in. Its consecutive keystrokes make one step of the history. */
export function navigate(hash: string, field?: Element): void {
  const isSameStep = hash === location.hash || (field !== undefined && field === typing?.field)
  typing = field === undefined ? null : { field, atMs: performance.now() }
  // The listeners come first, because a browser refuses to change the URL too often.
  for (const listener of listeners) listener(hash)
  history[isSameStep ? 'replaceState' : 'pushState'](null, '', hash)
}

/** Whether a keystroke led here. The page must not scroll away from the field then. */
export function wasTyped(): boolean {
  return typing !== null
}

/** The time until the typing counts as paused. */
export function typingLeftMs(): number {
  return typing === null ? 0 : Math.max(0, typing.atMs + typingPauseMs - performance.now())
}
