import { isNodosumError } from '@nodosum/kernel'
import { isThenable } from '@nodosum/kernel/internal'
import { type CallEntry, CallTable } from '../base/call-table.ts'
import type { CallingHandler } from '../base/calling-handler.ts'
import { runHandler } from '../base/current-handler.ts'
import { handlerFailure, refusal } from '../base/failure.ts'
import type { MessageHandler } from '../contracts/handler.ts'
import { type HandlerContext, type Origin, originOf } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import { type HandlerPacer, untimed } from '../overload/handler-pacer.ts'
import type { IncomingLane, Session } from '../ports.ts'
import type { CountOutcome } from '../stats/canary-counters.ts'
import type { ServedMethod } from '../stats/served-method.ts'
import { type Envelope, envelopeBit } from '../wire/envelope.ts'
import type { Failure } from '../wire/message-frames.ts'
import { Admission } from './admission.ts'
import type { Handlers } from './handlers.ts'
import { LanePauses } from './lane-pauses.ts'
import { runTraced, traceRejection } from './tracing.ts'

/** A message whose turn has come. The lane reuses the object, so it is valid only during `invoke`. */
export interface Arrival {
  readonly sequence: number
  readonly bits: number
  readonly envelope: Envelope
  readonly body: Uint8Array
  /** Its size for quotas and the memory budget. */
  readonly bytes: number
}

/** What differs between the kinds of message that one lane can carry. */
export interface Delivery {
  /** Returns a rejection, or null. @param admission has the checks that all calls share */
  admit(arrival: Arrival, admission: Admission, hasHandler: boolean): Failure | null
  /** Returns the outcome that a rejection counts as, or null if the message will come again. */
  countedAs(arrival: Arrival, failure: Failure): string | null
  /** Tells the sender that the handler has not started. @param cause why the payload could not be decoded */
  rejected(arrival: Arrival, failure: Failure, cause?: unknown): void
  contextOf(arrival: Arrival): HandlerContext
  /** Returns what to run in place of the handler. */
  wrap(arrival: Arrival, handler: MessageHandler): MessageHandler
  /** Whether the message has had a slot reserved, so that it cannot take another's. */
  hasOwnSlot(arrival: Arrival): boolean
  /** Called only if the sender has asked for the confirmation. */
  handled(sequence: number): void
  /** @param arrival null unless the handler has thrown before it returned a promise */
  failed(call: RunningMessage, error: unknown, arrival: Arrival | null): void
}

/** Unlike an `Arrival`, it does not retain the chunk in which the message came. */
export interface RunningMessage extends CallEntry {
  readonly bits: number
  readonly bytes: number
  readonly context: HandlerContext
}

/** Runs the message handlers of one lane, with the access rules, pacing, tracing and counters that they all share. */
export class MessageRunner {
  readonly session: Session
  readonly handlers: Handlers
  readonly origin: Origin
  readonly pauses: LanePauses
  readonly #deps: Environment
  readonly #sends: Admission
  readonly #broadcasts: Admission
  /** The messages whose handlers have returned a promise. */
  readonly #running = new CallTable<RunningMessage>()

  constructor(session: Session, lane: IncomingLane, handlers: Handlers, deps: Environment) {
    this.session = session
    this.handlers = handlers
    this.origin = originOf(session, lane, handlers, deps)
    this.pauses = new LanePauses(lane, session.peer, handlers, deps)
    this.#deps = deps
    this.#sends = new Admission({ verb: 'send', session }, handlers, deps)
    this.#broadcasts = new Admission({ verb: 'broadcast', session }, handlers, deps)
  }

  get isIdle(): boolean {
    return this.#running.size === 0
  }

  countReceived(): void {
    const { messages, peers } = this.handlers.traffic
    messages.received += 1
    peers?.countMessage(this.session.peer, this.handlers.application, 'messagesReceived')
  }

  /** Checks a message, decodes it and starts its handler. The delivery learns the outcome. */
  invoke(arrival: Arrival, delivery: Delivery): void {
    const { handlers, pauses } = this
    const { sequence, bits, envelope, body, bytes } = arrival
    const admission = (bits & envelopeBit.broadcast) === 0 ? this.#sends : this.#broadcasts
    const handler = handlers.messageHandler(envelope.method)
    const rejection = delivery.admit(arrival, admission, handler !== null)
    if (rejection !== null) return this.#reject(arrival, delivery, rejection)
    handlers.failures.called(envelope.method)
    let payload: unknown = body
    try {
      if ((bits & envelopeBit.cbor) !== 0) payload = handlers.codec.decode(body, true)
    } catch (error) {
      const why = isNodosumError(error) ? error.message : 'the payload could not be decoded'
      return this.#reject(arrival, delivery, refusal('ERR_NODOSUM_PAYLOAD_INVALID', why), error)
    }
    const { drain, loop, turn, tracing } = this.#deps
    const context = delivery.contextOf(arrival)
    const caller = handlers.trackMessageHandler(
      (bits & envelopeBit.nested) !== 0 ||
        (handlers.draining && drain.stageOf(this.session.peer) !== 'serving'),
    )
    const run = delivery.wrap(arrival, handler as MessageHandler)
    const pacer = loop.isSampling ? handlers.pacer(envelope.method) : null
    const startedMs = pacer === null ? untimed : pacer.startTime()
    const count = this.#beginCount(envelope.method)
    const served = handlers.served(envelope.method, 'message')
    const servedMs = served?.started() ?? 0
    turn.begin()
    let result: unknown
    try {
      if (tracing === null || handlers.policy.isControl) {
        result = runHandler(caller, run, payload, context)
      } else {
        const event = envelope.job?.event
        const traced = { kind: 'message', payloadBytes: body.length, waitedMs: 0, event } as const
        result = runTraced(tracing, traced, caller, run, payload, context)
      }
    } catch (error) {
      served?.ended(servedMs)
      count?.(codeOf(error))
      handlers.failed('message', context, error)
      delivery.failed({ sequence, next: null, bits, bytes, context }, error, arrival)
      return pauses.returned(bytes)
    }
    pauses.returned(bytes)
    if (count !== null) countResult(count, result)
    if (isThenable(result)) {
      const call = { sequence, next: null, bits, bytes, context, served, servedMs }
      this.#wait(call, delivery, result, pacer, startedMs, caller)
      if (handlers.messagesAreFull && !delivery.hasOwnSlot(arrival)) pauses.filled()
    } else {
      served?.ended(servedMs)
      pacer?.returned(startedMs)
      if ((bits & envelopeBit.confirmHandled) !== 0) delivery.handled(sequence)
    }
  }

  /** @param isAborted false if the sender has exited in good order */
  sessionEnded(isAborted: boolean): void {
    for (const { context } of this.#running.all()) context.sessionEnded(isAborted)
  }

  #reject(arrival: Arrival, delivery: Delivery, failure: Failure, cause?: unknown): void {
    const { method } = arrival.envelope
    const outcome = delivery.countedAs(arrival, failure)
    if (outcome !== null) this.#beginCount(method)?.(outcome)
    const [{ from }, payloadBytes] = [this.origin, arrival.body.length]
    const call = { kind: 'message', method, from, payloadBytes, code: failure.code } as const
    traceRejection(this.#deps.tracing, this.handlers, call)
    delivery.rejected(arrival, failure, cause)
  }

  #beginCount(method: string | null): CountOutcome | null {
    const { canary, self } = this.#deps
    return canary.begin(this.handlers.application, method, this.session.peer, self)
  }

  #wait(
    call: RunningMessage & { readonly served: ServedMethod | undefined; readonly servedMs: number },
    delivery: Delivery,
    result: PromiseLike<unknown>,
    known: HandlerPacer | null,
    startedMs: number,
    caller: CallingHandler | null,
  ): void {
    const { handlers, pauses } = this
    const pacer = known ?? handlers.pacer(call.context.method)
    this.#running.add(call)
    pauses.started(call.bytes, pacer)
    if (caller === null) handlers.untracked += 1
    const finished = (): void => {
      if (caller === null) handlers.untracked -= 1
      else caller.end()
      this.#running.take(call.sequence)
      pacer.finished(startedMs)
      pauses.finished(call.bytes)
    }
    result.then(
      () => {
        call.served?.ended(call.servedMs)
        if ((call.bits & envelopeBit.confirmHandled) !== 0) delivery.handled(call.sequence)
        finished()
      },
      (error: unknown) => {
        call.served?.ended(call.servedMs)
        handlers.failed('message', call.context, error)
        delivery.failed(call, error, null)
        finished()
      },
    )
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
