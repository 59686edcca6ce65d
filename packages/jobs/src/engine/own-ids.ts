import { uniqueKeyIn } from '../records/job-ids.ts'
import type { JobStore } from '../store/job-store.ts'

/** Omits the dead letters whose own id has been enqueued again. A replay would run an old payload after a newer one. */
export async function withoutSuperseded<Letter extends { readonly id: string }>(
  { shared, has }: JobStore,
  letters: readonly Letter[],
): Promise<readonly Letter[]> {
  const latest = await Promise.all(
    letters.map(async ({ id }) => {
      const key = uniqueKeyIn(id)
      return key === null || !has.sharedJobs ? id : await shared.latestOf(key)
    }),
  )
  return letters.filter(({ id }, index) => id === latest[index])
}
