import { isBytes } from '@nodosum/kernel'
import { z } from 'zod'
import { type ElectorateFacts, votersMax } from '../core/electorate.ts'
import type { Answer, Question } from '../core/voter.ts'

/** What nodes ask each other: about registers, and about who votes. */
export type VoterRequest =
  | Question
  /**
   * Tells who votes, as far as the asker knows, and wants to hear the same. A node that is nominated keeps
   * its disk from then on.
   */
  | { readonly kind: 'compare' | 'nominate'; readonly electorate: ElectorateFacts }
  /** The names of all registers, from this one on, if the voter knows the electorate of this epoch. */
  | { readonly kind: 'keys'; readonly epoch: number; readonly from: number }

export interface Acquaintance {
  /** The disk with which the node votes, or would vote. */
  readonly diskId: string
  readonly electorate: ElectorateFacts
}

export interface KeysPage {
  readonly keys: readonly string[]
  /** Where to go on; null at the end. */
  readonly next: number | null
}

const writersMax = 16
const textMax = 256

const count = z.int().min(0)
const name = z.string().max(textMax)
const ballot = z.object({ round: count, by: name, step: count })
const voters = z
  .record(name, name)
  .refine((given) => Object.keys(given).length <= votersMax, { error: 'too many voters' })
const electorate = z.object({ epoch: count, voters, former: voters.nullable() })
const versioned = {
  version: count,
  value: z.custom<Uint8Array>(isBytes).nullable(),
  writers: z.array(ballot.extend({ version: count })).max(writersMax),
}
const asked = { key: name, ballot, epoch: count }
const request: z.ZodType<VoterRequest> = z.discriminatedUnion('kind', [
  z.object({ kind: z.literal('prepare'), ...asked, isExisting: z.boolean().optional() }),
  z.object({ kind: z.literal('accept'), ...asked, ...versioned }),
  z.object({ kind: z.literal(['compare', 'nominate']), electorate }),
  z.object({ kind: z.literal('keys'), epoch: count, from: count }),
])
const answer: z.ZodType<Answer> = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('promised'),
    accepted: ballot,
    ageMs: count.optional(),
    ...versioned,
  }),
  z.object({ kind: z.literal('accepted') }),
  z.object({ kind: z.literal('outbid'), by: ballot }),
  z.object({ kind: z.literal('outdated') }),
  z.object({ kind: z.literal('full') }),
  z.object({ kind: z.literal('unseated') }),
])
const acquaintance: z.ZodType<Acquaintance> = z.object({ diskId: name, electorate })
const keysPage: z.ZodType<KeysPage> = z.object({ keys: z.array(name), next: count.nullable() })

/** Each throws a ZodError for what another version or a fault has sent. */
export const readMessage: {
  readonly request: (payload: unknown) => VoterRequest
  readonly answer: (payload: unknown) => Answer
  readonly acquaintance: (payload: unknown) => Acquaintance
  readonly keysPage: (payload: unknown) => KeysPage
} = {
  request: (payload) => request.parse(payload),
  answer: (payload) => answer.parse(payload),
  acquaintance: (payload) => acquaintance.parse(payload),
  keysPage: (payload) => keysPage.parse(payload),
}
