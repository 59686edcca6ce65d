import { bytes, defineOptions, type OptionTable } from '@nodosum/kernel/options'
import { z } from 'zod'

/** `storeOptions` has defaults, ranges and meanings. */
export interface StoreOptions {
  readonly bytesMax: number
  readonly waitingBytesMax: number
}

/** Every limit of a store in a file. */
export const storeOptions: OptionTable<StoreOptions> = defineOptions({
  name: 'store',
  schema: z.strictObject({
    bytesMax: bytes({
      default: 1_073_741_824,
      min: 1_048_576,
      max: 1_099_511_627_776,
      description:
        'Bytes in use for pending messages, dead letters and idempotency keys. At the limit, new messages are rejected with STORE_FULL until others are handled or purged. Delivery continues and records failures, so plan disk space for twice the limit, plus about 128 MiB for the write-ahead log and the reserve.',
    }),
    waitingBytesMax: bytes({
      default: 67_108_864,
      min: 65_536,
      max: 68_719_476_736,
      description:
        'Memory for messages on their way to the disk. At the limit, further ones are refused with LIMIT_PENDING.',
    }),
  }),
})
