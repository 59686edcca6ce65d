import type { StateStats } from '../ports.ts'
import { by, type Metric, type Reading, type Sample, single } from './metric.ts'

function perState(read: (stats: StateStats) => readonly Sample[]) {
  return ({ snapshot }: Reading): readonly Sample[] =>
    Object.entries(snapshot.state ?? {}).flatMap(([application, stats]) =>
      read(stats).map(({ labels, value }) => ({ labels: { application, ...labels }, value })),
    )
}

export const stateMetrics: readonly Metric[] = [
  {
    name: 'nodosum_state_entries',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Keys whose state this node holds.',
    labels: ['application'],
    samples: perState(({ entries }) => single(entries)),
  },
  {
    name: 'nodosum_state_entries_limit',
    type: 'gauge',
    aggregator: 'sum',
    help: 'The number of keys above which this node evicts the least recently used one.',
    labels: ['application'],
    samples: perState(({ entriesMax }) => single(entriesMax)),
  },
  {
    name: 'nodosum_state_calls_waiting',
    type: 'gauge',
    aggregator: 'sum',
    help: "Calls waiting for a key's previous call or its handover.",
    labels: ['application'],
    samples: perState(({ waiting }) => single(waiting)),
  },
  {
    name: 'nodosum_state_calls_total',
    type: 'counter',
    help: "Calls that used a key's state, or were rejected before their callback ran.",
    labels: ['application', 'outcome'],
    samples: perState(({ uses, rejected }) => by('outcome', { used: uses, rejected })),
  },
  {
    name: 'nodosum_state_entry_events_total',
    type: 'counter',
    help: 'Entries loaded, expired, evicted at the limit or invalidated as possibly stale, and those sent, received or lost in a handover.',
    labels: ['application', 'event'],
    samples: perState(({ loads, evicted, invalidated, sent, received, lost, expired }) =>
      by('event', {
        loaded: loads,
        evicted,
        invalidated,
        sent,
        received,
        lost,
        ...(expired !== undefined && { expired }),
      }),
    ),
  },
]
