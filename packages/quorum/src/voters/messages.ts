import { isBytes } from '@nodosum/kernel/internal'
import { type ZodType, z } from 'zod'
import type { CollectRequest, PaxosRequest, PaxosResponse } from '../core/voter.ts'
import { type VoterSetRecord, type Voters, votersMax } from '../core/voter-set.ts'

/** An administrative operation that the sender is about to start. */
export interface Intent {
  readonly action: 'changeVoters' | 'manageSchedules'
  readonly what: string
}

/** A request to a voter, about a register or about the voter set. */
export type VoterRequest =
  | PaxosRequest
  /** The response is a `KeysPage` of the registers that the voter refuses to delete. */
  | CollectRequest
  /** Makes the recipient the only voter, in this epoch, without the consent of a majority. */
  | { readonly kind: 'recover'; readonly epoch: number }
  /** Exchanges voter sets with a peer. A nominated node also persists its disk id. */
  | {
      readonly kind: 'compare' | 'nominate'
      readonly electorate: VoterSetRecord
      readonly intent?: Intent | undefined
    }
  /** Lists register names from offset `from`. The voter must be in this epoch. */
  | { readonly kind: 'keys'; readonly epoch: number; readonly from: number }

export interface VoterSetResponse {
  /** Id of the disk that the node votes with, or would vote with. */
  readonly diskId: string
  readonly electorate: VoterSetRecord
}

export interface KeysPage {
  readonly keys: readonly string[]
  /** Offset of the next page; null on the last page. */
  readonly next: number | null
}

/** Valid node ids that payloads must not have as keys. */
const reservedKeys = ['__proto__', 'constructor', 'prototype']

/**
 * Prepares a voter set for sending. A list with a reserved name is sent as pairs, because the codec would
 * escape that key. Parsing restores the record.
 */
export function writeVoterSet({ epoch, voters, former }: VoterSetRecord): VoterSetRecord {
  const write = (list: Voters): unknown =>
    reservedKeys.some((key) => Object.hasOwn(list, key)) ? Object.entries(list) : list
  return { epoch, voters: write(voters), former: former && write(former) } as VoterSetRecord
}

const writersMax = 16
const textMax = 256

const count = z.int().min(0)
const name = z.string().max(textMax)
const ballot = z.object({ round: count, by: name, step: count })
const pairs = z.array(z.tuple([name, name])).transform((all) => Object.fromEntries(all))
const voters = z
  .union([z.record(name, name), pairs])
  .refine((given) => Object.keys(given).length <= votersMax, { error: 'too many voters' })
const electorate = z.object({ epoch: count, voters, former: voters.nullable() })
const versioned = {
  version: count,
  value: z.custom<Uint8Array>(isBytes).nullable(),
  writers: z.array(ballot.extend({ version: count })).max(writersMax),
}
const asked = { key: name, ballot, epoch: count, isHousekeeping: z.boolean().optional() }
const intent = z.object({
  action: z.literal(['changeVoters', 'manageSchedules']),
  what: z.string().max(textMax * (votersMax + 1)),
})
export const voterRequest: ZodType<VoterRequest> = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('prepare'), ...asked, isExisting: z.boolean().optional() }),
  z.object({ kind: z.literal('accept'), ...asked, ...versioned }),
  z.object({ kind: z.literal(['compare', 'nominate']), electorate, intent: intent.optional() }),
  z.object({
    kind: z.literal(['inspect', 'delete']),
    epoch: count,
    tombstones: z.array(z.object({ key: name, accepted: ballot, version: count })),
  }),
  z.object({ kind: z.literal('recover'), epoch: count }),
  z.object({ kind: z.literal('keys'), epoch: count, from: count }),
])
export const paxosResponse: ZodType<PaxosResponse> = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('promised'),
    accepted: ballot,
    ageMs: count.optional(),
    floor: z.object({ version: count, accepted: ballot }).optional(),
    ...versioned,
  }),
  z.object({ kind: z.literal('outbid'), by: ballot }),
  z.object({ kind: z.literal(['accepted', 'outdated', 'full', 'unseated']) }),
])
export const voterSetResponse: ZodType<VoterSetResponse> = z.object({ diskId: name, electorate })
export const keysPage: ZodType<KeysPage> = z.object({ keys: z.array(name), next: count.nullable() })
