import {
  type ApplicationId,
  BoundedQueue,
  type ErrorCode,
  isNodosumError,
  type NodeId,
  NodosumError,
  type Scheduler,
} from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import type { TableSizes } from '@nodosum/kernel/internal'
import { limitReached, notConnected, reasonOf } from '../base/failure.ts'
import { messagingLimit } from '../base/limit.ts'
import { cancelled } from '../base/waits.ts'
import type { Environment } from '../environment/environment.ts'
import type { LocalLane, LocalLaneClass } from '../links/local-lane.ts'
import type { OutboundMessages } from '../links/outbound-messages.ts'
import { type LaneLinks, openingPatienceMs } from '../links/peer-links.ts'
import { type TimedCall, TimedCalls } from '../links/timed-calls.ts'
import type { Importance, MemoryBudget } from '../overload/memory-budget.ts'
import type { LaneClass } from '../ports.ts'
import type { NodeLoad } from '../routing/node-load.ts'
import type { TopicLaneListener } from '../session/topic-lane-listener.ts'
import type { Confirmation, DeliveryCounters, Watcher } from '../stats/delivery-ledger.ts'
import { methodOf } from '../wire/envelope.ts'

/** How long the confirmation of a durable message may take. */
export const deliveryMsMax = 86_400_000

export interface SendSettings {
  readonly confirm: 'accepted' | 'received' | 'handled'
  readonly timeoutMs: number
  readonly signal: AbortSignal | undefined
  /** Extra envelope bits, such as `broadcast` and `nested`. */
  readonly marks: number
  /**
   * True for a message that the caller resends until it is confirmed. Once the message
   * is accepted, its confirmation times out after `deliveryMsMax` instead of the rest of `timeoutMs`.
   */
  readonly isDurable: boolean
}

/** Synchronous callbacks for a broadcast copy: the message that a broadcast sends to one peer. */
export interface CopyListener {
  /** Called when the session has accepted the message. */
  readonly accepted?: () => void
  readonly resolve: (messageId: string) => void
  readonly reject: (error: NodosumError) => void
}

type Caller = Omit<CopyListener, 'accepted'>

/** Synchronous callbacks for one attempt of a message that may be rerouted. */
export interface AttemptListener extends Watcher, Caller {
  /** Whether the caller has charged the message to the memory budget, so that it is queued like a copy. */
  readonly isBudgeted: boolean
  accepted(messageId: string): void
}

/** One `send` call, waiting to be accepted or confirmed. */
class Send implements TimedCall, Confirmation {
  sequence = 0
  next: this | null = null
  untilMs = 0
  /** The payload. Null once the message is accepted, because the lane has copied the bytes. */
  payload: EncodedPayload | null
  readonly headers: Uint8Array | null
  readonly settings: SendSettings
  readonly isDurable: boolean
  /** Empty until the message is accepted. */
  messageId = ''
  done = false
  /** Bytes charged to the memory budget while the send is queued. */
  heldBytes = 0
  /** Set only for a broadcast. `BroadcastQueue` then enforces the limits and updates the counters. */
  copy: Pick<CopyListener, 'accepted'> | null = null
  watcher: AttemptListener | null = null
  readonly caller: Caller
  readonly #lane: PeerLane

  constructor(
    lane: PeerLane,
    payload: EncodedPayload,
    headers: Uint8Array | null,
    settings: SendSettings,
    caller: Caller,
  ) {
    this.#lane = lane
    this.payload = payload
    this.headers = headers
    this.settings = settings
    this.isDurable = settings.isDurable
    this.caller = caller
  }

  get isQueued(): boolean {
    return this.messageId === ''
  }

  confirmed(): void {
    this.#lane.settle(this, null)
  }

  failed(error: NodosumError): void {
    this.#lane.settle(this, error)
  }

  /** Abort listener for the caller's signal. */
  handleEvent(): void {
    this.#lane.settle(this, cancelled('send'))
  }
}

/** The properties shared by all `PeerLane`s of one lane. */
export interface LaneIdentity {
  readonly application: ApplicationId
  readonly name: string
  readonly class: LaneClass
  readonly counters: DeliveryCounters
  readonly importance: Importance
}

const reconnectMs = 100

/** Estimated memory overhead of a queued send, excluding its payload. */
export const waitingBytes = 512

/** Queue entries for broadcasts, on top of `waitingSendsMax`. The memory limit is usually hit first. */
const copiesMax = 1_048_576

/**
 * One lane to one node, across sessions. A session may close the lane while it is idle, and the next send
 * reopens it. Sends that need buffer space or a session are queued here in order, and later sends queue
 * behind them.
 */
export class PeerLane {
  readonly peer: NodeId
  /** Called if a session ends while it has broadcasts that may not have been handled. */
  onBroadcastsLost: ((peerBootId: string) => void) | null = null
  topicListener: TopicLaneListener | null = null
  /** Grows whenever the peer confirms messages or frees buffer space. */
  progress = 0
  readonly #lane: LaneIdentity
  readonly #links: LaneLinks
  readonly #scheduler: Scheduler
  readonly #memory: MemoryBudget
  readonly #waiting: BoundedQueue<Send>
  readonly #waitingSendsMax: number
  /** Number of entries in `#waiting`, excluding broadcasts. */
  #waitingSends = 0
  #out: OutboundMessages | null = null
  /** Outlives `#out` while the peer is unreachable, when messages may still be in flight. */
  #lastOut: OutboundMessages | null = null
  #local: LocalLane | null = null
  /** All pending sends, with their deadlines. */
  readonly #open: TimedCalls<Send>
  #sends = 0
  #connecting = false
  #lastError: NodosumError | null = null

  constructor(peer: NodeId, lane: LaneIdentity, links: LaneLinks, deps: Environment) {
    const { options, scheduler, memory } = deps
    this.peer = peer
    this.#lane = lane
    this.#links = links
    this.#scheduler = scheduler
    this.#memory = memory
    this.#waiting = new BoundedQueue(options.waitingSendsMax + copiesMax)
    this.#waitingSendsMax = options.waitingSendsMax
    this.#open = new TimedCalls(scheduler, (send) => {
      const error = this.#timeoutError(send)
      const { headers, isDurable } = send
      // The receiver counts the other outcomes of a message, but cannot see this one.
      const method = methodOf(headers)
      if (!isDurable) deps.canary.begin(lane.application, method, deps.self, peer)?.(error.code)
      this.#end(send, error)
    })
  }

  get waiting(): number {
    this.#dropEnded()
    return this.#waiting.size
  }

  /** Counts queued sends, messages that have not started, and handlers whose confirmation is awaited. */
  get load(): NodeLoad {
    const out = this.#out
    const pending = this.waiting + (this.#local?.inFlight ?? 0)
    if (out === null) return { pending, costMs: 0 }
    return { pending: pending + out.inFlight, costMs: out.cost.ms(this.#scheduler.nowMs()) }
  }

  /** Whether nothing is queued or in flight. */
  get isSettled(): boolean {
    return this.waiting === 0 && (this.#out ?? this.#lastOut)?.isIdle !== false
  }

  get hasSession(): boolean {
    return this.#links.get(this.peer) !== null
  }

  countTables(tables: TableSizes): void {
    tables.add('waiting_sends', { size: this.#waitingSends, max: this.#waitingSendsMax })
    tables.add('lane_queue', this.#waiting)
  }

  trySend(payload: EncodedPayload, headers: Uint8Array | null = null): 'accepted' | ErrorCode {
    if (this.#waiting.size > 0) this.#dropEnded()
    const denial = this.#denial()
    const out = denial === null ? this.#openLane() : null
    let result: 'accepted' | ErrorCode = 'ERR_NODOSUM_NOT_CONNECTED'
    if (denial !== null) result = denial.code
    else if (this.#waiting.size > 0) result = 'ERR_NODOSUM_BACKPRESSURE'
    else if (out !== null) result = out.offer(payload, headers)
    else {
      const problem = this.#links.problem(this.peer)
      if (problem === null) this.#connect()
      else result = problem.code
    }
    if (result !== 'accepted') this.#lane.counters.refused += 1
    return result
  }

  /** Writes a broadcast copy to the session's buffer, if it fits without waiting. */
  offerCopy(payload: EncodedPayload, headers: Uint8Array | null, marks: number): boolean {
    if (this.waiting > 0 || this.#out === null || this.#isInDoubt) return false
    return this.#out.offer(payload, headers, 'accepted', null, marks) === 'accepted'
  }

  /** Writes a message whose caller awaits no confirmation, if it need not wait. Returns its id, or null. */
  offerNow(
    payload: EncodedPayload,
    headers: Uint8Array | null,
    marks: number,
    confirmation: Confirmation | null,
  ): string | null {
    const out = this.#out
    if (out === null || this.#waiting.size > 0 || this.#isInDoubt) return null
    if ((this.#links.problem(this.peer) ?? this.#denial()) !== null) return null
    return out.offer(payload, headers, 'accepted', confirmation, marks) === 'accepted'
      ? out.lastId
      : null
  }

  /** For the lane to this node. Returns null if no call can be made now, in which case `send` reports why. */
  localLane<Lane extends LocalLane>(Local: LocalLaneClass<Lane>): Lane | null {
    if ((this.#links.problem(this.peer) ?? this.#denial()) !== null) return null
    const { application, name } = this.#lane
    if (this.#local?.session.closed !== false)
      this.#local = this.#links.get(this.peer)?.localLane(application, name, Local) ?? null
    return this.#local as Lane | null
  }

  /** The lane of the current session. */
  get sessionLane(): OutboundMessages['lane'] | undefined {
    return this.#out?.lane
  }

  /** Returns the reason a message cannot be sent right now. */
  notReady(): NodosumError {
    if (!this.hasSession) {
      return notConnected(`no session to ${this.peer} yet`, this.#lastError)
    }
    return new NodosumError('ERR_NODOSUM_BACKPRESSURE', `the buffer for ${this.peer} is full`)
  }

  /** Waits for a session and buffer space, then sends. Resolves with the id when `confirm` is satisfied. */
  send(
    payload: EncodedPayload,
    headers: Uint8Array | null,
    settings: SendSettings,
  ): Promise<string> {
    const mayEndNow = settings.confirm === 'accepted' && settings.signal?.aborted !== true
    const id = mayEndNow ? this.offerNow(payload, headers, settings.marks, null) : null
    return id === null ? this.#sendOrQueue(payload, headers, settings) : Promise.resolve(id)
  }

  #sendOrQueue(
    payload: EncodedPayload,
    headers: Uint8Array | null,
    settings: SendSettings,
  ): Promise<string> {
    return new Promise((resolve, reject) => {
      const problem = this.#links.problem(this.peer)
      if (problem !== null || settings.signal?.aborted) {
        if (!settings.isDurable) this.#lane.counters.refused += 1
        return reject(problem ?? cancelled('send'))
      }
      this.#start(new Send(this, payload, headers, settings, { resolve, reject }), payload)
    })
  }

  /** Like `send`, but for a broadcast. The caller owns the payload and accounts for its memory. */
  sendCopy(
    payload: EncodedPayload,
    headers: Uint8Array | null,
    settings: SendSettings,
    listener: CopyListener,
  ): void {
    const problem = this.#links.problem(this.peer)
    if (problem !== null) return listener.reject(problem)
    if (settings.signal?.aborted) return listener.reject(cancelled('send'))
    const send = new Send(this, payload, headers, settings, listener)
    send.copy = listener
    this.#start(send, payload)
  }

  /** Like `send`, but the listener follows the message until its handler starts, and counts a refusal. */
  sendWatched(
    payload: EncodedPayload,
    headers: Uint8Array | null,
    settings: SendSettings,
    listener: AttemptListener,
  ): void {
    const problem = this.#links.problem(this.peer)
    if (problem !== null || settings.signal?.aborted)
      return listener.reject(problem ?? cancelled('send'))
    const send = new Send(this, payload, headers, settings, listener)
    send.watcher = listener
    if (listener.isBudgeted) send.copy = {}
    this.#start(send, payload)
  }

  #start(send: Send, payload: EncodedPayload): void {
    if (this.#waiting.size > 0) this.#dropEnded()
    if (this.#waiting.size === 0 && this.#offer(send)) return
    const refusal = this.#enqueue(send, payload)
    if (refusal !== null) return this.#settleNow(send, refusal)
    if (send.sequence === 0) this.#wait(send)
    if (this.#out === null || this.#out.lane.closed) this.#connect()
  }

  /** Settles a pending send. @param error null on success */
  settle(send: Send, error: NodosumError | null): void {
    if (!send.done && this.#open.take(send.sequence) !== null) this.#end(send, error)
  }

  #wait(send: Send): void {
    const { timeoutMs, signal } = send.settings
    send.sequence = ++this.#sends
    send.untilMs = this.#scheduler.nowMs() + timeoutMs
    this.#open.add(send, timeoutMs)
    signal?.addEventListener('abort', send, { once: true })
  }

  /** Restarts the deadline, so that the confirmation has a separate timeout. */
  #extendDeadline(send: Send): void {
    if (this.#open.take(send.sequence) === null) return
    send.untilMs = this.#scheduler.nowMs() + deliveryMsMax
    this.#open.add(send, deliveryMsMax)
  }

  #end(send: Send, error: NodosumError | null): void {
    send.done = true
    this.#release(send)
    send.settings.signal?.removeEventListener('abort', send)
    if (error === null) return send.caller.resolve(send.messageId)
    const isRefused = send.messageId === '' && !send.isDurable && send.copy === null
    if (isRefused && send.watcher === null) this.#lane.counters.refused += 1
    send.caller.reject(error)
  }

  /** Queues a send. Returns an error if a limit prevents it. */
  #enqueue(waiting: Send, payload: EncodedPayload): NodosumError | null {
    if (waiting.copy !== null) return this.#waiting.offer(waiting) ? null : this.notReady()
    const memory = this.#memory
    if (memory.isShortFor(this.#lane.importance)) {
      memory.refused += 1
      return limitReached('ERR_NODOSUM_MEMORY_PRESSURE', memory.description, memory.limit)
    }
    if (this.#waitingSends >= this.#waitingSendsMax || !this.#waiting.offer(waiting)) {
      const limit = messagingLimit('waitingSendsMax', this.#waitingSendsMax)
      const message = `too many sends are queued for ${this.peer}`
      return limitReached('ERR_NODOSUM_LIMIT_PENDING', message, limit)
    }
    this.#waitingSends += 1
    waiting.payload = toOwnedPayload(payload)
    waiting.heldBytes = payload.bytes.length + waitingBytes
    memory.take(waiting.heldBytes)
    return null
  }

  #release(waiting: Send): void {
    waiting.payload = null
    if (waiting.heldBytes === 0) return
    this.#memory.give(waiting.heldBytes)
    waiting.heldBytes = 0
  }

  #dequeue(): void {
    if (this.#waiting.poll()?.copy === null) this.#waitingSends -= 1
  }

  #dropEnded(): void {
    while (this.#waiting.peek()?.done) this.#dequeue()
  }

  /** Called when the session has ended. Queued sends wait for the next session. */
  sessionLost(): void {
    const out = this.#out ?? this.#lastOut
    this.#lastOut = out?.isIdle === false ? out : null
    this.#out = null
    if (this.#waiting.size > 0) this.#connect()
  }

  /** Gives back the queued sends that another node can take. */
  reroute(error: NodosumError): void {
    for (const send of [...this.#waiting])
      if (!send.done && send.watcher?.canMove(true) === true) this.settle(send, error)
  }

  /** Called when the node is closing. Fails queued sends, but lets broadcasts use the open session. */
  flush(error: NodosumError): void {
    if (this.#out === null) return this.close(error)
    for (const waiting of [...this.#waiting]) if (waiting.copy === null) this.settle(waiting, error)
  }

  /** Fails everything that is queued. */
  close(error: NodosumError): void {
    this.#waitingSends = 0
    for (const waiting of this.#waiting.clear()) this.settle(waiting, error)
  }

  #timeoutError(waiting: Send): NodosumError {
    const { timeoutMs } = waiting.settings
    if (waiting.messageId !== '') {
      const message = `${this.peer} did not confirm within ${waiting.isDurable ? deliveryMsMax : timeoutMs} ms`
      return new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message)
    }
    if (this.#out === null) {
      return notConnected(`no session to ${this.peer} within ${timeoutMs} ms`, this.#lastError)
    }
    const message = `the buffer for ${this.peer} stayed full for ${timeoutMs} ms`
    return new NodosumError('ERR_NODOSUM_BACKPRESSURE', message)
  }

  /** Tries to write a send to the lane. Returns false if it has to stay queued. */
  #offer(waiting: Send): boolean {
    const { payload } = waiting
    if (waiting.done || payload === null) return true
    let out: OutboundMessages | null
    try {
      const denial = this.#denial()
      if (denial !== null) throw denial
      out = this.#openLane()
    } catch (error) {
      // The lane could not be opened, for example because the session has reached its lane limit.
      this.#settleNow(waiting, error as NodosumError)
      return true
    }
    if (out === null) return false
    const { confirm, marks } = waiting.settings
    const isFireAndForget = confirm === 'accepted'
    if (!isFireAndForget && waiting.sequence === 0) this.#wait(waiting)
    const confirmation = isFireAndForget && waiting.watcher === null ? null : waiting
    const result = out.offer(payload, waiting.headers, confirm, confirmation, marks)
    if (result === 'accepted') {
      waiting.messageId = out.lastId
      waiting.watcher?.accepted(waiting.messageId)
      this.#release(waiting)
      if (waiting.isDurable) this.#extendDeadline(waiting)
      waiting.copy?.accepted?.()
      if (isFireAndForget) this.#settleNow(waiting, null)
      return true
    }
    if (result === 'ERR_NODOSUM_BACKPRESSURE' || result === 'ERR_NODOSUM_NOT_CONNECTED') {
      return false
    }
    this.#settleNow(waiting, out.tooLarge(payload, waiting.headers))
    return true
  }

  /** Settles a send whose deadline may not be registered yet, as most sends finish immediately. */
  #settleNow(send: Send, error: NodosumError | null): void {
    if (send.sequence === 0) this.#end(send, error)
    else this.settle(send, error)
  }

  #denial(): NodosumError | null {
    return this.#links.denial?.(this.peer, this.#lane.application) ?? null
  }

  /** Whether the open lane may lead to a process that has ended or has forgotten this one. */
  get #isInDoubt(): boolean {
    return this.#out?.session.isSuperseded === true || this.#links.isInDoubt?.(this.peer) === true
  }

  #openLane(): OutboundMessages | null {
    if (this.#out !== null && !this.#out.lane.closed && !this.#isInDoubt) return this.#out
    const { application, name, class: laneClass } = this.#lane
    this.#out = this.#links.get(this.peer)?.messages(application, name, laneClass) ?? null
    if (this.#out === null) return null
    this.#out.lane.onRoom = this.#pump
    this.#out.topicListener = this.topicListener
    this.#out.queued = () => this.waiting
    this.#out.onRefused = (error) => this.close(error)
    this.#out.onBroadcastsLost = (bootId) => this.onBroadcastsLost?.(bootId)
    return this.#out
  }

  readonly #pump = (): void => {
    this.progress += 1
    for (;;) {
      const next = this.#waiting.peek()
      if (next === undefined) return
      if (!this.#offer(next)) break
      // Check the head again: the listener of a rejected broadcast may have sent more or closed the lane.
      if (this.#waiting.peek() === next) this.#dequeue()
    }
    if (this.#out === null) this.#connect()
  }

  #connect(): void {
    if (this.#connecting) return
    this.#connecting = true
    const moveOn = (): void => {
      timer = this.#scheduler.after(openingPatienceMs, moveOn)
      if (!this.hasSession) this.reroute(this.notReady())
    }
    let timer = this.#scheduler.after(openingPatienceMs, moveOn)
    this.#links.open(this.peer).then(
      () => {
        timer.cancel()
        this.#connecting = false
        this.#lastError = null
        this.#pump()
      },
      (error: unknown) => {
        timer.cancel()
        this.#lastError = isNodosumError(error) ? error : null
        const unsent = notConnected(`no session to ${this.peer}`, this.#lastError)
        // A security rejection is permanent, so fail now instead of waiting.
        if (reasonOf(error)?.class === 'security') this.close(unsent)
        else this.reroute(unsent)
        this.#scheduler.after(reconnectMs, () => {
          this.#connecting = false
          // Reconnect only if sends are still queued.
          if (this.waiting > 0) this.#connect()
        })
      },
    )
  }
}
