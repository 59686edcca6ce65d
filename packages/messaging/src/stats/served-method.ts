import type { Clock } from '@nodosum/kernel'
import {
  errorPattern,
  Histogram,
  type HistogramSnapshot,
  latencyBoundsMs,
  utf8Decode,
  utf8Encode,
} from '@nodosum/kernel/internal'
import { handlerFailure } from '../base/failure.ts'

export type MethodKind = 'request' | 'stream' | 'message' | 'job'

/** The calls of one method that this node has served since its start. */
export interface MethodSnapshot {
  /** Null for untyped calls. */
  readonly method: string | null
  readonly kind: MethodKind
  readonly calls: number
  /** The calls whose handler threw an error that the contract does not declare. */
  readonly errors: number
  /** From the start of the handler to its end. */
  readonly durationMs: HistogramSnapshot
}

/** The calls that have ended within a few seconds. Times are on the scheduler's clock. */
interface Slot {
  /** When the first of them began. */
  readonly firstMs: number
  readonly lastMs: number
  readonly counts: readonly number[]
  readonly sumMs: number
  readonly maxMs: number
  readonly errors: number
}

/** Errors whose texts differ only in numbers and ids. */
interface ErrorText {
  readonly pattern: string
  /** The text that all of them have, or else the pattern. */
  text: string
  count: number
  readonly firstMs: number
  lastMs: number
}

/** The last 15 minutes of a method. Its error texts are application data. */
export interface MethodHistory extends Pick<MethodSnapshot, 'method' | 'kind'> {
  /** Oldest first. */
  readonly slots: readonly Slot[]
  readonly errorTexts: readonly Readonly<ErrorText>[]
}

const slotMs = 15_000
const keptMs = 900_000
const textsMax = 5
const textLengthMax = 500
/** Reading the clock would slow the fastest calls. After this many in a slot, one call stands for several. */
const sampling = { above: 5_000, skipped: 15 }
const untimed = -1

/** Measures the handler of one method. */
export class ServedMethod {
  readonly #name: Pick<MethodSnapshot, 'method' | 'kind'>
  readonly #clock: Clock
  readonly #durationMs = new Histogram(latencyBoundsMs)
  /** Least recent first. */
  readonly #texts = new Map<string, ErrorText>()
  #slots: Slot[] = []
  /** The totals when the open slot began. */
  #before: MethodSnapshot
  #latest: MethodSnapshot
  #open = { firstMs: 0, lastMs: 0, maxMs: 0, untilMs: Number.NEGATIVE_INFINITY }
  #calls = 0
  #errors = 0
  #toSkip = 0
  /** The calls that have ended without a measurement, and wait for the next one. */
  #unmeasured = 0
  #lastTookMs = 0

  constructor(method: string | null, kind: MethodKind, clock: Clock) {
    this.#name = { method, kind }
    this.#clock = clock
    this.#latest = { method, kind, calls: 0, errors: 0, durationMs: this.#durationMs.snapshot() }
    this.#before = this.#latest
  }

  /** Pass the result to `ended`. */
  started(): number {
    if (this.#toSkip > 0) {
      this.#toSkip -= 1
      return untimed
    }
    if (this.#calls - this.#before.calls > sampling.above) this.#toSkip = sampling.skipped
    return this.#clock.nowMs()
  }

  ended(startedMs: number): void {
    if (startedMs === untimed) {
      this.#calls += 1
      this.#unmeasured += 1
      return
    }
    const nowMs = this.#clock.nowMs()
    const tookMs = nowMs - startedMs
    this.#moveTo(nowMs, startedMs)
    this.#calls += 1
    this.#durationMs.add(tookMs, 1 + this.#unmeasured)
    this.#unmeasured = 0
    this.#lastTookMs = tookMs
    if (tookMs > this.#open.maxMs) this.#open.maxMs = tookMs
  }

  /** Call it after `ended`. */
  failed(error: unknown): void {
    const nowMs = this.#clock.nowMs()
    this.#moveTo(nowMs, nowMs)
    this.#errors += 1
    const { name, message } = handlerFailure(error)
    // A slice alone would keep the whole message in memory.
    const text = utf8Decode(utf8Encode(`${name}: ${message}`.slice(0, textLengthMax))) ?? ''
    const pattern = errorPattern(text)
    const earlier = this.#texts.get(pattern)
    const known =
      earlier !== undefined && nowMs - earlier.lastMs < keptMs
        ? earlier
        : { pattern, text, count: 0, firstMs: nowMs, lastMs: nowMs }
    known.count += 1
    known.lastMs = nowMs
    if (known.text !== text) known.text = pattern
    this.#texts.delete(pattern)
    if (this.#texts.size === textsMax) this.#texts.delete(this.#rarest())
    this.#texts.set(pattern, known)
  }

  /** It is read every second, so a method without new calls costs nothing. */
  snapshot(): MethodSnapshot {
    const [calls, errors] = [this.#calls, this.#errors]
    if (this.#latest.calls === calls && this.#latest.errors === errors) return this.#latest
    this.#durationMs.add(this.#lastTookMs, this.#unmeasured)
    this.#unmeasured = 0
    this.#latest = { ...this.#name, calls, errors, durationMs: this.#durationMs.snapshot() }
    return this.#latest
  }

  history(): MethodHistory {
    const nowMs = this.#clock.nowMs()
    const errorTexts = [...this.#texts.values()].filter(({ lastMs }) => nowMs - lastMs < keptMs)
    return { ...this.#name, slots: this.#recentSlots(nowMs), errorTexts }
  }

  #moveTo(nowMs: number, firstMs: number): void {
    if (nowMs >= this.#open.untilMs) {
      this.#slots = this.#recentSlots(nowMs)
      this.#before = this.snapshot()
      this.#open = { firstMs, lastMs: nowMs, maxMs: 0, untilMs: nowMs + slotMs }
    }
    this.#open.lastMs = nowMs
  }

  #recentSlots(nowMs: number): Slot[] {
    const [before, after, { firstMs, lastMs, maxMs }] = [this.#before, this.snapshot(), this.#open]
    const counts = after.durationMs.counts.map((n, at) => n - (before.durationMs.counts[at] ?? 0))
    const sumMs = after.durationMs.sum - before.durationMs.sum
    const open = { firstMs, lastMs, maxMs, counts, sumMs, errors: after.errors - before.errors }
    const all = after === before ? this.#slots : [...this.#slots, open]
    return all.filter((slot) => nowMs - slot.lastMs < keptMs)
  }

  /** A stream of unique texts must not displace a frequent one, which would lose its first time. */
  #rarest(): string {
    const nowMs = this.#clock.nowMs()
    const weight = ({ count, lastMs }: ErrorText): number => (nowMs - lastMs < keptMs ? count : 0)
    return [...this.#texts.values()].reduce((a, b) => (weight(b) < weight(a) ? b : a)).pattern
  }
}
