import { historyOf } from '../core/voter-history.ts'
import { VoterSet } from '../core/voter-set.ts'
import type { VoterSetResponse } from './messages.ts'

/**
 * Finds the latest voter set in the history of `electorate`. Returns it if a majority of its voters respond
 * and still have their disks; otherwise returns null.
 */
export async function findLiveVoters(
  electorate: VoterSet,
  fetch: (node: string) => Promise<VoterSetResponse>,
): Promise<VoterSet | null> {
  const live = new Set<string>()
  let latest = electorate
  const check = async (name: string): Promise<void> => {
    const { diskId, electorate: facts } = await fetch(name)
    if (historyOf(facts.epoch) !== historyOf(electorate.epoch)) return
    if (diskId === electorate.diskOf(name)) live.add(name)
    if (facts.epoch > latest.epoch) latest = new VoterSet(facts)
  }
  await Promise.allSettled(electorate.names.map(check))
  if (latest !== electorate) return await findLiveVoters(latest, fetch)
  return electorate.isQuorum(live) ? electorate : null
}
