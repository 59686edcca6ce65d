import type { TimerHandle } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import { toOwnedPayload } from '@nodosum/kernel/codec/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { isAbort, isCancellation } from '../base/cancellation.ts'
import { declaredFailure, refusal, withinLimit } from '../base/failure.ts'
import { isTooLarge, type SizeLimit, tooLarge } from '../base/size-limit.ts'
import type { StreamHandler } from '../contracts/handler.ts'
import type { HandlerContext } from '../contracts/handler-context.ts'
import type { Environment } from '../environment/environment.ts'
import type { StreamPacing } from '../overload/stream-pacing.ts'
import type { Handlers } from '../receive/handlers.ts'
import { tracedFailure } from '../receive/tracing.ts'
import type { Failure } from '../wire/message-frames.ts'
import type { StreamWindow } from './stream-consumer.ts'

/** A stream that is stopped after this part of its deadline is taken to have timed out. */
const lateShare = 0.9

/** After each batch of this many items, a producer may give way to other handlers. */
const batchItems = 64

/** The producer's interface to the lane that carries its items. */
export interface ProducerHost {
  readonly handlers: Handlers
  /** The size limit for items and for the data of a declared error. */
  readonly limit: SizeLimit
  /** Sends an item. Returns false if the lane is full; `resume` is called when it may have capacity again. */
  item(payload: EncodedPayload): boolean
  /** Sends the final frame of the stream. */
  end(failure: Failure | null): void
  /** Called once the handler has ended, to release the stream's resources. */
  finished(): void
}

/** The sending end of one streaming reply. Pulls from the handler only as fast as the consumer reads. */
export class StreamProducer {
  /** When the stream times out; Infinity without a timeout. */
  readonly untilMs: number
  readonly beganMs: number
  readonly #host: ProducerHost
  readonly #handler: StreamHandler
  readonly #context: HandlerContext
  readonly #deps: Environment
  readonly #pacing: StreamPacing
  /** When the running step began, or null between steps. */
  #stepStartedMs: number | null = null
  /** When the producer last got its turn among the node's handlers. */
  #resumedMs: number
  #limits: StreamWindow
  #sentItems = 0
  #sentBytes = 0
  #isOver = false
  #iterator: AsyncIterator<unknown> | null = null
  #wake: (() => void) | null = null
  #deadline: TimerHandle | null = null

  constructor(
    host: ProducerHost,
    handler: StreamHandler,
    context: HandlerContext,
    window: StreamWindow,
    deps: Environment,
  ) {
    this.#host = host
    this.#deps = deps
    this.#handler = handler
    this.#context = context
    this.#pacing = host.handlers.streamPacing(context.method)
    this.#limits = window
    this.beganMs = deps.scheduler.nowMs()
    this.#resumedMs = this.beganMs
    this.untilMs = this.beganMs + (context.allowedMs ?? Infinity)
  }

  get method(): string | null {
    return this.#context.method
  }

  /** Runs the stream to completion. Never rejects. */
  async run(body: Uint8Array, cbor: boolean): Promise<void> {
    const deadlineMs = this.#context.allowedMs
    if (deadlineMs !== null) {
      this.#deadline = this.#deps.scheduler.after(deadlineMs, () => {
        this.abandon(refusal('ERR_NODOSUM_REQUEST_TIMEOUT', "the stream's deadline has passed"))
      })
    }
    const served = this.#host.handlers.served(this.#context.method)
    const startedMs = served?.started() ?? 0
    try {
      await this.#produce(body, cbor)
      served?.ended(startedMs)
    } catch (error) {
      served?.ended(startedMs)
      this.#endStep()
      await this.#threw(error)
    }
    this.#endStep()
    this.#pacing.ended(this.#sentItems + 1, this.#isLate() && this.#context.aborted)
    this.#deadline?.cancel()
    this.#host.finished()
  }

  /** Raises the flow-control limits to these totals. Credit is never revoked. */
  granted(items: number, bytes: number): void {
    this.#limits = {
      items: Math.max(items, this.#limits.items),
      bytes: Math.max(bytes, this.#limits.bytes),
    }
    this.resume()
  }

  /** Wakes the producer when capacity may be available again. */
  resume(): void {
    this.#wake?.()
    this.#wake = null
  }

  /** Handles a STOP frame. */
  consumerStopped(): void {
    if (this.#isLate()) return this.abandon(null)
    if (!this.#isOver) this.#context.cancel()
    this.stop(null)
  }

  /** Stops a handler whose deadline has passed or whose session is lost. */
  abandon(failure: Failure | null): void {
    this.stop(failure, true)
  }

  /** The consumer's timer usually fires first, so a timeout arrives as a late STOP frame. */
  #isLate(): boolean {
    const elapsedMs = this.#deps.scheduler.nowMs() - this.beganMs
    return elapsedMs > lateShare * (this.#context.allowedMs ?? Infinity)
  }

  /** Stops the handler. @param failure the error sent to the consumer, or null if the consumer is gone */
  stop(failure: Failure | null, isOverdue = false): void {
    if (this.#isOver) return
    this.#isOver = true
    if (failure !== null) this.#host.end(failure)
    if (isOverdue) this.#context.abandon()
    else this.#context.abort()
    this.resume()
    // A handler that is in an `await` notices the stop through its abort signal, or at its next `yield`.
    const iterator = this.#iterator
    if (iterator === null) return
    void inRootContext(() =>
      iterator.return?.().then(undefined, (error: unknown) => this.#log(error)),
    )
  }

  async #produce(body: Uint8Array, cbor: boolean): Promise<void> {
    let payload: unknown
    try {
      payload = this.#deps.codec.decode(body, cbor)
    } catch (error) {
      this.#end(refusal('ERR_NODOSUM_PAYLOAD_INVALID', (error as Error).message))
    }
    if (this.#isOver) return
    // Opening is part of the first step.
    if (!this.#beginStep()) await this.#waitForStep()
    if (this.#isOver) return
    const iterator = await this.#handler.open(payload, this.#context)
    this.#iterator = iterator
    if (this.#isOver) return void (await iterator.return?.())
    for (;;) {
      await this.#waitForCredit()
      if (this.#stepStartedMs === null) {
        const givesWay = this.#mustGiveWay()
        if (givesWay || !this.#beginStep()) await this.#waitForStep(givesWay)
      }
      if (this.#isOver) return
      const step = await iterator.next()
      this.#endStep()
      if (this.#isOver) return
      if (step.done === true) return this.#end(null)
      await this.#send(step.value)
      if (this.#sentItems % batchItems === 0) this.#pacing.batchEnded()
      if (this.#isOver) return
    }
  }

  /** Without giving way, each fast stream would delay a waiting handler by a whole time slice. */
  #mustGiveWay(): boolean {
    return this.#sentItems % batchItems === 0 && this.#deps.turn.isShareUsed(this.#resumedMs)
  }

  /** Begins a step, unless handlers have used up this turn of the event loop or the method's share of it. */
  #beginStep(): boolean {
    const { turn } = this.#deps
    const { pacer } = this.#pacing
    if (this.#isOver || turn.isOver || !pacer.isOpen()) return false
    turn.begin()
    pacer.started()
    this.#stepStartedMs = pacer.startTime()
    return true
  }

  #endStep(): void {
    if (this.#stepStartedMs === null) return
    const { turn } = this.#deps
    const startedMs = this.#stepStartedMs
    this.#stepStartedMs = null
    // A generator that never waits would otherwise produce its whole window in one turn.
    turn.begin()
    turn.returned()
    this.#pacing.pacer.finished(startedMs)
  }

  /**
   * Waits until a step has begun, or the stream is over.
   *
   * @param givesWay queues behind the handlers that wait for a later turn, even if this one has time left
   */
  async #waitForStep(givesWay = false): Promise<void> {
    const { turn, scheduler } = this.#deps
    const { pacer } = this.#pacing
    const wait = (): void => {
      if (turn.isOver) turn.whenNext(retry)
      else pacer.whenOpen(retry, this.#context.allowedMs ?? undefined)
    }
    const retry = (): void => (this.#beginStep() ? this.resume() : wait())
    if (this.#isOver) return
    this.#pacing.waitBegan(scheduler.nowMs())
    if (givesWay) turn.whenNext(retry)
    else wait()
    while (!this.#isOver && this.#stepStartedMs === null) await this.#waitForCapacity()
    this.#resumedMs = scheduler.nowMs()
    this.#pacing.waitEnded(this.#stepStartedMs !== null, this.#resumedMs)
    turn.forget(retry)
    pacer.forget(retry)
  }

  async #send(item: unknown): Promise<void> {
    const { codec } = this.#host.handlers
    const { bytesMax, where } = this.#host.limit
    const checked = this.#handler.check(item, codec)
    const encoded = codec.encode(checked instanceof Promise ? await checked : checked, 'item')
    const { length } = encoded.bytes
    if (isTooLarge(length, 0, bytesMax)) throw tooLarge('the item', length, 0, bytesMax, where)
    let payload = encoded
    while (!this.#isOver && !this.#host.item(payload)) {
      payload = toOwnedPayload(payload)
      await this.#waitForCapacity()
    }
    this.#sentItems += 1
    this.#sentBytes += length
  }

  /** Waits for credit for another item. The last item in a window may overshoot the byte limit. */
  async #waitForCredit(): Promise<void> {
    while (!this.#isOver) {
      const { items, bytes } = this.#limits
      if (this.#sentItems < items && this.#sentBytes < bytes) return
      await this.#waitForCapacity()
    }
  }

  #waitForCapacity(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
    })
  }

  #end(failure: Failure | null): void {
    this.#isOver = true
    this.#host.end(failure)
  }

  /** Handles an error thrown by the handler, or an item that cannot be sent. */
  async #threw(error: unknown): Promise<void> {
    const { codec, messageBytesMax: bytesMax } = this.#deps
    if (this.#isOver) return this.#log(error)
    const failed = this.#handler.failure(error, codec)
    this.#log(failed)
    const failure = await declaredFailure(failed, codec, bytesMax)
    if (this.#isOver) return
    this.#end(withinLimit(failure, this.#host.limit))
    try {
      await this.#iterator?.return?.()
    } catch (late) {
      this.#log(late)
    }
  }

  #log(error: unknown): void {
    // Do not report an abort error if the handler was in fact aborted.
    if ((this.#context.aborted && isAbort(error)) || isCancellation(this.#context, error)) return
    this.#context.trace?.failed(tracedFailure(error))
    this.#host.handlers.failed('streaming', this.#context, error)
  }
}
