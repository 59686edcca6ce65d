import type { MetricsSnapshot } from '../ports.ts'
import { by, type Metric, perApplication, single } from './metric.ts'

const stateOf = ({ state }: MetricsSnapshot) => state

export const stateMetrics: readonly Metric[] = perApplication(stateOf, [
  {
    name: 'nodosum_state_entries',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Keys whose state this node holds.',
    samples: ({ entries }) => single(entries),
  },
  {
    name: 'nodosum_state_entries_limit',
    type: 'gauge',
    aggregator: 'sum',
    help: 'The number of keys above which this node evicts the least recently used one.',
    samples: ({ entriesMax }) => single(entriesMax),
  },
  {
    name: 'nodosum_state_calls_waiting',
    type: 'gauge',
    aggregator: 'sum',
    help: "Calls waiting for a key's previous call or its handover.",
    samples: ({ waiting }) => single(waiting),
  },
  {
    name: 'nodosum_state_calls_total',
    type: 'counter',
    help: "Calls that used a key's state, or were rejected before their callback ran.",
    labels: ['outcome'],
    samples: ({ uses, rejected }) => by('outcome', { used: uses, rejected }),
  },
  {
    name: 'nodosum_state_entry_events_total',
    type: 'counter',
    help: 'Entries loaded, expired, evicted at the limit or invalidated as possibly stale, and those sent, received or lost in a handover.',
    labels: ['event'],
    samples: ({ loads, evicted, invalidated, sent, received, lost, expired }) =>
      by('event', {
        loaded: loads,
        evicted,
        invalidated,
        sent,
        received,
        lost,
        ...(expired !== undefined && { expired }),
      }),
  },
])
