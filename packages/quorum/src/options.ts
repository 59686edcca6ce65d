import { bytes, defineOptions, duration, integer, type OptionTable } from '@nodosum/kernel/options'
import { z } from 'zod'

/** Limits and times of registers and locks; meanings, ranges and defaults are in `quorumOptions`. */
export interface QuorumOptions {
  readonly timeoutMs: number
  readonly attemptMs: number
  readonly leaseMs: number
  readonly waitMaxMs: number
  readonly registersMax: number
  readonly valueBytesMax: number
  readonly pendingMax: number
}

/** Every limit and time of registers and locks. */
export const quorumOptions: OptionTable<QuorumOptions> = defineOptions({
  name: 'quorum',
  schema: z.strictObject({
    timeoutMs: duration({
      default: 1_500,
      min: 50,
      max: 60_000,
      description:
        'How long to wait for a majority of the voters. Without one, calls fail with NO_QUORUM or QUORUM_UNKNOWN.',
      source: 'a minority shall hear it within 2 s',
    }),
    attemptMs: duration({
      default: 400,
      min: 10,
      max: 60_000,
      description: 'How long to wait for answers of the voters before they are asked again.',
    }),
    leaseMs: duration({
      default: 8_000,
      min: 500,
      max: 600_000,
      description:
        'How long a lock stays with a node that has died or is cut off. The holder renews it three times as often. Voters that all start with empty disks delay their first locks by this time, so no node may have a longer lease than they do.',
    }),
    waitMaxMs: duration({
      default: 1_000,
      min: 10,
      max: 60_000,
      description: 'Maximum pause between two looks at a lock that somebody else holds.',
    }),
    registersMax: integer({
      default: 100_000,
      min: 16,
      max: 10_000_000,
      description:
        'Maximum locks and registers that a voter keeps, released ones included, because their tokens must go on growing. Further names are rejected with LIMIT_REGISTERS. Existing names and changes of the voters keep working at the limit.',
    }),
    valueBytesMax: bytes({
      default: 4_096,
      min: 256,
      max: 1_048_576,
      description:
        'Maximum encoded size of a register value; the same on all nodes. A value must also be 2,048 bytes below layers.streams.messageBytesMax. A larger one is rejected with MESSAGE_TOO_LARGE.',
    }),
    pendingMax: integer({
      default: 16_384,
      min: 16,
      max: 1_048_576,
      description:
        'Maximum unfinished operations of this node on registers and locks. Further ones are rejected with LIMIT_PENDING, except lock renewals, releases and changes of the voters.',
    }),
  }),
})
