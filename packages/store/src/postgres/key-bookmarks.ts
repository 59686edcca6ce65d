import type { SqlRow } from './sql-client.ts'

/** A node moves a key's bookmark after this many of its jobs. */
const moveInterval = 16
/** If this many keys take turns, none has many finished jobs. */
const keysMax = 10_000

/**
 * Decides which ordering keys get a bookmark. A job may start if it is the first of its key and no other is running.
 * Beside an old snapshot, both checks would read all finished jobs of the key. A bookmark is a job record that
 * spares them this. Each move takes a position one step further:
 *
 * 1. `seen` is the key's newest job. The transactions in `inserters` may still commit earlier ones.
 * 2. It becomes `settled` when all of those have ended. Only a later statement is sure to see their jobs.
 * 3. That statement sets `start`, before which the key has no job, and `checked`, up to which no job has been
 *    overtaken by a running one. Both stay true, because every later claim sees the settled jobs.
 *
 * A requeued dead letter or a moved job joins a key at its old position. A trigger then changes the `epoch`, which
 * voids the cluster's bookmarks, whichever release has made the change. Bookmarks are stored beside the jobs, so
 * that a failover rewinds both together. The counts in this class affect only speed.
 */
export class KeyBookmarks {
  readonly #move: (jobs: readonly SqlRow[]) => Promise<unknown>
  /** The jobs that this node has started, by application and key. */
  readonly #starts = new Map<string, number>()

  constructor(move: (jobs: readonly SqlRow[]) => Promise<unknown>) {
    this.#move = move
  }

  /** Call with claimed jobs before they start. */
  async starting(application: string, jobs: readonly SqlRow[]): Promise<void> {
    if (this.#starts.size >= keysMax) this.#forgetRareKeys()
    const due: SqlRow[] = []
    for (const job of jobs) {
      const name = `${application} ${job.ordering_key}`
      const starts = (this.#starts.get(name) ?? 0) + 1
      this.#starts.set(name, starts)
      if (starts % moveInterval === 0) due.push(job)
    }
    // The old bookmarks stay true, so a failure must not cost the jobs their claim.
    if (due.length > 0) await this.#move(due).catch(() => undefined)
  }

  #forgetRareKeys(): void {
    for (const [name, starts] of this.#starts) if (starts < moveInterval) this.#starts.delete(name)
    if (this.#starts.size > keysMax / 2) this.#starts.clear()
  }
}
