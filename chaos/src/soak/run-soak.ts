import { setTimeout as pause } from 'node:timers/promises'
import { type Finding, promises } from '../cluster/view-audit.ts'
import { finding } from '../load/scenario.ts'
import {
  checkEvents,
  checkGrowth,
  checkRequests,
  type Growth,
  growthsOf,
  type SoakEntry,
  type SoakFault,
  type SoakHistory,
} from './soak-checks.ts'
import { SoakCluster } from './soak-cluster.ts'
import type { SoakSettings } from './soak-process.ts'

export interface SoakRun {
  readonly forMs: number
  readonly transport: SoakSettings['transport']
  /** Leak planted in one process, in MiB per hour; the run must detect it. */
  readonly leakMib: number
  /** Whether the machine may be busy with other work, as in a test. */
  readonly isBrief: boolean
  /** Called periodically with the findings so far. */
  readonly report?: (report: SoakReport) => void
}

export interface SoakReport {
  /** Why the run ended early, or null. */
  readonly endedEarly: string | null
  readonly findings: readonly Finding[]
  readonly measured: {
    readonly nodes: number
    readonly forMs: number
    /** Requests per second of each node, each accompanied by a message. */
    readonly perSecond: Readonly<Record<string, number>>
    readonly samples: number
    readonly faults: readonly SoakFault[]
    readonly growths: readonly Growth[]
  }
}

const nodes = 4
const briefNodes = 3
/** Load as a share of the cluster's capacity. */
const share = 0.7
const carriedForMs = 5_000
const briefPerSecondMax = 100
/** Target number of samples per run, subject to bounds on the interval. */
const samples = 240
const sampleMs = { least: 250, most: 60_000 }
/** Interval between faults (kills or broken connections). */
const faultMs = { least: 60_000, share: 1 / 48 }
/** Even on a slow machine, a run breaks connections once and kills a node once. */
const faultsMin = 2
const trafficWithinMs = 30_000
const downMs = 15_000
/** Longer than a node waits for responses before it switches connections. */
const brokenMs = 20_000
/** Samples before the first trend check; each later check follows when the count has doubled. */
const firstCheckSamples = 24

/** Runs a cluster under steady load with occasional faults, until the time is up or a check fails. */
export async function runSoak(run: SoakRun): Promise<SoakReport> {
  const { isBrief, transport, leakMib } = run
  const cluster = await SoakCluster.start(isBrief ? briefNodes : nodes, transport, leakMib)
  try {
    const report = await new Soak(cluster, run).run()
    if (report.endedEarly === null) await cluster.close()
    return report
  } finally {
    await cluster.end()
  }
}

class Soak {
  readonly #cluster: SoakCluster
  readonly #run: SoakRun
  readonly #entries: SoakEntry[] = []
  readonly #faults: SoakFault[] = []
  /** The only node that is ever killed; the others live for the whole run. */
  readonly #victim: string
  readonly #faultEveryMs: number
  #perSecond: Readonly<Record<string, number>> = {}
  #startMs = 0
  #samples = 0
  #nextLook = firstCheckSamples

  constructor(cluster: SoakCluster, run: SoakRun) {
    this.#cluster = cluster
    this.#run = run
    this.#victim = cluster.ids.at(-1) ?? ''
    const { forMs } = run
    this.#faultEveryMs = Math.min(forMs / 3, Math.max(faultMs.least, forMs * faultMs.share))
  }

  async run(): Promise<SoakReport> {
    const { forMs, report } = this.#run
    const everyMs = Math.min(sampleMs.most, Math.max(sampleMs.least, forMs / samples))
    this.#perSecond = await this.#measure()
    // Discard the stats from before the load.
    await Promise.all(this.#cluster.ids.map((id) => this.#cluster.sample(id)))
    this.#startMs = performance.now()
    let problem: string | null = null
    try {
      await Promise.all(this.#cluster.ids.map((id) => this.#offer(id)))
      await this.#untilTraffic(everyMs)
      while (problem === null && (this.#nowMs < forMs || this.#faults.length < faultsMin)) {
        await pause(Math.max(0, everyMs * (this.#samples + 1) - this.#nowMs))
        await this.#disturb()
        problem = await this.#takeSamples()
        report?.(this.#report(problem))
      }
      if (problem === null) await this.#untilWhole()
    } catch (error) {
      // An exited or hung process is a result of the soak, not an error of the runner.
      problem = (error as Error).message
    }
    return this.#report(problem)
  }

  get #nowMs(): number {
    return performance.now() - this.#startMs
  }

  /** Measures each node's request rate while all nodes are sending. */
  async #measure(): Promise<Readonly<Record<string, number>>> {
    const { isBrief } = this.#run
    const carry = (): Promise<unknown[]> => {
      const order = { order: 'carry', forMs: isBrief ? 500 : carriedForMs } as const
      return Promise.all(this.#cluster.ids.map((id) => this.#cluster.ask(id, order)))
    }
    if (!isBrief) await carry()
    const carried = (await carry()) as number[]
    const most = isBrief ? briefPerSecondMax : Number.POSITIVE_INFINITY
    const shares = carried.map((perSecond) => Math.min(most, Math.round(share * perSecond)))
    return Object.fromEntries(this.#cluster.ids.map((id, at) => [id, shares[at] ?? 0]))
  }

  async #offer(id: string): Promise<void> {
    await this.#cluster.ask(id, { order: 'offer', perSecond: this.#perSecond[id] ?? 1 })
  }

  /** The checks fail a history without messages and replies, so they start after the first ones. */
  async #untilTraffic(everyMs: number): Promise<void> {
    const hasTraffic = (): boolean =>
      this.#entries.some(({ received }) => received > 0) &&
      this.#entries.some(({ outcomes }) => outcomes.replied !== undefined)
    while (!hasTraffic() && this.#nowMs < trafficWithinMs) {
      await pause(everyMs)
      await this.#sample()
    }
  }

  /**
   * Injects the next fault when due: breaks each node's connections in turn, killing the last node in
   * between.
   */
  async #disturb(): Promise<void> {
    const [all, { ids }, nowMs] = [this.#faults, this.#cluster, this.#nowMs]
    const last = all.at(-1)
    if (last?.untilMs === Number.POSITIVE_INFINITY) {
      if (nowMs >= last.atMs + Math.min(downMs, this.#faultEveryMs / 4)) await this.#restart(last)
      return
    }
    const isTime = nowMs >= (all.length + 1) * this.#faultEveryMs
    const isTooLate = all.length >= faultsMin && nowMs > this.#run.forMs - this.#faultEveryMs / 2
    if (!isTime || isTooLate) return
    if (all.length % 2 === 1) {
      const node = this.#victim
      all.push({ kind: 'killed', node, atMs: nowMs, untilMs: Number.POSITIVE_INFINITY })
      return await this.#cluster.kill(node)
    }
    const node = ids[(all.length / 2) % ids.length] ?? ''
    const forMs = Math.min(brokenMs, this.#faultEveryMs / 3)
    await this.#cluster.ask(node, { order: 'break', forMs })
    all.push({ kind: 'broken', node, atMs: nowMs, untilMs: this.#nowMs + forMs })
  }

  async #restart(killed: SoakFault): Promise<void> {
    await this.#cluster.start(killed.node)
    await this.#offer(killed.node)
    this.#faults[this.#faults.length - 1] = { ...killed, untilMs: this.#nowMs }
  }

  /** Takes samples; returns a reason to stop the run, or null. */
  async #takeSamples(): Promise<string | null> {
    await this.#sample()
    const findings = checkEvents(this.#history)
    if (this.#samples >= this.#nextLook) {
      this.#nextLook *= 2
      findings.push(checkRequests(this.#history), ...checkGrowth(growthsOf(this.#history)))
    }
    const broken = findings.find(({ isKept }) => !isKept)
    return broken === undefined ? null : `${broken.what}: ${broken.measured}`
  }

  async #sample(): Promise<void> {
    this.#samples += 1
    // Sample sequentially, because garbage collection briefly pauses a process.
    for (const node of this.#cluster.running) {
      const sample = await this.#cluster.sample(node)
      this.#entries.push({ ...sample, node, atMs: this.#nowMs })
    }
  }

  /** Waits for all views to converge after the last fault. */
  async #untilWhole(): Promise<void> {
    const last = this.#faults.at(-1)
    if (last?.untilMs === Number.POSITIVE_INFINITY) await this.#restart(last)
    const { ids } = this.#cluster
    const untilMs = this.#nowMs + promises.rightWithinMs
    for (;;) {
      await this.#sample()
      const seen = this.#entries.slice(-ids.length)
      if (seen.every(({ present }) => present === ids.length)) return
      if (this.#nowMs > untilMs) {
        throw new Error(seen.map((one) => `${one.node} sees ${one.present} nodes`).join(', '))
      }
      await pause(sampleMs.least)
    }
  }

  get #history(): SoakHistory {
    const lasting = this.#cluster.ids.filter((id) => id !== this.#victim)
    return { entries: this.#entries, faults: this.#faults, lasting }
  }

  #report(endedEarly: string | null): SoakReport {
    const growths = growthsOf(this.#history)
    return {
      endedEarly,
      findings: [
        finding('end', endedEarly ?? 'as planned', 'as planned', endedEarly === null),
        checkRequests(this.#history),
        ...checkEvents(this.#history),
        ...checkGrowth(growths),
      ],
      measured: {
        nodes: this.#cluster.ids.length,
        forMs: Math.round(this.#nowMs),
        perSecond: this.#perSecond,
        samples: this.#samples,
        faults: this.#faults,
        growths,
      },
    }
  }
}
