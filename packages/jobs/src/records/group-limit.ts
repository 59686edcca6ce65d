import type { Placement } from '@nodosum/kernel'
import { tagsOf } from './kept-job.ts'

export interface GroupedEnvelope {
  readonly group?: string | undefined
  readonly groupConcurrencyMax?: number | undefined
}

/** Returns what the store needs of a job's limit. It gets a hash, because a group's name may have to be encrypted. */
export function groupLimitOf({
  group,
  groupConcurrencyMax: max,
}: GroupedEnvelope): Placement['groupLimit'] {
  if (group === undefined || !max) return undefined
  return { key: tagsOf({ group })[0] as string, max }
}
