/** What one node says about the methods that it has served in the last 15 minutes. */
import { latencyBoundsMs } from '@nodosum/kernel/internal'
import { quantileMs, sumBuckets } from './latency.ts'
import { sumOf } from './samples.ts'

export interface MethodName {
  readonly application: string
  /** Null for untyped calls. */
  readonly method: string | null
  readonly kind: 'request' | 'stream' | 'message' | 'job'
}

/** The calls that have ended within a few seconds. */
interface Slot
  extends Readonly<Record<'firstMs' | 'lastMs' | 'sumMs' | 'maxMs' | 'errors', number>> {
  /** By bucket of `latencyBoundsMs`. */
  readonly counts: readonly number[]
}

/** Errors whose texts differ only in numbers and ids. */
export interface ErrorText extends Readonly<Record<'count' | 'firstMs' | 'lastMs', number>> {
  readonly pattern: string
  readonly text: string
}

/** From `messaging.methodHistories()`, whose times are on the monotonic clock. */
export interface MethodHistory extends MethodName {
  /** Oldest first. */
  readonly slots: readonly Slot[]
  readonly errorTexts: readonly ErrorText[]
}

export interface MethodReport extends MethodName, Omit<Slot, 'firstMs'> {
  /** When the first error that still recurs was thrown. */
  readonly failingSinceMs?: number | undefined
  /** A quarter of its latest calls were faster than `lowMs`, and a tenth slower than `highMs`. */
  readonly latest: Readonly<Record<'calls' | 'lowMs' | 'medianMs' | 'highMs', number>>
  /** Since when its calls have taken about as long as the latest, or longer. */
  readonly steadySinceMs: number
}

/** They must fit in one message. */
const methodsMax = 500
/** The latest calls are those of two slots, or of as many as it takes to have enough. */
const latest = { slots: 2, calls: 10, withinMs: 300_000 }
const steadyFactor = 3

/** @param wallOffsetMs the wall clock minus the monotonic clock */
export function methodReports(
  histories: readonly MethodHistory[],
  wallOffsetMs: number,
): MethodReport[] {
  return histories
    .filter(({ slots }) => slots.length > 0)
    .map((history) => reportOf(history, wallOffsetMs))
    .sort((one, other) => other.errors - one.errors || other.sumMs - one.sumMs)
    .slice(0, methodsMax)
}

export function callsOf({ counts }: Pick<Slot, 'counts'>): number {
  return counts.reduce((sum, count) => sum + count, 0)
}

export function mergeCalls<Part extends Omit<Slot, 'firstMs' | 'lastMs'>>(
  parts: readonly Part[],
): Omit<Slot, 'firstMs' | 'lastMs'> {
  return {
    counts: sumBuckets(parts.map(({ counts }) => counts)),
    sumMs: sumOf(parts, 'sumMs'),
    errors: sumOf(parts, 'errors'),
    maxMs: Math.max(0, ...parts.map(({ maxMs }) => maxMs)),
  }
}

export function durationAt(
  { counts, maxMs }: Pick<Slot, 'counts' | 'maxMs'>,
  share: number,
): number {
  // The last bucket has no bound but the slowest call.
  const boundsMs = [...latencyBoundsMs, Math.max(maxMs, latencyBoundsMs.at(-1) ?? 0)]
  return Math.min(maxMs, quantileMs(counts, boundsMs, share, maxMs) ?? 0)
}

function reportOf(
  { slots, errorTexts, ...name }: MethodHistory,
  wallOffsetMs: number,
): MethodReport {
  const wallMs = (ms: number): number => Math.trunc(ms + wallOffsetMs)
  const newest = slots.at(-1) as Slot
  const own = mergeCalls(latestOf(slots))
  const [lowMs = 0, medianMs = 0, highMs = 0] = [0.25, 0.5, 0.9].map((at) => durationAt(own, at))
  const faster = slots.findLastIndex((slot) => durationAt(slot, 0.5) * steadyFactor < medianMs)
  return {
    ...name,
    ...mergeCalls(slots),
    lastMs: wallMs(newest.lastMs),
    ...(errorTexts.length > 0 && {
      failingSinceMs: wallMs(Math.min(...errorTexts.map(({ firstMs }) => firstMs))),
    }),
    latest: { calls: callsOf(own), lowMs, medianMs, highMs },
    steadySinceMs: wallMs(slots[faster + 1]?.firstMs ?? newest.lastMs),
  }
}

function latestOf(slots: readonly Slot[]): Slot[] {
  const fromMs = (slots.at(-1)?.lastMs ?? 0) - latest.withinMs
  const taken: Slot[] = []
  let calls = 0
  for (const slot of slots.toReversed()) {
    if (slot.lastMs < fromMs || (taken.length >= latest.slots && calls >= latest.calls)) break
    taken.push(slot)
    calls += callsOf(slot)
  }
  return taken
}
