import type { FileResult } from './results-reporter.ts'

/** The error of `settled` in tools/test-support, which waits only for membership. */
const unsettled = /^the cluster did not settle in /
const timedOut = /^(Test|Hook) timed out in \d+ms/

/** Deliberately broad, because a wrong match only forgoes a rerun. */
const deliveryWords =
  /send|sent|receiv|deliver|publish|subscri|broadcast|request|messag|stream|topic|state|queue|job|schedul|lock|lease|guarantee|chaos/i

/**
 * Whether a starved machine can explain every failure of a file, and a lost or doubled message, job or lock
 * cannot. A loss often shows as a wait that never ends. So a failed poll never counts, and a timeout of the
 * whole test counts only in a file that has nothing to do with delivery or locks.
 */
export function mayRerun({ path, failures }: FileResult, source: string): boolean {
  const mayHideLoss = deliveryWords.test(path + source)
  return failures
    .flatMap(({ messages }) => messages)
    .every((message) => unsettled.test(message) || (timedOut.test(message) && !mayHideLoss))
}
