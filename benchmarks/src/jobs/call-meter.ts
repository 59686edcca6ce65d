/** Times job calls: the CPU time of this process and of its database server. */
import { strictEqual } from 'node:assert'
import { setTimeout as sleep } from 'node:timers/promises'
import pg from 'pg'
import { familyCpuUsOf } from '../process-usage.ts'
import type { JobCallsWork } from '../subject.ts'
import type { JobCall } from './call-cases.ts'
import { lostAfterMs } from './job-ledger.ts'

/** Runs one round, and leaves the store empty. */
export type CallScript = (work: JobCallsWork, meter: CallMeter) => Promise<void>

/** The numbers of calls and jobs that do not grow with the backlog. */
export function countsOf({ size }: JobCallsWork): Record<'calls' | 'jobs' | 'largeJobs', number> {
  const jobs = Math.min(size / 10, 1_000)
  return { calls: Math.ceil(jobs / 25), jobs, largeJobs: Math.ceil(jobs / 10) }
}

export const largeBytes = 100_000
export const pageSize = 20

/** Counts the statements of all of this process's connections. */
export async function statementsOf(run: () => Promise<void>): Promise<number> {
  const { prototype } = pg.Client
  // oxlint-disable-next-line typescript/unbound-method -- the proxy passes `this` on
  const { query } = prototype
  let statements = 0
  prototype.query = new Proxy(query, {
    apply(target, client, args) {
      statements += 1
      return Reflect.apply(target, client, args)
    },
  })
  await run().finally(() => {
    prototype.query = query
  })
  return statements
}

export class CallMeter {
  /** The figures that goals check. That of a call is its CPU time in µs, per job or per call. */
  readonly costs: Record<string, number> = {}
  /** The server's part of each cost, and other figures. */
  readonly more: Record<string, number> = {}
  readonly #serverPid: number | undefined

  constructor(serverPid: number | undefined) {
    this.#serverPid = serverPid
  }

  /** @param run resolves with the number of jobs that it has covered, which must be `jobs` */
  async perJob(
    call: JobCall | 'child' | 'rated-job',
    jobs: number,
    run: () => Promise<number | undefined>,
  ): Promise<void> {
    const serverBeforeUs = this.#serverUs()
    const before = process.cpuUsage()
    const covered = await run()
    const { user, system } = process.cpuUsage(before)
    const serverUs = this.#serverUs() - serverBeforeUs
    strictEqual(covered, jobs, `${call} succeeded for ${covered} of ${jobs}`)
    this.costs[call] = (user + system + serverUs) / jobs
    this.more[`${call}-server`] = serverUs / jobs
  }

  /** @param run resolves with whether the call's outcome is right */
  perCall(call: JobCall, calls: number, run: (at: number) => Promise<boolean>): Promise<void> {
    return this.perJob(call, calls, async () => {
      let right = 0
      for (let at = 0; at < calls; at++) if (await run(at)) right += 1
      return right
    })
  }

  #serverUs(): number {
    return this.#serverPid === undefined ? 0 : familyCpuUsOf(this.#serverPid)
  }
}

/** The ids of the jobs whose handler has run. */
export class HandledJobs {
  readonly #ids = new Set<number>()
  #runs = 0

  add(id: number): void {
    this.#ids.add(id)
    this.#runs += 1
  }

  /**
   * Waits for the handlers, and then until the store has recorded their outcomes.
   *
   * @throws if a job is lost or handled twice
   */
  async take(count: number, isSettled: () => Promise<boolean>): Promise<number> {
    let [seen, sinceMs] = [this.#runs, performance.now()]
    while (this.#ids.size < count || !(await isSettled())) {
      if (this.#runs > seen) [seen, sinceMs] = [this.#runs, performance.now()]
      if (performance.now() - sinceMs > lostAfterMs)
        throw new Error(`jobs have not finished; ${this.#ids.size} of ${count} were handled`)
      await sleep(10)
    }
    const { size } = this.#ids
    strictEqual(this.#runs, size, 'a job was handled twice')
    this.#ids.clear()
    this.#runs = 0
    return size
  }
}
