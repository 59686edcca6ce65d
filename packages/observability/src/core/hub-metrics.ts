import { by, type Metric, single } from './metric.ts'

/** Metrics of hubs. A node without the option `hubs` has none of these series. */
export const hubMetrics: readonly Metric[] = [
  {
    name: 'nodosum_hub',
    type: 'gauge',
    help: '1 if this node is a hub, otherwise 0. Like the other metrics of hubs, it needs the option hubs.',
    samples: ({ snapshot }) => single(snapshot.hubs && Number(snapshot.hubs.isHub)),
  },
  {
    name: 'nodosum_hubs',
    type: 'gauge',
    help: 'Hubs in the cluster, as this node sees it.',
    samples: ({ snapshot }) => single(snapshot.hubs?.hubs.length),
  },
  {
    name: 'nodosum_hub_sessions_active',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Sessions of this node that run through a hub. They are not counted as connections.',
    samples: ({ snapshot }) => single(snapshot.hubs?.routes.length),
  },
  {
    name: 'nodosum_hub_sessions_rerouted_total',
    type: 'counter',
    help: 'Sessions that this node moved from a stalled route to another hub.',
    samples: ({ snapshot }) => single(snapshot.hubs?.rerouted),
  },
  {
    name: 'nodosum_hub_forwarded_records_total',
    type: 'counter',
    help: 'Records that this node has forwarded as a hub. A record carries a piece of one session, not one message.',
    samples: ({ snapshot }) => single(snapshot.hubs?.forwardedRecords),
  },
  {
    name: 'nodosum_hub_forwarded_bytes_total',
    type: 'counter',
    help: 'Payload bytes of the records that this node has forwarded as a hub.',
    samples: ({ snapshot }) => single(snapshot.hubs?.forwardedBytes),
  },
  {
    name: 'nodosum_hub_dropped_records_total',
    type: 'counter',
    help: 'Records that this node could not forward, because their receiver was unreachable or too slow. Their sessions send the data again.',
    samples: ({ snapshot }) => single(snapshot.hubs?.droppedRecords),
  },
  {
    name: 'nodosum_hub_drops_total',
    type: 'counter',
    help: 'The dropped records by reason: unreachable (no link to the receiver), backlog (the receiver is too slow) or refused (this node is no hub, or the receiver is no member with hubs).',
    labels: ['reason'],
    samples: ({ snapshot }) => by('reason', snapshot.hubs?.droppedByReason),
  },
  {
    name: 'nodosum_hub_sent_direct_total',
    type: 'counter',
    help: 'Times that this node asked a pair to connect directly, because it was busy or its buffers were full.',
    samples: ({ snapshot }) => single(snapshot.hubs?.sentDirect),
  },
  {
    name: 'nodosum_hub_waiting_bytes',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Bytes that wait on this node for a slow link between a hub and a member.',
    samples: ({ snapshot }) => single(snapshot.hubs?.waitingBytes),
  },
]
