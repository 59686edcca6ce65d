/** The number and the length of the rounds in which a group of cases is measured. */
import type { Case } from './case.ts'

export interface Schedule {
  /** How often the processes are started. The JIT makes some processes faster than others for their whole life. */
  readonly starts: number
  /** Rounds after each start. */
  readonly rounds: number
  /** The length of a round, as a share of the workload's `ms`. */
  readonly length: number
}

const standard: Schedule = { starts: 1, rounds: 5, length: 1 }
/** A round with 100 processes takes minutes. */
const longRoundsMax = 3

/** Short rounds are close in time, so a change in the machine's speed affects both sides of a ratio. */
const short: Schedule = { starts: 2, rounds: 8, length: 0.2 }
/** For floors that leave a margin of a few percent. */
const precise: Schedule = { ...short, starts: 5 }

const pairedSchedules: Readonly<Record<string, Schedule>> = {
  oneway: precise,
  'request-64': precise,
  'object-64': short,
  'orders-64b': { ...precise, length: 0.4 },
  'orders-1kb': { ...precise, length: 0.5 },
  'orders-1kb-extra': { ...short, length: 0.5 },
  'orders-30kb': { ...short, length: 0.5 },
  'transaction-order-jobs': { ...standard, rounds: 9 },
  'transaction-order-events': { ...standard, rounds: 9 },
  'other-orders': { ...standard, length: 0.6 },
  // Two clusters with the same code differ by a tenth, and the machine's speed changes within seconds.
  'busy-30': { starts: 3, rounds: 14, length: 0.125 },
  'busy-49': { ...standard, rounds: 14, length: 0.125 },
  // With large payloads, the heap size that V8 picks for a process changes its CPU time by a fifth.
  'mtu1500-request-16k': precise,
  latency: { starts: 1, rounds: 7, length: 0.2 },
  // A whole minute, because idle connections are pinged once a minute.
  idle: { ...standard, rounds: 12 },
  // Whole rounds, because each ends with deliveries that no longer overlap with writes.
  'stored-64': { ...standard, starts: 3 },
  jobs: { ...standard, rounds: 7 },
  publish: { ...standard, rounds: 7 },
  'socket-io': { ...standard, rounds: 7 },
  'rate-limit': { ...standard, rounds: 7 },
  start: { ...standard, rounds: 21 },
}

interface Choice {
  readonly isBrief: boolean
  /** Whether the run is for the goals or for a part of the saved results. */
  readonly isPaired: boolean
  /** Overrides the number of rounds; the processes then start once. */
  readonly rounds?: number | undefined
}

export function scheduleOf(
  group: readonly Case[],
  { isBrief, isPaired, rounds }: Choice,
): Schedule {
  if (isBrief) return { ...standard, rounds: 1 }
  if (group.some(({ isLong }) => isLong)) {
    return { ...standard, rounds: Math.min(rounds ?? standard.rounds, longRoundsMax) }
  }
  const [first] = group
  const paired =
    pairedSchedules[first?.group ?? ''] ?? (first?.link === undefined ? undefined : short)
  const schedule = (isPaired ? paired : undefined) ?? standard
  return rounds === undefined ? schedule : { ...schedule, starts: 1, rounds }
}
