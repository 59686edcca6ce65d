import type { DeadLetter, DeadLetters, Jobs } from '@nodosum/jobs'
import type { ScheduleContext, ScheduleOptions, Schedules } from '@nodosum/jobs/schedules'
import type { ErrorCode } from '@nodosum/kernel'
import type {
  ApplicationOptions,
  AtomicBroadcastOptions,
  BroadcastOptions,
  DrainReport,
  EnqueueCalls,
  Implementation,
  InputOf,
  LaneClass,
  LaneOptions,
  MessageContext,
  MessageIds,
  MessageMethod,
  Outcome,
  RequestOptions,
  Schema,
  SendOptions,
  Target,
  TopicCalls,
  TypedCalls,
  Undelivered,
} from '@nodosum/messaging'
import type { KeyedState, LocalState } from '@nodosum/messaging/state'
import type { Health, Probe, StartingHealth } from '@nodosum/observability/health'
import type {
  Committed,
  Lease,
  LeaseSet,
  Register,
  SingletonContext,
  SingletonHandle,
} from '@nodosum/quorum'
import type { Bans, GossipKeys, IdentityOptions } from '@nodosum/security'
import type { Member, MemberChange } from '../base/member.ts'
import type { NodeOptions } from '../config/node-options.ts'
import type { DrainOptions } from '../lifecycle/drain.ts'
import type { Metrics, Streams } from './metrics.ts'

/** Bytes are sent unchanged; any other value is encoded as CBOR. */
export type Payload = unknown

/** A named, ordered message channel with its own flow control. */
export interface Lane {
  readonly name: string
  readonly class: LaneClass
  /**
   * Sends a message and resolves with its id; `confirm` selects when. For a list of nodes, resolves with one
   * message id per node, in order. The id also appears in `context.messageId` and in `undelivered` events.
   */
  send<To extends Target>(to: To, payload: Payload, options?: SendOptions): Promise<MessageIds<To>>
  /**
   * Sends without waiting, and returns `accepted` or an error code. If there is no connection, it returns
   * `NOT_CONNECTED` and opens one for the next call.
   */
  trySend(to: string, payload: Payload): 'accepted' | ErrorCode
  broadcast(payload: Payload, options?: BroadcastOptions): Promise<ReadonlyMap<string, Outcome>>
}

/** Untyped calls and handlers of one application. */
export interface Application extends Omit<Lane, 'name' | 'class'> {
  readonly id: string
  /** Registers this node's message handler. A second one throws `CONFIG_INVALID`. */
  onMessage(handler: (payload: Payload, context: MessageContext) => void | Promise<void>): this
  /** Registers this node's request handler. A second one throws `CONFIG_INVALID`. */
  onRequest(
    handler: (payload: Payload, context: MessageContext) => Payload | Promise<Payload>,
  ): this
  request(to: Target, payload: Payload, options?: RequestOptions): Promise<Payload>
  /** Returns the sorted ids of all non-draining members that run this application, including this node. */
  nodes(): readonly string[]
  /** Returns the lane with this name. Throws `CONFIG_INVALID` if it already exists with a different class. */
  lane(name: string, options?: LaneOptions): Lane
  /**
   * Overrides limits, retries, quotas and circuit breakers for this application on this node. Takes the
   * options of `layers.messaging`; omitted ones keep their values.
   */
  configure(options: Partial<ApplicationOptions>): this
}

/** A period in which this node was considered failed or missed broadcasts. */
export interface Absence {
  readonly durationMs: number
}

/** The reason a node closed. `error` is set when `kind` is `failed`. */
export interface CloseReason {
  readonly kind: 'closed' | 'failed'
  readonly error: Error | null
}

/** A running node, as returned by `createNode`. */
export interface Node extends TypedCalls, TopicCalls, EnqueueCalls {
  readonly id: string
  readonly bootId: string
  readonly cluster: string
  /**
   * The address at which peers reach this node: `advertise`, or else the bound address. When bound to
   * 0.0.0.0, it becomes the address that a peer observed.
   */
  readonly address: { readonly host: string; readonly port: number }
  /** URL of the admin port and dashboard, or null without the `admin` option. */
  readonly adminUrl: string | null
  /** Returns all known members, this node first. */
  members(): readonly Member[]
  /**
   * Removes a member that will not return, such as a lost machine: its state becomes `left` on all nodes.
   * (Health checks stop counting such a member after a few minutes anyway.) If its process is still running,
   * its node fails with `REMOVED`. It can rejoin after a restart.
   *
   * @throws `PEER_UNKNOWN` for an unknown member; `CONFIG_INVALID` for this node's own id (use `close`);
   * `ACL_DENIED`; `SHUT_DOWN`
   */
  removeMember(id: string): void
  /** Returns the health of each subsystem, for operators and dashboards. */
  health(): Health
  /**
   * Liveness probe: reports whether the event loop is running. It ignores peers, so their failures never
   * restart this process.
   */
  liveness(): Probe
  /**
   * Readiness probe: ok when the ports are open, the certificate is valid, and the node has joined and is not
   * draining. Peer failures do not affect it.
   */
  readiness(): Probe
  /** Returns this node's stats since start. For Prometheus, use `metricsText(node)`. */
  metrics(): Metrics
  /** Returns all sessions and up to 1,000 lanes. It visits every lane, so do not call it per message. */
  streams(): Streams
  /**
   * Calls the listener when a member joins, is suspected, fails, drains, leaves, or changes its tags or
   * applications. To observe this node's own shutdown, await `closed`.
   *
   * @returns a function that removes the listener
   */
  on(event: 'member', listener: (change: MemberChange) => void): () => void
  /**
   * Calls the listener for each message that this node accepted but could not deliver, and for each recipient
   * of a broadcast whose message was dropped.
   *
   * @returns a function that removes the listener
   */
  on(event: 'undelivered', listener: (message: Undelivered) => void): () => void
  /**
   * Calls the listener for each job that this node dead-letters. With a shared store, that can be any node's job.
   *
   * @returns a function that removes the listener
   */
  on(event: 'dead-letter', listener: (letter: DeadLetter) => void): () => void
  /**
   * Calls the listener when this node recovers after being declared failed (process paused, machine asleep or
   * network partition), or when a sender has dropped broadcasts for it. The node has missed broadcasts and
   * its keys had other owners, so flush your caches. If the node is quarantined, the event fires again when
   * the quarantine ends.
   *
   * @returns a function that removes the listener
   */
  on(event: 'away', listener: (absence: Absence) => void): () => void
  /** Iterates over future member changes. Throws if the consumer falls more than 1,024 changes behind. */
  changes(options?: { readonly signal?: AbortSignal | undefined }): AsyncIterable<MemberChange>
  /**
   * Adds the handlers of contracts, like the option `applications`. Other members learn of them by gossip.
   *
   * @throws `CONFIG_INVALID` if this node already implements one of them, and then adds none; `SHUT_DOWN`
   */
  implement(...implementations: readonly Implementation[]): void
  /** Returns an untyped application, which sends and handles bytes or plain values without validation. */
  application(id: string): Application
  /**
   * Gives an application its state per key, and returns this node's share of it. Call it before registering
   * the application's handlers. Calling it again with the same state returns the same object.
   *
   * @throws `CONFIG_INVALID` if the application has a different state, `SHUT_DOWN`
   */
  state<T>(application: string, state: KeyedState<T>): LocalState<T>
  /**
   * Reloads the `identity` files, or switches to the given credentials. The node does this automatically when
   * the files change, unless `identity.watch` is false. New connections use the new certificate, and existing
   * ones are replaced within `layers.pool.replaceWithinMs`. On rejection nothing has changed. To replace the
   * CA, first reload every node with both CAs in `caFile`.
   *
   * @throws `CONFIG_INVALID`, `CERT_UNTRUSTED`, `CERT_EXPIRED`, `IDENTITY_MISMATCH`, `SHUT_DOWN`
   */
  reloadCertificates(identity?: IdentityOptions): Promise<void>
  /**
   * Changes options at run time: `identity`, `access`, `revoked`, `tags`, `configVersion`, `logLevel`,
   * `debugLogSampling`, and the `layers.messaging` options marked hot in the reference. You can pass the whole
   * configuration; unchanged options are ignored. Applies all changes or none. Omitted options keep their
   * values, with a few exceptions: new `access.rules` end a dry run, for example (configuration.md).
   *
   * @returns the paths of the changed options
   * @throws `CONFIG_INVALID` for invalid options, a change that protects less than an environment variable, or
   * one that needs a restart (`details.restart` lists the paths); the errors of `reloadCertificates`; `SHUT_DOWN`
   */
  reconfigure(changes: Partial<NodeOptions>): Promise<readonly string[]>
  /** Lists and rotates the cluster's gossip keys. */
  readonly gossipKeys: GossipKeys
  /** Members that this node has temporarily banned. */
  readonly bans: Bans
  /** The dead-letter queue of undeliverable jobs. Requires `dataDirectory` or `store`. */
  readonly deadLetters: DeadLetters
  /** Looks up, lists, counts, cancels and reschedules the jobs of the whole cluster. */
  readonly jobs: Jobs
  /**
   * Runs `handler` once per tick of a cron expression or interval, on one of the nodes that declare this name.
   * Each tick is a durable job. In production it requires a PostgreSQL store, or `voters` and `dataDirectory`.
   *
   * @throws `CONFIG_INVALID`, `SHUT_DOWN`; `LIMIT_PENDING` past `applicationsMax`
   */
  schedule(
    name: string,
    options: ScheduleOptions,
    handler: (context: ScheduleContext) => unknown,
  ): void
  /** Lists, triggers, pauses and resumes the schedules of the cluster. */
  readonly schedules: Schedules
  /**
   * Acquires 1 to 1,000 locks, all or none. Such calls cannot deadlock each other, in whichever order they list the names.
   *
   * @throws `CONFIG_INVALID` for an empty or longer list; the errors of a single lock
   */
  lock<Name extends string>(
    names: readonly Name[],
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<LeaseSet<Name>>
  /**
   * Acquires a distributed lock, which at most one node holds, even during a partition. It is not reentrant.
   * In production, locks, singletons and registers require `postgresStore` or `voters`.
   *
   * @throws `NO_QUORUM` if the database or the voters are unavailable; `LIMIT_PENDING`; `CANCELLED`; `SHUT_DOWN`
   */
  lock(name: string, options?: { readonly signal?: AbortSignal | undefined }): Promise<Lease>
  /** Like `lock`, but resolves with null, and keeps none, if another caller holds one of the locks. */
  tryLock<Name extends string>(
    names: readonly Name[],
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<LeaseSet<Name> | null>
  /** Like `lock`, but resolves with null instead of waiting if another caller holds the lock. */
  tryLock(
    name: string,
    options?: { readonly signal?: AbortSignal | undefined },
  ): Promise<Lease | null>
  /**
   * Leader election: runs `run` on one of the calling nodes, and fails over when that node drains or dies.
   * `run` must stop when its `signal` aborts. If it returns, the work is complete and no other node runs it;
   * if it throws, another node may.
   */
  singleton(name: string, run: (context: SingletonContext) => unknown): SingletonHandle
  /** Returns a linearizable register: a small shared value with compare-and-set. */
  register(name: string): Register
  /** Returns a register with values of type `T`, which is not checked at run time. */
  register<T>(name: string): Register<T>
  /**
   * Replaces the voter set, even while locks are held. All new voters and a majority of the old ones must be
   * reachable. Update the `voters` option before the nodes restart. If the call fails, repeat it.
   *
   * @throws `PEER_UNKNOWN` if a new voter does not respond; `NO_QUORUM`; `QUORUM_UNKNOWN`; `CONFIG_INVALID`;
   * `SHUT_DOWN`
   */
  changeVoters(nodeIds: readonly string[]): Promise<void>
  /**
   * Delivers a message to all members that run its application, or to none. Resolves on commit, before the
   * handlers have run. Requires what `lock` does, and a store on each member.
   *
   * @throws `TX_ABORTED` if no member receives it (`details` has the node and the reason); `TX_IN_DOUBT`:
   * call `outcomeOf(error.details.id)`; `TX_PARTICIPANT_LOST`; `NO_TARGET`; `PAYLOAD_INVALID`;
   * `CONFIG_INVALID`
   */
  broadcastAtomic<Payload extends Schema>(
    method: MessageMethod<Payload>,
    payload: InputOf<Payload>,
    options?: AtomicBroadcastOptions,
  ): Promise<Committed>
  /**
   * Returns the outcome of an atomic broadcast that failed with `TX_IN_DOUBT`. Works for 8 days, on any node.
   *
   * @throws `NO_QUORUM` or `QUORUM_UNKNOWN` (retry); `TX_IN_DOUBT` after 8 days; `CONFIG_INVALID` for an
   * invalid id
   */
  outcomeOf(id: string): Promise<'committed' | 'aborted'>
  /** Graceful shutdown: agrees with its senders on their last calls, finishes those, and rejects new work. */
  drain(options?: DrainOptions): Promise<DrainReport>
  /**
   * Undoes a drain: the node becomes ready, accepts calls and jobs, owns its keys and runs for its singletons
   * and schedules again. A drain in progress ends with `complete: false`. Does nothing without a drain.
   * Emits `away`, because broadcasts skip a draining node.
   *
   * @throws `SHUT_DOWN` after `close`, a signal to `closeOnSignals`, or a drain with `server`; `CANCELLED` if
   * another drain starts first
   */
  undrain(): Promise<void>
  /**
   * Rejects new work, flushes accepted messages, leaves the cluster and closes.
   *
   * Waits up to `layers.messaging.flushTimeoutMs` (2 s) for receivers to start handling those messages, but
   * not for this node's own handlers: call `drain` first to let them finish. A client waits until its messages
   * have made no progress for 10 s. Unconfirmed messages are logged and
   * reported to `undelivered` as unknown, and pending requests reject with `DELIVERY_UNKNOWN`. Idempotent,
   * never rejects, and is called by `await using`.
   */
  close(): Promise<void>
  /** Resolves when the node has closed, including after a fatal error. */
  readonly closed: Promise<CloseReason>
  [Symbol.asyncDispose](): Promise<void>
}

/** The promise returned by `createNode`. Its probes work immediately, and still work after it settles. */
export interface StartingNode extends Promise<Node> {
  /** Returns `starting` with the reasons until the promise resolves, and the node's health afterwards. */
  health(): Health | StartingHealth
  /** Same as `node.liveness()`. */
  liveness(): Probe
  /** Same as `node.readiness()`; `starting` until the promise resolves. */
  readiness(): Probe
}
