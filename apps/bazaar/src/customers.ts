import type { Node } from 'nodosum'
import { type Journal, readJournal } from './journal.ts'
import { type Order, type OrderResult, storefront } from './modules/contracts.ts'
import { sampleOrders } from './sample-data.ts'

/** Overall timeout of an order. Longer than it takes to detect a dead process. */
const orderTimeoutMs = 30_000

/** Time between two orders of one customer. The number of customers follows from the total rate. */
const secondsPerOrder = 0.4

/** Sliding window for the displayed rate. */
const rateWindowMs = 3_000

/**
 * Simulated customers. Each places orders sequentially on any process. Orders and responses are written to
 * the customer journal.
 */
export class Customers {
  placed = 0
  confirmed = 0
  failed = 0
  unanswered = 0
  /** Number of failed orders by reason. */
  readonly reasons = new Map<string, number>()
  readonly #node: Node
  readonly #journal: Journal
  readonly #orders: readonly Order[]
  readonly #inFlight = new Set<string>()
  readonly #running: Promise<void>[] = []
  readonly #pauseMs: number
  /** Number of orders from earlier runs in the same directory, whose ids are taken. */
  readonly #placedEarlier: number
  #answers: { readonly atMs: number; readonly tookMs: number }[] = []
  #stopped = false

  constructor(options: { node: Node; journal: Journal; ordersPerSecond: number }) {
    this.#node = options.node
    this.#journal = options.journal
    this.#orders = sampleOrders()
    const count = Math.ceil(options.ordersPerSecond * secondsPerOrder)
    this.#pauseMs = (1_000 * count) / options.ordersPerSecond
    const earlier = readEarlierRuns(options.journal.file)
    this.#placedEarlier = earlier.placed
    // Record the open orders of an interrupted earlier run as in flight at a kill.
    if (earlier.open.length > 0) {
      this.#journal.write({ event: 'kill', name: 'customers', inFlight: earlier.open })
    }
    for (let index = 0; index < count; index++) this.#running.push(this.#shop())
  }

  /** Records the orders that are in flight when a process is killed. */
  noteKill(name: string): void {
    this.#journal.write({ event: 'kill', name, inFlight: [...this.#inFlight] })
  }

  /** Stops placing orders. Resolves when every order has a response or has timed out. */
  async finish(): Promise<void> {
    this.#stopped = true
    await Promise.all(this.#running)
  }

  get inFlight(): number {
    return this.#inFlight.size
  }

  /** Returns the throughput and latency of the last few seconds. */
  recent(): { ordersPerSecond: number; p50Ms: number; p99Ms: number } {
    const sinceMs = performance.now() - rateWindowMs
    this.#answers = this.#answers.filter(({ atMs }) => atMs > sinceMs)
    const sorted = this.#answers.map(({ tookMs }) => tookMs).sort((a, b) => a - b)
    const within = (share: number): number => sorted[Math.floor(share * sorted.length)] ?? 0
    const ordersPerSecond = Math.round((sorted.length * 1_000) / rateWindowMs)
    return { ordersPerSecond, p50Ms: within(0.5), p99Ms: within(0.99) }
  }

  async #shop(): Promise<void> {
    for (let dueMs = performance.now(); !this.#stopped;) {
      const order = this.#next()
      this.#journal.write({ event: 'order', ...order })
      this.#inFlight.add(order.orderId)
      const placedMs = performance.now()
      try {
        const { outcome, reason } = await this.#place(order)
        this.#journal.write({ event: 'answer', orderId: order.orderId, outcome })
        this[outcome] += 1
        const atMs = performance.now()
        this.#answers.push({ atMs, tookMs: atMs - placedMs })
        if (outcome === 'failed') this.#noteReason(reason)
      } catch (error) {
        this.#journal.write({ event: 'gave up', orderId: order.orderId, reason: String(error) })
        this.unanswered += 1
      }
      this.#inFlight.delete(order.orderId)
      // Orders start at a fixed rate regardless of latency. Missed starts are skipped.
      dueMs += this.#pauseMs * (0.5 + Math.random())
      if (dueMs < performance.now()) dueMs = performance.now()
      else await pause(dueMs - performance.now())
    }
  }

  #noteReason(reason: string): void {
    // Count all sold-out products under one reason.
    const kind = reason.endsWith('is out of stock') ? 'sold out' : reason
    this.reasons.set(kind, (this.reasons.get(kind) ?? 0) + 1)
  }

  /** Retries after an error. The order has an id, so placing it twice is safe. */
  async #place(order: Order): Promise<OrderResult> {
    const untilMs = performance.now() + orderTimeoutMs
    for (;;) {
      const timeoutMs = Math.max(1, Math.ceil(untilMs - performance.now()))
      try {
        return await this.#node.request(storefront.place, order, { timeoutMs })
      } catch (error) {
        if (performance.now() > untilMs - 1_000) throw error
        this.#journal.write({ event: 'asks again', orderId: order.orderId, reason: String(error) })
        await pause(500)
      }
    }
  }

  /** Repeats the orders of the data file with new ids. */
  #next(): Order {
    const index = this.#placedEarlier + this.placed++
    const order = this.#orders[index % this.#orders.length] as Order
    const round = Math.floor(index / this.#orders.length)
    return round === 0 ? order : { ...order, orderId: `${order.orderId}-${round + 1}` }
  }
}

function readEarlierRuns(file: string): { placed: number; open: readonly string[] } {
  const open = new Set<string>()
  let placed = 0
  for (const { event, orderId } of readJournal(file).entries) {
    if (event === 'order') {
      placed += 1
      open.add(String(orderId))
    } else if (event === 'answer') open.delete(String(orderId))
  }
  return { placed, open: [...open] }
}

function pause(ms: number): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, ms))
}
