import { waitingFor } from '../base/current-handler.ts'
import type { Waits } from '../base/waits.ts'
import type { Feed } from './feed.ts'
import type { Topic } from './topic-table.ts'

export type Pace = 'slowest' | 'fastest'

interface Wait {
  readonly feeds: readonly Feed[]
  readonly ended: Promise<void>
  end(): void
}

/** Slows the callers of `publish` to the pace of the subscribers that make progress. */
export class PublishPacer {
  readonly #waits: Waits
  readonly #pace: Pace
  /** The calls of a topic share one wait, so that a burst needs only one timer. */
  readonly #pending = new Map<Topic, Wait>()

  constructor(waits: Waits, pace: Pace) {
    this.#pace = pace
    this.#waits = waits
  }

  /** Returns a promise that resolves within `sendTimeoutMs`, or null if the caller may continue. */
  pace(topic: Topic, feeds: readonly Feed[]): Promise<void> | null {
    if (!shouldWait(feeds, this.#pace)) return null
    return waitingFor((this.#pending.get(topic) ?? this.#begin(topic, feeds)).ended)
  }

  review(): void {
    for (const { feeds, end } of this.#pending.values()) if (!shouldWait(feeds, this.#pace)) end()
  }

  #begin(topic: Topic, feeds: readonly Feed[]): Wait {
    const { promise, resolve } = Promise.withResolvers<void>()
    const forget = (): void => void this.#pending.delete(topic)
    const ended = this.#waits
      .during(promise, topic.handlers.policy.settings.sendTimeoutMs, undefined)
      .then(forget, forget)
    const wait = { feeds, ended, end: resolve }
    this.#pending.set(topic, wait)
    return wait
  }
}

function shouldWait(feeds: readonly Feed[], pace: Pace): boolean {
  if (pace === 'fastest' && feeds.some((feed) => feed.isReading && feed.queue.bytes === 0))
    return false
  if (feeds.some((feed) => feed.needsTime)) return true
  // Queuing a message costs more than writing it, and is pointless while no subscriber can take it.
  const reading = feeds.filter((feed) => feed.isReading)
  return reading.length > 0 && reading.every(({ queue }) => queue.bytes > 0)
}
