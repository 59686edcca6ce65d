import { by, type Metric, type Reading, single } from './metric.ts'

const unopened = {
  pending: 0,
  dead: 0,
  accepted: 0,
  delivered: 0,
  deadLettered: 0,
  failed: 0,
  bytes: 0,
  restarts: 0,
  isShared: false,
}

/** A new store opens with its first message, and Prometheus must see the zeros before that. */
function statsOf({ snapshot: { stored } }: Reading) {
  return stored === null ? unopened : stored
}

/** Metrics of at-least-once messages. */
export const storeMetrics: readonly Metric[] = [
  {
    name: 'nodosum_stored_messages',
    type: 'gauge',
    aggregator: 'store',
    help: 'Jobs, pending or dead-lettered. With PostgreSQL each node reports the whole table, with a delay: use max(), not sum().',
    labels: ['state'],
    samples: (reading) => {
      const stored = statsOf(reading)
      return by('state', stored && { pending: stored.pending, dead: stored.dead })
    },
  },
  {
    name: 'nodosum_stored_messages_total',
    type: 'counter',
    help: 'At-least-once messages accepted, delivered and dead-lettered. The failed event counts failed delivery attempts, whether or not they were retried.',
    labels: ['event'],
    samples: (reading) => {
      const stored = statsOf(reading)
      if (!stored) return []
      const { accepted, delivered, deadLettered, failed } = stored
      return by('event', { accepted, delivered, dead: deadLettered, failed })
    },
  },
  {
    name: 'nodosum_store_bytes',
    type: 'gauge',
    help: 'Bytes used in the job store.',
    samples: (reading) => single(statsOf(reading)?.bytes),
  },
  {
    name: 'nodosum_store_limit_bytes',
    type: 'gauge',
    help: 'Size limit of the job store, once it is open.',
    samples: ({ snapshot: { stored } }) => single(stored?.bytesMax),
  },
  {
    name: 'nodosum_store_restarts_total',
    type: 'counter',
    help: "Restarts of the job store's worker thread after an unexpected exit.",
    samples: (reading) => single(statsOf(reading)?.restarts),
  },
  {
    name: 'nodosum_store_shared',
    type: 'gauge',
    help: '1 if other nodes report the same store, as with PostgreSQL; otherwise 0.',
    samples: (reading) => {
      const stored = statsOf(reading)
      return single(stored && Number(stored.isShared === true))
    },
  },
]
