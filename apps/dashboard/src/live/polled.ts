import { useEffect, useState } from 'preact/hooks'
import { call, Problem } from './admin-api.ts'
import { typingLeftMs } from './navigation.ts'

export interface Polled<T> {
  /** The last response; null before the first. A failed poll leaves it in place. */
  readonly data: T | null
  /** When `data` arrived, in Unix milliseconds. */
  readonly atMs: number | null
  /** Why the last poll failed; null if it succeeded. */
  readonly error: string | null
  /** Whether the last poll failed with status 404. */
  readonly isNotFound: boolean
  /** Polls at once, for example after an action. */
  readonly reload: () => void
}

/** An interval for routes whose reads are audited or costly: they are read again only by `reload`. */
export const once = Number.POSITIVE_INFINITY

const pauseMaxMs = 60_000
const nothing = { data: null, atMs: null, error: null, isNotFound: false }

/**
 * Polls a route of the admin API, one request at a time, and not while the tab is hidden or the user types.
 *
 * @param path null if there is nothing to read
 * @param pauseFactor for a costly route: pauses at least this many times as long as a response took
 */
export function usePolled<T>(path: string | null, intervalMs = 2_000, pauseFactor = 0): Polled<T> {
  type State = Omit<Polled<T>, 'reload'> & { readonly path: string | null }
  const [state, setState] = useState<State>({ ...nothing, path })
  const [reloads, setReloads] = useState(0)
  useEffect(() => {
    if (path === null) return
    let isWanted = true
    let timer: ReturnType<typeof setTimeout> | undefined
    const read = async (): Promise<void> => {
      const change = await call<T>('GET', path).then(
        (data) => ({ data, atMs: Date.now(), error: null, isNotFound: false }),
        (error: Error) => ({
          error: error.message,
          isNotFound: error instanceof Problem && error.status === 404,
        }),
      )
      if (isWanted) setState((old) => ({ ...(old.path === path ? old : nothing), ...change, path }))
    }
    const poll = async (factor = pauseFactor): Promise<void> => {
      if (intervalMs === once) return await read()
      const startedMs = performance.now()
      if (!document.hidden) await read()
      const pauseMs = Math.min(pauseMaxMs, (performance.now() - startedMs) * factor)
      if (isWanted) timer = setTimeout(() => void poll(), Math.max(intervalMs, pauseMs))
    }
    // An action may take a moment to show its effect, so the next poll follows soon.
    timer = setTimeout(() => void poll(reloads === 0 ? pauseFactor : 0), typingLeftMs())
    return () => {
      isWanted = false
      clearTimeout(timer)
    }
  }, [path, intervalMs, pauseFactor, reloads])
  const reload = (): void => setReloads((count) => count + 1)
  return { ...(state.path === path ? state : nothing), reload }
}
