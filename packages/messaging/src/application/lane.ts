import {
  type ErrorCode,
  isNodosumError,
  type NodeId,
  NodosumError,
  parseNodeId,
  type Tracing,
} from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import {
  BoundedMap,
  isBytes,
  type TableSizes,
  type TracedOutcome,
  type TracedSending,
} from '@nodosum/kernel/internal'
import { checkBroadcast, checkNode, checkSend } from '../base/call-checks.ts'
import type { BroadcastOptions, Outcome, SendOptions } from '../base/call-options.ts'
import { copiedOptions, copiedTarget, copyOf } from '../base/copied-options.ts'
import { currentHandler, waitingFor } from '../base/current-handler.ts'
import { errorOf } from '../base/failure.ts'
import { messagingLimit, withLimit } from '../base/limit.ts'
import { isTooLarge, tooLarge } from '../base/size-limit.ts'
import { isRule, type MessageIds, type Target, targetWithKey } from '../base/target.ts'
import { cancelled } from '../base/waits.ts'
import { fanOut, queuedCopyMs } from '../broadcast/broadcast.ts'
import { BroadcastQueue, outcomeOf } from '../broadcast/broadcast-queue.ts'
import { DurableBroadcasts } from '../broadcast/durable-broadcast.ts'
import type { MessageMethod } from '../contracts/method.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import { type OutgoingChain, untypedCall } from '../middleware/outgoing-middleware.ts'
import type { ApplicationPolicy } from '../policy/application-policy.ts'
import type { LaneClass } from '../ports.ts'
import { drainingFailure } from '../receive/admission.ts'
import type { Handlers } from '../receive/handlers.ts'
import { tracedFailure, withTrace } from '../receive/tracing.ts'
import { type NodeLoad, noLoad } from '../routing/node-load.ts'
import { MessageRouter } from '../send/message-router.ts'
import { type LaneIdentity, PeerLane, type SendSettings } from '../send/peer-lane.ts'
import { encodeHeaders, envelopeBit } from '../wire/envelope.ts'

/** Maximum number of peers for which one lane keeps state. */
const peersMax = 4_096

/** A member discovered this soon after a broadcast may have missed it, and so gets a gap notice. */
const joinGossipMs = 60_000

/** A named, ordered channel for an application's messages, with independent flow control. */
export class Lane {
  readonly name: string
  readonly class: LaneClass
  protected readonly handlers: Handlers
  protected readonly links: PeerLinks
  protected readonly environment: Environment
  readonly #identity: LaneIdentity
  readonly #peers: BoundedMap<string, PeerLane> = new BoundedMap(peersMax)
  readonly #queues = new WeakMap<PeerLane, BroadcastQueue>()
  /** For jobs, which deliver what the lane has stored. @internal */
  readonly durable: DurableBroadcasts
  /** @internal */
  readonly router: MessageRouter
  #flushing: PeerLane[] = []
  #lastBroadcastMs = Number.NEGATIVE_INFINITY

  constructor(
    name: string,
    laneClass: LaneClass,
    handlers: Handlers,
    links: PeerLinks,
    environment: Environment,
  ) {
    const { application, traffic, importance } = handlers
    this.name = name
    this.class = laneClass
    this.handlers = handlers
    this.links = links
    this.environment = environment
    this.durable = new DurableBroadcasts(environment.waits)
    this.router = new MessageRouter({
      handlers,
      links,
      environment,
      laneTo: (node) => this.#peer(node),
      loadOf: this.#loadOf,
    })
    this.#identity = {
      application,
      name,
      class: laneClass,
      counters: traffic.messages,
      importance: importance.messages,
    }
  }

  /** @internal */
  get policy(): ApplicationPolicy {
    return this.handlers.policy
  }

  /**
   * Sends a message to one node, to every node in a list, or to the node chosen by a rule. Resolves with the
   * message id (one per node for a list) once the message reaches the stage that `confirm` selects.
   *
   * @throws `NO_TARGET`, `PEER_UNKNOWN`, `PEER_QUARANTINED`, `BACKPRESSURE`, `NOT_CONNECTED`,
   * `LIMIT_PENDING`, `MEMORY_PRESSURE`, `MESSAGE_TOO_LARGE`, `PAYLOAD_INVALID`, `CANCELLED`, and
   * `CONFIG_INVALID` for an invalid target or option. With a confirmation, also `DELIVERY_UNKNOWN` and the
   * receiver's errors. For a list: the first failure, with all failed nodes in `details.failed`.
   * @param method the name of the contract method; set only by typed calls
   * @param declared that method, whose guarantee and job options apply
   */
  send<To extends Target>(
    to: To,
    payload: unknown,
    options?: SendOptions,
    method: string | null = null,
    declared?: MessageMethod,
  ): Promise<MessageIds<To>> {
    const { outgoing } = this.handlers
    try {
      // Typed calls have already validated their options and passed through the middleware.
      if (method === null) checkSend(to, options)
      const sent =
        outgoing === null || method !== null
          ? this.#startSend(to, payload, options, method, declared)
          : this.#sendThrough(outgoing, copiedTarget(to), payload, options)
      return waitingFor(sent) as Promise<MessageIds<To>>
    } catch (error) {
      return Promise.reject(error as Error)
    }
  }

  #sendThrough(
    outgoing: OutgoingChain,
    to: Target,
    payload: unknown,
    options?: SendOptions,
  ): Promise<unknown> {
    const call = untypedCall(this.handlers.application, 'send', payload)
    return outgoing.run(call, options, (changed) => this.#startSend(to, payload, changed, null))
  }

  #startSend(
    to: Target,
    payload: unknown,
    options: SendOptions | undefined,
    method: string | null,
    declared?: MessageMethod,
  ): Promise<unknown> {
    const { tracing } = this.environment
    if (tracing === null || this.handlers.policy.isControl)
      return this.#send(to, payload, options, method, declared)
    return this.#sendTraced(tracing, to, payload, options, method, declared)
  }

  #send(
    given: Target,
    payload: unknown,
    options: SendOptions | undefined,
    method: string | null,
    declared?: MessageMethod,
  ): Promise<string | readonly string[]> {
    const { policy, codec } = this.handlers
    const idempotencyKey = options?.idempotencyKey
    const to = idempotencyKey === undefined ? given : targetWithKey(given, idempotencyKey)
    const encoded = codec.encode(payload)
    if (isDurable(options, declared)) {
      const store = this.#storer(encoded, options ?? {}, method, declared, false)
      return typeof to === 'string' || isRule(to) ? store(given) : Promise.all(to.map(store))
    }
    const confirm = options?.confirm ?? 'accepted'
    const settings = {
      confirm,
      timeoutMs: options?.timeoutMs ?? policy.settings.sendTimeoutMs,
      signal: options?.signal,
      // A draining node takes the messages that its own handlers send to it by name.
      marks:
        nestedMark(confirm) |
        (to === this.environment.self && this.environment.drain.isFollowUp
          ? envelopeBit.reroutable
          : 0),
      isDurable: false,
    } as const
    const extra = {
      method,
      headers: options?.headers,
      correlationId: options?.correlationId,
      idempotencyKey,
    }
    if (policy.isControl) return this.router.send(to, encoded, extra, settings)
    const { view } = this.environment
    return view.whenWritten(
      view.isStale
        ? this.router.sendWhenFresh(copiedTarget(to), toOwnedPayload(encoded), extra, settings)
        : this.router.send(to, encoded, extra, settings),
    )
  }

  /** Returns a function that stores a message with a guarantee for one target, and resolves with its id. */
  #storer(
    encoded: EncodedPayload,
    options: SendOptions,
    method: string | null,
    declared: MessageMethod | undefined,
    isBroadcast: boolean,
  ): (to: Target) => Promise<string> {
    const [{ application }, { calls }] = [this.handlers, this.environment.jobs]
    const payload = toOwnedPayload(encoded)
    return (to) =>
      calls.storeMessage({
        application,
        method,
        declared,
        payload,
        lane: this,
        to,
        isBroadcast,
        options,
      })
  }

  /** Counts a message that could not be stored. @internal */
  countNotStored(): void {
    this.handlers.traffic.countNotStored()
  }

  /** Like `send` with `confirm: 'handled'`, but the handler may take as long as a job's. @internal */
  sendUntilHandled(to: string, payload: unknown): Promise<unknown> {
    const { codec, policy } = this.handlers
    const timeoutMs = policy.settings.sendTimeoutMs
    const settings = {
      confirm: 'handled',
      timeoutMs,
      isDurable: true,
      signal: undefined,
      marks: 0,
    } as const
    return this.#peer(to).send(codec.encode(payload), null, settings)
  }

  async #sendTraced(
    tracing: Tracing,
    to: Target,
    payload: unknown,
    options: SendOptions | undefined,
    method: string | null,
    declared?: MessageMethod,
  ): Promise<string | readonly string[]> {
    const hasCopies = typeof to !== 'string' && !isRule(to) && to.length > 1
    const target = { hasCopies, to: typeof to === 'string' ? to : null }
    return await this.#traced(
      tracing,
      payload,
      options,
      method,
      target,
      async (snapshot, given) => {
        const sent = await this.#send(to, snapshot, given, method, declared)
        return [sent, typeof sent === 'string' ? { messageId: sent } : { copies: sent.length }]
      },
    )
  }

  /** Sends a payload with trace headers added. */
  async #traced<Options extends SendOptions, Result>(
    tracing: Tracing,
    payload: unknown,
    options: Options | undefined,
    method: string | null,
    target: Pick<TracedSending, 'hasCopies' | 'to'>,
    send: (payload: EncodedPayload, options: Options) => Promise<[Result, TracedOutcome]>,
  ): Promise<Result> {
    const { application } = this.handlers
    const correlationId = options?.correlationId
    const call = { kind: 'message', application, method, correlationId, ...target } as const
    const trace = tracing.sending(call)
    let payloadBytes = 0
    try {
      const snapshot = this.environment.codec.take(payload, 'payload')
      payloadBytes = snapshot.bytes.length
      const headers = withTrace(options?.headers, trace.headers)
      const given = { ...(options && copyOf(options)), headers } as Options
      const [result, outcome] = await send(snapshot, given)
      trace.ended({ ...outcome, payloadBytes }, null)
      return result
    } catch (error) {
      trace.ended({ payloadBytes }, tracedFailure(error))
      throw error
    }
  }

  /**
   * Sends synchronously, for hot paths. Returns `accepted` or an error code.
   *
   * @throws `PAYLOAD_INVALID`, and `CONFIG_INVALID` for an invalid node id
   */
  trySend(to: string, payload: unknown): 'accepted' | ErrorCode {
    const lane = this.#peers.get(to) ?? this.#checkedPeer(to)
    const { tracing, view } = this.environment
    if (view.closing !== null) return view.closing.code
    if (tracing !== null && !this.handlers.policy.isControl)
      return this.#trySendTraced(tracing, lane, payload)
    if (isBytes(payload) && payload.length > 0) return lane.trySend({ bytes: payload, cbor: false })
    return this.#trySend(lane, payload, null)
  }

  #trySend(lane: PeerLane, payload: unknown, headers: Uint8Array | null): 'accepted' | ErrorCode {
    let encoded: EncodedPayload
    try {
      encoded = this.handlers.codec.encode(payload)
    } catch (error) {
      if (!isNodosumError(error, 'ERR_NODOSUM_MESSAGE_TOO_LARGE')) throw error
      this.handlers.traffic.messages.refused += 1
      return error.code
    }
    return lane.trySend(encoded, headers)
  }

  #trySendTraced(tracing: Tracing, lane: PeerLane, payload: unknown): 'accepted' | ErrorCode {
    const { application } = this.handlers
    const none = { method: null, correlationId: undefined, hasCopies: false }
    const trace = tracing.sending({ kind: 'message', application, ...none, to: lane.peer })
    const outcome = { node: lane.peer }
    try {
      const result = this.#trySend(lane, payload, encodeHeaders({ headers: trace.headers }))
      const message = `the message to ${lane.peer} was refused`
      trace.ended(outcome, result === 'accepted' ? null : { type: result, message })
      return result
    } catch (error) {
      trace.ended(outcome, tracedFailure(error))
      throw error
    }
  }

  /**
   * Sends to every member that runs the application, on the same lane as `send`. Resolves with the outcome
   * for each node. If a node has no session or buffer space, its message is queued. If a queued message is
   * dropped, this node reports it as undelivered and the receiver gets a gap notice.
   *
   * @throws `LIMIT_FAN_OUT` when there are more nodes than `broadcastMax`, `PAYLOAD_INVALID`,
   * `MESSAGE_TOO_LARGE`, `CONFIG_INVALID`; with `guarantee`, also store errors
   */
  async broadcast(
    payload: unknown,
    options?: BroadcastOptions,
    method: string | null = null,
    declared?: MessageMethod,
  ): Promise<ReadonlyMap<string, Outcome>> {
    if (method === null) checkBroadcast(options)
    const { outgoing, application } = this.handlers
    if (outgoing === null || method !== null)
      return await this.#startBroadcast(payload, options, method, declared)
    return await outgoing.run(untypedCall(application, 'broadcast', payload), options, (changed) =>
      this.#startBroadcast(payload, changed, null),
    )
  }

  #startBroadcast(
    payload: unknown,
    options: BroadcastOptions | undefined,
    method: string | null,
    declared?: MessageMethod,
  ): Promise<ReadonlyMap<string, Outcome>> {
    const { tracing } = this.environment
    if (tracing === null || this.handlers.policy.isControl)
      return this.#broadcast(payload, options, method, declared)
    const all = { hasCopies: true, to: null }
    return this.#traced(tracing, payload, options, method, all, async (snapshot, given) => {
      const outcomes = await this.#broadcast(snapshot, given, method, declared)
      return [outcomes, { copies: outcomes.size }]
    })
  }

  #broadcast(
    payload: unknown,
    options: BroadcastOptions | undefined,
    method: string | null,
    declared?: MessageMethod,
  ): Promise<ReadonlyMap<string, Outcome>> {
    const { view, codec } = this.environment
    const { policy } = this.handlers
    view.hasBroadcast = true
    this.environment.memberFeatures.note('broadcasts', policy.application)
    if (!view.isStale || policy.isControl) return this.#fanOut(payload, options, method, declared)
    const [snapshot, copy] = [codec.take(payload, 'payload'), copiedOptions(options)]
    return view.whenFresh(
      copy?.timeoutMs ?? policy.settings.sendTimeoutMs,
      copy?.signal,
      (timeoutMs) =>
        this.#fanOut(
          snapshot,
          copy?.timeoutMs === undefined ? copy : { ...copy, timeoutMs },
          method,
          declared,
        ),
    )
  }

  async #fanOut(
    given: unknown,
    options: BroadcastOptions = {},
    method: string | null,
    declared?: MessageMethod,
  ): Promise<ReadonlyMap<string, Outcome>> {
    const { environment } = this
    const { directory, self, jobs, messageBytesMax, scheduler } = environment
    const { application, policy } = this.handlers
    const payload = environment.codec.encode(given)
    const { correlationId, signal, confirm = 'accepted' } = options
    const headers = encodeHeaders({ method, headers: options.headers, correlationId })
    const headerBytes = headers?.length ?? 0
    if (isTooLarge(payload.bytes.length, headerBytes, messageBytesMax)) {
      throw tooLarge('the broadcast', payload.bytes.length, headerBytes, messageBytesMax)
    }
    if (directory.client?.problem) throw directory.client.problem
    const targets = directory
      .candidates(application)
      .filter((node) => options.includeSelf === true || node !== self)
    this.#checkFanOut(targets.length)
    const isStored = isDurable(options, declared)
    if (!isStored && confirm !== 'accepted' && signal?.aborted === true) {
      // Already cancelled. Nothing is sent to any receiver, so no gap notices are needed.
      return new Map(targets.map((node) => [node, outcomeOf(cancelled('send'))]))
    }
    // Recently failed nodes may only be paused or restarting, so store the message for them too.
    const absent = isStored ? (directory.recentlyFailed?.(application) ?? []) : []
    this.#lastBroadcastMs = scheduler.nowMs()
    for (const node of directory.unreachable?.(application) ?? []) {
      if (!absent.includes(node)) this.#queue(node).skipped(this.#lastBroadcastMs)
    }
    const receivers = targets.map((node) => this.#queue(node))
    for (const receiver of receivers) receiver.addressed()
    const waitMs = options.timeoutMs ?? policy.settings.sendTimeoutMs
    if (isStored) {
      // Fail if no store is configured, even with no receivers, so that the mistake shows up early.
      if (targets.length + absent.length === 0) await jobs.outbox.open()
      const store = this.#storer(payload, options, method, declared, true)
      const waiting = { confirm, signal, timeoutMs: waitMs }
      return await this.durable.send(targets, absent, store, waiting)
    }
    const isLonger = confirm === 'accepted' && options.timeoutMs === undefined
    const timeoutMs = isLonger ? Math.max(waitMs, queuedCopyMs) : waitMs
    const marks = envelopeBit.broadcast | nestedMark(confirm)
    const settings = { confirm, timeoutMs, signal, marks, isDurable: false }
    // A call that sets `timeoutMs` has chosen how long it waits for a receiver that pauses.
    const skipsStuck = options.timeoutMs === undefined
    return await environment.view.whenWritten(
      fanOut(receivers, { payload, headers, settings, waitMs, skipsStuck }, environment),
    )
  }

  /** Returns a short description for logs. */
  toString(): string {
    return `Lane { application: '${this.handlers.application}', name: '${this.name}' }`
  }

  countTables(tables: TableSizes): void {
    tables.add('lane_nodes', this.#peers)
    for (const lane of this.#peers.values()) lane.countTables(tables)
  }

  /** Called when a session has ended, so that queued sends can try another one. */
  sessionLost(peer: NodeId): void {
    this.#peers.get(peer)?.sessionLost()
  }

  /** Notifies a member of the broadcasts that it missed before this node discovered it. */
  memberAppeared(peer: NodeId): void {
    const lane = this.#peers.get(peer)
    if (lane !== undefined) this.#queues.get(lane)?.returned()
    const { directory, scheduler, self } = this.environment
    if (scheduler.nowMs() - this.#lastBroadcastMs > joinGossipMs || peer === self) return
    if (directory.candidates(this.handlers.application).includes(peer)) {
      this.#queue(peer).appeared(this.#lastBroadcastMs)
    }
  }

  memberDraining(peer: NodeId): void {
    const lane = this.#peers.get(peer)
    if (lane === undefined) return
    this.#queues.get(lane)?.draining()
    lane.reroute(errorOf(drainingFailure(), peer))
  }

  /** Called when a peer is no longer listed as a member. @internal */
  memberForgotten(peer: NodeId): void {
    if (this.#peers.get(peer)?.waiting === 0) this.#peers.delete(peer)
  }

  /** Called when the node is closing. Fails queued sends. Queued broadcasts stay until `closeAll`. */
  flushAll(error: NodosumError): void {
    this.router.close(error)
    this.#flushing = [...this.#peers.values()]
    // Clear the map, so that later calls create new peer lanes, which fail because the node is closed.
    this.#peers.clear()
    for (const lane of this.#flushing) lane.flush(error)
  }

  closeAll(error: NodosumError): void {
    for (const lane of [...this.#flushing.splice(0), ...this.#peers.values()]) lane.close(error)
    this.#peers.clear()
  }

  #checkFanOut(nodes: number): void {
    const { broadcastMax } = this.handlers.policy.settings
    if (nodes <= broadcastMax) return
    const limit = messagingLimit('broadcastMax', broadcastMax)
    const text = `${this.handlers.application} runs on ${nodes} nodes, too many for a broadcast`
    const details = { nodes, nodesMax: broadcastMax, option: limit.option, limit: limit.value }
    throw new NodosumError('ERR_NODOSUM_LIMIT_FAN_OUT', withLimit(text, limit), { details })
  }

  readonly #loadOf = (node: NodeId): NodeLoad => this.#peers.get(node)?.load ?? noLoad

  #checkedPeer(to: unknown): PeerLane {
    checkNode('trySend(to, payload)', to)
    return this.#peer(to as string)
  }

  #queue(to: string): BroadcastQueue {
    const lane = this.#peer(to)
    let queue = this.#queues.get(lane)
    if (queue === undefined) {
      const lastCallMs = (): number => this.#lastBroadcastMs
      queue = new BroadcastQueue(lane, this.handlers, this.links, this.environment, lastCallMs)
      this.#queues.set(lane, queue)
    }
    return queue
  }

  #peer(to: string): PeerLane {
    let lane = this.#peers.get(to)
    if (lane === undefined) {
      const peer = parseNodeId(to, 'to')
      lane = new PeerLane(peer, this.#identity, this.links, this.environment)
      if (!this.#peers.set(peer, lane)) {
        this.#evictIdlePeer()
        this.#peers.set(peer, lane)
      }
    }
    return lane
  }

  /** Evicts one peer that has no queued sends. */
  #evictIdlePeer(): void {
    for (const [peer, lane] of this.#peers) {
      if (lane.waiting === 0) return void this.#peers.delete(peer)
    }
    const message = `too many destinations: a lane can queue sends for at most ${this.#peers.max} nodes`
    throw new NodosumError('ERR_NODOSUM_LIMIT_PENDING', message)
  }
}

function isDurable(options: SendOptions | undefined, declared: MessageMethod | undefined): boolean {
  return (options?.guarantee ?? options?.transaction ?? declared?.guarantee) !== undefined
}

/** Returns the `nested` envelope bit if a handler on this node is awaiting the confirmation. */
function nestedMark(confirm: SendSettings['confirm']): number {
  return confirm !== 'accepted' && currentHandler() !== null ? envelopeBit.nested : 0
}
