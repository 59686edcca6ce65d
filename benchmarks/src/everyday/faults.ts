/** Disturbs a cluster under everyday traffic, and counts the calls that fail between the nodes that stay. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Child } from '../child.ts'
import { connectInTurns } from '../running-cluster.ts'
import type { Command, Reply } from './traffic-process.ts'

export type Member = Child<Command, Reply>

/** How long the traffic goes on after a kill: enough to detect it, and for the hub's successor to connect. */
const afterKillMs = 20_000

/** The load is stopped long before this. */
const endlessMs = 900_000

/** The running members of a cluster, by index. */
export class Disturbed {
  readonly #members: Map<number, Member>
  readonly #loads = new Map<number, Promise<readonly string[]>>()
  readonly #removed = new Set<number>()
  readonly #errors: string[] = []

  constructor(members: readonly Member[]) {
    this.#members = new Map(members.entries())
  }

  /** Kills a hub, or any member if there is none. Resolves with the errors of the calls. */
  async kill(): Promise<string[]> {
    const { hubs = [] } = await this.#memberAt(0).request({ command: 'count' }, 'counted')
    const index = hubs.find((hub) => hub !== 0) ?? 1
    const victim = this.#memberAt(index)
    await this.#remove(index)
    this.#startLoads()
    await sleep(2_000)
    process.kill(victim.pid, 'SIGKILL')
    await sleep(afterKillMs)
    return await this.#stopLoads()
  }

  /** Replaces every member with one of a new name, which starts first. Resolves with the errors of the calls. */
  async deploy(
    start: (index: number, seeds: readonly number[]) => Promise<Member>,
  ): Promise<string[]> {
    const old = [...this.#members.keys()]
    let next = Math.max(...old) + 2
    this.#startLoads()
    await connectInTurns(old, async (index) => {
      const added = next++
      const member = await start(added, [...this.#members.keys()])
      // A load balancer would wait for the same before it sends traffic.
      await Promise.all([
        ...[...this.#members.keys()].map((one) => this.#see(one, this.#memberAt(one), [added])),
        this.#see(added, member, [...this.#members.keys()]),
      ])
      this.#members.set(added, member)
      const leaving = this.#memberAt(index)
      await this.#remove(index)
      this.#startLoads()
      await this.#stopLoad(index, leaving)
      await leaving.request({ command: 'drain' }, 'drained')
      await leaving.close({ command: 'close' })
    })
    return await this.#stopLoads()
  }

  #memberAt(index: number): Member {
    return this.#members.get(index) as Member
  }

  /** Waits until a member lists the others. */
  async #see(own: number, member: Member, indexes: readonly number[]): Promise<void> {
    while (!this.#removed.has(own)) {
      const { known } = await member.request({ command: 'list' }, 'listed')
      if (indexes.every((index) => known.includes(index) || this.#removed.has(index))) return
      await sleep(250)
    }
  }

  /** Stops all calls to a member. */
  async #remove(index: number): Promise<void> {
    this.#members.delete(index)
    this.#removed.add(index)
    const command = { command: 'aim', peers: [...this.#members.keys()] } as const
    await Promise.all([...this.#members.values()].map((one) => one.request(command, 'aimed')))
  }

  #startLoads(): void {
    for (const [index, member] of this.#members) {
      if (this.#loads.has(index)) continue
      const loaded = member.request({ command: 'load', ms: endlessMs }, 'loaded', endlessMs)
      this.#loads.set(
        index,
        loaded.then(
          ({ errors }) => errors,
          (error: unknown) => [String(error)],
        ),
      )
    }
  }

  async #stopLoad(index: number, member: Member): Promise<void> {
    await member.request({ command: 'stop' }, 'stopped')
    this.#errors.push(...((await this.#loads.get(index)) ?? []))
    this.#loads.delete(index)
  }

  async #stopLoads(): Promise<string[]> {
    await Promise.all([...this.#members].map(([index, member]) => this.#stopLoad(index, member)))
    return this.#errors.splice(0)
  }
}
