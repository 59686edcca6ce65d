/** Generates the section of `docs/options.md` on limits that no option sets. */
import { globSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

/** A limit that is a constant in a package: its meaning, the behaviour at the limit, its file's base name and its name. */
type FixedLimit = readonly [what: string, then: string, file: string, name: string]

const byPackage: Readonly<Record<string, readonly FixedLimit[]>> = {
  messaging: [
    [
      'Peers with separate counters under `peerMetrics`',
      'The others are summed',
      'peer-traffic.ts',
      'peersMax',
    ],
    [
      'Peers tracked per lane',
      'An idle peer is evicted; if none is idle, LIMIT_PENDING',
      'lane.ts',
      'peersMax',
    ],
    [
      'Peers with a separate rate limiter',
      'The least recently used is reset to a full allowance',
      'quotas.ts',
      'peersMax',
    ],
    [
      'Peers with a request circuit breaker',
      'The least recently used is reset to closed',
      'application-breakers.ts',
      'peersMax',
    ],
    ['Running or queued requests per peer', 'OVERLOAD', 'inbound-requests.ts', 'admittedMax'],
    [
      'Consecutive undecodable payloads',
      'The session ends with DECODE_FAILED',
      'inbound-messages.ts',
      'undecodableMax',
    ],
    [
      'Handled jobs that are always deduplicated',
      'The oldest are evicted, and their duplicates would be handled again',
      'handled-messages.ts',
      'handledMin',
    ],
    ['Bytes of a routing key', 'CONFIG_INVALID', 'envelope.ts', 'keyBytesMax'],
    ['Headers of a message', 'CONFIG_INVALID', 'envelope.ts', 'headersMax'],
    ['Bytes of a header value', 'CONFIG_INVALID', 'envelope.ts', 'headerValueBytesMax'],
    ['Tags of a target', 'CONFIG_INVALID', 'envelope.ts', 'filterTagsMax'],
    ['Bytes of a job from a job client', 'MESSAGE_TOO_LARGE', 'job-client.ts', 'bytesMax'],
  ],
  jobs: [
    [
      'Bytes of jobs in flight, per application',
      'The others wait on disk',
      'claimer.ts',
      'inFlightBytesMax',
    ],
    [
      'Failed deliveries recorded per job',
      'The oldest is evicted',
      'retry-policy.ts',
      'failuresMax',
    ],
    [
      'Bytes of a job result, a step result or the payload of a stored schedule',
      'The job is dead-lettered; MESSAGE_TOO_LARGE for a schedule',
      'job-values.ts',
      'valueBytesMax',
    ],
    ['Bytes of a progress value', 'MESSAGE_TOO_LARGE', 'job-values.ts', 'progressBytesMax'],
    [
      'Bytes of a job id, a schedule id or a step name',
      'CONFIG_INVALID',
      'job-ids.ts',
      'idBytesMax',
    ],
    ['Steps of a job', 'The job is dead-lettered', 'job-steps.ts', 'stepsMax'],
    [
      'Characters of a stack with its causes',
      'It is truncated',
      'error-stack.ts',
      'stackLengthMax',
    ],
    [
      'Characters of all stacks of a job',
      'The oldest failures lose theirs',
      'retry-policy.ts',
      'stacksLengthMax',
    ],
    [
      'Failures kept with a finished job',
      'The oldest are dropped',
      'job-status.ts',
      'keptFailuresMax',
    ],
    ['Paused queues', 'LIMIT_PENDING', 'queue-control.ts', 'pausesMax'],
    ['Calls that await jobs, per node', 'LIMIT_PENDING', 'job-waiters.ts', 'waitersMax'],
    [
      'Progress values queued for one listener',
      'The oldest is dropped',
      'job-lookups.ts',
      'queuedReportsMax',
    ],
    [
      'Jobs whose events a node sends to waiters',
      'The oldest is evicted; its waiters still poll',
      'job-watchers.ts',
      'watchedMax',
    ],
    ['Recent results cached by a worker', 'The oldest is evicted', 'job-reporter.ts', 'resultsMax'],
    ['Bytes of those results', 'The oldest is evicted', 'job-reporter.ts', 'resultBytesMax'],
  ],
  store: [
    ['Pending PostgreSQL inserts per node', 'LIMIT_PENDING', 'postgres-store.ts', 'appendsMax'],
    [
      'Cached keys from payloadKeys',
      'The oldest is evicted and fetched again when needed',
      'payload-keys.ts',
      'secretsMax',
    ],
    ['Queued SQLite statements', 'STORE_FAILED', 'sqlite-thread.ts', 'waitingMax'],
  ],
  streams: [
    [
      'Rejected lanes that the peer has not acknowledged',
      'The session ends: the peer ignores rejections',
      'lane-lifecycle.ts',
      'refusalsMax',
    ],
    [
      'Lane numbers that a peer may skip',
      'The session ends as broken',
      'lane-lifecycle.ts',
      'aheadMax',
    ],
    [
      'Closed lanes that snapshots still show',
      'The oldest is evicted',
      'lane-lifecycle.ts',
      'pastMax',
    ],
  ],
  membership: [
    [
      'Probes in flight',
      'The member is probed in the next round',
      'failure-detector.ts',
      'probesMax',
    ],
    [
      'Indirect probes in flight',
      'Not sent; the requester treats it as packet loss',
      'indirect-probes.ts',
      'indirectProbesMax',
    ],
    [
      'Updates sent in response to one packet',
      'The rest is sent with the next view comparison',
      'source.ts',
      'answersMax',
    ],
    [
      'Recorded leaves of unknown nodes',
      'The oldest is evicted',
      'member-updates.ts',
      'earlyLeavesMax',
    ],
    [
      'Senders whose user events are ordered',
      'The least recently active is evicted',
      'user-events.ts',
      'originsMax',
    ],
    [
      'Out-of-order user events buffered per sender',
      'The missing event is skipped and counted',
      'user-events.ts',
      'waitingMax',
    ],
    [
      'Steps that an incarnation may jump',
      'The update is ignored and counted',
      'member-table.ts',
      'incarnationJumpMax',
    ],
    [
      'Bytes of the file `membership`',
      'The file is renamed as damaged, and health reports it',
      'snapshot-file.ts',
      'bytesMax',
    ],
    ['Addresses of unknown nodes', 'The oldest is evicted', 'packet-paths.ts', 'strangersMax'],
  ],
  security: [
    [
      'Signatures checked for one certificate chain',
      'CERT_UNTRUSTED',
      'certificate-chain.ts',
      'signatureChecksMax',
    ],
    [
      'Queued audit records',
      'Further records are dropped, and the log records how many; AUDIT_FAILED if it is required',
      'audit-log.ts',
      'waitingMax',
    ],
    [
      'Denials of one action in the audit log per minute',
      'More are only counted',
      'audit-counts.ts',
      'refusalsMax',
    ],
  ],
  topology: [
    ['Relays per connection', 'NO_ROUTE', 'route.ts', 'relaysMax'],
    [
      'Members known to have no direct route',
      'The oldest is evicted, and dialed directly first',
      'path-dialer.ts',
      'unreachableMax',
    ],
  ],
  'transport-h2': [
    [
      'Bytes queued on the control stream of a connection',
      'The connection closes; its sessions continue over another',
      'control-stream.ts',
      'backlogBytesMax',
    ],
    ['Certificates in the chain of a peer', 'CERT_UNTRUSTED', 'peer-proof.ts', 'chainLengthMax'],
  ],
  'transport-quic': [
    [
      'Send buffers kept for reuse',
      'More are left to the garbage collector',
      'packet-sender.ts',
      'poolBuffersMax',
    ],
    [
      'Paths with a cached packet size',
      'The oldest is measured again',
      'path-sizes.ts',
      'rememberedMax',
    ],
    [
      'Packets of one connection read in one turn of the event loop',
      'The rest waits for the next turn',
      'packet-flow.ts',
      'packetsPerTurnMax',
    ],
  ],
  observability: [
    [
      'Applications with separate metric series',
      'The others are summed',
      'label-limits.ts',
      'applicationsMax',
    ],
    [
      'Unreachable nodes with separate metric series',
      'The others are summed',
      'label-limits.ts',
      'peersMax',
    ],
  ],
  kernel: [
    [
      'Bytes of a file named by an environment variable',
      'CONFIG_INVALID',
      'environment.ts',
      'fileBytesMax',
    ],
  ],
}

/** @throws if a listed constant does not exist */
export function fixedLimits(root: string): string {
  return `## Fixed limits

No option changes these.

| what | limit | at the limit | package |
| --- | --- | --- | --- |
${rowsOf(root)}

They guard against a faulty peer or unbounded growth, or are part of a format that all nodes must share. The block sizes of
allocators and batches are fixed too; they do not limit what a node accepts.
`
}

function rowsOf(root: string): string {
  const rows = Object.entries(byPackage).flatMap(([name, limits]) =>
    limits.map(([what, then, baseName, constant]) => {
      for (const found of globSync(`packages/${name}/src/**/${baseName}`, { cwd: root })) {
        const file = found.replaceAll(sep, '/')
        const value = constantIn(readFileSync(join(root, file), 'utf8'), constant)
        if (value !== undefined) return `| ${what} | ${value} | ${then} | [${name}](../${file}) |`
      }
      throw new Error(
        `no ${baseName} in ${name} has the constant ${constant}; update tools/check/src/fixed-limits.ts`,
      )
    }),
  )
  return rows.join('\n')
}

function constantIn(text: string, name: string): string | undefined {
  const value = new RegExp(`const ${name}\\b[^=]*= ([^\\n]+)`).exec(text)?.[1]
  return value?.replaceAll('_', ',').replace(' ** ', '^')
}
