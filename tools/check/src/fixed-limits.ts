/** Generates the section of `docs/options.md` on limits that no option sets. */
import { globSync, readFileSync } from 'node:fs'
import { join, sep } from 'node:path'

/** A limit that is a constant in a package: its meaning, the behaviour at the limit, its file's base name and its name. */
type FixedLimit = readonly [what: string, then: string, file: string, name: string]

const byPackage: Readonly<Record<string, readonly FixedLimit[]>> = {
  messaging: [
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
      'Handled durable messages that are always deduplicated',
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
      'Bytes of durable messages in flight, per application',
      'The others wait on disk',
      'claimer.ts',
      'inFlightBytesMax',
    ],
    [
      'Failed deliveries recorded per durable message',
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

/** The second text of each is the reason why it is not an option. */
const timeouts: typeof byPackage = {
  messaging: [
    [
      'Asking a worker for an unreported job result',
      'The worker replies from memory',
      'job-sender.ts',
      'resultTimeoutMs',
    ],
  ],
  admin: [
    [
      'Receiving the headers of an admin request',
      'Protects the port from slow clients',
      'http-server.ts',
      'headersTimeoutMs',
    ],
    ['Receiving its body', 'Protects the port from slow clients', 'read-body.ts', 'timeoutMs'],
    [
      'An admin request to another node',
      'Must end before the CLI times out, so that the error names the node',
      'admin-service.ts',
      'requestTimeoutMs',
    ],
    [
      'The same for dead letters',
      'Must end before the CLI times out',
      'cluster-dead-letters.ts',
      'requestTimeoutMs',
    ],
    [
      'A poll of the dashboard',
      'Must end before the next poll',
      'cluster-watch.ts',
      'responseTimeoutMs',
    ],
    [
      'A ping between nodes of `openAdmin`',
      'Affects only the status that is shown',
      'static-members.ts',
      'pingTimeoutMs',
    ],
  ],
  jobs: [
    [
      'The longest wait for one receiver of a job in a drain',
      'The job goes to another node, or stays in the store',
      'handoff.ts',
      'timeoutMaxMs',
    ],
    [
      'Closing a shared store',
      'Leases recover what stays claimed',
      'outbox.ts',
      'sharedCloseTimeoutMs',
    ],
    [
      'Asking a worker whether a job is running',
      'The request is repeated',
      'job-locator.ts',
      'timeoutMs',
    ],
    [
      'Asking for the permits of a cluster-wide limit',
      'The request is repeated',
      'cluster-permits.ts',
      'requestTimeoutMs',
    ],
    [
      'Counting the permits in use',
      'Must end before that request does',
      'permit-ledger.ts',
      'censusTimeoutMs',
    ],
    [
      'Asking a node for the id of its store',
      'Does not grow with the store',
      'store-finder.ts',
      'probeTimeoutMs',
    ],
    [
      'Confirming a pause or a stop',
      'The caller learns which nodes did not confirm',
      'queue-control.ts',
      'confirmTimeoutMs',
    ],
    [
      'The claim on a due stored schedule',
      'Another node then enqueues the tick',
      'ticker.ts',
      'claimMs',
    ],
  ],
  discovery: [
    [
      'Age up to which a row in the table of nodes shows a running process',
      'All nodes must agree on it',
      'registry-records.ts',
      'freshMs',
    ],
    [
      'Age at which that row is deleted',
      'All nodes must agree on it',
      'registry-records.ts',
      'expiryMs',
    ],
  ],
  store: [
    [
      'A PostgreSQL migration',
      '`postgres/schema.sql` does the same without a limit',
      'postgres-migrations.ts',
      'migrationTimeoutMs',
    ],
  ],
  security: [
    ['Reporting a ban', 'No caller waits for it', 'bans.ts', 'reportTimeoutMs'],
    [
      'Reconnecting with a new certificate before exclusion',
      'Bounds how long a rejected member stays',
      'exclusions.ts',
      'unconfirmedGraceMs',
    ],
  ],
  nodosum: [
    [
      'Waiting for admission as a voter at start-up',
      'The node then starts unready and keeps waiting',
      'start-node.ts',
      'voteWaitMs',
    ],
    [
      'Forwarding by a draining relay',
      'Sessions resume over another route',
      'drain.ts',
      'relayHandoffMs',
    ],
    [
      'Closing a WebSocket or event stream in a drain',
      'The client reconnects either way',
      'long-lived-connections.ts',
      'closeTimeoutMs',
    ],
    ['A diagnostic request', 'Affects no traffic', 'examine-peer.ts', 'answerTimeoutMs'],
  ],
}

/** @throws if a listed constant does not exist */
export function fixedLimits(root: string): string {
  return `## Fixed limits

No option changes these.

| what | limit | at the limit | package |
| --- | --- | --- | --- |
${rowsOf(byPackage, root)}

They guard against a faulty peer or unbounded growth, or are part of a format that all nodes must share. The block sizes of
allocators and batches are fixed too; they do not limit what a node accepts.

## Fixed timeouts

These steps of internal protocols have no option. Neither do internal poll intervals and retry delays, which fail no call.

| what | ms | why it is fixed | package |
| --- | --- | --- | --- |
${rowsOf(timeouts, root)}
`
}

function rowsOf(constants: typeof byPackage, root: string): string {
  const rows = Object.entries(constants).flatMap(([name, limits]) =>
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
