import { isNodosumError } from '@nodosum/kernel'
import { handlerFailure, ReadyFailure } from '../base/failure.ts'
import type { MessageHandler } from '../contracts/handler.ts'
import { HandlerContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { IncomingLane } from '../ports.ts'
import type { KeyGate } from '../routing/state-port.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import { movingOn } from '../stats/canary-counters.ts'
import { type Envelope, envelopeBit } from '../wire/envelope.ts'
import { type Failure, messageFrame, unawaitedName } from '../wire/message-frames.ts'
import type { Admission } from './admission.ts'
import { KeyedIntake, reserving } from './keyed-intake.ts'
import type { Arrival, Delivery, MessageRunner, RunningMessage } from './message-runner.ts'

/** The session is closed after this many consecutive undecodable payloads. */
const undecodableMax = 16

/** The sender reroutes these messages or gets an error, and a broadcast is not meant for a draining node. */
const notLostIfRefused = envelopeBit.reroutable | envelopeBit.confirmHandled | envelopeBit.broadcast

const closedGate = { lacks: () => true }

/** Delivers messages at most once. Nobody sends one again after its handler has started, so a loss is reported. */
export class PlainDelivery implements Delivery {
  readonly #runner: MessageRunner
  readonly #channel: PeerChannel
  readonly #lane: IncomingLane
  readonly #deps: Environment
  readonly #specialContext: (sequence: number, envelope: Envelope) => HandlerContext | null
  #keyed: KeyedIntake | null = null
  #undecodable = 0

  /** @param specialContext returns the context for a method whose handler expects more than the usual one */
  constructor(
    runner: MessageRunner,
    channel: PeerChannel,
    lane: IncomingLane,
    deps: Environment,
    specialContext: (sequence: number, envelope: Envelope) => HandlerContext | null,
  ) {
    this.#runner = runner
    this.#channel = channel
    this.#lane = lane
    this.#deps = deps
    this.#specialContext = specialContext
  }

  admit(arrival: Arrival, admission: Admission, hasHandler: boolean): Failure | null {
    const { sequence, bits, envelope } = arrival
    const { session, handlers } = this.#runner
    const isOwed = handlers.draining && this.#channel.owes(this.#lane, sequence, bits)
    let rejection = admission.admit(envelope, hasHandler, 0, 0, isOwed)
    // Once the sender is gone, the handler waits for its key or borrows it.
    if (envelope.key !== null && (bits & envelopeBit.reroutable) !== 0 && !session.closed) {
      this.#keyed ??= new KeyedIntake()
      // A message that waited here for an earlier owner's answer could be overtaken, so its sender holds it.
      const gate =
        rejection === null && this.#deps.keyed.isLookingUp(handlers.application, envelope)
          ? closedGate
          : this.#gateOf(envelope)
      rejection = this.#keyed.admit(envelope.key, bits, gate, rejection)
    }
    if (rejection !== null && handlers.draining && (bits & notLostIfRefused) === 0)
      this.#deps.drain.refused += 1
    return rejection
  }

  countedAs({ bits, envelope }: Arrival, { code }: Failure): string | null {
    return envelope.key === null && (bits & envelopeBit.reroutable) !== 0 ? movingOn(code) : code
  }

  rejected({ sequence, bits, envelope }: Arrival, failure: Failure, cause?: unknown): void {
    this.refuse(sequence, envelope, failure)
    if (cause === undefined) return
    if ((bits & envelopeBit.broadcast) !== 0) this.missedBroadcasts(0)
    // A payload over this node's limits is no sign of a broken peer, and other calls share the session.
    if (isNodosumError(cause) && 'limit' in cause.details) return
    if (++this.#undecodable < undecodableMax) return
    this.#channel.broken(`${undecodableMax} consecutive payloads could not be decoded`)
  }

  contextOf({ sequence, bits, envelope }: Arrival): HandlerContext {
    if ((bits & envelopeBit.cbor) !== 0) this.#undecodable = 0
    return (
      (envelope.method === null ? null : this.#specialContext(sequence, envelope)) ??
      new HandlerContext(this.#runner.origin, sequence, envelope, null)
    )
  }

  wrap({ envelope }: Arrival, handler: MessageHandler): MessageHandler {
    const once =
      envelope.idempotencyKey === null
        ? handler
        : (this.#deps.keyed.once('message', envelope, handler) as MessageHandler)
    const gate = this.#gateOf(envelope)
    return gate === undefined ? once : reserving(gate, envelope.key as string, once)
  }

  hasOwnSlot(): boolean {
    return false
  }

  handled(sequence: number): void {
    this.#channel.mark(messageFrame.handled, this.#lane.stream, sequence)
  }

  failed(
    { sequence, bits, context }: RunningMessage,
    error: unknown,
    arrival: Arrival | null,
  ): void {
    const { stream } = this.#lane
    const isRejection = error instanceof ReadyFailure
    // A broadcast that fails schema validation, for example during a rollout, counts as missed.
    if (isRejection && (bits & envelopeBit.broadcast) !== 0) this.missedBroadcasts(0)
    if (isRejection && arrival !== null)
      return this.refuse(sequence, arrival.envelope, error.failure)
    if ((bits & envelopeBit.confirmHandled) !== 0)
      return this.#channel.failure(messageFrame.handled, stream, sequence, handlerFailure(error))
    // An asynchronous schema rejects a message after its start has been confirmed.
    if (isRejection) return this.#dropped(context.method, error.failure)
    // A sender that has chosen this node learns of the failure, so that it can choose another next time.
    if ((bits & envelopeBit.reroutable) === 0 || context.key !== null) return
    const notice = handlerFailure({ name: unawaitedName, message: context.method ?? '' })
    this.#channel.failure(messageFrame.handled, stream, sequence, notice)
  }

  refuse(sequence: number, { method }: Envelope, failure: Failure): void {
    const { closed, isPeerAway } = this.#runner.session
    // The sender logs the drop, unless it has ended.
    if (closed || isPeerAway === true) this.#dropped(method, failure)
    this.#channel.failure(messageFrame.refused, this.#lane.stream, sequence, failure)
  }

  /** Gives up a message that was still waiting when its session was aborted. */
  discard({ bits, envelope }: Arrival, failure: Failure): void {
    const isReturned =
      failure.code === 'ERR_NODOSUM_PEER_DRAINING' && (bits & notLostIfRefused) !== 0
    if (!isReturned) this.#dropped(envelope.method, failure)
  }

  missedBroadcasts(durationMs: number): void {
    const { session, handlers } = this.#runner
    if (!handlers.isRunning || handlers.draining) return
    this.#deps.gaps.report(handlers.application, session.peer, durationMs)
  }

  /** A call within a group cannot use state. */
  #gateOf({ key, group }: Envelope): KeyGate | undefined {
    if (key === null || group !== null) return undefined
    return this.#deps.keyGates.get(this.#runner.handlers.application)
  }

  #dropped(method: string | null, { code }: Failure): void {
    const { session, handlers } = this.#runner
    const { application, policy } = handlers
    if (!policy.isControl)
      this.#deps.drops.report({ application, method, code, peer: session.peer })
  }
}
