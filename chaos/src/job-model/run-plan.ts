/** Runs a plan on a test cluster of one sender and two workers, and judges its history. */
import type { Node } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { applicationsOf, crowded, serial } from './app.ts'
import { act, type Caller, intervene } from './callers.ts'
import type { Database } from './databases.ts'
import { callFamily, familiesOf, subscribers } from './families.ts'
import type { Answer, Call, Event, Fact, Request, Violation } from './history.ts'
import { lineViolations } from './linearize.ts'
import { hourMs, orderingKeys, type Plan } from './plan.ts'
import { callRated, ratedOf } from './rates.ts'
import { runViolations, staleEntry } from './run-rules.ts'

export interface Verdict {
  readonly history: readonly Event[]
  readonly violations: readonly Violation[]
}

const nodes = ['web', 'worker-1', 'worker-2']
/** Several leases, which are shorter on real time. */
const patienceMs = { virtual: 120_000, real: 30_000 }

export async function runPlan(plan: Plan, seed: number, database: Database): Promise<Verdict> {
  const run = new PlanRun(plan, database)
  try {
    return await run.verdict(seed)
  } finally {
    await run.close()
  }
}

class PlanRun implements Caller {
  readonly database: Database
  readonly #plan: Plan
  readonly #history: Event[] = []
  readonly #violations: Violation[] = []
  /** The calls in flight, with their nodes. */
  readonly #calls = new Map<Call, string>()
  readonly #endProcess = new Map<string, () => void>()
  #cluster!: TestCluster
  #restarting: string | null = null
  #startMs = 0
  #drawn = 0

  constructor(plan: Plan, database: Database) {
    this.#plan = plan
    this.database = database
  }

  readonly draw = (): number => ++this.#drawn
  readonly sleep = (ms: number): Promise<void> =>
    new Promise((resolve) => void this.#cluster.scheduler.after(ms, resolve))

  async call(
    via: number,
    request: Request,
    make: (node: Node) => Promise<Answer>,
  ): Promise<Answer> {
    const node = nodes[via] === this.#restarting ? 'web' : (nodes[via] as string)
    const call: Call = {
      ...request,
      from: this.#history.length,
      to: -1,
      tookMs: 0,
      atMs: this.#nowMs(),
    }
    this.#calls.set(call, node)
    this.#record({ type: 'call', call })
    call.answer = await make(this.#cluster.node(node)).catch((error) => {
      this.#violations.push({ rule: `${call.verb} does not fail`, at: call.from })
      return { is: String(error) }
    })
    call.tookMs = this.#nowMs() - call.atMs
    call.to = this.#history.length
    this.#record({ type: 'answer', call })
    this.#calls.delete(call)
    return call.answer
  }

  async verdict(seed: number): Promise<Verdict> {
    const { time } = this.database
    const options = (node: string) => this.#startProcess(node)
    this.#cluster = await createTestCluster({ nodes, seed, time, sharedStore: true, options })
    this.#startMs = this.#cluster.nowMs()
    await this.#followPlan().catch((error) => {
      this.#violations.push({ rule: `a history ends without ${error}`, at: this.#history.length })
    })
    for (const { job } of await this.database.rows()) this.#record({ type: 'row', job })
    const history = [...this.#history]
    const violations = [...this.#violations, ...lineViolations(history), ...runViolations(history)]
    return { history, violations: violations.sort((a, b) => a.at - b.at) }
  }

  async close(): Promise<void> {
    await this.#cluster?.close()
    for (const end of this.#endProcess.values()) end()
    await this.database.close()
  }

  async #followPlan(): Promise<void> {
    const { callers, interventions, restarts, lineUp, crowd, pausedDays, families } = this.#plan
    const recorder = { draw: this.draw, record: (fact: Fact) => this.#record(fact) }
    if (lineUp.length > 2) {
      await this.#cluster.run(this.#lineUp())
      if (pausedDays > 0 && this.database.time === 'virtual') await this.#passDays(pausedDays)
      await this.#cluster.run(this.#empty(serial))
    }
    if (crowd.length > 2) await this.#cluster.run(this.#crowd())
    const traffic = Promise.all([
      ...callers.map((actions) => this.#inTurn(actions, act)),
      this.#inTurn(interventions, intervene),
      this.#inTurn(this.#plan.rated, (_, call) =>
        callRated(this.#cluster.node('web'), call, recorder),
      ),
      ...families.map((calls) =>
        this.#inTurn(calls, (_, call) => callFamily(this.#cluster.node('web'), call, recorder)),
      ),
    ])
    for (const restart of restarts) await this.#restart(restart)
    await this.#cluster.run(traffic)
    await this.#cluster.run(this.#finish())
  }

  /** This comes before the restarts, which may reorder a queue. */
  async #lineUp(): Promise<void> {
    const node = this.#cluster.node('web')
    await node.jobs.pause(serial)
    for (const [entry, { id, priority }] of this.#plan.lineUp.entries()) {
      await node.enqueue(serial.run, entry, { id, priority, replace: true })
      this.#record({ type: 'lined up', entry, name: id, priority })
      await this.sleep(2)
    }
  }

  async #passDays(days: number): Promise<void> {
    const cluster = this.#cluster
    await cluster.run(cluster.node('web').enqueue(serial.run, staleEntry, { expiresInMs: hourMs }))
    await cluster.skip(days * 24 * hourMs)
    this.#record({ type: 'days passed', days })
  }

  async #crowd(): Promise<void> {
    const node = this.#cluster.node('web')
    await node.jobs.pause(crowded)
    for (const [entry, { how, hasOwnId }] of this.#plan.crowd.entries())
      await node.enqueue(crowded.run, { entry, how }, { id: hasOwnId ? `${entry}` : undefined })
    await this.#empty(crowded)
  }

  async #empty(queue: typeof serial | typeof crowded): Promise<void> {
    const node = this.#cluster.node('web')
    await node.jobs.resume(queue)
    while ((await node.jobs.list()).jobs.length > 0) await this.sleep(20)
  }

  #startProcess(node: string) {
    const { database, sleep, draw } = this
    const connection = database.connect()
    let isAlive = true
    this.#endProcess.set(node, () => {
      isAlive = false
      connection.cut()
    })
    // The handlers of a killed node go on in this process, but no longer count.
    const record = (fact: Fact): void => void (isAlive && this.#record(fact))
    const host = { node, slots: this.#plan.slots, database, sleep, draw, record }
    return {
      ...connection.options,
      subscribers,
      applications: [
        ...applicationsOf(host),
        ...(node === 'web' ? [] : [...familiesOf(host), ratedOf(host)]),
      ],
      // On a busy machine, the test cluster's quick failure detector would add deaths that the plan lacks.
      ...(database.time === 'real' && {
        layers: {
          membership: {
            probePeriodMs: 1_000,
            probeTimeoutMs: 500,
            watchPeriodMs: 2_000,
            suspicionMinMs: 10_000,
          },
        },
      }),
    }
  }

  async #inTurn<Item extends { afterMs: number }>(
    items: readonly Item[],
    perform: (caller: Caller, item: Item) => Promise<void>,
  ): Promise<void> {
    for (const item of items) {
      if (item.afterMs > 0) await this.sleep(item.afterMs)
      await perform(this, item)
    }
  }

  async #restart({ verb, afterMs, upon }: Plan['restarts'][number]): Promise<void> {
    const cluster = this.#cluster
    await cluster.advance(afterMs)
    const [from, untilMs] = [this.#history.length, this.#nowMs() + 300]
    const cue = () => this.#history.slice(from).find(({ type }) => type === upon)
    await cluster.until(upon, () => cue() !== undefined || this.#nowMs() > untilMs)
    const { node } = { node: 'worker-1', ...cue() }
    this.#restarting = node
    await cluster.until(`${node} has no calls`, () => ![...this.#calls.values()].includes(node))
    this.#record({ type: verb, node })
    const old = cluster.node(node)
    if (verb === 'deploy') await cluster.run(old.drain().then(() => old.close()))
    this.#endProcess.get(node)?.()
    await cluster.restart(node)
    this.#restarting = null
  }

  /** Lets the due jobs run, ends the long delays, and repeats that until the store is empty. */
  async #finish(): Promise<void> {
    const forEachId = async (verb: 'get' | 'runNow'): Promise<void> => {
      for (const id of Object.keys(orderingKeys))
        await act(this, { verb, id, via: 0, afterMs: 0, transaction: 'none' })
    }
    const untilMs = this.#nowMs() + patienceMs[this.database.time]
    for (let waitMs = 50; ; waitMs *= 1.3) {
      await this.sleep(waitMs)
      const { jobs } = await this.#cluster.node('web').jobs.list()
      const at = this.#history.length
      if (jobs.length === 0 && this.#calls.size === 0) break
      if (jobs.some(({ expiresMs }) => expiresMs !== null)) {
        this.#violations.push({ rule: 'a job expires only if its caller says so', at })
        break
      }
      if (this.#nowMs() > untilMs) {
        const rule = jobs.length > 0 ? 'no job is left behind' : 'every waiter gets an answer'
        this.#violations.push({ rule, at })
        break
      }
      if (jobs.length === 0 || jobs.some(({ state }) => state === 'running')) continue
      // An early `runNow` would hide a job that waits although it is due.
      const objections = lineViolations([...this.#history, { type: 'rest', at, atMs: 0 }])
      if (objections.some((one) => one.at < at)) return
      if (objections.length === 0) await forEachId('runNow')
    }
    this.#record({ type: 'rest' })
    await forEachId('get')
  }

  #nowMs(): number {
    return this.#cluster.nowMs() - this.#startMs
  }

  #record(fact: Fact): void {
    this.#history.push({ ...fact, at: this.#history.length, atMs: this.#nowMs() })
  }
}
