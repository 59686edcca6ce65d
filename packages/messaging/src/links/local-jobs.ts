import { Buffer } from 'node:buffer'
import { BoundedQueue, ByteReader, NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { errorOf, unconfirmed } from '../base/failure.ts'
import { deliveryMsMax } from '../base/stored-call.ts'
import type { Environment } from '../environment/environment.ts'
import type { IncomingLane, Session } from '../ports.ts'
import { drainingFailure } from '../receive/admission.ts'
import type { Handlers } from '../receive/handlers.ts'
import { InboundMessages } from '../receive/inbound-messages.ts'
import type { IncomingJobs } from '../receive/incoming-jobs.ts'
import { PeerChannel } from '../session/peer-channel.ts'
import type { ApplicationTraffic } from '../stats/application-traffic.ts'
import { type Envelope, envelopeBit } from '../wire/envelope.ts'
import { decodeFailure, type Failure, failureBody } from '../wire/message-frames.ts'
import { type TimedCall, TimedCalls } from './timed-calls.ts'

/** The outbox claims far fewer jobs than this at a time. */
const waitingMax = 1_048_576

interface Attempt extends TimedCall {
  readonly bits: number
  readonly envelope: Envelope
  readonly bytes: Uint8Array
  readonly resolve: () => void
  readonly reject: (error: NodosumError) => void
}

/**
 * The jobs of one lane that this node runs itself. They reach an ordinary receiver without being framed, and this
 * channel turns the receiver's answers into their outcomes.
 */
export class LocalJobs extends PeerChannel {
  readonly receiver: InboundMessages
  readonly #scheduler: Environment['scheduler']
  readonly #traffic: ApplicationTraffic
  readonly #attempts: TimedCalls<Attempt>
  readonly #waiting = new BoundedQueue<Attempt>(waitingMax)
  #sequence = 0
  #isPaused = false
  #isStarting = false

  constructor(
    session: Session,
    name: string,
    handlers: Handlers,
    environment: Environment,
    jobs: IncomingJobs,
  ) {
    super(session, environment.scheduler, environment.messageBytesMax)
    this.#scheduler = environment.scheduler
    this.#traffic = handlers.traffic
    this.#attempts = new TimedCalls(this.#scheduler, ({ reject }) => {
      const message = `${session.peer} did not confirm within ${deliveryMsMax} ms`
      reject(new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message))
    })
    const lane: IncomingLane = {
      ...{ kind: 'messages', application: handlers.application, name },
      ...{ stream: 0, serial: 0, receiver: null, refusal: null },
      pause: () => {
        this.#isPaused = true
      },
      resume: () => {
        this.#isPaused = false
        this.#startWaiting()
      },
    }
    this.receiver = new InboundMessages(this, lane, handlers, environment, jobs)
  }

  get inFlight(): number {
    return this.#attempts.size
  }

  get notStarted(): number {
    return this.#waiting.size + Number(this.receiver.isHolding)
  }

  /** Resolves when the handler has finished. */
  run({ bytes, cbor }: EncodedPayload, envelope: Envelope, marks: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.size === waitingMax)
        throw new NodosumError('ERR_NODOSUM_BACKPRESSURE', 'too many jobs are waiting to start')
      const sequence = ++this.#sequence
      const untilMs = this.#scheduler.nowMs() + deliveryMsMax
      const bits = envelopeBit.confirmHandled | (cbor ? envelopeBit.cbor : 0) | marks
      const attempt = { sequence, next: null, untilMs, bits, envelope, bytes, resolve, reject }
      // A later turn keeps the handler off its enqueuer's stack, and a chain of jobs from starving I/O.
      if (this.#waiting.size === 0) this.#scheduler.immediate(this.#startWaiting)
      this.#waiting.offer(attempt)
      this.#attempts.add(attempt, deliveryMsMax)
      this.#traffic.payloadBytes.add(bytes.length)
      this.#traffic.peers?.count(this.session.peer, 'messagesSent')
    })
  }

  override mark(_type: number, _stream: number, sequence: number): void {
    const attempt = this.#attempts.take(sequence)
    if (attempt === null) return
    this.#traffic.messages.accepted += 1
    this.#traffic.messages.delivered += 1
    attempt.resolve()
  }

  override failure(_type: number, _stream: number, sequence: number, failure: Failure): void {
    if (this.session.closed) return
    // The encoding truncates the texts, and a stored error must not depend on where the job ran.
    const received = decodeFailure(new ByteReader(failureBody(failure))) ?? failure
    this.#attempts.take(sequence)?.reject(errorOf(received, this.session.peer))
  }

  /** Call this when the session has ended. Only the attempts that have started are in doubt. */
  lost(reason: NodosumError): void {
    const { peer } = this.session
    const lastStarted = this.#sequence - this.notStarted
    const unknown = unconfirmed(peer, 'its session ended', reason)
    this.#waiting.clear()
    for (const { sequence, reject } of this.#attempts.clear())
      reject(sequence <= lastStarted ? unknown : errorOf(drainingFailure(), peer))
  }

  readonly #startWaiting = (): void => {
    const first = this.#waiting.peek()
    if (first === undefined || this.#isPaused || this.#isStarting || this.session.closed) return
    this.#traffic.latencyMs.add(
      Math.max(0, this.#scheduler.nowMs() + deliveryMsMax - first.untilMs),
    )
    this.#isStarting = true
    try {
      while (!this.#isPaused && this.#waiting.size > 0) {
        const { sequence, bits, envelope, bytes } = this.#waiting.poll() as Attempt
        // The handler may change its payload, which a retry or a dead letter must not show.
        this.receiver.localJob(sequence, bits, envelope, Buffer.from(bytes))
      }
    } finally {
      this.#isStarting = false
    }
  }
}
