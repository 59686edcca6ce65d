/** Sends orders to the shop's processes, and sums up their outcomes. */
import { randomInt } from 'node:crypto'
import { Histogram } from '@nodosum/kernel/internal'
import { nowMs, runOpenLoop } from '../open-loop.ts'
import { quantileOf } from '../quantile.ts'
import type { Outcome, Step } from './order.ts'

/** The buckets of latencies, 3 % apart, from 0.1 ms to over two minutes. */
const boundsMs = Array.from({ length: 480 }, (_, at) => 0.1 * 1.03 ** at)

export class OrderTally {
  orders = 0
  failed = 0
  /** The number of failed orders by step, and then by reason. */
  readonly failures: Partial<Record<Step | 'process', Record<string, number>>> = {}
  readonly #latencies = new Map<Step | 'order', Histogram>()

  add({ stepMs, failure }: Outcome, totalMs: number): void {
    this.orders += 1
    for (const [step, ms] of Object.entries(stepMs)) this.#histogram(step as Step).add(ms)
    if (failure === undefined) return this.#histogram('order').add(totalMs)
    this.failed += 1
    const reasons = this.failures[failure.step] ?? {}
    reasons[failure.reason] = (reasons[failure.reason] ?? 0) + 1
    this.failures[failure.step] = reasons
  }

  /** Of the steps or whole orders that succeeded; null if there are none. */
  quantileMs(of: Step | 'order', share: number): number | null {
    return quantileOf(this.#histogram(of).snapshot().counts, boundsMs, share)
  }

  #histogram(of: Step | 'order'): Histogram {
    return this.#latencies.getOrInsertComputed(of, () => new Histogram(boundsMs))
  }
}

/**
 * Resolves when the time is over, or the signal has aborted, and all orders have ended.
 *
 * @param serving may change meanwhile
 */
export function sendOrders(
  serving: readonly { order(): Promise<Outcome> }[],
  load: { readonly perSecond: number; readonly ms: number },
  tally: OrderTally,
  signal: AbortSignal,
): Promise<void> {
  return runOpenLoop({ ...load, index: 0, processes: 1 }, signal, async (dueMs) => {
    const outcome = await serving[randomInt(serving.length)]?.order()
    if (outcome !== undefined) tally.add(outcome, nowMs() - dueMs)
  })
}
