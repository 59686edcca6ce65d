import type { DatabaseClient, MessageStore, Placement } from '@nodosum/kernel'
import type { JobOptions } from '@nodosum/messaging'
import { requireShared } from '../store/require-shared.ts'
import { tagsOf } from './kept-job.ts'

export interface GroupedEnvelope extends Pick<JobOptions, 'groupConcurrencyMax' | 'groupRate'> {
  readonly group?: string | undefined
}

/** For a job that has only a rate. After a rollback, 669b96c8 would never wake a blocked job without such a limit. */
const impliedConcurrencyMax = 1_000

/** The store gets a hash, because a group's name may have to be encrypted. */
export function groupKeyOf(group: string): string {
  return tagsOf({ group })[0] as string
}

/** Returns what the store needs of a job's limits. */
export function groupLimitOf(call: GroupedEnvelope): Placement['groupLimit'] {
  const { group, groupConcurrencyMax: max, groupRate: rate } = call
  if (group === undefined || !(max || rate)) return undefined
  return { key: groupKeyOf(group), max: max || impliedConcurrencyMax, ...(rate && { rate }) }
}

/**
 * Returns null if the store is known to obey a job's limits. Otherwise await the result before the job is written.
 *
 * @throws `CONFIG_INVALID` for a local store; `STORE_FAILED` if a migration is missing
 */
export function requireGroupLimits(
  store: MessageStore,
  { group, groupConcurrencyMax, groupRate }: GroupedEnvelope,
  transaction?: DatabaseClient,
): Promise<void> | null {
  if (group === undefined || !(groupConcurrencyMax || groupRate)) return null
  const { queues } = requireShared(store, groupRate ? 'groupRate' : 'groupConcurrencyMax')
  return groupRate ? queues.requireRates(transaction) : null
}
