import type { MessageStore } from '@nodosum/kernel'
import { uniqueKeyIn } from '../records/job-ids.ts'

/** Omits the dead letters whose own id has been enqueued again. A replay would run an old payload after a newer one. */
export async function withoutSuperseded<Letter extends { readonly id: string }>(
  { shared }: MessageStore,
  letters: readonly Letter[],
): Promise<readonly Letter[]> {
  const latest = await Promise.all(
    letters.map(async ({ id }) => {
      const key = uniqueKeyIn(id)
      return key === null || shared === null ? id : await shared.latestOf(key)
    }),
  )
  return letters.filter(({ id }, index) => id === latest[index])
}
