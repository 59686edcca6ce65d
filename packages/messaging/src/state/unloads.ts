import type { HealthProblem } from '@nodosum/kernel'
import { errorFields, LogThrottle, sleep } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { permanentCode } from '../base/job-errors.ts'
import type { Entry, Unloader } from './entry-table.ts'
import { waitMs } from './key-calls.ts'
import type { StateHost } from './types.ts'

/** More would fill the application's pool of connections. Keys that calls wait for do not count. */
const runningMax = 16
const retry = { minMs: 100, maxMs: 5_000 }
const logIntervalMs = 10_000

interface UnloadsDependencies {
  readonly host: StateHost
  unload(key: string, value: unknown): unknown
  /** Whether another node may have used this node's keys, whose newer values an `unload` would overwrite. */
  isInDoubt(): boolean
  /** Counts and logs an entry that leaves memory unsaved. */
  lose(reason: string): void
  /** Called when the entry can be removed. */
  ended(entry: Entry): void
}

/** Calls `unload` for the entries that leave memory. Each stays locked meanwhile, so no node loads its key too early. */
export class Unloads implements Unloader {
  /** The number of values that `unload` has refused for good. */
  refused = 0
  /** Oldest first. Bounded by the table. */
  readonly #waiting = new Set<Entry>()
  /** When each unfinished save began, oldest first. */
  readonly #saves = new Set<{ readonly sinceMs: number }>()
  readonly #deps: UnloadsDependencies
  readonly #closing = new AbortController()
  readonly #failures = new LogThrottle(logIntervalMs)
  #running = 0

  constructor(deps: UnloadsDependencies) {
    this.#deps = deps
  }

  add(entry: Entry): void {
    this.#waiting.add(entry)
    this.#startNext()
  }

  hurry(entry: Entry): void {
    if (this.#waiting.delete(entry)) void this.#finish(entry)
  }

  discarded(): void {
    const reason = this.#closing.signal.aborted
      ? 'the node has closed before unload had saved an entry'
      : 'an entry was discarded without unload, because it may be outdated'
    this.#deps.lose(reason)
  }

  /**
   * Tries until the value is saved, refused for good, or no longer wanted. Never rejects.
   *
   * @param failed called after each failed attempt
   */
  async save(
    key: string,
    value: unknown,
    isWanted = (): boolean => true,
    failed?: () => void,
  ): Promise<void> {
    const { scheduler } = this.#deps.host.environment
    const { signal } = this.#closing
    const save = { sinceMs: scheduler.nowMs() }
    this.#saves.add(save)
    for (let delayMs = retry.minMs; ; delayMs = Math.min(2 * delayMs, retry.maxMs)) {
      // This check may invalidate the entry.
      const isInDoubt = this.#deps.isInDoubt()
      if (signal.aborted || !isWanted()) break
      if (!isInDoubt && (await this.#attempt(key, value))) break
      failed?.()
      await sleep(scheduler, delayMs, signal)
    }
    this.#saves.delete(save)
  }

  problems(): HealthProblem[] {
    const { application, environment } = this.#deps.host
    const nowMs = environment.scheduler.nowMs()
    const [first, ...others] = [...this.#saves].filter(({ sinceMs }) => nowMs - sinceMs >= waitMs)
    if (first === undefined) return []
    const entries = others.length === 0 ? '1 entry' : `${others.length + 1} entries`
    return [
      {
        title: `The state of ${application} cannot be saved`,
        detail: `unload has failed or hung for ${entries} for up to ${Math.round((nowMs - first.sinceMs) / 1_000)} s, and calls for their keys fail`,
        remedy: 'Fix the error in the log line state.unload_failed. A restart loses these entries.',
        sinceMs: Math.round(environment.scheduler.wallMs() - nowMs + first.sinceMs),
        subject: { kind: 'application', name: application },
      },
    ]
  }

  close(): void {
    this.#closing.abort()
    this.#waiting.clear()
  }

  #startNext(): void {
    for (const entry of this.#waiting) {
      if (this.#running >= runningMax) return
      this.#waiting.delete(entry)
      this.#running += 1
      let hasSlot = true
      // An entry that keeps failing must not hold up the others.
      const free = (): void => {
        if (!hasSlot) return
        hasSlot = false
        this.#running -= 1
        this.#startNext()
      }
      void this.#finish(entry, free).then(free)
    }
  }

  #finish(entry: Entry, failed?: () => void): Promise<void> {
    return inRootContext(async () => {
      // The application's code must not run inside the table's methods.
      await Promise.resolve()
      await this.save(entry.key, entry.value, () => !entry.isStale, failed)
      this.#deps.ended(entry)
    })
  }

  /** Returns false if it is to be repeated. */
  async #attempt(key: string, value: unknown): Promise<boolean> {
    const { application, environment } = this.#deps.host
    try {
      await this.#deps.unload(key, value)
      return true
    } catch (error) {
      const isPermanent = (error as { code?: unknown } | null)?.code === permanentCode
      if (this.#failures.allows(environment.scheduler.nowMs())) {
        const outcome = isPermanent ? 'its entry is dropped' : 'it will be tried again'
        const fields = { event: 'state.unload_failed', application, ...errorFields(error) }
        environment.logger.error(fields, `unload of ${application} has failed, and ${outcome}`)
      }
      if (!isPermanent) return false
      this.refused += 1
      this.#deps.lose('unload has thrown a PermanentError')
      return true
    }
  }
}
