import { ByteReader, type ErrorCode, isNodosumError } from '@nodosum/kernel'
import { type CallEntry, CallTable } from '../base/call-table.ts'
import type { CallingHandler } from '../base/calling-handler.ts'
import { runHandler } from '../base/current-handler.ts'
import { handlerFailure, jobFailure, ReadyFailure, refusal } from '../base/failure.ts'
import { payloadView } from '../base/payload-view.ts'
import { isThenable } from '../base/thenable.ts'
import type { MessageHandler } from '../contracts/handler.ts'
import { HandlerContext, type Origin, originOf } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import { type HandlerPacer, untimed } from '../overload/handler-pacer.ts'
import type { IncomingLane } from '../ports.ts'
import type { KeyGate } from '../routing/key-gate.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import { type CountOutcome, movingOn } from '../stats/canary-counters.ts'
import {
  decodeHeaders,
  type Envelope,
  envelopeBit,
  HeaderDecoder,
  plainEnvelope,
} from '../wire/envelope.ts'
import { decodeGapNotice } from '../wire/gap-notice.ts'
import { type Failure, messageFrame, unawaitedName } from '../wire/message-frames.ts'
import { Admission, type AdmissionDependencies } from './admission.ts'
import type { Handlers } from './handlers.ts'
import type { IncomingJobs } from './incoming-jobs.ts'
import { isReroutable, KeyedIntake, reserving } from './keyed-intake.ts'
import { LanePauses, type LanePausesDependencies } from './lane-pauses.ts'
import { runTraced, traceRejection } from './tracing.ts'

/** The session is closed after this many consecutive undecodable payloads. */
const undecodableMax = 16

/**
 * A batch of this many messages is probably followed by more, so one STARTED frame at the end of the turn
 * confirms them all. A write after each chunk costs both ends more than the chunk's messages.
 */
const bulkMessages = 32

/** The sender reroutes these messages or gets an error, and a broadcast is not meant for a draining node. */
const notLostIfRefused = envelopeBit.reroutable | envelopeBit.confirmHandled | envelopeBit.broadcast

const stackFrameBytes = 16_384

/** A message whose handler has returned a promise. */
interface Running extends CallEntry {
  readonly context: HandlerContext
}

type InboundMessagesDependencies = AdmissionDependencies &
  LanePausesDependencies &
  Pick<
    Environment,
    | 'bootId'
    | 'codec'
    | 'drops'
    | 'gaps'
    | 'handled'
    | 'outbox'
    | 'keyed'
    | 'keyGates'
    | 'loop'
    | 'tracing'
    | 'canary'
    | 'self'
  >

/** Runs the handlers of one incoming lane in the order of its messages. */
export class InboundMessages {
  readonly keepsBacklog: boolean
  readonly #lane: IncomingLane
  readonly #channel: PeerChannel
  readonly #handlers: Handlers
  readonly #origin: Origin
  readonly #deps: InboundMessagesDependencies
  readonly #sends: Admission
  readonly #broadcasts: Admission
  readonly #pauses: LanePauses
  readonly #jobs: IncomingJobs
  readonly #headers = new HeaderDecoder()
  readonly #running = new CallTable<Running>()
  #keyed: KeyedIntake | null = null
  #startedSequence = 0
  #confirmedSequence = 0
  #undecodable = 0
  #hasBroadcasts = false
  /** Whether messages were lost when the session ended. */
  #isCutShort = false
  /** Set by `abort`: why the messages that are still waiting will not be handled. */
  #aborted: Failure | null = null

  constructor(
    channel: PeerChannel,
    lane: IncomingLane,
    handlers: Handlers,
    deps: InboundMessagesDependencies,
    jobs: IncomingJobs,
  ) {
    const { session } = channel
    this.keepsBacklog = !handlers.policy.isControl
    this.#lane = lane
    this.#channel = channel
    this.#handlers = handlers
    this.#deps = deps
    this.#pauses = new LanePauses(lane, session.peer, handlers, deps)
    this.#jobs = jobs
    this.#origin = originOf(session, lane, handlers, deps)
    this.#sends = new Admission({ verb: 'send', session }, handlers, deps)
    this.#broadcasts = new Admission({ verb: 'broadcast', session }, handlers, deps)
  }

  frame(type: number, sequence: number, bytes: Uint8Array, start: number, end: number): void {
    if (type !== messageFrame.message || start === end) {
      return this.#channel.broken(`unexpected frame type ${type} on a message lane`)
    }
    const bits = bytes[start] as number
    const isFull = this.#handlers.messagesAreFull && this.#aborted === null
    if (isFull && this.#hold(sequence, bytes.subarray(start, end))) return
    this.#started(sequence)
    const isNotice = (bits & envelopeBit.gap) !== 0
    if (!isNotice) this.#countReceived()
    let at = start + 1
    let envelope = plainEnvelope
    if ((bits & envelopeBit.headers) !== 0) {
      const reader = new ByteReader(bytes, at, end)
      envelope = this.#headers.decode(reader, bytes)
      if (reader.failed) {
        return this.#refuse(
          sequence,
          plainEnvelope,
          refusal('ERR_NODOSUM_DECODE_FAILED', 'headers'),
        )
      }
      at = reader.offset
    }
    if (isNotice) return this.#gapNotice(bytes.subarray(at, end))
    this.#run(sequence, bits, envelope, payloadView(bytes, at, end), end - start)
  }

  /** Like `frame`, for a job that this node has claimed itself. */
  localJob(sequence: number, bits: number, envelope: Envelope, body: Uint8Array): void {
    if (this.#handlers.messagesAreFull && this.#aborted === null) {
      const retry = (): void => this.localJob(sequence, bits, envelope, body)
      if (this.#holdUnlessLate(envelope.job, retry)) return
    }
    this.#countReceived()
    this.#run(sequence, bits, envelope, body, body.length)
  }

  #countReceived(): void {
    if (this.#aborted !== null) return
    const { messages, peers } = this.#handlers.traffic
    messages.received += 1
    peers?.count(this.#channel.session.peer, 'messagesReceived')
  }

  /** Checks a message or job, and runs its handler. @param bytes its size for quotas and the memory budget */
  #run(sequence: number, bits: number, envelope: Envelope, body: Uint8Array, bytes: number): void {
    const isBroadcast = (bits & envelopeBit.broadcast) !== 0 && envelope.storedId === null
    if (isBroadcast) this.#hasBroadcasts = true
    // The store of a job delivers it again when the session ends.
    if (envelope.storedId !== null && this.#channel.session.closed) return
    if (this.#aborted !== null) return this.#discard(bits, envelope, this.#aborted)
    const admission = (bits & envelopeBit.broadcast) === 0 ? this.#sends : this.#broadcasts
    const handler = this.#handlers.messageHandler(envelope.method) as MessageHandler
    const { job, key } = envelope
    const gate = key === null ? undefined : this.#gateOf(envelope)
    const { draining } = this.#handlers
    const isOwed =
      draining && this.#channel.owes(this.#lane, sequence, bits) && envelope.storedId === null
    let rejection =
      (job &&
        this.#jobs.admit(job, envelope.method, admission === this.#sends ? 'send' : 'broadcast')) ??
      admission.admit(envelope, handler !== null, 0, 0, isOwed)
    // Once the sender is gone, the handler waits for its key or borrows it.
    if (key !== null && (bits & envelopeBit.reroutable) !== 0 && !this.#channel.session.closed) {
      this.#keyed ??= new KeyedIntake()
      rejection = this.#keyed.admit(key, bits, gate, rejection)
    }
    if (rejection !== null) {
      if (draining && (bits & notLostIfRefused) === 0) this.#deps.drain.refused += 1
      return this.#reject(
        sequence,
        envelope,
        body.length,
        rejection,
        key === null && (bits & envelopeBit.reroutable) !== 0,
      )
    }
    this.#handlers.failures.called(envelope.method)
    let payload: unknown = body
    if ((bits & envelopeBit.cbor) !== 0) {
      try {
        payload = this.#handlers.codec.decode(body, true)
        this.#undecodable = 0
      } catch (error) {
        if (isBroadcast) this.#missedBroadcasts(0)
        return this.#undecoded(sequence, envelope, body.length, error)
      }
    }
    const context =
      job === null && !this.#handlers.hasJobs
        ? new HandlerContext(this.#origin, sequence, envelope, null)
        : this.#jobs.contextOf(this.#origin, sequence, envelope)
    if (job !== null) this.#jobs.running.supersede(context)
    const confirm = (bits & envelopeBit.confirmHandled) !== 0
    const caller = this.#handlers.trackMessageHandler(
      (bits & envelopeBit.nested) !== 0 ||
        (draining && this.#deps.drain.stageOf(this.#channel.session.peer) !== 'serving'),
    )
    const isOrdinary = envelope.storedId === null && envelope.idempotencyKey === null
    const once = isOrdinary ? handler : this.#once(envelope, handler)
    const run = gate === undefined ? once : reserving(gate, key as string, once)
    const pacer = this.#deps.loop.isSampling ? this.#handlers.pacer(envelope.method) : null
    const startedMs = pacer === null ? untimed : pacer.startTime()
    const count = this.#beginCount(envelope.method)
    this.#deps.turn.begin()
    let result: unknown
    try {
      const { tracing } = this.#deps
      if (tracing === null || this.#handlers.policy.isControl) {
        result = runHandler(caller, run, payload, context)
      } else {
        const arrival = { kind: 'message', payloadBytes: body.length, waitedMs: 0 } as const
        result = runTraced(tracing, arrival, caller, run, payload, context)
      }
    } catch (error) {
      count?.(codeOf(error))
      if (isBroadcast) this.#checkRejected(error)
      if (error instanceof ReadyFailure) this.#refuse(sequence, envelope, error.failure)
      else this.#threw(sequence, bits, context, error)
      return this.#pauses.returned(bytes)
    }
    this.#pauses.returned(bytes)
    if (count !== null) countResult(count, result)
    if (isThenable(result)) {
      this.#wait(sequence, bits, context, result, bytes, pacer, startedMs, caller)
      if (this.#handlers.messagesAreFull && job?.hasSlot !== true) this.#pauses.filled()
      if (isBroadcast) result.then(undefined, this.#checkRejected)
    } else {
      pacer?.returned(startedMs)
      if (confirm) this.#channel.mark(messageFrame.handled, this.#lane.stream, sequence)
    }
  }

  /** Whether no handler is running or due, and every started message has been confirmed. */
  get isIdle(): boolean {
    const isConfirmed = this.#confirmedSequence === this.#startedSequence
    return this.#running.size === 0 && isConfirmed && !this.hasBacklog
  }

  /** Whether messages have arrived and wait for their turn. */
  get hasBacklog(): boolean {
    return this.#pauses.isHolding || (this.#pauses.isPaused && (this.#lane.heldBytes ?? 0) > 0)
  }

  /** Whether the lane has delivered a message that has neither started nor been rejected. */
  get isHolding(): boolean {
    return this.#pauses.isHolding
  }

  /** Received messages outlive the session, until `abort`. Jobs that will be delivered again do not. */
  closed(): void {
    if (!this.keepsBacklog) return this.abort('ERR_NODOSUM_CONNECTION_LOST')
    const { heldBytes = 0, creditBytes = 0 } = this.#lane
    // A sender that had used up its credit may have had more to send.
    if (this.#pauses.isPaused) this.#isCutShort ||= heldBytes >= creditBytes
    else this.#reportCut()
    for (const { context } of this.#running.all())
      if (context.isDurable) this.#abortHandler(context)
  }

  /** Aborts the handlers and drops the backlog. Call it only after the session has ended. */
  abort(code: ErrorCode): void {
    this.#aborted = refusal(code, 'the session has ended')
    this.#isCutShort ||= this.#pauses.isPaused
    this.#pauses.close()
    this.#reportCut()
    for (const { context } of this.#running.all()) this.#abortHandler(context)
  }

  /** The sender may never reconnect, so this node reports the gap itself. */
  #reportCut(): void {
    if (this.#isCutShort && this.#hasBroadcasts) this.#missedBroadcasts(0)
    this.#isCutShort = false
  }

  #abortHandler(context: HandlerContext): void {
    if (!this.#jobs.running.outlivesSession(context)) context.abort()
  }

  /** Holds a message back until a slot is free. Returns false if it needs none. */
  #hold(sequence: number, body: Uint8Array): boolean {
    const bits = body[0] as number
    // A nested message may exceed the limit, because the handler that awaits it may hold the last slot.
    if ((bits & (envelopeBit.nested | envelopeBit.gap)) !== 0 || this.#handlers.policy.isControl)
      return false
    const hasHeaders = (bits & envelopeBit.headers) !== 0
    const job = hasHeaders ? decodeHeaders(new ByteReader(body, 1, body.length)).job : null
    const copy = new Uint8Array(body)
    return this.#holdUnlessLate(job, () =>
      this.frame(messageFrame.message, sequence, copy, 0, copy.length),
    )
  }

  #holdUnlessLate(job: Envelope['job'], retry: () => void): boolean {
    const leftMs = job && this.#jobs.timeLeftMs(job, this.#deps.scheduler.nowMs())
    // A late job is rejected.
    if (leftMs !== null && leftMs < 0) return false
    this.#pauses.hold(retry, leftMs)
    return true
  }

  /** A job needs no gate, because it runs again if its key moves. A call within a group cannot use state. */
  #gateOf({ storedId, group }: Envelope): KeyGate | undefined {
    if (storedId !== null || group !== null) return undefined
    return this.#deps.keyGates.get(this.#handlers.application)
  }

  #gapNotice(bytes: Uint8Array): void {
    const notice = decodeGapNotice(bytes)
    if (notice === null) return this.#channel.broken('malformed gap notice')
    const { bootId, gaps } = this.#deps
    const isForThisProcess = notice.bootId === '' || notice.bootId === bootId
    if (isForThisProcess && gaps.wasRunning(notice.ageMs)) this.#missedBroadcasts(notice.durationMs)
  }

  /** A broadcast that fails schema validation, for example during a rollout, counts as missed. */
  readonly #checkRejected = (error: unknown): void => {
    if (error instanceof ReadyFailure) this.#missedBroadcasts(0)
  }

  #missedBroadcasts(durationMs: number): void {
    const { application, isRunning, draining } = this.#handlers
    if (!isRunning || draining) return
    this.#deps.gaps.report(application, this.#channel.session.peer, durationMs)
  }

  #started(sequence: number): void {
    // One STARTED frame confirms the whole batch.
    if (this.#startedSequence === this.#confirmedSequence)
      this.#channel.afterwards(this.#confirmBatch)
    this.#startedSequence = sequence
  }

  readonly #confirmBatch = (): void => {
    const isBulk = this.#startedSequence - this.#confirmedSequence >= bulkMessages
    if (isBulk) this.#deps.scheduler.immediate(this.#confirm)
    else this.#confirm()
  }

  readonly #confirm = (): void => {
    this.#confirmedSequence = this.#startedSequence
    this.#channel.mark(messageFrame.started, this.#lane.stream, this.#startedSequence)
  }

  /** Wraps a handler with deduplication. Kept out of `#run` to avoid allocating a closure per message. */
  #once(envelope: Envelope, handler: MessageHandler): MessageHandler {
    const { handled, keyed } = this.#deps
    const { storedId, job } = envelope
    const timed = job?.timeoutMs ? this.#jobs.withTimeout(job, handler) : handler
    const once =
      envelope.idempotencyKey === null
        ? timed
        : (keyed.once(
            'message',
            envelope,
            job ? this.#jobs.running.untilGivenUp(timed) : timed,
          ) as MessageHandler)
    if (storedId === null) return once
    const guarded = this.#withFailureSteps(once)
    const run = job === null ? guarded : this.#jobs.track(job, guarded)
    return (payload, context) =>
      handled.once(storedId, () => run(payload, context)) as ReturnType<MessageHandler>
  }

  /** Adds what must happen between a job's failure and its retry. */
  #withFailureSteps(handler: MessageHandler): MessageHandler {
    return (payload, given) => {
      const context = given as HandlerContext
      const failed = (error: unknown): Promise<never> => {
        if (error instanceof ReadyFailure)
          this.#jobs.unusable.rejected(error.failure, context, payload)
        const undoing = context.undoFirstTime()
        if (undoing === null) throw error
        return undoing.then(() => Promise.reject(error as Error))
      }
      try {
        const result = handler(payload, context)
        return isThenable(result) ? (result.then(undefined, failed) as Promise<void>) : result
      } catch (error) {
        return failed(error)
      }
    }
  }

  /** Rejects a message without running its handler. */
  #reject(
    sequence: number,
    envelope: Envelope,
    payloadBytes: number,
    failure: Failure,
    mayMove = false,
  ): void {
    const { method, job, storedId } = envelope
    if (storedId !== null && this.#handlers.isRunning && !this.#handlers.policy.isControl)
      this.#jobs.unusable.rejected(
        failure,
        new HandlerContext(this.#origin, sequence, envelope, null),
      )
    // A busy worker returns a job to its queue, which is not a failed attempt.
    if (job === null || failure.code !== 'ERR_NODOSUM_OVERLOAD')
      this.#beginCount(method)?.(mayMove ? movingOn(failure.code) : failure.code)
    const { from } = this.#origin
    const call = { kind: 'message', method, from, payloadBytes, code: failure.code } as const
    traceRejection(this.#deps.tracing, this.#handlers, call)
    this.#refuse(sequence, envelope, failure)
  }

  #beginCount(method: string | null): CountOutcome | null {
    const { canary, self } = this.#deps
    return canary.begin(this.#handlers.application, method, this.#channel.session.peer, self)
  }

  #discard(bits: number, { method }: Envelope, failure: Failure): void {
    const isReturned =
      failure.code === 'ERR_NODOSUM_PEER_DRAINING' && (bits & notLostIfRefused) !== 0
    if (!isReturned) this.#dropped(method, failure)
  }

  #dropped(method: string | null, { code }: Failure): void {
    const { application, policy } = this.#handlers
    if (!policy.isControl)
      this.#deps.drops.report({ application, method, code, peer: this.#channel.session.peer })
  }

  #refuse(sequence: number, { method, storedId, key }: Envelope, failure: Failure): void {
    const { closed, isPeerAway, takesDrains } = this.#channel.session
    // The sender logs the drop, unless it has ended, or runs a release that reroutes only keyed messages.
    const isOlder = takesDrains === false && (key === null || !isReroutable(failure.code))
    if (storedId === null && (closed || isPeerAway === true || isOlder))
      this.#dropped(method, failure)
    this.#channel.failure(messageFrame.refused, this.#lane.stream, sequence, failure)
  }

  #undecoded(sequence: number, envelope: Envelope, payloadBytes: number, error: unknown): void {
    const why = isNodosumError(error) ? error.message : 'the payload could not be decoded'
    this.#reject(sequence, envelope, payloadBytes, refusal('ERR_NODOSUM_PAYLOAD_INVALID', why))
    // A job or a payload over this node's limits is no sign of a broken peer, and other calls share the session.
    if (envelope.storedId !== null || (isNodosumError(error) && 'limit' in error.details)) return
    if (++this.#undecodable < undecodableMax) return
    this.#channel.broken(`${undecodableMax} consecutive payloads could not be decoded`)
  }

  #wait(
    sequence: number,
    bits: number,
    context: HandlerContext,
    result: PromiseLike<unknown>,
    bytes: number,
    known: HandlerPacer | null,
    startedMs: number,
    caller: CallingHandler | null,
  ): void {
    const pacer = known ?? this.#handlers.pacer(context.method)
    this.#running.add({ sequence, next: null, context })
    this.#pauses.started(bytes, pacer)
    if (caller === null) this.#handlers.untracked += 1
    const finished = (): void => {
      if (caller === null) this.#handlers.untracked -= 1
      else caller.end()
      this.#running.take(sequence)
      pacer.finished(startedMs)
      this.#pauses.finished(bytes)
    }
    result.then(
      () => {
        if ((bits & envelopeBit.confirmHandled) !== 0)
          this.#channel.mark(messageFrame.handled, this.#lane.stream, sequence)
        finished()
      },
      (error: unknown) => {
        this.#threw(sequence, bits, context, error)
        finished()
      },
    )
  }

  #threw(sequence: number, bits: number, context: HandlerContext, error: unknown): void {
    this.#handlers.failed('message', context, error)
    const { stream } = this.#lane
    if ((bits & envelopeBit.confirmHandled) === 0) {
      // An asynchronous schema rejects a message after its start has been confirmed.
      if (error instanceof ReadyFailure) return this.#dropped(context.method, error.failure)
      // A sender that has chosen this node learns of the failure, so that it can choose another next time.
      if ((bits & envelopeBit.reroutable) === 0 || context.key !== null) return
      const notice = handlerFailure({ name: unawaitedName, message: context.method ?? '' })
      return this.#channel.failure(messageFrame.handled, stream, sequence, notice)
    }
    // A peer of the first releases reserves no space beyond its message limit, which a stack could exceed.
    const hasStack =
      context.isDurable && this.#channel.sizeLimit({ isControl: true }).bytesMax > stackFrameBytes
    const failure = hasStack ? jobFailure(error) : handlerFailure(error)
    this.#channel.failure(messageFrame.handled, stream, sequence, failure)
  }
}

function countResult(count: CountOutcome, result: unknown): void {
  if (!isThenable(result)) return count(null)
  result.then(
    () => count(null),
    (error: unknown) => count(codeOf(error)),
  )
}

function codeOf(error: unknown): string {
  return handlerFailure(error).code || 'ERR_NODOSUM_REMOTE_ERROR'
}
