import { Buffer } from 'node:buffer'
import { BoundedQueue, NodosumError } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { ByteReader, withoutStack } from '@nodosum/kernel/internal'
import type { Session } from '@nodosum/messaging'
import {
  decodeFailure,
  deliveryMsMax,
  drainingFailure,
  type Envelope,
  type Environment,
  envelopeBit,
  errorOf,
  type Failure,
  failureBody,
  type Handlers,
  type IncomingLane,
  type JobBridge,
  type JobReceiver,
  type LocalLane,
  MessageRunner,
  type Outcomes,
  type TimedCall,
  TimedCalls,
  unconfirmed,
} from '@nodosum/messaging/internal'

/** The outbox claims far fewer jobs than this at a time. */
const waitingMax = 1_048_576

interface LocalJob extends TimedCall {
  readonly bits: number
  readonly envelope: Envelope
  readonly payload: Uint8Array
  readonly resolve: () => void
  readonly reject: (error: NodosumError) => void
}

/** Runs the jobs of one lane that this node has claimed for itself. They pass the same checks as a peer's, unframed. */
export class LocalWorker implements LocalLane, Outcomes {
  readonly session: Session
  readonly #scheduler: Environment['scheduler']
  readonly #runner: MessageRunner
  readonly #intake: JobReceiver
  readonly #jobs: TimedCalls<LocalJob>
  readonly #waiting = new BoundedQueue<LocalJob>(waitingMax)
  #sequence = 0
  #isStarting = false

  constructor(
    session: Session,
    name: string,
    handlers: Handlers,
    environment: Environment,
    bridge: JobBridge,
  ) {
    this.session = session
    this.#scheduler = environment.scheduler
    this.#jobs = new TimedCalls(this.#scheduler, ({ reject }) => {
      const message = `${session.peer} did not confirm within ${deliveryMsMax} ms`
      reject(new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message))
    })
    const lane: IncomingLane = {
      ...{ kind: 'messages', application: handlers.application, name },
      ...{ stream: 0, serial: 0, receiver: null, refusal: null },
      pause: () => undefined,
      resume: this.#startWaiting,
    }
    this.#runner = new MessageRunner(session, lane, handlers, environment)
    this.#intake = bridge(this.#runner, this)
  }

  get inFlight(): number {
    return this.#jobs.size
  }

  get notStarted(): number {
    return this.#waiting.size + Number(this.hasBacklog)
  }

  get hasBacklog(): boolean {
    return this.#runner.pauses.isHolding
  }

  get isIdle(): boolean {
    return this.#runner.isIdle && !this.hasBacklog
  }

  /** Resolves when the handler has finished. */
  run({ bytes: payload, cbor }: EncodedPayload, envelope: Envelope, marks: number): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.size === waitingMax)
        throw new NodosumError('ERR_NODOSUM_BACKPRESSURE', 'too many jobs are waiting to start')
      const { traffic } = this.#runner.handlers
      const sequence = ++this.#sequence
      const untilMs = this.#scheduler.nowMs() + deliveryMsMax
      const bits = envelopeBit.confirmHandled | (cbor ? envelopeBit.cbor : 0) | marks
      const job = { sequence, next: null, untilMs, bits, envelope, payload, resolve, reject }
      // A later turn keeps the handler off its enqueuer's stack, and a chain of jobs from starving I/O.
      if (this.#waiting.size === 0) this.#scheduler.immediate(this.#startWaiting)
      this.#waiting.offer(job)
      this.#jobs.add(job, deliveryMsMax)
      traffic.payloadBytes.add(payload.length)
      traffic.peers?.countMessage(this.session.peer, traffic.application, 'messagesSent')
    })
  }

  handled(sequence: number): void {
    const job = this.#jobs.take(sequence)
    if (job === null) return
    const { messages } = this.#runner.handlers.traffic
    messages.accepted += 1
    messages.delivered += 1
    job.resolve()
  }

  failed(_type: number, sequence: number, failure: Failure): void {
    if (this.session.closed) return
    // The encoding truncates the texts, and a stored error must not depend on where the job ran.
    const received = decodeFailure(new ByteReader(failureBody(failure))) ?? failure
    this.#jobs.take(sequence)?.reject(withoutStack(() => errorOf(received, this.session.peer)))
  }

  /** Only the attempts that have started are in doubt. */
  lost(reason: NodosumError): void {
    const { peer } = this.session
    const lastStarted = this.#sequence - this.notStarted
    const unknown = unconfirmed(peer, 'its session ended', reason)
    this.#waiting.clear()
    for (const { sequence, reject } of this.#jobs.clear())
      reject(sequence <= lastStarted ? unknown : errorOf(drainingFailure(), peer))
    this.#runner.sessionEnded(false)
  }

  abort(): void {
    this.#runner.pauses.close()
    this.#runner.sessionEnded(true)
  }

  readonly #startWaiting = (): void => {
    const { pauses, handlers } = this.#runner
    const first = this.#waiting.peek()
    if (first === undefined || pauses.isPaused || this.#isStarting || this.session.closed) return
    handlers.traffic.latencyMs.add(
      Math.max(0, this.#scheduler.nowMs() + deliveryMsMax - first.untilMs),
    )
    this.#isStarting = true
    try {
      while (!pauses.isPaused && this.#waiting.size > 0)
        this.#start(this.#waiting.poll() as LocalJob)
    } finally {
      this.#isStarting = false
    }
  }

  #start(job: LocalJob): void {
    if (this.session.closed) return
    const { sequence, bits, envelope, payload } = job
    if (this.#runner.handlers.messagesAreFull) {
      const leftMs = this.#intake.timeLeftMs(envelope)
      // A late job is rejected.
      if (leftMs === null || leftMs >= 0)
        return this.#runner.pauses.hold(() => this.#start(job), leftMs)
    }
    this.#runner.countReceived()
    // The handler may change its payload, which a retry or a dead letter must not show.
    const body = Buffer.from(payload)
    this.#intake.take({ sequence, bits, envelope, body, bytes: body.length })
  }
}
