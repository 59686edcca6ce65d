import type { TimerHandle } from '@nodosum/kernel'
import type { Environment } from '../environment/environment.ts'
import type { HandlerPacer } from '../overload/handler-pacer.ts'
import type { IncomingLane } from '../ports.ts'
import type { Handlers } from './handlers.ts'

/** Bit flags for the reasons a message lane is paused. The lane resumes when all are cleared. */
const pauseReason = { handlers: 1, turn: 2, rate: 4, memory: 8, pace: 16, held: 32 } as const

/** Maximum interval between rate limit checks while a lane is paused. */
const ratePollMs = 1_000

/** Estimated memory overhead of a running message, excluding its payload. */
const contextBytes = 256

/**
 * Pauses a message lane while its application is at a limit. A paused lane grants no credit, so its senders
 * fill their buffers and wait. Nothing is dropped.
 */
export class LanePauses {
  readonly #lane: IncomingLane
  readonly #peer: string
  readonly #handlers: Handlers
  readonly #deps: Environment
  #reasons = 0
  #runningHandlers = 0
  #rateTimer: TimerHandle | null = null
  /** The pacer for which the lane is paused. */
  #pacer: HandlerPacer | null = null
  /** Starts the message that arrived while all slots were taken. */
  #held: (() => void) | null = null
  #heldTimer: TimerHandle | null = null

  constructor(lane: IncomingLane, peer: string, handlers: Handlers, deps: Environment) {
    this.#lane = lane
    this.#peer = peer
    this.#handlers = handlers
    this.#deps = deps
  }

  get isPaused(): boolean {
    return this.#reasons !== 0
  }

  /** Whether `hold` has a message. */
  get isHolding(): boolean {
    return this.#held !== null
  }

  /** Pauses the lane until a slot is free or `timeoutMs` has passed, and then calls `retry`. */
  hold(retry: () => void, timeoutMs: number | null): void {
    this.#held = retry
    this.#pause(pauseReason.held)
    this.#handlers.whenMessageSlotFree(this.#retryHeld)
    if (timeoutMs !== null)
      this.#heldTimer = this.#deps.scheduler.after(timeoutMs + 1, this.#retryHeld)
  }

  /** Call when a message without a reserved slot has taken the last one. */
  filled(): void {
    this.#pause(pauseReason.handlers)
    this.#handlers.whenMessageSlotFree(this.#onSlotFree)
    this.#handlers.slotWatcher?.crowded()
  }

  /** Call after a handler returns, even if it returned a promise. */
  returned(bytes: number): void {
    const { policy } = this.#handlers
    const { turn, scheduler } = this.#deps
    if (turn.returned() && !policy.isControl) {
      this.#pause(pauseReason.turn)
      turn.whenNext(this.#nextTurn)
    }
    if (policy.quotas.isLimited && !policy.isControl) {
      policy.quotas.spend(this.#peer, bytes, scheduler.nowMs())
      this.#checkRate()
    }
  }

  /** Call when a handler has returned a promise. */
  started(bytes: number, pacer: HandlerPacer): void {
    const { memory } = this.#deps
    this.#runningHandlers += 1
    this.#handlers.messageStarted()
    memory.take(bytes + contextBytes)
    pacer.started()
    if (!pacer.isOpen()) {
      this.#pacer = pacer
      this.#pause(pauseReason.pace)
      pacer.whenOpen(this.#onPacerOpen)
    }
    if (memory.isShortFor(this.#handlers.importance.messages)) {
      this.#pause(pauseReason.memory)
      memory.whenBulkResumes(this.#onMemoryFree)
    }
  }

  /** Call when the handler's promise has settled. */
  finished(bytes: number): void {
    const { memory } = this.#deps
    this.#runningHandlers -= 1
    this.#handlers.messageFinished()
    memory.give(bytes + contextBytes)
    if (this.#runningHandlers > 0 || (this.#reasons & pauseReason.memory) === 0) return
    // Resume for one message even though memory is low. Otherwise two nodes could deadlock, each with its
    // memory held by sends to the other's paused lanes.
    memory.forget(this.#onMemoryFree)
    this.#release(pauseReason.memory)
  }

  /** Ends all pauses, so that the lane delivers its backlog at once. The caller must start no handler for it. */
  close(): void {
    this.#rateTimer?.cancel()
    this.#retryHeld()
    this.#release(this.#reasons)
    this.#handlers.forget(this.#onSlotFree)
    this.#pacer?.forget(this.#onPacerOpen)
    this.#deps.turn.forget(this.#nextTurn)
    this.#deps.memory.forget(this.#onMemoryFree)
  }

  #pause(reason: number): void {
    if (this.#reasons === 0) this.#lane.pause()
    this.#reasons |= reason
  }

  #release(reason: number): void {
    if ((this.#reasons & reason) === 0) return
    this.#reasons &= ~reason
    if (this.#reasons === 0) this.#lane.resume()
  }

  #checkRate(): void {
    const { policy } = this.#handlers
    const { scheduler } = this.#deps
    const waitMs = policy.quotas.waitMs(this.#peer, scheduler.nowMs())
    if (waitMs <= 0) return this.#release(pauseReason.rate)
    this.#pause(pauseReason.rate)
    this.#rateTimer ??= scheduler.after(Math.min(waitMs, ratePollMs), () => {
      this.#rateTimer = null
      // Check the rate limit again: another lane may have used the tokens, or the quota may have changed.
      this.#checkRate()
    })
  }

  readonly #retryHeld = (): void => {
    const retry = this.#held
    this.#dropHeld()
    retry?.()
    if (this.#held === null) this.#release(pauseReason.held)
  }

  #dropHeld(): void {
    this.#held = null
    this.#heldTimer?.cancel()
    this.#handlers.forget(this.#retryHeld)
  }

  readonly #onSlotFree = (): void => this.#release(pauseReason.handlers)
  readonly #onPacerOpen = (): void => {
    if (this.#pacer?.isOpen() === false) this.#pacer.whenOpen(this.#onPacerOpen)
    else this.#release(pauseReason.pace)
  }
  readonly #nextTurn = (): void => this.#release(pauseReason.turn)
  readonly #onMemoryFree = (): void => this.#release(pauseReason.memory)
}
