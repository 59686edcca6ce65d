import type { Failure, TimelineEvent } from '../cluster/timeline.ts'
import { plural } from '../format/names.ts'
import { duration, text } from '../format/quantities.ts'
import { moment } from '../format/times.ts'

/** The window of the summary, matching the history that nodes retain. */
const recentMs = 900_000

/** An event is listed at its first occurrence, so one that repeated also names its last. */
export function eventWords(
  { text: words, lastAtMs }: Pick<TimelineEvent, 'text' | 'lastAtMs'>,
  nowMs: number,
): string {
  return lastAtMs === undefined ? words : `${words}, last at ${moment(lastAtMs, nowMs)}`
}

/** Summarizes the events: `It took 0.9 s from the moment shop-2 was suspected until it was declared failed.` */
export function eventsSummary(
  timeline: readonly TimelineEvent[],
  failures: readonly Failure[],
  nowMs: number,
  hasOlder = false,
): string {
  const failure = failures.at(-1)
  if (failure !== undefined && nowMs - failure.failedAtMs <= recentMs) {
    const { node, suspectedAtMs, failedAtMs, movedAtMs } = failure
    // No node knows when another one stopped. An idle node reports rarely, so its last report can be much older.
    const startMs = suspectedAtMs ?? failedAtMs
    const since = `the moment ${node} was ${suspectedAtMs === null ? 'declared failed' : 'suspected'}`
    if (movedAtMs != null) {
      const took = text(duration(movedAtMs - startMs))
      return `It took ${took} from ${since} until its last request was rerouted.`
    }
    if (failedAtMs === startMs) return `${node} was declared failed.`
    const took = text(duration(failedAtMs - startMs))
    return `It took ${took} from ${since} until it was declared failed.`
  }
  const recent = timeline.filter(({ atMs }) => nowMs - atMs <= recentMs).length
  if (recent === 0) return 'No events on record for the last 15\u00a0min.'
  if (hasOlder && recent === timeline.length)
    return `No node failed in the last ${plural(recent, 'event')}. Older events are not loaded yet.`
  return `No node failure on record for the last 15\u00a0min.`
}
