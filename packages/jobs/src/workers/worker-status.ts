import type { Directory } from '@nodosum/messaging'
import { membersOf } from '@nodosum/messaging/internal'
import type { WorkerStatus } from '../ports.ts'
import type { JobChannel } from './job-channel.ts'

/** All workers have the same limits, so a few can answer for the rest. */
const askedMax = 3
const timeoutMs = 5_000

/** Asks a worker which limit is holding an application's jobs back. */
export interface RateLimitedRequest {
  readonly kind: 'rate-limited'
  readonly application: string
}

/** True stands for the rate limit. */
export type RateLimitedReply = boolean | 'default-slots'

export function workerStatus(
  directory: Directory,
  channel: JobChannel,
  stuckHere: WorkerStatus['stuckHere'],
): WorkerStatus {
  return {
    stuckHere,
    workersOf: (application) => membersOf(directory, application),
    hasWorker: (application) =>
      directory.isJoining === true ||
      directory.hasOutsiders?.() === true ||
      membersOf(directory, application).length > 0,
    limitReached: async (application) => {
      const request: RateLimitedRequest = { kind: 'rate-limited', application }
      const answers = await Promise.allSettled(
        membersOf(directory, application)
          .slice(0, askedMax)
          .map(async (node) => await channel.request(node, request, { timeoutMs })),
      )
      const replies = answers.map((answer) => answer.status === 'fulfilled' && answer.value)
      if (replies.includes(true)) return 'rate'
      return replies.includes('default-slots') ? 'default-slots' : null
    },
  }
}
