import { type ApplicationId, seededRandom, silentLogger } from '@nodosum/kernel'
import { type ApplicationOptions, messagingOptions } from '../../src/index.ts'
import { ConcurrencyLimiter } from '../../src/overload/concurrency-limiter.ts'
import { EventLoopMonitor } from '../../src/overload/event-loop-monitor.ts'
import { HandlerTimeSlice } from '../../src/overload/handler-time-slice.ts'
import type { QueuedRequest } from '../../src/overload/method-queue.ts'
import { Shedding } from '../../src/overload/shedding.ts'
import { flushMicrotasks, VirtualEventLoop } from './virtual-event-loop.ts'

export type Handler = () => Promise<void> | void

/** Requests that arrive at random, whether or not earlier ones have been answered. */
export interface Load {
  readonly handler: Handler
  /** The start, end and rate of each phase. A phase without duration is a burst of that many requests. */
  readonly phases: readonly (readonly [fromMs: number, toMs: number, perSecond: number])[]
  readonly timeoutMs?: number
  readonly application?: string
  readonly method?: string
  readonly from?: string
  readonly isNested?: boolean
}

export interface Call {
  readonly load: Load
  readonly sentMs: number
  /** Its place among the started handlers; NaN if it never started. */
  startRank: number
  endedMs: number
  outcome: 'answered' | 'rejected' | 'timed out'
}

/** One node's real limiters on a virtual event loop, with callers whose clocks never stall. */
export class OverloadModel {
  readonly loop: VirtualEventLoop = new VirtualEventLoop()
  readonly #settings = messagingOptions.parse({})
  /** The limits that the user has set. Assign them before the first call. */
  limits: Partial<ApplicationOptions> = {}
  #started = 0
  readonly #limiters = new Map<string, ConcurrencyLimiter>()
  readonly #deps = {
    scheduler: this.loop,
    turn: new HandlerTimeSlice(this.loop, this.#settings.handlerTurnMs),
    loop: new EventLoopMonitor(this.loop, this.#settings.handlerTurnMs),
  }

  /** A handler that computes without awaiting anything. */
  sync(ms: number): Handler {
    return () => this.loop.compute(ms)
  }

  /** A handler that waits, computes, and optionally waits again. */
  async(waitMs: number, computeMs: number, thenWaitMs = 0): Handler {
    return async () => {
      await this.loop.sleep(waitMs)
      this.loop.compute(computeMs)
      if (thenWaitMs > 0) await this.loop.sleep(thenWaitMs)
    }
  }

  /** A handler that holds one of `size` connections for `ms`. None is served during `stall`. */
  pooled(
    size: number,
    ms: number,
    stall: readonly [fromMs: number, toMs: number] = [0, 0],
  ): Handler {
    const freeAtMs = Array.from({ length: size }, () => 0)
    let next = 0
    return () => {
      const nowMs = this.loop.nowMs()
      const startMs = Math.max(nowMs, freeAtMs[next] as number)
      const endMs = (startMs >= stall[0] ? Math.max(startMs, stall[1]) : startMs) + ms
      freeAtMs[next] = endMs
      next = (next + 1) % size
      return this.loop.sleep(endMs - nowMs)
    }
  }

  async run(...loads: Load[]): Promise<Call[]> {
    const calls = loads.flatMap(callsOf).sort((a, b) => a.sentMs - b.sentMs)
    const { loop } = this
    let next = 0
    const isBusy = (): boolean =>
      [...this.#limiters.values()].some(({ running, waiting }) => running + waiting > 0)
    const read = (): Promise<void> => {
      const nowMs = loop.nowMs()
      while ((calls[next]?.sentMs ?? Number.POSITIVE_INFINITY) <= nowMs) {
        this.#receive(calls[next++] as Call)
      }
      return flushMicrotasks()
    }
    await loop.runUntil(() => next === calls.length && !isBusy(), read)
    return calls
  }

  #receive(call: Call): void {
    const { handler, timeoutMs = 5_000, method = null, isNested = false } = call.load
    const limiter = this.#limiter(call.load.application ?? 'shop')
    const untilMs = call.sentMs + timeoutMs
    const end = (outcome: Call['outcome']): void => {
      call.endedMs = this.loop.nowMs()
      if (call.endedMs <= untilMs) call.outcome = outcome
    }
    const reply = (): void => {
      end('answered')
      limiter.finished(request)
    }
    const fail = (): void => {
      end('rejected')
      request.hasThrown = true
      limiter.finished(request)
    }
    const sinceMs = this.loop.nowMs()
    if (sinceMs >= untilMs) return
    const request: QueuedRequest & { isTracked: boolean; hasThrown: boolean } = {
      from: call.load.from ?? 'a',
      method,
      isNested,
      timeoutMs,
      untilMs,
      sinceMs,
      waitedMs: 0,
      rank: 0,
      queue: null,
      isCancelled: false,
      isTracked: false,
      hasThrown: false,
      start: (caller) => {
        request.isTracked = caller !== null
        call.startRank = this.#started++
        const result = handler()
        if (result === undefined) reply()
        else void result.then(reply, fail)
        return result !== undefined
      },
      drop: () => undefined,
      refuse: () => end('rejected'),
    }
    if (limiter.admit(request) !== null) end('rejected')
  }

  #limiter(name: string): ConcurrencyLimiter {
    const application = name as ApplicationId
    const isControl = name.startsWith('nodosum.')
    const policy = { application, settings: { ...this.#settings, ...this.limits }, isControl }
    const limiter =
      this.#limiters.get(name) ??
      new ConcurrencyLimiter(policy, new Shedding(name, silentLogger), this.#deps)
    this.#limiters.set(name, limiter)
    return limiter
  }
}

function callsOf(load: Load, index: number): Call[] {
  const random = seededRandom(`load ${index}`)
  const calls: Call[] = []
  const add = (sentMs: number): unknown =>
    calls.push({ load, sentMs, startRank: Number.NaN, endedMs: Number.NaN, outcome: 'timed out' })
  for (const [fromMs, toMs, rate] of load.phases) {
    if (fromMs === toMs) for (let each = 0; each < rate; each++) add(fromMs)
    for (let atMs = fromMs; atMs < toMs; atMs += (random.integer(0, 2_000) + 0.5) / rate) add(atMs)
  }
  return calls
}
