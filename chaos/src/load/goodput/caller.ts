import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import { seededRandom } from '@nodosum/kernel'
import { isNodosumError, type Node } from 'nodosum'
import { Times } from '../tally.ts'
import type { Cell } from './cells.ts'
import { poolSize, workload } from './workload.ts'

/** A period of constant load. */
export interface Step {
  /** Offered load ÷ capacity. */
  readonly load: number
  readonly forMs: number
}

export interface StepResult extends Step {
  /** Calls that the schedule contained. */
  readonly intended: number
  /** Calls that the caller made on time. */
  readonly offered: number
  /** Handler time of the answers that arrived in the last three quarters of the step ÷ capacity. */
  readonly goodput: number
  /** Outcomes of the step's calls: `answered` or an error code. */
  readonly outcomes: Readonly<Record<string, number>>
  /** The part of `outcomes` that belongs to the second method. */
  readonly secondOutcomes: Readonly<Record<string, number>>
  readonly answerP50Ms: number
  readonly answerP99Ms: number
  readonly failureP99Ms: number
  /** Start of the last failed call, relative to the step; null if none failed. */
  readonly lastFailedMs: number | null
}

type Method = 'main' | 'second'

/** The default timeout of a request. Messages and streams get the same. */
export const timeoutMs = 5_000
/** A call that the caller cannot make within this time is left out, and reported as not offered. */
const lagMsMax = 250
/** Calls per turn, so that a caller that is behind still reads its replies. */
const burstMax = 128
/** Goodput excludes the start of a step, while queues still hold the previous one. */
const settlingShare = 0.25
const warmUpConcurrency = 16
const warmUpRetryMs = 50

/** Generates the load of a cell. */
export class Caller {
  readonly #node: Node
  readonly #cell: Cell
  readonly #servers: readonly string[]

  constructor(node: Node, cell: Cell, servers: readonly string[]) {
    this.#node = node
    this.#cell = cell
    this.#servers = servers
  }

  async warmUp(requests: number): Promise<void> {
    const untilMs = performance.now() + 10 * timeoutMs
    await this.#onEachServer(warmUpConcurrency, async (to) => {
      for (let left = requests / warmUpConcurrency; left > 0; left -= 1) {
        await this.#node.request(workload.ping, 0, { to }).catch((error: unknown) => {
          if (performance.now() > untilMs) throw error
          left += 1
          return sleep(warmUpRetryMs)
        })
      }
    })
  }

  /** Returns each server's calls of the main method per second, each with its share of the second method. */
  async measureCapacity(forMs: number): Promise<number[]> {
    const { main, second } = this.#cell
    const secondCalls = second?.perMainCall ?? 0
    // Enough work to keep a server busy. A pool needs more: it also runs while its server is throttled.
    const queuedMs = main.handler === 'pool' ? 200 * poolSize(main) : 64
    const concurrency = Math.max(6, Math.ceil(queuedMs / main.ms))
    const startMs = performance.now()
    const rates = new Map<string, number>()
    const answers = new Map<string, number>()
    await this.#onEachServer(concurrency, async (to) => {
      while (performance.now() - startMs < forMs) {
        const methods = [
          workload.main,
          ...Array.from({ length: secondCalls }, () => workload.second),
        ]
        const calls = methods.map((method) => this.#node.request(method, deadline(), { to }))
        if ((await outcomeOf(Promise.all(calls))) !== 'answered') {
          await sleep(1)
          continue
        }
        const count = (answers.get(to) ?? 0) + 1
        answers.set(to, count)
        rates.set(to, (count * 1_000) / (performance.now() - startMs))
      }
    })
    return this.#servers.map((server) => rates.get(server) ?? 0)
  }

  /** Open loop with Poisson arrivals. Latency counts from the time at which a call was due. */
  async offer(capacityPerSecond: number, steps: readonly Step[]): Promise<StepResult[]> {
    const { main, second } = this.#cell
    const perMainCall = second?.perMainCall ?? 0
    const costMs = { main: main.ms, second: perMainCall > 0 ? (second?.ms ?? 0) : 0 }
    const capacityMsPerSecond = capacityPerSecond * (costMs.main + perMainCall * costMs.second)
    const random = seededRandom(this.#cell.name)
    const recorders: StepRecorder[] = []
    const pending = new Set<Promise<void>>()
    let startMs = performance.now()
    for (const step of steps) {
      const recorder = new StepRecorder(step, startMs)
      recorders.push(recorder)
      const mainRate = step.load * capacityPerSecond
      const rate = mainRate * (1 + perMainCall) + (second?.perSecond ?? 0)
      const gapMs = (): number => (-Math.log(1 - random.float()) * 1_000) / rate
      const endMs = startMs + step.forMs
      let burst = 0
      for (let nextMs = startMs + gapMs(); nextMs < endMs; nextMs += gapMs()) {
        const dueMs = nextMs
        const waitMs = dueMs - performance.now()
        if (waitMs > 0 || burst === burstMax) {
          burst = 0
          await (waitMs > 0 ? sleep(waitMs) : nextTurn())
        }
        recorder.intended += 1
        if (performance.now() - dueMs > lagMsMax) continue
        recorder.offered += 1
        burst += 1
        const method = random.float() * rate < mainRate ? 'main' : 'second'
        const done = outcomeOf(this.#call(method)).then((outcome) => {
          pending.delete(done)
          recorder.recordOutcome(method, outcome, dueMs)
          if (outcome !== 'answered') return
          for (const each of recorders) each.recordAnsweredWork(costMs[method])
        })
        pending.add(done)
      }
      startMs = endMs
    }
    await Promise.all(pending)
    return recorders.map((recorder) => recorder.result(capacityMsPerSecond))
  }

  #call(method: Method): Promise<unknown> {
    switch (this.#cell.call) {
      case 'request':
        return this.#node.request(workload[method], deadline())
      case 'message':
        return this.#node.send(workload.message, deadline())
      case 'confirmed':
        return this.#node.send(workload.message, deadline(), { confirm: 'handled', timeoutMs })
      case 'stream':
        return drain(this.#node.stream(workload.stream, deadline(), { timeoutMs }))
    }
  }

  async #onEachServer(concurrency: number, loop: (to: string) => Promise<void>): Promise<void> {
    await Promise.all(
      this.#servers.flatMap((to) => Array.from({ length: concurrency }, () => loop(to))),
    )
  }
}

async function drain(stream: AsyncIterable<unknown>): Promise<void> {
  for await (const _ of stream);
}

function deadline(): number {
  return Date.now() + timeoutMs
}

function outcomeOf(call: Promise<unknown>): Promise<string> {
  return call.then(
    () => 'answered',
    (error: unknown) =>
      isNodosumError(error) ? error.code.replace('ERR_NODOSUM_', '') : String(error),
  )
}

class StepRecorder {
  intended = 0
  offered = 0
  readonly #step: Step
  readonly #startMs: number
  readonly #outcomes: Record<string, number> = {}
  readonly #secondOutcomes: Record<string, number> = {}
  readonly #answers = new Times()
  readonly #failures = new Times()
  #answeredWorkMs = 0
  #lastFailedMs: number | null = null

  constructor(step: Step, startMs: number) {
    this.#step = step
    this.#startMs = startMs
  }

  /** Records the outcome of a call that was due in this step. */
  recordOutcome(method: Method, outcome: string, dueMs: number): void {
    this.#outcomes[outcome] = (this.#outcomes[outcome] ?? 0) + 1
    if (method === 'second')
      this.#secondOutcomes[outcome] = (this.#secondOutcomes[outcome] ?? 0) + 1
    const times = outcome === 'answered' ? this.#answers : this.#failures
    times.add(performance.now() - dueMs)
    if (outcome === 'answered') return
    this.#lastFailedMs = Math.max(this.#lastFailedMs ?? 0, Math.round(dueMs - this.#startMs))
  }

  /** Counts an answer that arrives now, if this step is being measured. */
  recordAnsweredWork(ms: number): void {
    const progress = (performance.now() - this.#startMs) / this.#step.forMs
    if (progress >= settlingShare && progress < 1) this.#answeredWorkMs += ms
  }

  result(capacityMsPerSecond: number): StepResult {
    const measuredSeconds = (this.#step.forMs * (1 - settlingShare)) / 1_000
    const goodput = this.#answeredWorkMs / measuredSeconds / capacityMsPerSecond
    const answers = this.#answers.summary()
    return {
      ...this.#step,
      intended: this.intended,
      offered: this.offered,
      goodput: Math.round(goodput * 1_000) / 1_000,
      outcomes: this.#outcomes,
      secondOutcomes: this.#secondOutcomes,
      answerP50Ms: answers.p50Ms,
      answerP99Ms: answers.p99Ms,
      failureP99Ms: this.#failures.summary().p99Ms,
      lastFailedMs: this.#lastFailedMs,
    }
  }
}
