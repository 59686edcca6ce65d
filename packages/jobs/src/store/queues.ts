import type { JobQueues, QueueName } from '@nodosum/kernel'
import type { Envelope } from '../ports.ts'
import type { JobStore } from './job-store.ts'

/** The queues of a store, as the engine uses them. */
export interface Queues {
  readonly rows: Pick<JobStore, 'append' | 'due' | 'settle'>
  /** The longest time between polls while jobs may be pending. Wake-ups and due times cause earlier ones. */
  readonly pollIntervalMs: number
  /** Set if all jobs share this queue. Then none can be kept as `lost`, and a poll does not read the store. */
  readonly only: QueueName | null
  readonly poll: JobQueues['poll']
}

export function queuesOf(store: JobStore, pinnedPrefix: string, nowMs: () => number): Queues {
  if (!store.has.queues) return singleQueue(store, pinnedPrefix, nowMs)
  return { rows: store, pollIntervalMs: 500, only: null, poll: store.queues.poll }
}

const only: QueueName = { application: '', route: '*' }

/** Adapts a custom or unmigrated store, which knows only due times, so that it looks like one queue. */
function singleQueue(store: JobStore, pinnedPrefix: string, nowMs: () => number): Queues {
  return {
    only,
    pollIntervalMs: 200,
    poll: async () => ({ ready: [{ ...only, priority: 0, position: 0 }], nextDueMs: null }),
    rows: {
      append: ({ placement: _, failures = [], ...job }, transaction) => {
        if (failures.length === 0)
          return store.append({ ...job, dueMs: job.dueMs || job.acceptedMs }, transaction)
        // The store cannot keep the history of a handoff, so an extra attempt marks the redelivery.
        const call = JSON.parse(job.envelope) as Envelope
        const envelope = JSON.stringify({ ...call, deliveriesMax: call.deliveriesMax + 1 })
        const acceptedMs = nowMs()
        return store.append({
          ...job,
          envelope,
          acceptedMs,
          attempts: job.attempts + 1,
          dueMs: job.dueMs || acceptedMs,
        })
      },
      due: ({ nowMs, untilMs, limit, bytesMax }) =>
        store.due({ nowMs, untilMs, limit, bytesMax, pinnedPrefix }),
      settle: (position, settlement) => {
        if (settlement.kind !== 'postponed') return store.settle(position, settlement)
        const { placement: _, dueMs, ...retry } = settlement
        return store.settle(position, { ...retry, dueMs: dueMs || nowMs() })
      },
    },
  }
}
