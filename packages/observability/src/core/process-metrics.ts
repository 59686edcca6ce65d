import { healthLevel } from '@nodosum/kernel/internal'
import { by, inSeconds, type Metric, type Reading, type Sample, single } from './metric.ts'

/** Creates a sampler for all buffers. `field` selects the session stat, `work` the messaging stat. */
function eachBuffer(
  field: 'bytes' | 'bytesMax' | 'refused',
  work: 'heldBytes' | 'maxBytes' | 'refused',
) {
  return ({ snapshot: { bytes, memory } }: Reading): readonly Sample[] => [
    ...by('buffer', bytes && { sending: bytes.buffered[field], receiving: bytes.granted[field] }),
    ...by('buffer', memory && { work: memory[work] }),
  ]
}

export const processMetrics: readonly Metric[] = [
  {
    name: 'nodosum_memory_bytes',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Process memory, as reported by Node.js.',
    labels: ['type'],
    samples: ({ runtime }) => by('type', runtime.memoryBytes),
  },
  {
    name: 'nodosum_buffer_bytes',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Buffered bytes: awaiting acknowledgement (sending), queued for handlers or granted to peers (receiving), and held by in-flight messages and requests (work).',
    labels: ['buffer'],
    samples: eachBuffer('bytes', 'heldBytes'),
  },
  {
    name: 'nodosum_buffer_limit_bytes',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Limit of each buffer.',
    labels: ['buffer'],
    samples: eachBuffer('bytesMax', 'maxBytes'),
  },
  {
    name: 'nodosum_buffer_refusals_total',
    type: 'counter',
    help: 'Rejections because a buffer was full.',
    labels: ['buffer'],
    samples: eachBuffer('refused', 'refused'),
  },
  {
    name: 'nodosum_map_size',
    type: 'gauge',
    aggregator: 'sum',
    help: "Entries in the node's internal tables, maps and queues, summed by kind.",
    labels: ['map'],
    samples: ({ snapshot: { tables = {} } }) =>
      Object.entries(tables).map(([map, { entries }]) => ({ labels: { map }, value: entries })),
  },
  {
    name: 'nodosum_map_fullest_ratio',
    type: 'gauge',
    help: 'Fill ratio of the fullest table of each kind. At 1 it rejects new entries or evicts the oldest.',
    labels: ['map'],
    samples: ({ snapshot: { tables = {} } }) =>
      Object.entries(tables).map(([map, { fullest }]) => ({ labels: { map }, value: fullest })),
  },
  {
    name: 'nodosum_event_loop_lag_seconds',
    type: 'histogram',
    help: 'Event loop lag, sampled once a second.',
    samples: ({ snapshot }) => single(inSeconds(snapshot.eventLoop?.lagMs)),
  },
  {
    name: 'nodosum_event_loop_seconds_total',
    type: 'counter',
    help: 'Time the event loop spent active and idle.',
    labels: ['state'],
    samples: ({ runtime }) =>
      by('state', { active: runtime.loopActiveMs / 1_000, idle: runtime.loopIdleMs / 1_000 }),
  },
  {
    name: 'nodosum_process_resources',
    type: 'gauge',
    aggregator: 'sum',
    help: 'Timers, sockets and other handles that keep the process alive.',
    samples: ({ runtime }) => single(runtime.resources),
  },
  {
    name: 'nodosum_certificate_expiry_timestamp_seconds',
    type: 'gauge',
    aggregator: 'min',
    help: "Expiry time of this node's certificate.",
    samples: ({ snapshot: { certificate } }) =>
      single(certificate && certificate.notAfterMs / 1_000),
  },
  {
    name: 'nodosum_certificate_start_timestamp_seconds',
    type: 'gauge',
    aggregator: 'min',
    help: "Start of the validity period of this node's certificate.",
    samples: ({ snapshot: { certificate } }) =>
      single(certificate && certificate.notBeforeMs / 1_000),
  },
  {
    name: 'nodosum_config_info',
    type: 'gauge',
    help: 'Always 1. The labels identify the node and its configuration.',
    labels: ['node', 'config_hash', 'config_version'],
    samples: ({ node, snapshot: { configuration } }) => {
      if (configuration === undefined) return []
      const { hash, version } = configuration
      return [{ labels: { node, config_hash: hash, config_version: version ?? '' }, value: 1 }]
    },
  },
  {
    name: 'nodosum_config_differing_members',
    type: 'gauge',
    help: "Current members whose configuration differs from this node's.",
    samples: ({ snapshot }) => single(snapshot.configuration?.differing.length),
  },
]

export const healthMetrics: readonly Metric[] = [
  {
    name: 'nodosum_health_check',
    type: 'gauge',
    help: 'Result of each check of node.health(): 0 ok or draining, 1 warning, 2 failing.',
    labels: ['check'],
    merge: 'max',
    samples: ({ snapshot }) =>
      (snapshot.health?.checks ?? []).map((check) => ({
        labels: { check: check.name },
        value: healthLevel(check),
      })),
  },
]

/** Audit log metrics. Present only if the audit log is enabled. */
export const auditMetrics: readonly Metric[] = [
  {
    name: 'nodosum_audit_records_total',
    type: 'counter',
    help: 'Audit records written, and records lost because the file was unwritable for too long.',
    labels: ['event'],
    samples: ({ snapshot: { audit } }) =>
      by('event', audit ? { written: audit.written, lost: audit.missed } : undefined),
  },
  {
    name: 'nodosum_audit_writable',
    type: 'gauge',
    aggregator: 'min',
    help: '1 if the audit log is writable; otherwise 0. With audit.required, changes are rejected while it is 0.',
    samples: ({ snapshot: { audit } }) =>
      single(audit ? Number(audit.problem === null) : undefined),
  },
]
