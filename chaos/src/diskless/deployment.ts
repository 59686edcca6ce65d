import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { generateSecret } from 'nodosum'
import type { Child } from '../child.ts'
import { compileCache, ProcessHarness } from '../process-harness.ts'
import { makeSwitchedNetwork, type SwitchedNetwork } from '../switched-network.ts'
import type { Breakpoint, DisklessOrder, DisklessSettings } from './diskless-process.ts'

type Replica = Child<DisklessOrder>

const program = join(import.meta.dirname, 'diskless-process.ts')
const timeoutMs = 60_000

/** Processes with random names and a network namespace each, like the pods of a Kubernetes Deployment. */
export class Deployment {
  started = 0
  readonly #settings: Pick<DisklessSettings, 'directory' | 'leaseMs'>
  readonly #harness: ProcessHarness<DisklessOrder>
  readonly #hosts = new Map<Replica, number>()
  readonly #freeHosts: number[]
  readonly #network: SwitchedNetwork
  readonly #databaseUrl: string
  readonly #secret = generateSecret()

  constructor(
    directory: string,
    databaseUrl: string,
    { nodes, leaseMs, ipv6 }: { nodes: number; leaseMs: number; ipv6?: boolean },
  ) {
    // A replacement gets a new address or that of a dead process.
    this.#freeHosts = Array.from({ length: nodes + 1 }, (_, host) => host)
    this.#network = makeSwitchedNetwork(`nd${process.pid}`, nodes + 1, ipv6 ? 'ip6' : 'ip')
    this.#harness = new ProcessHarness(program, directory)
    this.#harness.defer(() => this.#network.remove())
    this.#settings = { directory, leaseMs }
    this.#databaseUrl = databaseUrl
  }

  /** Oldest first. */
  get replicas(): Replica[] {
    return [...this.#hosts.keys()]
  }

  /** Starts new processes, or drains the oldest. */
  async scaleTo(size: number): Promise<void> {
    while (this.#hosts.size < size) this.#spawn()
    await Promise.all(this.replicas.map(({ ready }) => ready))
    const surplus = this.replicas.slice(0, this.#hosts.size - size)
    await Promise.all(surplus.map((replica) => replica.stop({ order: 'close' }, timeoutMs)))
    this.#remove(surplus)
  }

  async kill(replicas: readonly Replica[] = this.replicas): Promise<void> {
    await Promise.all(replicas.map((replica) => replica.kill()))
    this.#remove(replicas)
  }

  /** Resolves with the first process to reach the breakpoint. The others continue. */
  async breakAt(at: Breakpoint): Promise<Replica> {
    const first = await Promise.race([
      ...this.replicas.map((replica) => replica.ask({ order: 'break', at }).then(() => replica)),
      sleep(timeoutMs, null, { ref: false }),
    ])
    if (first === null) throw new Error(`no process reached the breakpoint "${at}"`)
    const others = this.replicas.filter((replica) => replica !== first)
    await Promise.all(others.map((replica) => replica.ask({ order: 'continue' })))
    return first
  }

  /** Whether every process has all others as live members. */
  async isOneCluster(): Promise<boolean> {
    const ids = await Promise.all(this.replicas.map(({ ready }) => ready))
    const views = await Promise.all(this.replicas.map((one) => one.ask({ order: 'members' })))
    return views.every((view) => ids.every((id) => (view as unknown[]).includes(id)))
  }

  /** Starts a process with another secret. Resolves with its error, or with its id if it starts. */
  async startForeign(joinTimeoutMs: number): Promise<string> {
    const variables = {
      NODOSUM_SECRET: generateSecret(),
      NODOSUM_JOIN__TIMEOUT_MS: String(joinTimeoutMs),
    }
    const replica = this.#spawn(variables, true)
    const outcome = String(await replica.ready)
    await this.kill([replica])
    return outcome
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#harness.end()
  }

  #spawn(variables = { NODOSUM_SECRET: this.#secret }, isForeign = false): Replica {
    const host = this.#freeHosts.shift() as number
    const settings: DisklessSettings = { ...this.#settings, isForeign }
    const replica = this.#harness.spawn(`host${host}`, [settings], {
      wrapper: this.#network.enter(host),
      env: { ...compileCache, ...variables, DATABASE_URL: this.#databaseUrl },
    })
    this.#hosts.set(replica, host)
    this.started += 1
    return replica
  }

  #remove(replicas: readonly Replica[]): void {
    for (const replica of replicas) {
      this.#freeHosts.push(this.#hosts.get(replica) as number)
      this.#hosts.delete(replica)
    }
  }
}
