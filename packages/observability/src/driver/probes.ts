import type { HealthCheck, HostPort, Scheduler } from '@nodosum/kernel'
import { redactStrings, redactText } from '@nodosum/kernel/internal'
import { filesCheck, heapCheck } from '../adapters/process-checks.ts'
import { EventLoopWatch } from './event-loop.ts'

/** One check within a liveness or readiness probe. */
export interface ProbeCheck {
  readonly name: string
  readonly status: 'ok' | 'starting' | 'draining' | 'fail'
  /** When the check entered this status. */
  readonly since: Date
  readonly detail: string
}

/** The result of a liveness or readiness probe. It passes only if `status` is `ok`. */
export interface Probe {
  readonly status: ProbeCheck['status']
  readonly checks: readonly ProbeCheck[]
}

/** A node's health checks and their worst status. */
export interface Health {
  readonly status: HealthCheck['status']
  readonly checks: readonly HealthCheck[]
}

/** The health of a node before `createNode` has resolved. */
export interface StartingHealth {
  /** `fail` means that `createNode` has rejected. */
  readonly status: 'starting' | 'fail'
  readonly checks: readonly {
    readonly name: string
    readonly status: 'starting' | 'fail'
    readonly detail: string
  }[]
}

/** The node state that the probes read once the node is listening. */
interface ProbeTarget {
  readonly address: HostPort
  certificate(): { readonly notBeforeMs: number; readonly notAfterMs: number }
  isRevoked?(): boolean
  /** The reason the node has not joined yet, if known. */
  waitsFor(): string | null
  /** Whether the node is a voter that cannot vote yet. A rolling update must not stop the next voter then. */
  isAwaitingVote?(): boolean
}

const bySeverity = ['ok', 'starting', 'degraded', 'draining', 'fail'] as const

/** The checks that a closed node reports as failed. */
const closedLayers = ['membership', 'transport', 'messaging', 'store']

/** Tracks a node's lifecycle and reports its liveness, readiness and health. Call `ended` to stop its timer. */
export class Probes {
  readonly loop: EventLoopWatch
  readonly #scheduler: Scheduler
  readonly #started: Date
  readonly #added: (() => readonly HealthCheck[])[] = []
  readonly #problemStarts = new ProblemStarts()
  #target: ProbeTarget | null = null
  #listening: Date
  #joined: Date | null = null
  #draining: Date | null = null
  #revoked: Date | null = null
  #ended: { readonly since: Date; readonly detail: string } | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.loop = new EventLoopWatch(scheduler)
    this.#started = this.#now()
    this.#listening = this.#started
  }

  /** The reason the node has not joined yet. */
  get waitsFor(): string {
    return redactText(this.#target?.waitsFor() ?? 'connecting to a member')
  }

  listening(target: ProbeTarget): void {
    this.#target = target
    this.#listening = this.#now()
  }

  joined(): void {
    this.#joined = this.#now()
  }

  draining(): void {
    this.#draining ??= this.#now()
  }

  undrained(): void {
    this.#draining = null
  }

  /** @param error null after a normal close */
  ended(error: Error | null): void {
    this.loop.close()
    this.#ended ??= {
      since: this.#now(),
      detail: redactText(error?.message ?? 'the node is closed'),
    }
  }

  /** Adds the checks of a layer that loads on first use. They affect neither liveness nor readiness. */
  addChecks(read: () => readonly HealthCheck[]): void {
    this.#added.push(read)
  }

  /** Whether the process is working, regardless of its peers and of the node's state. */
  liveness(): Probe {
    const { isStuck, since } = this.loop.state
    const detail = isStuck ? 'the event loop is blocked' : 'the event loop is running'
    return aggregate([{ name: 'event-loop', status: isStuck ? 'fail' : 'ok', since, detail }])
  }

  /** Whether the process should receive traffic. */
  readiness(): Probe {
    return aggregate([
      this.#node(),
      this.#listener(),
      this.#certificate(),
      this.#membership(),
      ...this.#vote(),
    ])
  }

  /**
   * Aggregates the health of a node that has joined, adding the checks of its lifecycle and its process.
   *
   * @param whileOpen returns the checks of the layers; not called once the node is closed
   * @param always checks that stay valid after the node is closed
   */
  health(whileOpen: () => readonly HealthCheck[], always: readonly HealthCheck[]): Health {
    const status = this.#draining === null ? 'ok' : 'draining'
    const detail = this.#draining === null ? 'the node is running' : 'the node is draining'
    const checks: readonly HealthCheck[] =
      this.#ended === null
        ? [
            { name: 'node', status, detail },
            ...whileOpen(),
            ...this.#added.flatMap((read) => read()),
          ]
        : ['node', ...closedLayers].map((name) => closed(name))
    const all = [...checks, ...always, this.loop.health(), ...filesCheck(), ...heapCheck()]
    return aggregate(this.#problemStarts.date(all, this.#scheduler.wallMs()))
  }

  /** The health of a node that is still starting, or that failed to start. */
  startingHealth(): StartingHealth {
    const status = this.#ended === null ? 'starting' : 'fail'
    const node = {
      name: 'node',
      status,
      detail: this.#ended?.detail ?? 'the node is starting',
    } as const
    if (this.#ended !== null || this.#target === null) return { status, checks: [node] }
    return { status, checks: [node, { name: 'membership', status, detail: this.waitsFor }] }
  }

  #node(): ProbeCheck {
    const name = 'node'
    if (this.#ended !== null) return { name, status: 'fail', ...this.#ended }
    const since = this.#draining ?? this.#joined ?? this.#started
    if (this.#draining !== null) {
      return { name, status: 'draining', since, detail: 'the node is draining' }
    }
    return this.#joined === null
      ? { name, status: 'starting', since, detail: 'the node is starting' }
      : { name, status: 'ok', since, detail: 'the node is running' }
  }

  #listener(): ProbeCheck {
    const name = 'listener'
    const since = this.#listening
    if (this.#ended !== null) return { ...closed(name), since: this.#ended.since }
    if (this.#target === null) return { name, status: 'starting', since, detail: 'no port is open' }
    const { host, port } = this.#target.address
    return { name, status: 'ok', since, detail: `listening on UDP and TCP port ${port} of ${host}` }
  }

  #certificate(): ProbeCheck {
    const name = 'certificate'
    if (this.#target === null) {
      const status = this.#ended === null ? 'starting' : 'fail'
      return { name, status, since: this.#started, detail: 'no certificate is in use' }
    }
    this.#revoked = this.#target.isRevoked?.() === true ? (this.#revoked ?? this.#now()) : null
    if (this.#revoked !== null) {
      return { name, status: 'fail', since: this.#revoked, detail: 'the certificate is revoked' }
    }
    const { notBeforeMs, notAfterMs } = this.#target.certificate()
    const [start, end] = [new Date(notBeforeMs), new Date(notAfterMs)]
    return this.#scheduler.wallMs() < notAfterMs
      ? { name, status: 'ok', since: start, detail: `valid until ${end.toISOString()}` }
      : { name, status: 'fail', since: end, detail: 'the certificate has expired' }
  }

  #membership(): ProbeCheck {
    const name = 'membership'
    if (this.#ended !== null) return { ...closed(name), since: this.#ended.since }
    if (this.#joined !== null) {
      return { name, status: 'ok', since: this.#joined, detail: 'the node has joined its cluster' }
    }
    const detail = this.waitsFor
    return { name, status: 'starting', since: this.#started, detail }
  }

  #vote(): readonly ProbeCheck[] {
    if (this.#ended !== null || this.#target?.isAwaitingVote?.() !== true) return []
    const detail = 'this voter is waiting for a majority of the voters to admit it'
    return [{ name: 'vote', status: 'starting', since: this.#listening, detail }]
  }

  #now(): Date {
    return new Date(this.#scheduler.wallMs())
  }
}

function closed(name: string): HealthCheck & { readonly status: 'fail' } {
  return { name, status: 'fail', detail: 'the node is closed' }
}

function aggregate<Check extends { readonly status: (typeof bySeverity)[number] }>(
  checks: readonly Check[],
): { readonly status: Check['status']; readonly checks: readonly Check[] } {
  const worst = Math.max(...checks.map(({ status }) => bySeverity.indexOf(status)))
  return { status: bySeverity[worst] ?? 'fail', checks: redactStrings(checks, redactText) }
}

/** A check converts its monotonic time at each reading, so the same start varies a little. */
const jitterMs = 1_000

/** Dates the problems whose checks do not know when they began. */
class ProblemStarts {
  /** When each problem of the last reading was first seen, by title. */
  #firstSeenMs = new Map<string, number>()

  date(checks: readonly HealthCheck[], wallMs: number): HealthCheck[] {
    const earlier = this.#firstSeenMs
    this.#firstSeenMs = new Map()
    return checks.map((check) => {
      const problems = check.problems?.map((problem) => {
        const knownMs = earlier.get(problem.title)
        const givenMs = problem.sinceMs ?? knownMs ?? Math.floor(wallMs)
        const sinceMs =
          knownMs !== undefined && Math.abs(givenMs - knownMs) < jitterMs ? knownMs : givenMs
        this.#firstSeenMs.set(problem.title, sinceMs)
        return { ...problem, sinceMs }
      })
      return problems === undefined ? check : { ...check, problems }
    })
  }
}
