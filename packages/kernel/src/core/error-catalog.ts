/**
 * How a caller should react to an error. `temporary`: retry with jitter. `ambiguous`: the operation may or
 * may not have happened. `overload`: back off and retry. `permanent`: retrying will not help. `security`:
 * never retry unchanged.
 */
export type ErrorClass = 'temporary' | 'ambiguous' | 'overload' | 'permanent' | 'security'

/** The catalog entry of one error code. */
export interface ErrorEntry {
  readonly class: ErrorClass
  /** Whether retrying the same call later can succeed. */
  readonly retryable: boolean
  readonly meaning: string
  readonly remedy: string
}

const entries = {
  ERR_NODOSUM_NOT_CONNECTED: {
    class: 'temporary',
    meaning: 'There is no session with the node right now.',
    remedy: 'Retry with jitter. `send` and `request` wait for a session; `trySend` does not.',
  },
  ERR_NODOSUM_CONNECT_TIMEOUT: {
    class: 'temporary',
    meaning: 'The peer did not answer within the connect timeout.',
    remedy:
      'Check that the address is right, that the node is running, and that firewalls let UDP and TCP through.',
  },
  ERR_NODOSUM_CONNECTION_LOST: {
    class: 'temporary',
    meaning: 'The connection was lost: the peer crashed, closed it, or became unreachable.',
    remedy: 'Retry; a new connection is opened on demand.',
  },
  ERR_NODOSUM_PEER_DRAINING: {
    class: 'temporary',
    meaning: 'The node is draining and takes no new work.',
    remedy: 'Retry with `anyNode()` or `ownerOf(key)`: the next attempt goes to another node.',
  },
  ERR_NODOSUM_PEER_QUARANTINED: {
    class: 'temporary',
    meaning:
      'The node is quarantined: it failed and recovered, or was suspected, too often in a short time.',
    remedy:
      'Retry after `details.retryAfterMs`, or use `anyNode()`, which picks another node. Find out why it is unstable: often its event loop is blocked for seconds.',
  },
  ERR_NODOSUM_PEER_BANNED: {
    class: 'temporary',
    meaning: 'One of the two nodes has temporarily banned the other for misbehaving.',
    remedy:
      'The message has the reason; usually the banned node runs faulty or modified code. `node.bans.lift(nodeId)` ends a ban early.',
  },
  ERR_NODOSUM_NO_ROUTE: {
    class: 'temporary',
    meaning: 'The node is not directly reachable, and no relay could reach it.',
    remedy:
      'Retry. If the error persists, let the two nodes reach each other, or run a member that reaches both and does not set `relay: false`.',
  },
  ERR_NODOSUM_NO_TARGET: {
    class: 'temporary',
    meaning: 'This node knows no ready member that runs the application.',
    remedy:
      'Retry. If the error persists, check `application.nodes()` and that a handler is registered there.',
  },
  ERR_NODOSUM_NOT_OWNER: {
    class: 'temporary',
    meaning:
      'The receiver does not own the key: sender and receiver had different views of the cluster for a moment.',
    remedy: 'Retry. Each attempt looks up the owner again.',
  },
  ERR_NODOSUM_STATE_UNAVAILABLE: {
    class: 'temporary',
    meaning:
      'The state of a key was not free in time: an earlier call is using it, or a peer has not released it. The callback did not run.',
    remedy:
      'Retry. Keep callbacks short, never use a key inside its own callback, and check the node that the message names.',
  },
  ERR_NODOSUM_CIRCUIT_OPEN: {
    class: 'temporary',
    meaning: 'The circuit breaker for this node and application is open: too many requests failed.',
    remedy: 'Use `anyNode()`, which picks another node, or retry after `details.retryAfterMs`.',
  },
  ERR_NODOSUM_JOIN_TIMEOUT: {
    class: 'temporary',
    meaning: 'The node found no cluster to join in time, and was not allowed to form one.',
    remedy:
      'Check seeds, ports, and the secret or gossip keys. To start a new cluster, set `join.expect` or `join.alone`.',
  },
  ERR_NODOSUM_JOIN_REFUSED: {
    class: 'security',
    meaning: 'A member of the cluster does not admit this node.',
    remedy: "The message has the reason. Contact the cluster's operator.",
  },
  ERR_NODOSUM_REQUEST_TIMEOUT: {
    class: 'ambiguous',
    meaning: 'No reply arrived before the deadline. The handler may have run.',
    remedy: 'Check the result before you retry, or mark the request as idempotent.',
  },
  ERR_NODOSUM_CANCELLED: {
    class: 'ambiguous',
    meaning: 'The caller aborted the operation. Anything already sent may have been handled.',
    remedy: 'None needed, unless the effect has to be undone.',
  },
  ERR_NODOSUM_DELIVERY_UNKNOWN: {
    class: 'ambiguous',
    meaning:
      'The peer or its connection was lost before it confirmed the message. The handler may have run.',
    remedy: 'Check the effect before you send again, or make the handler idempotent.',
  },
  ERR_NODOSUM_OVERLOAD: {
    class: 'overload',
    meaning:
      'The receiver would answer too late, its request queue is full, or its idempotency cache is full.',
    remedy:
      'Retry later and at a lower rate, add nodes, or raise the limit that the error message names.',
  },
  ERR_NODOSUM_BACKPRESSURE: {
    class: 'overload',
    meaning: 'The send buffer is full: the receiver is slower than the sender.',
    remedy: 'Await `send` instead of calling `trySend`, or slow down.',
  },
  ERR_NODOSUM_TOPIC_GAP: {
    class: 'temporary',
    meaning:
      'A subscription that is read with `for await` may have missed messages; `details.reason` has the cause.',
    remedy: 'Subscribe again, and then reload your state.',
  },
  ERR_NODOSUM_LIMIT_CONNECTIONS: {
    class: 'overload',
    meaning: 'Too many connections, sessions or queued dials on this node.',
    remedy: 'Raise the limit named in the message, or connect to fewer nodes.',
  },
  ERR_NODOSUM_LIMIT_STREAMS: {
    class: 'overload',
    meaning: 'Too many streams or streaming replies on a connection, a session or an application.',
    remedy: 'Use fewer lanes, close unread streams, or raise the limit named in the message.',
  },
  ERR_NODOSUM_LIMIT_PENDING: {
    class: 'overload',
    meaning: 'Too many pending operations.',
    remedy: 'Wait for earlier operations to finish, or raise the limit named in the message.',
  },
  ERR_NODOSUM_LIMIT_REGISTERS: {
    class: 'permanent',
    meaning:
      'The voters have reached their limit of locks and registers. Released locks count until they are deleted.',
    remedy:
      'Unset registers that you no longer need, or raise `layers.quorum.registersMax` on the voters.',
  },
  ERR_NODOSUM_NO_QUORUM: {
    class: 'temporary',
    meaning:
      'The database or the majority of voters that holds the locks is unavailable, and nothing changed. They are down, or this node cannot reach them.',
    remedy:
      'Retry with jitter. If the error persists, `health()` names the database error or the missing voters.',
  },
  ERR_NODOSUM_QUORUM_UNKNOWN: {
    class: 'ambiguous',
    meaning:
      'The database or a majority of the voters did not confirm a change in time. It may have taken effect, or may still do so.',
    remedy: 'Read the register to see whether the change took effect.',
  },
  ERR_NODOSUM_LOCK_LOST: {
    class: 'permanent',
    meaning:
      "The lock was released, its node is closing, or its lease could not be renewed. This is the abort reason of the lease's signal.",
    remedy: 'Stop the work that needs the lock, and acquire it again to continue.',
  },
  ERR_NODOSUM_TX_ABORTED: {
    class: 'temporary',
    meaning:
      "The atomic broadcast was aborted, so no member receives it. `details.node` is the member that rejected it, and `details.reason` is that member's error code.",
    remedy:
      'Retry with jitter if the reason is temporary; otherwise apply the remedy for that code.',
  },
  ERR_NODOSUM_TX_IN_DOUBT: {
    class: 'ambiguous',
    meaning:
      'Quorum was lost during the commit of an atomic broadcast. Either all members receive it or none does.',
    remedy:
      'Call `node.outcomeOf(error.details.id)` once a majority of the voters is back. Do not resend before that.',
  },
  ERR_NODOSUM_TX_PARTICIPANT_LOST: {
    class: 'permanent',
    meaning:
      'A member stored the atomic broadcast and then lost its disk. All other members receive it.',
    remedy: 'Send the message to the nodes in `details.lost` again.',
  },
  ERR_NODOSUM_LIMIT_FAN_OUT: {
    class: 'permanent',
    meaning: 'The broadcast has too many recipients. Nothing was sent.',
    remedy: 'Send to fewer nodes with `send` and a list, or raise `layers.messaging.broadcastMax`.',
  },
  ERR_NODOSUM_LIMIT_FILES: {
    class: 'overload',
    meaning: 'The process is out of file descriptors.',
    remedy:
      'Raise the limit (`ulimit -n`, or `LimitNOFILE` in systemd), then check `/proc/PID/fd` for a leak.',
  },
  ERR_NODOSUM_MEMORY_PRESSURE: {
    class: 'overload',
    meaning: "In-flight messages and requests have used up the node's memory budget.",
    remedy:
      'Retry later and at a lower rate, use another node, or raise `layers.messaging.memoryBytesMax` there.',
  },
  ERR_NODOSUM_RATE_LIMITED: {
    class: 'overload',
    meaning: 'Connections or requests exceed the rate limit of the peer.',
    remedy:
      "Retry after `details.retryAfterMs` and at a lower rate, or raise the peer's limit, which the error message names.",
  },
  ERR_NODOSUM_CONFIG_INVALID: {
    class: 'permanent',
    meaning: 'An option or argument is invalid. The message lists every problem with its path.',
    remedy: 'Fix the problems listed in the message.',
  },
  ERR_NODOSUM_LISTEN_FAILED: {
    class: 'permanent',
    meaning: 'The port cannot be bound.',
    remedy: 'Use an address of this machine and a free port (0 picks one).',
  },
  ERR_NODOSUM_TRANSPORT_UNAVAILABLE: {
    class: 'permanent',
    meaning:
      'The transport is not available on this machine, for example because its native binding does not load.',
    remedy:
      'The message gives the reason. Install the platform package of @matrixai/quic, or use HTTP/2.',
  },
  ERR_NODOSUM_VERSION_INCOMPATIBLE: {
    class: 'permanent',
    meaning: 'The two nodes have no protocol version in common.',
    remedy: 'Upgrade the older node.',
  },
  ERR_NODOSUM_NODE_ID_CONFLICT: {
    class: 'permanent',
    meaning: 'Another running process uses this node id.',
    remedy: 'Give every process its own `nodeId`.',
  },
  ERR_NODOSUM_NO_HANDLER: {
    class: 'permanent',
    meaning: 'The member runs the application but has no handler for this call.',
    remedy: 'Implement the method of the contract there, or register `onMessage` or `onRequest`.',
  },
  ERR_NODOSUM_PEER_UNKNOWN: {
    class: 'permanent',
    meaning: 'The cluster has no live member with this id.',
    remedy: 'Check the id against `node.members()`.',
  },
  ERR_NODOSUM_REMOVED: {
    class: 'permanent',
    meaning: 'Another member has removed this node from the cluster with `removeMember`.',
    remedy: 'Restart the process if it should rejoin.',
  },
  ERR_NODOSUM_REMOTE_ERROR: {
    class: 'permanent',
    meaning:
      'The handler on the other node threw an error. `details` has its name, message and code.',
    remedy: 'Check the log of the node that handled the call.',
  },
  ERR_NODOSUM_PAYLOAD_INVALID: {
    class: 'permanent',
    meaning:
      'The payload cannot be encoded, exceeds a limit, or does not match its contract. `details.issues` has the path of each issue.',
    remedy:
      'Send data that matches the contract and is within the limit that the message names: no promises, maps, sets, errors, functions, cycles or keys like __proto__.',
  },
  ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED: {
    class: 'permanent',
    meaning:
      'The idempotency key was used for another payload, method or caller, or with other headers. The handler did not run.',
    remedy:
      'Use one key per operation and tenant, and keep changing values, such as timestamps, out of the payload. If headers change, set `idempotencyCallerNames`.',
  },
  ERR_NODOSUM_MESSAGE_TOO_LARGE: {
    class: 'permanent',
    meaning: 'The message is larger than the limit.',
    remedy: 'Send smaller messages, or raise `layers.streams.messageBytesMax` on every node.',
  },
  ERR_NODOSUM_DECODE_FAILED: {
    class: 'permanent',
    meaning: 'The peer sent bytes that are not valid in this protocol. Its session was closed.',
    remedy: 'Check for mixed versions, or another program on that port.',
  },
  ERR_NODOSUM_SHUT_DOWN: {
    class: 'permanent',
    meaning: 'The node is closed or closing.',
    remedy: 'Create a new node.',
  },
  ERR_NODOSUM_INVARIANT_VIOLATED: {
    class: 'permanent',
    meaning: 'Nodosum reached a state that should be impossible. This is a bug.',
    remedy: 'Please report it with the message and the stack.',
  },
  ERR_NODOSUM_EVENT_LOOP_STUCK: {
    class: 'permanent',
    meaning:
      'The event loop was blocked for `layers.quic.hangTimeoutMs`, so the watchdog killed the process. This code is written to standard error and never thrown.',
    remedy:
      'Look for long synchronous work, or raise `layers.quic.hangTimeoutMs`. If there is none, the QUIC engine hung: please report it.',
  },
  ERR_NODOSUM_CLUSTER_MISMATCH: {
    class: 'security',
    meaning: 'The peer belongs to another cluster.',
    remedy: 'Check `cluster` and the seeds on both nodes.',
  },
  ERR_NODOSUM_ACCESS_DENIED: {
    class: 'security',
    meaning: 'The caller is not authorized for this admin operation.',
    remedy:
      'Send a token from `admin.tokens` with the scope named in the message. If the host or origin was rejected, add it to `admin.hosts`.',
  },
  ERR_NODOSUM_ACL_DENIED: {
    class: 'security',
    meaning:
      'Access rules deny this node the call or the cluster operation, or do not let its target serve the application.',
    remedy:
      'Add the node to one of the rules named in the message, in `access.rules` on all nodes.',
  },
  ERR_NODOSUM_AUDIT_FAILED: {
    class: 'permanent',
    meaning:
      'The audit log is unwritable and `audit.required` is set, so the operation was not performed.',
    remedy: "Free disk space or fix the file's permissions, as the message indicates, then retry.",
  },
  ERR_NODOSUM_CERT_UNTRUSTED: {
    class: 'security',
    meaning: 'A certificate is missing, malformed, or not issued by the configured CA.',
    remedy:
      'Issue a certificate from that CA, with the usages and the name that the message asks for.',
  },
  ERR_NODOSUM_CERT_EXPIRED: {
    class: 'security',
    meaning: 'A certificate has expired or is not valid yet.',
    remedy: 'Renew the certificate, and check the clocks of both machines.',
  },
  ERR_NODOSUM_CERT_REVOKED: {
    class: 'security',
    meaning: 'The certificate or node is revoked, by its CA or by the `revoked` option.',
    remedy:
      'Give the node a new certificate. If the node itself is revoked, take it off the list on all nodes.',
  },
  ERR_NODOSUM_IDENTITY_MISMATCH: {
    class: 'security',
    meaning: 'A certificate is valid but names another node.',
    remedy:
      'Give each node its own certificate, or use `identity.match: cluster`. No action is needed if a new node has just taken the address of a killed one.',
  },
  ERR_NODOSUM_GOSSIP_KEY_UNKNOWN: {
    class: 'permanent',
    meaning: 'The node has no gossip key with this id.',
    remedy: 'Install the key first. The message lists the installed keys.',
  },
  ERR_NODOSUM_GOSSIP_KEY_IN_USE: {
    class: 'permanent',
    meaning: 'The gossip key is in use and cannot be removed.',
    remedy: 'Switch to another key first.',
  },
  ERR_NODOSUM_LIMIT_GOSSIP_KEYS: {
    class: 'permanent',
    meaning: 'The node has too many gossip keys.',
    remedy: 'Remove a key that no node uses any more.',
  },
  ERR_NODOSUM_GOSSIP_KEY_NOT_EVERYWHERE: {
    class: 'temporary',
    meaning:
      'A member has not confirmed the previous step of the key rotation. Nothing changed, since the next step would cut it off.',
    remedy:
      'Repeat the call. `details.missing` lists the members and the reasons. Members that have left do not block it.',
  },
  ERR_NODOSUM_EXPIRED: {
    class: 'permanent',
    meaning: 'A job expired before it was handled, and was moved to the dead-letter queue.',
    remedy:
      "The dead letter's `failures` list the attempts. Replay it once a receiver is available, and raise or remove its `expiresInMs` for longer outages.",
  },
  ERR_NODOSUM_JOB_NOT_FOUND: {
    class: 'permanent',
    meaning: 'No store has the job or its result.',
    remedy:
      "Check the id, and commit the transaction that enqueues the job before you await it. A result is kept for the method's `keepMs`.",
  },
  ERR_NODOSUM_JOB_FAILED: {
    class: 'permanent',
    meaning: 'The awaited job was dead-lettered.',
    remedy: "The error's `cause` has the last failure. Fix it, and retry the job.",
  },
  ERR_NODOSUM_JOB_CANCELLED: {
    class: 'permanent',
    meaning: 'The job was cancelled or stopped, or another attempt has finished it.',
    remedy: 'Enqueue it again if its work is still needed.',
  },
  ERR_NODOSUM_JOB_TIMEOUT: {
    class: 'ambiguous',
    meaning:
      "An attempt of a job has run for its `handlerTimeoutMs`, and has failed. This is the `cause` of the abort reason of the handler's signal.",
    remedy: 'Stop the work and release its locks. The job is retried if it has attempts left.',
  },
  ERR_NODOSUM_JOB_LEASE_LOST: {
    class: 'ambiguous',
    meaning:
      "A worker has lost a job's lease, or its contact with the node that holds the lease. This is the `cause` of the abort reason of the handler's signal.",
    remedy: 'Stop the work without undoing it, because the job may already be running elsewhere.',
  },
  ERR_NODOSUM_STORE_FULL: {
    class: 'overload',
    meaning:
      'The disk is full or the job store has reached its size limit, so nothing was written. Existing data is intact.',
    remedy: 'Free disk space, purge dead letters, or raise `layers.store.bytesMax`, then retry.',
  },
  ERR_NODOSUM_STORE_FAILED: {
    class: 'permanent',
    meaning:
      'A file in the data directory cannot be read or written, or a PostgreSQL statement failed. The message names the reason.',
    remedy:
      'Give the process its own writable directory. With PostgreSQL, check `class`: `temporary` if unreachable, `ambiguous` if a statement may have run.',
  },
  ERR_NODOSUM_STORE_CORRUPT: {
    class: 'permanent',
    meaning: 'A file in the data directory, or one job in it, is corrupt.',
    remedy:
      'Check the disk. A corrupt file was renamed and replaced with a new one, and the message says what it contained. A corrupt job was dead-lettered.',
  },
  ERR_NODOSUM_PAYLOAD_KEY_MISSING: {
    class: 'temporary',
    meaning: 'A key for jobs is unavailable. The message has its id and the reason.',
    remedy:
      'Make `payloadKeys` return the key again. Until then, messages encrypted with it stay on disk.',
  },
} as const

/** An error code from docs/errors.md, such as `ERR_NODOSUM_REQUEST_TIMEOUT`. */
export type ErrorCode = keyof typeof entries

/** Every error code that Nodosum throws. Codes are stable and never reused. */
export const errorCatalog = Object.fromEntries(
  Object.entries(entries).map(([code, entry]) => [
    code,
    { ...entry, retryable: entry.class === 'temporary' || entry.class === 'overload' },
  ]),
) as { readonly [Code in ErrorCode]: ErrorEntry }
