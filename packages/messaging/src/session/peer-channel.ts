import { NodosumError, type Scheduler } from '@nodosum/kernel'
import { varintLength, writeVarint } from '@nodosum/kernel/internal'
import { type SizeLimit, sizeLimitOf } from '../base/size-limit.ts'
import type { IncomingLane, Session } from '../ports.ts'
import { type Failure, failureBody, messageFrame } from '../wire/message-frames.ts'
import { ReplyQueue } from './reply-queue.ts'
import { SessionClock } from './session-clock.ts'

/** Sends control frames on one session, on behalf of its lanes. */
export class PeerChannel {
  readonly session: Session
  readonly replies: ReplyQueue
  readonly clock: SessionClock = new SessionClock()
  /** Whether a draining node takes this call all the same. Set by the link. */
  owes: (lane: IncomingLane, sequence: number, bits: number) => boolean = () => false
  readonly #scheduler: Scheduler
  readonly #messageBytesMax: number
  #atEnd: (() => void)[] = []

  constructor(session: Session, scheduler: Scheduler, messageBytesMax: number) {
    this.session = session
    this.#scheduler = scheduler
    this.#messageBytesMax = messageBytesMax
    this.replies = new ReplyQueue(session, scheduler)
  }

  /** Returns an application's frame size limit for this peer. */
  sizeLimit({ isControl }: { readonly isControl: boolean }): SizeLimit {
    return sizeLimitOf(this.session, this.#messageBytesMax, isControl)
  }

  /** Sends a reply. Like all control frames, it is dropped if the session has ended. */
  reply(stream: number, sequence: number, cbor: boolean, bytes: Uint8Array): void {
    if (this.session.closed) return
    const at = this.#begin(messageFrame.reply, stream, sequence, 1 + bytes.length)
    const { buffer } = this.session.control
    buffer[at] = cbor ? 1 : 0
    buffer.set(bytes, at + 1)
  }

  /** Sends CANCEL. @param isUnwanted false if the caller still wanted the reply, as after a timeout */
  cancel(stream: number, sequence: number, isUnwanted: boolean): void {
    if (!isUnwanted) return this.mark(messageFrame.cancel, stream, sequence)
    if (this.session.closed) return
    const at = this.#begin(messageFrame.cancel, stream, sequence, 1)
    this.session.control.buffer[at] = 1
  }

  /** Sends a frame that has only a subject: STARTED, CANCEL, or HANDLED without a failure. */
  mark(type: number, stream: number, sequence: number): void {
    if (!this.session.closed) this.#begin(type, stream, sequence, 0)
  }

  /** Sends a frame whose subject is followed by these bytes. */
  frame(type: number, stream: number, sequence: number, body: readonly Uint8Array[]): void {
    if (this.session.closed) return
    const bodyBytes = body.reduce((sum, { length }) => sum + length, 0)
    let at = this.#begin(type, stream, sequence, bodyBytes)
    for (const part of body) {
      this.session.control.buffer.set(part, at)
      at += part.length
    }
  }

  /** Sends FAILURE, REFUSED, or HANDLED with a failure. */
  failure(type: number, stream: number, sequence: number, failure: Failure): void {
    if (this.session.closed) return
    const body = failureBody(failure)
    const at = this.#begin(type, stream, sequence, body.length)
    this.session.control.buffer.set(body, at)
  }

  /** Writes a frame's subject, and returns the offset of its body. The lane may have a new buffer afterwards. */
  #begin(type: number, stream: number, sequence: number, bodyBytes: number): number {
    const { session } = this
    const at = session.controlFrame(type, varintLength(stream) + varintLength(sequence) + bodyBytes)
    const { buffer } = session.control
    return writeVarint(buffer, writeVarint(buffer, at, stream), sequence)
  }

  /** Ends the session because of a protocol violation by the peer. */
  broken(what: string): void {
    const { session } = this
    const message = `session to ${session.peer}: ${what}`
    session.end(new NodosumError('ERR_NODOSUM_DECODE_FAILED', message))
  }

  /** Calls `run` once, after the current batch of incoming frames has been dispatched. */
  afterwards(run: () => void): void {
    if (this.#atEnd.push(run) > 1) return
    const scheduler = this.#scheduler
    if (scheduler.soon === undefined) scheduler.immediate(this.#runAll)
    else scheduler.soon(this.#runAll)
  }

  readonly #runAll = (): void => {
    const all = this.#atEnd
    this.#atEnd = []
    for (const run of all) run()
  }
}
