/** Takes one subject's cluster through the phases of a case. */
import { setTimeout as sleep } from 'node:timers/promises'
import { jobProblems } from '../../../apps/cli/src/load-test/shop/ledger.ts'
import { subscribers } from '../../../apps/cli/src/load-test/shop/order.ts'
import { OrderTally, sendOrders } from '../../../apps/cli/src/load-test/shop/orders.ts'
import type { Turn } from '../rounds.ts'
import {
  type Figures,
  type LoadedPhase,
  ownSubjects,
  type Run,
  type WholeAppCase,
} from './cases.ts'
import { ShopCluster, type Usage } from './shop-cluster.ts'
import { connectionsOf } from './statements.ts'

type ByKind = Readonly<Record<string, number>>

const deployTimeoutMs = 240_000

/** Orders go on for this long after a deploy, because its last stop can still make them fail. */
const aftermathMs = 2_000

/** A run that breaks off keeps the figures of its earlier phases. */
export async function runWholeApp(
  turn: Turn<WholeAppCase>,
): Promise<Pick<Run, 'figures' | 'failure'>> {
  const figures: Figures = {}
  try {
    await using cleanUp = new AsyncDisposableStack()
    const phases = new Phases(await ShopCluster.create(turn, cleanUp), turn.traffic, figures)
    await phases.run(ownSubjects.includes(turn.subject))
    const failure = failureOf(turn.subject, figures, phases.failures)
    return { figures, ...(failure !== undefined && { failure }) }
  } catch (error) {
    return { figures, failure: String(error) }
  }
}

/** The failed orders of the other subjects are only a figure. */
export function failureOf(
  subject: string,
  {
    failedOrders = 0,
    lostJobs = 0,
    doubledJobs = 0,
  }: Pick<Figures, 'failedOrders' | 'lostJobs' | 'doubledJobs'>,
  reasons: readonly string[] = [],
): string | undefined {
  const problems = jobProblems({ lostJobs, doubledJobs })
  if (failedOrders > 0 && ownSubjects.includes(subject))
    problems.push(`failed orders: ${failedOrders}`, ...reasons)
  return problems.join('; ') || undefined
}

class Phases {
  /** The steps and reasons of the failed orders, for each phase that had some. */
  readonly failures: string[] = []
  readonly #cluster: ShopCluster
  readonly #traffic: WholeAppCase
  readonly #figures: Figures
  #failedOrders = 0

  constructor(cluster: ShopCluster, traffic: WholeAppCase, figures: Figures) {
    this.#cluster = cluster
    this.#traffic = traffic
    this.#figures = figures
  }

  async run(isOwn: boolean): Promise<void> {
    const { perSecond, warmUpS, idleS, warmS, twiceS, deploy } = this.#traffic
    await this.#start()
    await this.#load('cold', perSecond, warmUpS)
    if (idleS !== undefined) {
      // Jobs that are left from the warm-up would count as idle work.
      await this.#cluster.ledger.settle()
      await this.#inDetail('idle', () => this.#idle(idleS))
    }
    if (warmS !== undefined) await this.#inDetail('warm', () => this.#warm(warmS))
    if (twiceS !== undefined && isOwn) await this.#load('twice', 2 * perSecond, twiceS)
    if (deploy === 'all' || (deploy === 'own' && isOwn)) await this.#deploy()
    const balance = await this.#cluster.ledger.settle()
    Object.assign(this.#figures, { failedOrders: this.#failedOrders, ...balance })
  }

  async #start(): Promise<void> {
    const used = await this.#usedBy(() => this.#cluster.start())
    this.#figures.startS = used.ms / 1_000
    this.#figures.startCpuS = used.cpuMs / 1_000
    this.#figures.startSuspicions = (await this.#cluster.counts()).suspicions
  }

  async #idle(seconds: number): Promise<Share> {
    const used = await this.#usedBy(() => sleep(1_000 * seconds))
    const units = (this.#traffic.processes * used.ms) / 1_000
    this.#figures.idleCpuMs = used.cpuMs / units
    return { used, units }
  }

  async #warm(seconds: number): Promise<Share> {
    const { used, units } = await this.#load('warm', this.#traffic.perSecond, seconds)
    // No claim at all means that the pattern no longer fits, which must not pass for a good figure.
    const { claim = 0 } = used.statements
    if (claim > 0) this.#figures.claimsPerJob = claim / (units * subscribers.length)
    return { used, units }
  }

  /** Lasts until its last order has ended. */
  async #load(
    phase: 'cold' | 'warm' | 'twice',
    perSecond: number,
    seconds: number,
  ): Promise<Share> {
    const tally = new OrderTally()
    const used = await this.#usedBy(() => this.#send(tally, perSecond, 1_000 * seconds))
    this.#figures[`${phase}CpuMs`] = used.cpuMs / tally.orders
    this.#record(phase, tally)
    return { used, units: tally.orders }
  }

  async #deploy(): Promise<void> {
    const { processes, perSecond } = this.#traffic
    const [tally, done, stops] = [new OrderTally(), new AbortController(), [] as number[]]
    const deadlineMs = performance.now() + deployTimeoutMs
    const sending = this.#send(tally, perSecond, deployTimeoutMs + aftermathMs, done.signal)
    try {
      const used = await this.#usedBy(async () => {
        while (stops.length < processes / 10) {
          stops.push(await this.#cluster.replaceOldest())
          if (performance.now() > deadlineMs)
            throw new Error(`the deploy took over ${deployTimeoutMs} ms`)
        }
      })
      this.#figures.deployS = used.ms / 1_000
      this.#figures.deployCpuS = used.cpuMs / 1_000
      this.#figures.stopS = Math.max(...stops)
      await sleep(aftermathMs)
    } finally {
      done.abort()
      await sending
      this.#record('deploy', tally)
    }
  }

  /** The processes count their messages before and after the phase, so that it does not pay for that. */
  async #inDetail(phase: 'idle' | 'warm', measure: () => Promise<Share>): Promise<void> {
    const before = await this.#cluster.counts()
    const { used, units } = await measure()
    const messages = growth(before.messages, (await this.#cluster.counts()).messages)
    const figures = this.#figures
    figures[`${phase}ServerCpuMs`] = used.serverCpuMs / units
    figures[`${phase}WakeUps`] = used.wakeUps / units
    figures[`${phase}Connections`] = await connectionsOf(this.#cluster.pool)
    const addKinds = (
      name: `${typeof phase}${'Statements' | 'Messages'}`,
      counts: ByKind,
    ): void => {
      figures[name] = Object.values(counts).reduce((sum, count) => sum + count, 0) / units
      for (const [kind, count] of Object.entries(counts))
        if (count > 0) figures[`${name}.${kind}`] = count / units
    }
    addKinds(`${phase}Statements`, used.statements)
    if (Object.keys(messages).length > 0) addKinds(`${phase}Messages`, messages)
  }

  #send(tally: OrderTally, perSecond: number, ms: number, signal?: AbortSignal): Promise<void> {
    const load = { perSecond, ms }
    return sendOrders(this.#cluster.serving, load, tally, signal ?? new AbortController().signal)
  }

  #record(phase: LoadedPhase, tally: OrderTally): void {
    const p99Ms = tally.quantileMs('order', 0.99)
    if (p99Ms !== null) this.#figures[`${phase}P99Ms`] = p99Ms
    this.#figures[`${phase}Failed`] = tally.failed
    this.#failedOrders += tally.failed
    if (tally.failed > 0) this.failures.push(`${phase} ${JSON.stringify(tally.failures)}`)
  }

  async #usedBy(work: () => Promise<unknown>): Promise<Usage> {
    const before = await this.#cluster.usage()
    await work()
    const after = await this.#cluster.usage()
    return {
      ms: after.ms - before.ms,
      cpuMs: after.cpuMs - before.cpuMs,
      serverCpuMs: after.serverCpuMs - before.serverCpuMs,
      wakeUps: after.wakeUps - before.wakeUps,
      statements: growth(before.statements, after.statements),
    }
  }
}

/** What a phase has used, and the number of orders or process-seconds to divide it by. */
interface Share {
  readonly used: Usage
  readonly units: number
}

function growth(before: ByKind, after: ByKind): ByKind {
  return Object.fromEntries(
    Object.entries(after).map(([kind, count]) => [kind, count - (before[kind] ?? 0)]),
  )
}
