import { by, byReason, inSeconds, type Metric, single } from './metric.ts'

export const connectionMetrics: readonly Metric[] = [
  {
    name: 'nodosum_connections_total',
    type: 'counter',
    help: 'Connections that entered a state: dialing, cancelled (by this node), failed, open (dialed or accepted), refused (at a limit of this node), closed.',
    labels: ['state'],
    samples: ({ snapshot }) => {
      const counters = snapshot.connections?.counters
      if (counters === undefined) return []
      const { dialed, dialFailed, dialCancelled, opened, closed } = counters
      const { refusedConnectionLimit, refusedSourceLimit, refusedHalfOpenLimit, refusedRate } =
        counters
      return by('state', {
        dialing: dialed,
        cancelled: dialCancelled,
        failed: dialFailed - dialCancelled,
        open: opened,
        refused: refusedConnectionLimit + refusedSourceLimit + refusedHalfOpenLimit + refusedRate,
        closed,
      })
    },
  },
  {
    name: 'nodosum_connections_active',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Open connections.',
    labels: ['transport'],
    samples: ({ snapshot }) => {
      if (snapshot.connections === undefined) return []
      const open: Record<string, number> = { quic: 0, h2: 0 }
      for (const { kind } of snapshot.connections.connections) open[kind] = (open[kind] ?? 0) + 1
      return by('transport', open)
    },
  },
  {
    name: 'nodosum_transport_moves_total',
    type: 'counter',
    help: 'Sessions that this node moved to another transport: h2 (the link is busy), quic (it loses packets), failed (the session stayed).',
    labels: ['outcome'],
    samples: ({ snapshot }) => {
      if (snapshot.connections === undefined) return []
      const { movedToH2, movedToQuic, movesFailed } = snapshot.connections.counters
      return by('outcome', { h2: movedToH2, quic: movedToQuic, failed: movesFailed })
    },
  },
  {
    name: 'nodosum_connection_duration_seconds',
    type: 'histogram',
    help: 'Lifetime of closed connections.',
    samples: ({ snapshot }) => single(inSeconds(snapshot.connections?.lifetimeMs)),
  },
  {
    name: 'nodosum_connection_errors_total',
    type: 'counter',
    help: 'Failed dials and broken connections, by error code.',
    labels: ['error_type'],
    samples: ({ snapshot }) => {
      const errors = snapshot.connections?.errors
      return errors === undefined
        ? []
        : by('error_type', { connection_lost: 0, ...byReason(errors) })
    },
  },
  {
    name: 'nodosum_connection_breakers_open',
    type: 'gauge',
    help: '1 for each peer whose dial circuit breaker is open. Other peers have no series.',
    labels: ['peer'],
    samples: ({ snapshot }) =>
      (snapshot.connections?.breakers ?? [])
        .filter(({ state }) => state === 'open')
        .map(({ peer }) => ({ labels: { peer }, value: 1 })),
  },
  {
    name: 'nodosum_streams_total',
    type: 'counter',
    help: 'Lanes that entered a state: open, refused, closed. Counts both directions.',
    labels: ['state'],
    samples: ({ snapshot }) => {
      const { lanes } = snapshot
      if (lanes === undefined) return []
      return by('state', { open: lanes.opened, refused: lanes.refused, closed: lanes.closed })
    },
  },
  {
    name: 'nodosum_streams_opened_total',
    type: 'counter',
    help: 'Opened lanes, by what they carry: messages, requests or streams. Counts both directions, and internal applications.',
    labels: ['application', 'kind'],
    isBounded: true,
    samples: ({ snapshot }) =>
      Object.entries(snapshot.lanes?.openedBy ?? {}).flatMap(([application, kinds]) =>
        Object.entries(kinds).map(([kind, value]) => ({ labels: { application, kind }, value })),
      ),
  },
  {
    name: 'nodosum_streams_active',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Open lanes, in both directions.',
    samples: ({ snapshot }) =>
      single(snapshot.lanes && snapshot.lanes.opened - snapshot.lanes.closed),
  },
  {
    name: 'nodosum_stream_lifetime_seconds',
    type: 'histogram',
    help: 'Lifetime of closed lanes.',
    samples: ({ snapshot }) => single(inSeconds(snapshot.lanes?.lifetimeMs)),
  },
  {
    name: 'nodosum_streams_leaked_total',
    type: 'counter',
    help: 'Lanes, byte streams and sessions that were closed because they had no owner.',
    samples: ({ snapshot }) => single(snapshot.lanes?.leaked),
  },
]

/** Metrics of relayed connections. */
export const relayMetrics: readonly Metric[] = [
  {
    name: 'nodosum_relayed_peers',
    type: 'gauge',
    help: 'Members that this node reaches through a relay.',
    samples: ({ snapshot }) => single(snapshot.relays?.relayed.length),
  },
  {
    name: 'nodosum_relay_connections_active',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Connections that this node is relaying.',
    samples: ({ snapshot }) => single(snapshot.relays?.forwarding),
  },
  {
    name: 'nodosum_relay_connections_total',
    type: 'counter',
    help: 'Connections that this node has relayed.',
    samples: ({ snapshot }) => single(snapshot.relays?.forwarded),
  },
  {
    name: 'nodosum_relay_bytes_total',
    type: 'counter',
    help: 'Bytes that this node has relayed, in both directions.',
    samples: ({ snapshot }) => single(snapshot.relays?.bytes),
  },
  {
    name: 'nodosum_relay_refused_total',
    type: 'counter',
    help: 'Connections that this node declined to relay, by reason: noRoute (no direct connection to the target), off (relay: false), draining, or a layers.topology limit (connections, bytes, load).',
    labels: ['reason'],
    samples: ({ snapshot }) => by('reason', snapshot.relays?.refused),
  },
]
