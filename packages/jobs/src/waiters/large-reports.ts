import { isLargeResult, lostResult, sizeProblemOf } from '../records/job-results.ts'
import { NodeQueues } from '../records/read-queue.ts'
import type { JobChannel } from '../workers/job-channel.ts'

/** Grants and wake-ups share the reports' lane, and are dropped while it is full. */
const largeReportsMax = 2

/**
 * Sends a worker's large results to each holder a few at a time. Their attempts keep their slots meanwhile. A holder
 * whose limit is too low for a result gets the cause instead.
 */
export function withLargeReports(channel: JobChannel): JobChannel {
  const queues = new NodeQueues(() => largeReportsMax)
  return {
    ...channel,
    send: async (to, message, options) => {
      if (message.kind !== 'report' || !isLargeResult(message.result))
        return await channel.send(to, message, options)
      try {
        return await queues.run(to, () => channel.send(to, message, options))
      } catch (error) {
        const problem = sizeProblemOf(error)
        if (problem === null) throw error
        return await channel.send(to, { ...message, result: lostResult(problem) }, options)
      }
    },
  }
}
