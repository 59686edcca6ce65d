import type { ErrorCode, NodosumError, TimerHandle } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { Outcome } from '../base/call-options.ts'
import { limitReached } from '../base/failure.ts'
import type { Environment } from '../environment/environment.ts'
import type { LaneLinks } from '../links/peer-links.ts'
import { copyOverheadBytes, type SharedPayload } from '../overload/broadcast-budget.ts'
import type { Handlers } from '../receive/handlers.ts'
import type { PeerLane, SendSettings } from '../send/peer-lane.ts'
import { methodOf } from '../wire/envelope.ts'
import { GapNotifier, type GapNotifierDependencies } from './gap-notifier.ts'

/** A receiver that keeps up for this long regains its full grace period for delaying broadcasts. */
const graceRenewalMs = 60_000

/**
 * A receiver is stuck after a second without progress. That second is counted in several checks, so that a
 * blocked event loop on this node, which reads no confirmations, counts as only one of them.
 */
const progressCheckMs = 100
const idleChecksMax = 10

/** The state that one broadcast's queued messages share across all receivers. */
export interface QueuedBroadcast {
  readonly payload: EncodedPayload
  readonly shared: SharedPayload
  readonly headers: Uint8Array | null
  readonly settings: SendSettings
  /** Called for each unconfirmed copy that never reaches a session. */
  readonly onDropped?: () => void
}

/** A queued broadcast copy whose outcome has not been reported to the caller yet. */
export interface PendingCopy {
  /** Returns the current outcome. A message that is still queued is reported and counted as accepted. */
  report(): Outcome
}

type BroadcastQueueDependencies = GapNotifierDependencies &
  Pick<Environment, 'broadcasts' | 'memory'>

/**
 * Queues broadcasts on one lane while the receiver has no session or no buffer space. Limits the queue size,
 * reports dropped messages to sender and receiver, and tracks how long the receiver may delay callers. The
 * messages themselves are stored in the `PeerLane`, in order with its other sends.
 */
export class BroadcastQueue {
  readonly lane: PeerLane
  readonly #handlers: Handlers
  readonly #links: LaneLinks
  readonly #deps: BroadcastQueueDependencies
  readonly #gaps: GapNotifier
  #bytes = 0
  #drained: PromiseWithResolvers<void> | null = null
  #drainedOrStuck: PromiseWithResolvers<void> | null = null
  #progressCheck: TimerHandle | null = null
  /** The lane's `progress` when the receiver was found to be stuck. */
  #stuckAt: number | null = null
  /** Whether the receiver has caused a timeout and not caught up since. */
  isStalled = false
  #graceUsedMs = 0
  #graceSinceMs: number | null = null
  /** The receiver's boot id when the latest broadcast or gap notice was sent. */
  #knownBootId: string | null = null
  #behindAtMs = Number.NEGATIVE_INFINITY

  /** @param lastCallMs returns the time of the lane's latest broadcast */
  constructor(
    lane: PeerLane,
    handlers: Handlers,
    links: LaneLinks,
    deps: BroadcastQueueDependencies,
    lastCallMs: () => number,
  ) {
    this.lane = lane
    this.#handlers = handlers
    this.#links = links
    this.#deps = deps
    this.#gaps = new GapNotifier(lane, links, deps)
    lane.onBroadcastsLost = (bootId) => this.#gaps.missed(lastCallMs(), bootId)
  }

  /** Whether the caller should wait, because there is no session or the queue is filling up. */
  get isBehind(): boolean {
    if (this.#bytes === 0) return false
    return !this.lane.hasSession || this.#deps.broadcasts.isHigh(this.#bytes)
  }

  /** Unlike `isStalled`, this ends with the receiver's next progress, and never causes a copy to be refused. */
  get isStuck(): boolean {
    return this.#stuckAt === this.lane.progress && this.lane.hasSession
  }

  get isEmpty(): boolean {
    return this.#bytes === 0
  }

  get isFull(): boolean {
    return this.#deps.broadcasts.isFull(this.#bytes)
  }

  /** Whether the receiver has confirmed every message, or a gap notice in its place. */
  get isSettled(): boolean {
    return this.lane.isSettled && !this.#gaps.isPending
  }

  /** Stops this receiver from delaying callers until it has caught up. */
  markStalled(): void {
    this.isStalled = this.#bytes > 0
  }

  /** Resolves when the queue is empty. */
  drained(): Promise<void> {
    if (this.#bytes === 0) return Promise.resolve()
    this.#drained ??= Promise.withResolvers()
    return this.#drained.promise
  }

  /** Resolves when the queue is empty, or the receiver is stuck. */
  drainedOrStuck(): Promise<void> {
    if (this.#bytes === 0 || this.isStuck) return Promise.resolve()
    if (this.#drainedOrStuck === null) this.#watchProgress(0)
    this.#drainedOrStuck ??= Promise.withResolvers()
    return this.#drainedOrStuck.promise
  }

  /** Starts timing how long this receiver delays a broadcast. Returns its remaining grace period. */
  startGrace(totalMs: number): number {
    const nowMs = this.#nowMs()
    if (nowMs - this.#behindAtMs > graceRenewalMs) this.#graceUsedMs = 0
    this.#behindAtMs = nowMs
    this.#graceSinceMs ??= nowMs
    return totalMs - this.#graceUsedMs - (nowMs - this.#graceSinceMs)
  }

  /** Writes a message directly to the session's buffer. Returns false if it must be queued instead. */
  offer(payload: EncodedPayload, headers: Uint8Array | null, marks: number): boolean {
    if (!this.lane.offerCopy(payload, headers, marks)) return false
    this.isStalled = false
    return true
  }

  /** Queues a message that needs no confirmation. */
  enqueue(broadcast: QueuedBroadcast): PendingCopy {
    const counters = this.#handlers.traffic.messages
    const calledMs = this.#nowMs()
    let outcome: Outcome | null = null
    let isCounted = false
    this.#send(
      broadcast,
      () => {
        outcome = { status: 'accepted' }
        // Both `report` and the session have counted this message as accepted, so undo one count.
        if (isCounted) counters.accepted -= 1
      },
      (error) => {
        outcome = { status: 'refused', code: error.code, error }
        counters[isCounted ? 'expired' : 'refused'] += 1
        broadcast.onDropped?.()
        this.#dropped(broadcast, error, calledMs)
      },
    )
    return {
      report: () => {
        if (outcome !== null) return outcome
        isCounted = true
        counters.accepted += 1
        return { status: 'accepted' }
      },
    }
  }

  /** Sends a message and waits for its confirmation. */
  confirm(broadcast: QueuedBroadcast): Promise<Outcome> {
    const calledMs = this.#nowMs()
    return new Promise((resolve) => {
      const refuse = (error: NodosumError): void => {
        this.#handlers.traffic.messages.refused += 1
        this.#dropped(broadcast, error, calledMs)
        resolve({ status: 'refused', code: error.code, error })
      }
      if (this.isStalled && this.lane.waiting > 0) return refuse(this.lane.notReady())
      this.#send(broadcast, () => undefined, refuse, {
        resolve: () => resolve({ status: 'delivered' }),
        reject: (error) => resolve(outcomeOf(error)),
      })
    })
  }

  /** Records that a broadcast skipped this receiver, because it was considered failed or was not known yet. */
  skipped(calledMs: number): void {
    this.#gaps.missed(calledMs, this.#bootId())
  }

  /** Records that the latest broadcast is being sent to the receiver's current process. */
  addressed(): void {
    this.#knownBootId = this.#bootId()
  }

  /** Called when the receiver advertises the application. A new process gets a gap notice. */
  appeared(lastCallMs: number): void {
    if (this.#knownBootId === this.#bootId()) return
    this.addressed()
    this.skipped(lastCallMs)
  }

  /** Broadcasts skip a draining receiver, so after an undrain it needs a gap notice like a new process. */
  draining(): void {
    this.#knownBootId = null
  }

  /** Called when the receiver rejoins the cluster. */
  returned(): void {
    this.#gaps.resume()
  }

  /**
   * @param accepted called when the session accepts the message
   * @param dropped called instead if the message never reaches a session
   * @param confirmation settled after `accepted`
   */
  #send(
    { payload, shared, headers, settings }: QueuedBroadcast,
    accepted: () => void,
    dropped: (error: NodosumError) => void,
    confirmation?: { resolve(): void; reject(error: NodosumError): void },
  ): void {
    const { broadcasts, memory } = this.#deps
    if (broadcasts.isFull(this.#bytes)) {
      const message = `the broadcast queue for ${this.lane.peer} is full`
      return dropped(limitReached('ERR_NODOSUM_BACKPRESSURE', message, memory.limit))
    }
    broadcasts.take(shared)
    this.#bytes += shared.bytes + copyOverheadBytes
    let isQueued = true
    this.lane.sendCopy(payload, headers, settings, {
      accepted: () => {
        isQueued = false
        this.#remove(shared)
        if (this.#bytes === 0) this.isStalled = false
        accepted()
      },
      resolve: () => confirmation?.resolve(),
      reject: (error) => {
        if (!isQueued) return confirmation?.reject(error)
        this.#remove(shared)
        if (error.code !== 'ERR_NODOSUM_CANCELLED') this.isStalled = true
        dropped(error)
      },
    })
  }

  #remove(shared: SharedPayload): void {
    this.#deps.broadcasts.give(shared)
    this.#deps.idleWatch.notify()
    this.#bytes -= shared.bytes + copyOverheadBytes
    if (this.#bytes > 0) return
    if (this.#graceSinceMs !== null) this.#graceUsedMs += this.#nowMs() - this.#graceSinceMs
    this.#graceSinceMs = null
    this.#drained?.resolve()
    this.#drained = null
    this.#endWatch()
  }

  #watchProgress(idleChecks: number): void {
    const { progress } = this.lane
    this.#progressCheck = this.#deps.scheduler.after(progressCheckMs, () => {
      // A receiver whose session is still opening has had no chance to make progress.
      if (this.lane.progress !== progress || !this.lane.hasSession) return this.#watchProgress(0)
      if (idleChecks + 1 < idleChecksMax) return this.#watchProgress(idleChecks + 1)
      this.#stuckAt = progress
      this.#endWatch()
    })
  }

  #endWatch(): void {
    this.#progressCheck?.cancel()
    this.#drainedOrStuck?.resolve()
    this.#progressCheck = null
    this.#drainedOrStuck = null
  }

  #dropped({ headers }: QueuedBroadcast, error: NodosumError, calledMs: number): void {
    const { application, traffic } = this.#handlers
    traffic.countDropped(this.lane.peer, error)
    this.#gaps.missed(calledMs, this.#bootId())
    this.#links.reportDropped(application, this.lane.peer, error.code, methodOf(headers))
  }

  #bootId(): string {
    return this.#deps.directory.bootId?.(this.lane.peer) ?? ''
  }

  #nowMs(): number {
    return this.#deps.scheduler.nowMs()
  }
}

const rejectedByReceiver: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'ERR_NODOSUM_NO_HANDLER',
  'ERR_NODOSUM_ACL_DENIED',
  'ERR_NODOSUM_PEER_DRAINING',
  'ERR_NODOSUM_NOT_OWNER',
  'ERR_NODOSUM_PAYLOAD_INVALID',
])

/** Converts a failed confirmation to the broadcast's outcome for that receiver. */
export function outcomeOf(error: NodosumError): Outcome {
  const { code } = error
  // The handler ran and threw, so the message was delivered.
  if (code === 'ERR_NODOSUM_REMOTE_ERROR') return { status: 'delivered', error }
  if (code === 'ERR_NODOSUM_DELIVERY_UNKNOWN' || code === 'ERR_NODOSUM_CANCELLED') {
    return { status: 'unknown', code, error }
  }
  return { status: rejectedByReceiver.has(code) ? 'rejected' : 'refused', code, error }
}
