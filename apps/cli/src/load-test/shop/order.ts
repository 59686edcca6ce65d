/** What an order is, whichever products carry it. The benchmark of the whole app also runs it on brokers. */
import { randomInt } from 'node:crypto'
import { z } from 'zod'

export interface Order {
  id: string
  customer: string
}
export const Order: z.ZodType<Order, Order> = z.object({ id: z.string(), customer: z.string() })

/** An order passes these in turn, and ends at the first that fails. */
export const steps = ['limit', 'cart', 'price', 'lock', 'save', 'publish'] as const
export type Step = (typeof steps)[number]

/** Each gets a job for every saved order. */
export const subscribers = ['billing', 'mail'] as const

/** The size of each process's pool of database connections. */
export const poolSize = 4

/** How many customers each process follows, as it would for open WebSockets. */
export const followedCustomers = 20

export const rateWindowMs = 60_000

export function randomCustomer(): string {
  return `customer-${randomInt(1_000)}`
}

/** Totals since the start of a process. */
export interface Counts {
  /** By application, and `gossip` for the packets of membership. */
  readonly messages: Readonly<Record<string, number>>
  readonly suspicions: number
}

/** One process of the shop. */
export interface Shop {
  readonly steps: Readonly<Record<Step, (order: Order) => Promise<unknown>>>
  /** Resolves when this process knows that many, including itself. */
  meet(processes: number): Promise<void>
  counts(): Counts
}

export interface Outcome {
  /** Of the steps that succeeded. */
  readonly stepMs: Readonly<Partial<Record<Step, number>>>
  /** The step is `process` if the order's process exited or did not answer. */
  readonly failure?: { readonly step: Step | 'process'; readonly reason: string }
}

export async function placeOrder(shop: Shop, order: Order): Promise<Outcome> {
  const stepMs: Partial<Record<Step, number>> = {}
  for (const step of steps) {
    const startMs = performance.now()
    try {
      await shop.steps[step](order)
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      return { stepMs, failure: { step, reason: code ?? message } }
    }
    stepMs[step] = performance.now() - startMs
  }
  return { stepMs }
}
