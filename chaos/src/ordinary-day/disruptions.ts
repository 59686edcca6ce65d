/** What kills, freezes and outages of the database excuse. */
import { type CallFault, type CallHistory, faultOfCall, type Lifetime } from './call-rules.ts'
import { type CallKind, type DayRecord, isJob } from './records.ts'

type Rejection = Extract<DayRecord, { type: 'rejected' }>

const leaseCodes = /^ERR_NODOSUM_(NO_QUORUM|QUORUM_UNKNOWN|LOCK_LOST)$/
/** The kinds of calls, other than jobs, that need the database or the voters, and how any disruption may fail them. */
const quorumCodes: Partial<Record<CallKind, RegExp>> = {
  lock: leaseCodes,
  'fenced write': leaseCodes,
  'register update': leaseCodes,
  'atomic broadcast': /^ERR_NODOSUM_(TX_ABORTED|TX_IN_DOUBT|NO_TARGET)$/,
}

export class Disruptions {
  readonly killedMs: Map<string, number> = new Map()
  /** Infinite while the database works. */
  databaseDownSinceMs: number = Number.POSITIVE_INFINITY
  longestOutageMs = 0
  /** The processes that were paused for longer than a lease. */
  readonly #frozen = new Set<string>()
  #hadOutage = false
  #databaseBackMs = Number.NEGATIVE_INFINITY

  add({ type, by, atMs }: DayRecord): void {
    if (type === 'killed') this.killedMs.set(by, atMs)
    if (type === 'frozen') this.#frozen.add(by)
    if (type === 'database failing') this.#hadOutage = true
    if (type === 'database down') this.databaseDownSinceMs = atMs
    if (type === 'database back') {
      this.#databaseBackMs = atMs
      this.longestOutageMs = Math.max(this.longestOutageMs, atMs - this.databaseDownSinceMs)
      this.databaseDownSinceMs = Number.POSITIVE_INFINITY
    }
  }

  /** The others cannot tell a frozen process from a killed one. */
  get hasLostProcess(): boolean {
    return this.killedMs.size + this.#frozen.size > 0
  }

  get hasAny(): boolean {
    return this.hasLostProcess || this.#hadOutage
  }

  hadOutageSince(atMs: number): boolean {
    return atMs < this.#databaseBackMs
  }

  /** Returns what is wrong with a call, unless a disruption can explain it. */
  faultOf(history: CallHistory, replicas: ReadonlyMap<string, Lifetime>): CallFault | null {
    const [{ kind, by, origin }] = history
    if (!this.hasAny) return faultOfCall(history, replicas)
    const mayRepeat = isJob(kind) || kind === 'atomic broadcast'
    const fault = mayRepeat
      ? (this.#faultOfRepeats(history) ?? faultOfCall(withoutRepeats(history), replicas))
      : faultOfCall(history, replicas)
    if (fault?.what === 'never ended') return this.killedMs.has(by) ? null : fault
    if (fault === null || fault.cause === undefined) return fault
    // A draft that runs again can overlap its replacement.
    if (fault.cause === 'draft') return null
    const needsStore = isJob(kind) || kind in quorumCodes
    const rejected = history.find((one) => one.type === 'rejected')
    if (!needsStore) return this.#mayMissProcess(history, rejected) ? null : fault
    if (rejected === undefined) return fault
    // A nested call ends with its handler, whose caller may have died.
    if (origin === 'nested' && this.hasLostProcess) return null
    return this.#mayReject(history, rejected) ? null : fault
  }

  /** The death of a process may fail or lose a call that is not stored. */
  #mayMissProcess([{ kind, atMs }]: CallHistory, rejected: Rejection | undefined): boolean {
    if (kind !== 'idempotent request') return this.hasLostProcess
    // A request that has met two deaths may have caused them, so it rightly gets no third attempt.
    const endMs = rejected?.atMs ?? -1
    return [...this.killedMs.values()].filter((ms) => ms >= atMs && ms <= endMs).length > 1
  }

  #mayReject(history: CallHistory, { code, isPermanent }: Rejection): boolean {
    const [{ kind }] = history
    if (quorumCodes[kind]?.test(code)) return true
    // `jobs.result` waits through an outage.
    if (kind === 'job with a result' && history.some(({ type }) => type === 'enqueued'))
      return false
    // The app's own statements fail with the errors of pg.
    if (isPermanent === undefined)
      return this.#hadOutage && (kind === 'order' || kind === 'fenced write')
    return this.#hadOutage && !isPermanent
  }

  /** A job may run again, but it is told so, and it skips the steps whose results were stored. */
  #faultOfRepeats(history: CallHistory): CallFault | null {
    const starts = history.filter((one) => one.type === 'started')
    if (history[0].kind === 'job' && starts.filter(({ redelivered }) => !redelivered).length > 1)
      return { what: 'was repeated without being marked as redelivered' }
    const stored = new Set<string | undefined>()
    for (const one of history) {
      if (one.type === 'stored') stored.add(one.step)
      // A frozen worker may wake up just after it has decided to run a step.
      if (one.type === 'started' && stored.has(one.step) && !this.#frozen.has(one.by))
        return { what: 'repeated a stored step' }
    }
    return null
  }
}

function withoutRepeats([call, ...records]: CallHistory): CallHistory {
  const isFirst = (one: DayRecord): boolean =>
    one.type !== 'effect' ||
    one === records.find((other) => other.type === 'effect' && other.step === one.step)
  return [call, ...records.filter(isFirst)]
}
