import { setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '@nodosum/kernel'
import { until } from '../../../tools/test-support/src/patience.ts'
import type { Task } from '../../src/job-faults/records.ts'
import type { Site } from './site.ts'

const firstRuns = [undefined, undefined, undefined, 'fails', 'postpones'] as const

/** The seeded calls of an app to its workers. A seed repeats the calls, but not their timing. */
export class Traffic {
  readonly #site: Site
  readonly #random

  constructor(site: Site, seed: number) {
    this.#site = site
    this.#random = seededRandom(seed).stream('traffic')
  }

  /**
   * Enqueues the jobs of a new tenant. No later enqueue touches its group, so nothing hides a stall.
   *
   * @param limit default: that of the methods
   */
  async tenant(count: number, limit?: number, group = this.#site.newName('t')): Promise<string> {
    const chains = Array.from({ length: 3 }, async (_, chain) => {
      for (let index = chain; index < count; index += 3) {
        const name = this.#site.newName('page')
        const task: Task = {
          name,
          group,
          limit,
          runMs: this.#random.integer(10, 50),
          firstRun: this.#pick(firstRuns),
          // Each chain awaits its calls, so the jobs of its key have an order.
          orderingKey: this.#random.float() < 0.25 ? `${group} ${chain}` : undefined,
        }
        const options = this.#random.float() < 0.3 ? { id: name } : {}
        await this.#site.enqueue(this.worker(), this.#pick(['page', 'image']), task, options)
      }
    })
    await Promise.all(chains)
    return group
  }

  /** Makes calls until `faults` settles, and waits for them. A call that fails may still have stored its job. */
  async during(faults: Promise<unknown>): Promise<void> {
    let isOver = false
    // Each lane awaits its calls, so that a busy machine is not overloaded until leases end.
    const lane = async (call: () => Promise<void>): Promise<void> => {
      for (; !isOver; await sleep(this.#random.integer(10, 80))) await call()
    }
    const calls = [() => this.#mail(), () => this.payment(), () => this.payment()]
    const ended = faults.finally(() => {
      isOver = true
    })
    await Promise.all([ended, ...calls.map(lane)])
  }

  /** A job waits for its webhook, which arrives at about the time at which it postpones itself. */
  async payment(): Promise<void> {
    const name = this.#site.newName('payment')
    // On a busy machine, the webhook of a short job comes before its start.
    const task = { name, runMs: this.#pick([40, 40, 400]) }
    const delayMs = this.#random.integer(0, 1.5 * task.runMs)
    const inTransaction = this.#random.float() < 0.5
    const options = this.#random.float() < 0.5 ? { id: name } : {}
    const id = await this.#site
      .enqueue(this.worker(), 'payment', task, options)
      .catch(() => undefined)
    if (id === undefined) return
    await sleep(delayMs)
    await this.#insist((worker) =>
      this.#site.ask(worker, { order: 'webhook', name, id, inTransaction }),
    )
  }

  /** Resolves with a worker that hangs in a woken job, which another worker has postponed before. */
  async hangAfterWebhook(): Promise<string> {
    for (;;) {
      const name = this.#site.newName('payment')
      const id = await this.#site.enqueue(this.worker(), 'payment', { name, firstRun: 'hangs' })
      const workers = () =>
        this.#site.records.flatMap((one) =>
          one.event === 'started' && one.task.name === name ? one.by : [],
        )
      await until(() =>
        this.#site.records.some((one) => one.event === 'ended' && one.name === name),
      )
      await this.#site.ask(this.worker(), { order: 'webhook', name, id, inTransaction: false })
      await until(() => workers().length > 1)
      const [first, second] = workers()
      if (first !== second) return await this.#site.workerOf(name)
    }
  }

  worker(): string {
    return this.#pick([...this.#site.workers])
  }

  async #mail(): Promise<void> {
    const options = this.#random.float() < 0.5 ? { attempts: 1 } : {}
    const task = { name: this.#site.newName('mail') }
    await this.#site.enqueue(this.worker(), 'mail', task, options).catch(() => undefined)
  }

  /** Repeats a call until it succeeds, as the sender of a webhook does. */
  async #insist<Result>(call: (worker: string) => Promise<Result>): Promise<Result> {
    let results: Result[] = []
    await until(async () => {
      results = await Promise.all([call(this.worker())]).catch(() => sleep(100, []))
      return results.length > 0
    })
    return results[0] as Result
  }

  #pick<const Item>(items: readonly Item[]): Item {
    return items[Math.floor(this.#random.float() * items.length)] as Item
  }
}
