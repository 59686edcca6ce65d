/** A job that has run a step after learning of its last attempt may have undone its work, so a replay could repeat only a part. */
import type { Logger, MessageStore } from '@nodosum/kernel'

/** The name of the record that marks such a job. */
export const undoneRecord = 'undone'

export const undoneReason =
  'ran a step after isLastAttempt was true, and may have undone earlier steps, as with a refund'
export const undoneRemedy =
  'To replay one anyway, call deadLetters.replay({ messageId, force: true }), or run nodosum dead-letters replay ID --force'

const loggedIdsMax = 10

/** Omits the dead letters with that mark. @param logger is told which and why */
export async function withoutUndone<Letter extends { readonly id: string }>(
  { records, shared }: MessageStore,
  letters: readonly Letter[],
  logger: Logger | null,
): Promise<readonly Letter[]> {
  if (shared === null) return letters
  const found = await Promise.all(letters.map(({ id }) => records.read(id)))
  const marks = found.flat().filter(({ name }) => name === undoneRecord)
  const ids = new Set(marks.map(({ id }) => id))
  if (ids.size > 0)
    logger?.warn(
      {
        event: 'message.replay_skipped',
        count: ids.size,
        messageIds: [...ids].slice(0, loggedIdsMax),
      },
      `skipped ${ids.size} dead letters: each ${undoneReason}. ${undoneRemedy}`,
    )
  return letters.filter(({ id }) => !ids.has(id))
}
