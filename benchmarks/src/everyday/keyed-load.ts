/** One process's subscriptions and publishes under keyed traffic. */
import { type Invoice, invoiceOf } from '../../../apps/cli/src/load-test/invoice.ts'
import { nowMs, runOpenLoop } from '../../../apps/cli/src/load-test/open-loop.ts'
import { kilobytes } from './cases.ts'
import type { Channel, Setup } from './endpoint.ts'

/** A delivery names an event and a process that must get it. */
export type Delivery = `${string} at ${number}`

export interface Published {
  readonly calls: number
  readonly expected: readonly Delivery[]
}

export interface Observed {
  readonly arrivals: readonly (readonly [Delivery, delayMs: number])[]
  /** Gaps and errors. */
  readonly problems: readonly string[]
}

const keys = 5_000
const subscriptionsPerKey = 1.5
const subscriptions = keys * subscriptionsPerKey
const never = new AbortController().signal

/** Subscriptions are numbered and dealt to the processes in turn, so a publisher knows who wants a key. */
export class KeyedLoad {
  readonly #setup: Setup
  readonly #channel: Channel
  readonly #onArrival: (delivery: Delivery, delayMs: number) => void
  readonly #onProblem: (problem: unknown) => void
  /** The functions that end this process's subscriptions, from the oldest. */
  readonly #live: Promise<() => unknown>[] = []
  #next: number
  #published = 0

  constructor(
    setup: Setup,
    channel: Channel,
    onArrival: (delivery: Delivery, delayMs: number) => void,
    onProblem: (problem: unknown) => void,
  ) {
    this.#setup = setup
    this.#channel = channel
    this.#onArrival = onArrival
    this.#onProblem = onProblem
    this.#next = setup.index
  }

  async subscribeAll(): Promise<void> {
    while (this.#next < subscriptions) await this.#subscribe()
    await this.#channel.flush?.()
  }

  /**
   * @param label distinguishes these events from those of another load in the same process
   * @param churn new subscriptions per publish; each replaces the oldest
   */
  async run(label: string, ms: number, churn: number): Promise<Published> {
    const { index, traffic } = this.#setup
    const { processes, perSecond } = traffic
    const template = invoiceOf(kilobytes)
    const expected: Delivery[] = []
    const before = this.#published
    const publish = async (dueMs: number): Promise<void> => {
      // The processes replace their subscriptions at different times, so keys near either end of their life are left out.
      const newest = this.#next / subscriptionsPerKey
      const key = Math.floor(newest - keys * (0.2 + 0.6 * Math.random()))
      const id = `${label} ${index}.${this.#published++}`
      for (let at = Math.ceil(key * subscriptionsPerKey); keyOf(at) === key; at++)
        expected.push(`${id} at ${at % processes}`)
      await this.#channel.publish(`room-${key}`, { ...template, account: id, dueMs })
    }
    const replace = async (): Promise<void> => {
      const unsubscribe = await this.#live.shift()
      await Promise.all([unsubscribe?.(), this.#subscribe()])
    }
    const repeat = (rate: number, call: (dueMs: number) => Promise<void>): Promise<void> =>
      runOpenLoop({ index, processes, perSecond: rate, ms }, never, (dueMs) =>
        call(dueMs).catch(this.#onProblem),
      )
    await Promise.all([repeat(perSecond, publish), repeat(perSecond * churn, replace)])
    return { calls: this.#published - before, expected }
  }

  #subscribe(): Promise<unknown> {
    const { index, traffic } = this.#setup
    const receive = ({ account, dueMs }: Invoice): void =>
      this.#onArrival(`${account} at ${index}`, nowMs() - dueMs)
    const subscribing = this.#channel.subscribe(`room-${keyOf(this.#next)}`, receive)
    this.#live.push(subscribing)
    this.#next += traffic.processes
    return subscribing
  }
}

function keyOf(subscription: number): number {
  return Math.floor(subscription / subscriptionsPerKey)
}
