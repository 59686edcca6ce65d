import { expect } from 'vitest'
import { delay } from './clock.ts'
import type { Cluster } from './cluster.ts'
import type { Guarantee } from './guarantee.ts'
import { guaranteesOf } from './guarantees.ts'
import { proveSetup } from './proofs.ts'
import { codeOf, Scene } from './scene.ts'

export interface Checks {
  /** Starts all guarantees in one turn of the event loop, so that each finds the cluster as it is now. */
  once(): Promise<void>
  /** Checks each guarantee again and again until the restarts are over. */
  during(restarts: Promise<void>): Promise<void>
}

/** Runs the checks before, during or after what happens to a cluster, and asserts that it has happened. */
export type History = (cluster: Cluster, checks: Checks) => Promise<void>

/** Pause between two checks of one guarantee during restarts. */
const repeatMs = 100

/** Runs all guarantees on one cluster. */
export class SetupRun {
  readonly #cluster: Cluster
  readonly #failures = new Map<string, unknown[]>()
  readonly #scenes: (readonly [Guarantee, Scene])[] = []

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  /**
   * @returns the failures of each guarantee, by its name
   * @throws if the cluster does not start, or is not what its set-up claims
   */
  async run(history: History): Promise<ReadonlyMap<string, readonly unknown[]>> {
    const cluster = this.#cluster
    const all = guaranteesOf(cluster.setup)
    for (const { name } of all) this.#failures.set(name, [])
    const shared = all.filter(({ isDisruptive }) => !isDisruptive)
    await cluster.start()
    await history(cluster, {
      once: () => this.#checkOnce(shared),
      during: (restarts) => this.#checkDuring(shared, restarts),
    })
    await proveSetup(cluster)
    for (const guarantee of all.filter(({ isDisruptive }) => isDisruptive)) {
      await cluster.settle()
      await cluster.returnToHub()
      await this.#check(guarantee, false)
    }
    for (const [guarantee, { audits }] of this.#scenes) {
      for (const audit of audits) await this.#record(guarantee, async () => audit())
    }
    return this.#failures
  }

  async #checkOnce(shared: readonly Guarantee[]): Promise<void> {
    const cluster = this.#cluster
    await Promise.all(shared.map((one) => this.#check(one, false)))
    // A pair that had left its hub would not have returned yet.
    if (cluster.setup.path === 'through a hub')
      expect(cluster.hub, 'the hub of the checks').toBeDefined()
  }

  async #checkDuring(shared: readonly Guarantee[], restarts: Promise<void>): Promise<void> {
    let isOver = false
    const repeat = async (guarantee: Guarantee): Promise<void> => {
      while (!isOver && this.#failures.get(guarantee.name)?.length === 0) {
        await this.#check(guarantee, true)
        await delay(repeatMs)
      }
    }
    const repeating = Promise.all(shared.filter((one) => !one.needsSameNodes).map(repeat))
    try {
      await restarts
    } finally {
      isOver = true
      await repeating
    }
  }

  async #check(guarantee: Guarantee, isRestarting: boolean): Promise<void> {
    const scene = new Scene(this.#cluster, isRestarting)
    this.#scenes.push([guarantee, scene])
    const rejection = guarantee.rejection?.(this.#cluster.setup) ?? null
    await this.#record(guarantee, async () => {
      if (rejection === null) return await guarantee.check(scene)
      scene.audit(() => expect(scene.ids.flatMap((id) => scene.journal.runs(id))).toEqual([]))
      try {
        await guarantee.check(scene)
      } catch (error) {
        if (codeOf(error) !== rejection.code) throw error
        return expect(error).toMatchObject(rejection)
      }
      // During a restart, the call may have failed for that reason first.
      if (!isRestarting) throw new Error(`the call was not rejected with ${rejection.code}`)
    })
  }

  async #record({ name }: Guarantee, work: () => Promise<void>): Promise<void> {
    try {
      await work()
    } catch (error) {
      this.#failures.get(name)?.push(error)
    }
  }
}
