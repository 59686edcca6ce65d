/** Starts the real processes of a day, and passes their records to the judge. */
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { generateSecret } from 'nodosum'
import type { Child } from '../child.ts'
import { compileCache, ProcessHarness } from '../process-harness.ts'
import { releaseOptions, workspace } from '../releases.ts'
import { SharedJournal } from '../shared-journal.ts'
import type { DayOrder, DaySettings } from './day-process.ts'
import { Judge } from './judge.ts'
import type { Breakpoint } from './ledger.ts'
import type { AppProcess, Platform } from './operator.ts'
import type { Profile } from './profile.ts'
import type { Fact } from './records.ts'
import type { Site } from './sites.ts'

export interface RealProcess extends AppProcess {
  /** Resolves when the app has reached the breakpoint, where it waits for `proceed`. */
  breakAt(at: Breakpoint): Promise<unknown>
  proceed(): Promise<unknown>
  /** The number of jobs and atomic broadcasts that wait on its disk. */
  countStored(): Promise<number>
}

const program = join(import.meta.dirname, 'day-process.ts')
/** A process that takes longer over a command or its shutdown is killed, which fails the day. */
const patienceMs = 90_000
const pollMs = 50

export class RealPlatform implements Platform<RealProcess> {
  readonly profile: Profile
  readonly #site: Site
  readonly #options: DaySettings['options']
  readonly #harness: ProcessHarness<DayOrder>
  readonly #journalFile: string
  readonly #journal: SharedJournal<Fact>
  readonly #judge: Judge
  readonly #secret = generateSecret()
  /** After a failure, the events that overlap it must not start another process. */
  readonly #ended = new AbortController()
  #lastStartMs = 0

  constructor(directory: string, site: Site, profile: Profile, options: DaySettings['options']) {
    this.profile = profile
    this.#site = site
    this.#options = options
    this.#harness = new ProcessHarness(program, directory)
    this.#journalFile = join(directory, 'journal.jsonl')
    this.#journal = new SharedJournal<Fact>(this.#journalFile)
    this.#judge = new Judge(profile)
  }

  async start(
    role: 'replica' | 'script',
    release: string | null,
    version: number,
  ): Promise<RealProcess> {
    const startedMs = performance.now()
    const { name, child } = this.#spawn(role, release, version)
    const loaded = fileURLToPath(String(await child.ready))
    if (!loaded.startsWith(join(release ?? workspace, 'packages')))
      throw new Error(`${name} loaded the wrong release: ${loaded}`)
    this.#lastStartMs = performance.now() - startedMs
    let mayExit = role === 'script'
    void child.ended.then(() => {
      if (!mayExit) this.record(name, { type: 'crashed', text: 'it exited without SIGTERM' })
    })
    const orKill = async (work: Promise<unknown>): Promise<void> => {
      const timer = setTimeout(() => {
        this.record(name, { type: 'crashed', text: `it hung for ${patienceMs} ms` })
        child.signal('SIGKILL')
      }, patienceMs)
      await work.finally(() => clearTimeout(timer))
    }
    return {
      name,
      endTraffic: () => orKill(child.ask({ order: 'end-traffic' })),
      burst: (burst) => orKill(child.ask({ order: 'burst', burst })),
      runScript: (last) => child.stop({ order: 'run-script', last }, patienceMs),
      terminate: () => {
        mayExit = true
        child.signal('SIGTERM')
        return orKill(child.ended)
      },
      kill: () => {
        mayExit = true
        return child.kill()
      },
      pause: () => child.signal('SIGSTOP'),
      resume: () => child.signal('SIGCONT'),
      breakAt: (at) => child.ask({ order: 'break', at }),
      proceed: () => child.ask({ order: 'proceed' }),
      countStored: () => child.ask({ order: 'count-stored' }).then(Number),
    }
  }

  /** Starts a replica, and kills it at a random moment of the time that the last start took. */
  async killWhileStarting(): Promise<void> {
    const { name, child } = this.#spawn('replica', null, 0)
    await this.sleep(Math.random() * this.#lastStartMs)
    await child.kill()
    this.record(name, { type: 'killed' })
  }

  /** Starts a process with another secret, and resolves with the error of its start. */
  async startStranger(joinTimeoutMs: number): Promise<string> {
    const { child } = this.#spawn('stranger', null, 0, {
      NODOSUM_SECRET: generateSecret(),
      NODOSUM_JOIN__TIMEOUT_MS: String(joinTimeoutMs),
    })
    const outcome = String(await child.ready)
    await child.kill()
    return outcome
  }

  sleep(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.#ended.signal })
  }

  record(by: string, fact: Fact): void {
    if (this.#ended.signal.aborted) return
    this.#journal.append(by, fact)
    this.updatedJudge()
  }

  isSettled(): boolean {
    return this.updatedJudge().isSettled(Date.now())
  }

  /** How often a kind of call or record has occurred so far. */
  count(name: string): number {
    return this.updatedJudge().counts[name] ?? 0
  }

  /** Marks the end of a fault, and waits until all work has resumed. */
  async awaitRecovery(fault: string): Promise<void> {
    this.record('operator', { type: 'repaired', text: fault })
    await this.until(`all work resumed after ${fault}`, () => this.updatedJudge().isRecovered)
  }

  /** It waits well beyond the profile's limit, so that a failed day tells a slow recovery from none. */
  async until(what: string, condition: () => boolean): Promise<void> {
    const limitMs = this.profile.resumeMsMax + this.profile.settleMsMax
    const endMs = performance.now() + limitMs
    while (!condition()) {
      if (performance.now() > endMs) throw new Error(`${limitMs} ms passed before ${what}`)
      await this.sleep(pollMs)
    }
  }

  updatedJudge(): Judge {
    for (const record of this.#journal.readNew()) this.#judge.add(record)
    return this.#judge
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#ended.abort()
    await this.#harness.end()
    this.#journal[Symbol.dispose]()
  }

  #spawn(
    role: DaySettings['role'],
    release: string | null,
    version: number,
    variables: Readonly<Record<string, string>> = { NODOSUM_SECRET: this.#secret },
  ): { name: string; child: Child<DayOrder> } {
    this.#ended.signal.throwIfAborted()
    const name = `${role}-${randomBytes(4).toString('hex')}`
    const { options, wrapper = [], databaseUrl, vacate } = this.#site.place(name)
    const settings: DaySettings = {
      ...{ name, role, version, journalFile: this.#journalFile, profile: this.profile },
      options: { ...this.#options, ...options },
    }
    const loader = releaseOptions(release)
    // The empty value hides a variable of the shell from a site without a database.
    const env = { ...loader.env, ...compileCache, ...variables, DATABASE_URL: databaseUrl ?? '' }
    // Under its own name, the harness would remember every process of a long day.
    const child = this.#harness.spawn(role, [settings], { ...loader, wrapper, env })
    void child.ended.then(vacate)
    return { name, child }
  }
}
