import { defineOptions, duration, type OptionTable } from '@nodosum/kernel/options'
import { bytes, integer } from '@nodosum/kernel/options/internal'
import { z } from 'zod'

/** Limits and timeouts of registers and locks. See `quorumOptions` for ranges and defaults. */
export interface QuorumOptions {
  readonly timeoutMs: number
  readonly attemptMs: number
  readonly leaseMs: number
  readonly waitMaxMs: number
  readonly holderWaitMs: number
  readonly registersMax: number
  readonly releasedKept: number
  readonly valueBytesMax: number
  readonly pendingMax: number
}

/** Schema, defaults and descriptions of the quorum options. */
export const quorumOptions: OptionTable<QuorumOptions> = defineOptions({
  name: 'quorum',
  schema: z.strictObject({
    timeoutMs: duration({
      default: 1_500,
      min: 50,
      max: 60_000,
      description:
        'How long to wait for a majority of the voters, or for the database that holds the locks. After that, calls fail with NO_QUORUM or QUORUM_UNKNOWN. Taking a lock in the database gets a second attempt.',
      source: 'a node in a minority partition should get an error within 2 s',
    }),
    attemptMs: duration({
      default: 400,
      min: 10,
      max: 60_000,
      description: 'How long to wait for responses from the voters before resending a request.',
    }),
    leaseMs: duration({
      default: 8_000,
      min: 500,
      max: 600_000,
      description:
        'Lease duration: how long a dead or partitioned node keeps a lock. The holder renews three times per lease. If all voters start with empty disks, they delay the first locks by this time, so no node may use a longer lease than the voters.',
    }),
    waitMaxMs: duration({
      default: 1_000,
      min: 10,
      max: 60_000,
      description:
        'Maximum interval between polls of a lock that another node holds, or of a watched register.',
    }),
    holderWaitMs: duration({
      default: 5_000,
      min: 0,
      max: 600_000,
      description: 'How long a closing node waits for its lock holders to stop; at most leaseMs.',
    }),
    registersMax: integer({
      default: 100_000,
      min: 16,
      max: 10_000_000,
      description:
        'Maximum number of locks and registers that a voter stores. Released locks and unset registers count until they are deleted. Further names are rejected with LIMIT_REGISTERS. Existing names and voter changes keep working at the limit.',
    }),
    releasedKept: integer({
      default: 256,
      min: 0,
      max: 10_000_000,
      description:
        'How many of the most recently used released locks and unset registers a voter keeps, up to a quarter of its free capacity. It deletes the others.',
    }),
    valueBytesMax: bytes({
      default: 4_096,
      min: 256,
      max: 1_048_576,
      description:
        'Maximum encoded size of a register value; use the same limit on all nodes. A value must also be at least 2,048 bytes smaller than layers.streams.messageBytesMax. A larger value is rejected with MESSAGE_TOO_LARGE.',
    }),
    pendingMax: integer({
      default: 16_384,
      min: 16,
      max: 1_048_576,
      description:
        'Maximum pending register and lock operations of this node, and maximum callers waiting for locks. Further ones are rejected with LIMIT_PENDING, except lock renewals, releases and voter changes.',
    }),
  }),
})
