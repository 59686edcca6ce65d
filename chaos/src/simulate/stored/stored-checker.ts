import type { DeadLetter, MessageContext } from 'nodosum'
import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'

/** A test message, which also determines its handler's behaviour. */
export interface Order {
  readonly id: string
  /**
   * `sound`: eventually handled. `poison`: the handler always throws. `deadly`: the handler crashes the
   * process. `hurried`: expires after a short time.
   */
  readonly kind: 'sound' | 'poison' | 'deadly' | 'hurried'
  /** Handler duration; 0 returns immediately. */
  readonly workMs: number
  /** Number of initial attempts that throw. */
  readonly failures: number
}

/** Send options of an order. Times are Unix milliseconds. */
export interface Terms {
  readonly deliveriesMax: number
  readonly notBeforeMs: number
  readonly expiresMs: number
}

/** One run of a handler. */
export interface Run {
  readonly process: SimulatedProcess
  ended: 'done' | 'threw' | null
}

interface Sent {
  readonly order: Order
  readonly terms: Terms
  readonly runs: Run[]
  answer: 'accepted' | 'refused' | null
  isDead: boolean
}

/** Records accepted messages and handler runs at the public API. Ignores the activity of killed processes. */
export class StoredChecker {
  readonly #sent = new Map<string, Sent>()
  readonly #log: RunLog
  /** Whether no process is ever drained or closed gracefully. */
  readonly #countsExactly: boolean
  repeated = 0

  constructor(log: RunLog, countsExactly: boolean) {
    this.#log = log
    this.#countsExactly = countsExactly
  }

  /** Records a send. Must precede the real call. */
  asked(order: Order, terms: Terms): void {
    this.#sent.set(order.id, { order, terms, runs: [], answer: null, isDead: false })
  }

  /** Records the outcome reported to a live process. */
  told(process: SimulatedProcess, { id }: Order, answer: 'accepted' | 'refused'): void {
    const sent = this.#sent.get(id)
    if (sent === undefined || process.isKilled) return
    sent.answer = answer
    this.#log.trace.text(`${id} ${answer}`)
    if (answer === 'refused' && sent.runs.length > 0) {
      this.#log.violated('a rejected message is never handled', id)
    }
  }

  started(process: SimulatedProcess, order: Order, { redelivered }: MessageContext): Run {
    const run: Run = { process, ended: null }
    const sent = this.#sent.get(order.id)
    if (process.isKilled) return run
    if (sent === undefined) {
      this.#log.violated('no phantom messages', order.id)
      return run
    }
    const { runs, terms, answer } = sent
    const words = `${order.id} on ${process.name}, after ${JSON.stringify(runs)}`
    this.#log.trace.text(`${order.id} on ${process.name}`)
    if (answer === 'refused') this.#log.violated('a rejected message is never handled', words)
    if (runs.length > 0) {
      this.repeated += 1
      if (!redelivered) this.#log.violated('a redelivery is marked as redelivered', words)
    }
    if (runs.some((one) => one.process === process && one.ended !== 'threw')) {
      this.#log.violated('a process handles a message once', words)
    }
    if (process.wallMs() < terms.notBeforeMs)
      this.#log.violated('no delayed message is delivered early', words)
    if (this.#countsExactly && runs.length >= terms.deliveriesMax) {
      this.#log.violated('no message exceeds its delivery limit', words)
    }
    runs.push(run)
    return run
  }

  ended(run: Run, how: 'done' | 'threw'): void {
    if (!run.process.isKilled) run.ended = how
  }

  /** Returns the number of failed handler runs for an order. */
  failuresOf({ id }: Order): number {
    return this.#sent.get(id)?.runs.filter(({ ended }) => ended === 'threw').length ?? 0
  }

  /** Checks a dead letter after the cluster has settled. */
  found(letter: DeadLetter, { id }: Order): void {
    const sent = this.#sent.get(id)
    if (sent === undefined) return this.#log.violated('no phantom messages', id)
    sent.isDead = true
    const { order, runs } = sent
    const words = `${id} (${order.kind}): ${JSON.stringify({ ...letter, runs })}`
    if (order.kind === 'sound') {
      this.#log.violated('only unprocessable messages are dead-lettered', words)
    }
    const isExpired = letter.reason === 'ERR_NODOSUM_EXPIRED'
    const isInTime = letter.diedMs < sent.terms.expiresMs
    if (isExpired !== (order.kind === 'hurried') || isExpired === isInTime) {
      this.#log.violated('a dead letter has its reason', words)
    }
  }

  /** Checks the final state of every message once none is pending. */
  evaluate(): void {
    for (const { order, runs, answer, isDead } of this.#sent.values()) {
      const isHandled = runs.some(({ ended }) => ended === 'done')
      const words = `${order.id} (${order.kind}): ${JSON.stringify(runs)}`
      if (answer !== 'accepted') continue
      if (!isHandled && !isDead) this.#log.violated('nothing accepted is missing', words)
      const isPoison = order.kind === 'poison' || order.kind === 'deadly'
      if (isPoison && !isDead) this.#log.violated('poison ends as a dead letter', words)
    }
  }

  /** Returns event counts, to verify that the faults occurred. */
  metrics(): Record<string, number> {
    const counts: Record<string, number> = {}
    const add = (name: string): void => {
      counts[name] = (counts[name] ?? 0) + 1
    }
    for (const { answer, runs, isDead, order } of this.#sent.values()) {
      add(answer ?? 'no answer')
      if (isDead) add(`dead ${order.kind}`)
      if (runs.some(({ ended }) => ended === 'done')) add('handled')
    }
    return { ...counts, repeated: this.repeated }
  }
}
