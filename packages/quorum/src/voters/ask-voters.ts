import { isNodosumError } from '@nodosum/kernel'
import type { BackendProbe } from '../backends/backend.ts'
import { historyOf } from '../core/voter-history.ts'
import { VoterSet } from '../core/voter-set.ts'
import {
  type Intent,
  type VoterRequest,
  type VoterSetResponse,
  voterSetResponse,
} from './messages.ts'

/**
 * Lets the voters authorize and audit an administrative operation before its first write. Unreachable voters
 * are not an error here: the operation reports them, and a recovery expects them.
 *
 * @throws a voter's `ACL_DENIED` or `AUDIT_FAILED`, unless a majority allows the operation
 */
export function announceIntent(
  intent: Intent,
  electorate: VoterSet,
  ask: (node: string, request: VoterRequest) => Promise<unknown>,
): Promise<void> {
  // A comparison with an empty voter set has no effect.
  const request = { kind: 'compare', electorate: VoterSet.first([]).facts, intent } as const
  const allowing = new Set<string>()
  const remaining = new Set(electorate.names)
  let denial: Error | null = null
  return new Promise((resolve, reject) => {
    const asked = electorate.names.map(async (name) => {
      try {
        await ask(name, request)
        if (electorate.isQuorum(allowing.add(name))) resolve()
      } catch (error) {
        remaining.delete(name)
        if (
          isNodosumError(error, 'ERR_NODOSUM_ACL_DENIED') ||
          isNodosumError(error, 'ERR_NODOSUM_AUDIT_FAILED')
        )
          denial = error
        if (denial !== null && !electorate.isQuorum(remaining)) reject(denial)
      }
    })
    void Promise.all(asked).then(() => resolve())
  })
}

/** Asks each voter whether it can vote. It writes nothing and needs no access rule. */
export async function probeVoters(
  known: VoterSet,
  ask: (node: string, request: VoterRequest) => Promise<unknown>,
): Promise<BackendProbe> {
  // A comparison with an empty voter set has no effect.
  const request = { kind: 'compare', electorate: VoterSet.first([]).facts } as const
  const disks = new Map<string, string>()
  let latest = known
  const contact = async (node: string): Promise<void> => {
    const { diskId, electorate } = voterSetResponse.parse(await ask(node, request))
    disks.set(node, diskId)
    if (electorate.epoch > latest.epoch) latest = new VoterSet(electorate)
  }
  await Promise.allSettled(known.names.map(contact))
  // A node that has not used a lock lately may not know the current voters.
  await Promise.allSettled(latest.names.filter((node) => !known.names.includes(node)).map(contact))

  const voting = new Set(latest.names.filter((node) => disks.get(node) === latest.diskOf(node)))
  const voters = latest.names.toSorted().map((node) => {
    if (!disks.has(node)) return { node, state: 'unreachable' } as const
    return { node, state: voting.has(node) ? 'voting' : 'waiting' } as const
  })
  const problem =
    latest.epoch === 0 && disks.size > 0
      ? 'no quorum: new voters grant no lock until all of them have started'
      : `no quorum: ${voting.size} of ${voters.length} voters can vote`
  return { store: null, voters, problem: latest.isQuorum(voting) ? null : problem }
}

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
