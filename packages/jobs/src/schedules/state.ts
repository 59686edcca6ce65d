/** The register of a schedule. It decides which ticks exist and which have finished; jobs only run them. */
import { shortText, type TickResult } from '@nodosum/kernel/internal'
import type { ScheduleDependencies, ScheduleRegister } from './ports.ts'
import type { Timing } from './timing.ts'

/** The planned time in Unix milliseconds, negated for a manual tick. Numbers keep the register small. */
export type Tick = number

export interface State {
  /** Null until the first planner has started. */
  readonly timing: Timing | null
  /** Every tick up to this time has been planned or skipped. */
  readonly cursorMs: number
  readonly triggeredMs: number
  readonly isPaused: boolean
  readonly unfinished: readonly Tick[]
  /** The last ticks that ended without success. Replaying their dead letters runs them. */
  readonly failed: readonly Tick[]
  /** The latest tick that was evicted from `failed`. Any tick up to it may have a dead letter. */
  readonly evictedMs: number
  readonly last: TickResult | null
}

/** Together these keep the register below 4 KiB. */
export const unfinishedMax = 100
const failedMax = 100
const errorLengthMax = 200

/** A cursor that is further ahead of the clock is not explained by the skew between nodes. */
export const clockSkewMaxMs = 60_000

export const initialState: State = {
  timing: null,
  cursorMs: 0,
  triggeredMs: 0,
  isPaused: false,
  unfinished: [],
  failed: [],
  evictedMs: 0,
  last: null,
}

export function jobIdOf(name: string, tick: Tick): string {
  const time = new Date(Math.abs(tick)).toISOString().replaceAll(/[-:]/g, '')
  return `${tick < 0 ? 'm' : ''}${time}.${name}`
}

/** False for a tick that has succeeded, whose job is therefore a duplicate. */
export function mayRun({ unfinished, failed, evictedMs }: State, tick: Tick): boolean {
  return unfinished.includes(tick) || failed.includes(tick) || Math.abs(tick) <= evictedMs
}

export function finish(
  state: State,
  tick: Tick,
  { outcome, finishedMs, error }: Omit<TickResult, 'plannedMs'>,
): State {
  const isSuccess = outcome === 'succeeded'
  if (!(isSuccess ? mayRun(state, tick) : state.unfinished.includes(tick))) return state
  const failed = isSuccess ? state.failed.filter((one) => one !== tick) : [...state.failed, tick]
  return {
    ...state,
    unfinished: state.unfinished.filter((one) => one !== tick),
    failed: failed.slice(-failedMax),
    evictedMs: Math.max(state.evictedMs, ...failed.slice(0, -failedMax).map(Math.abs)),
    last: {
      plannedMs: Math.abs(tick),
      finishedMs,
      outcome,
      error: typeof error === 'string' ? shortText(error, errorLengthMax) : null,
    },
  }
}

interface StoredState extends State {
  /** Where c972ca16 and earlier releases have stored a cron expression with `0/5`, `L-1` or `FRI-MON`. */
  readonly extendedTiming?: Timing
}

function fromStored({ extendedTiming, ...state }: StoredState): State {
  return { ...state, timing: state.timing ?? extendedTiming ?? null }
}

export class StateRegister {
  readonly #register: ScheduleRegister<StoredState>

  constructor(quorum: ScheduleDependencies['quorum'], name: string) {
    this.#register = quorum.register(`nodosum.schedule/${name}`)
  }

  async read(): Promise<State> {
    return fromStored((await this.#register.get()).value ?? initialState)
  }

  /** Applies `change` atomically, calling it again after a conflict. Returning its argument writes nothing. */
  async update(change: (state: State) => State): Promise<{ before: State; after: State }> {
    let current = await this.#register.get()
    for (;;) {
      const before = fromStored(current.value ?? initialState)
      const after = change(before)
      if (after === before) return { before, after }
      const result = await this.#register.compareAndSet(current.version, after)
      if (result.isSet) return { before, after }
      current = result
    }
  }
}
