/** Both ends of the channel to a process of the shop. Orders come from the parent, as they would from a load balancer. */
import { type ChildProcess, type ForkOptions, fork } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { type Counts, type Outcome, placeOrder, randomCustomer, type Shop } from './order.ts'

type Question<Settings> =
  | { readonly ask: 'open'; readonly settings: Settings }
  | { readonly ask: 'meet'; readonly processes: number }
  | { readonly ask: 'order' | 'counts' }

interface Answer {
  readonly id: number
  readonly value?: unknown
  readonly error?: string
}

/** Longer than the library's own timeouts, whose errors say more. */
const answerTimeoutMs = 120_000

/** Runs in the child, until its parent has gone. */
export function serveShop<Settings>(open: (settings: Settings) => Promise<Shop>): void {
  let shop: Shop
  const answer = async (question: Question<Settings>): Promise<unknown> => {
    switch (question.ask) {
      case 'open':
        shop = await open(question.settings)
        return null
      case 'meet':
        return shop.meet(question.processes)
      case 'order':
        return placeOrder(shop, { id: randomUUID(), customer: randomCustomer() })
      case 'counts':
        return shop.counts()
    }
  }
  const send = (message: Answer): void => void process.send?.(message)
  process.on('disconnect', () => process.exit())
  process.on('message', ({ id, ...question }: Question<Settings> & { id: number }) => {
    answer(question).then(
      (value) => send({ id, value }),
      (error: Error) => send({ id, error: error.message }),
    )
  })
}

export class ShopProcess<Settings> {
  readonly #child: ChildProcess
  readonly #exited: Promise<void>
  readonly #pending = new Map<number, PromiseWithResolvers<unknown>>()
  #lastId = 0

  /** @param script calls `serveShop` */
  constructor(script: string, options: ForkOptions = {}) {
    this.#child = fork(script, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'], ...options })
    this.#child.on('message', ({ id, value, error }: Answer) => {
      if (error === undefined) this.#pending.get(id)?.resolve(value)
      else this.#pending.get(id)?.reject(new Error(error))
    })
    this.#exited = new Promise((resolve) => {
      const end = (error: Error): void => {
        for (const { reject } of this.#pending.values()) reject(error)
        resolve()
      }
      this.#child.on('error', end)
      this.#child.on('exit', (code, signal) => end(new Error(`exited with ${code ?? signal}`)))
    })
  }

  get pid(): number {
    return this.#child.pid ?? Number.NaN
  }

  get isRunning(): boolean {
    return this.#child.exitCode === null && this.#child.signalCode === null
  }

  /** The settings travel as a message, because other users can read a process's arguments. */
  open(settings: Settings): Promise<void> {
    return this.#ask({ ask: 'open', settings })
  }

  meet(processes: number): Promise<void> {
    return this.#ask({ ask: 'meet', processes })
  }

  counts(): Promise<Counts> {
    return this.#ask({ ask: 'counts' })
  }

  /** Never rejects. */
  order(): Promise<Outcome> {
    return this.#ask<Outcome>({ ask: 'order' }).catch((error: Error) => ({
      stepMs: {},
      failure: { step: 'process', reason: error.message },
    }))
  }

  /** Resolves when the orders that it has now have ended. */
  async finishOrders(): Promise<void> {
    await Promise.allSettled(this.#pending.values().map(({ promise }) => promise))
  }

  /** Resolves when the process has exited. */
  stop(signal: 'SIGTERM' | 'SIGKILL'): Promise<void> {
    this.#child.kill(signal)
    return this.#exited
  }

  async #ask<Value>(question: Question<Settings>): Promise<Value> {
    const [id, answer] = [++this.#lastId, Promise.withResolvers<unknown>()]
    const silence = (): void => answer.reject(new Error(`no answer in ${answerTimeoutMs} ms`))
    const timer = setTimeout(silence, answerTimeoutMs)
    this.#pending.set(id, answer)
    this.#child.send({ id, ...question }, (error) => error && answer.reject(error))
    try {
      return (await answer.promise) as Value
    } finally {
      clearTimeout(timer)
      this.#pending.delete(id)
    }
  }
}
