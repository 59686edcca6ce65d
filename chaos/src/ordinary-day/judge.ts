import type { CallHistory, Lifetime } from './call-rules.ts'
import { DataRules } from './data-rules.ts'
import { Disruptions } from './disruptions.ts'
import { LockRules } from './lock-rules.ts'
import { everyday, type Profile } from './profile.ts'
import type { DayRecord, Report } from './records.ts'
import { type Recovery, RecoveryRules } from './recovery-rules.ts'
import { TickRules } from './tick-rules.ts'

/** All faults of one kind. */
export interface Finding {
  readonly kind: string
  count: number
  /** The time of the first one since the start of the day. */
  readonly atMs: number
  /** The records of the first one, among the events around it. */
  readonly example: string
}

/** A call is judged and forgotten at this age, which bounds the memory of a long day. */
const horizonMs = 180_000
const eventsMax = 1_000
const contextMs = 5_000
/** These would drown the events around a finding. */
const routineTypes: readonly DayRecord['type'][] = [
  'tick',
  'register',
  'row',
  'booked',
  'view',
  'behind a hub',
]

/** Judges a day by the records of its app, as they arrive. It excuses only what a disruption explains. */
export class Judge {
  /** How often each kind of call, origin and record has occurred. */
  readonly counts: Record<string, number> = {}
  readonly #findings = new Map<string, Finding>()
  readonly #calls = new Map<string, CallHistory>()
  readonly #replicas = new Map<string, Lifetime>()
  readonly #counters = new Map<string, Extract<DayRecord, { type: 'counted' }>>()
  readonly #events: DayRecord[] = []
  readonly #disruptions = new Disruptions()
  readonly #data = new DataRules()
  readonly #ticks: TickRules
  readonly #locks: LockRules
  readonly #recovery: RecoveryRules
  readonly #profile: Profile
  #startMs: number | null = null

  constructor(profile: Profile = everyday) {
    this.#profile = profile
    this.#ticks = new TickRules(this.#report, this.#disruptions, profile.policies)
    this.#locks = new LockRules(this.#report, this.#disruptions, profile.leaseMs)
    this.#recovery = new RecoveryRules(this.#report, profile)
  }

  get recoveries(): readonly Recovery[] {
    return this.#recovery.recoveries
  }

  /** Whether all work has resumed since the last fault. */
  get isRecovered(): boolean {
    return this.#recovery.isRecovered
  }

  /** For each order, the time from just before its commit to the first start of its handler. */
  get startDelaysMs(): readonly number[] {
    return this.#data.startDelaysMs
  }

  add(record: DayRecord): void {
    this.#startMs ??= record.atMs
    const history = 'id' in record ? this.#addToCall(record) : undefined
    for (const name of this.#namesOf(record, history))
      this.counts[name] = (this.counts[name] ?? 0) + 1
    this.#disruptions.add(record)
    this.#ticks.add(record)
    this.#data.add(record, history)
    this.#recovery.add(record, history)
    if (record.type === 'counted') this.#counted(record)
    else if ('token' in record) this.#locks.add(record)
    else if (!('id' in record) && !routineTypes.includes(record.type)) this.#happened(record)
    // Every day has one of these every few seconds.
    if (record.type === 'tick' || record.type === 'killed')
      this.#forgetBefore(record.atMs - horizonMs - this.#disruptions.longestOutageMs)
  }

  /** Whether nothing is outstanding that more time could bring. */
  isSettled(nowMs: number): boolean {
    const isOver = (history: CallHistory): boolean =>
      history.some(
        ({ type }) => type === 'rejected' || (type === 'aborted' && history[0].kind === 'message'),
      ) || this.#disruptions.faultOf(history, this.#replicas) === null
    return this.#ticks.overdue(nowMs).length === 0 && [...this.#calls.values()].every(isOver)
  }

  /** Ends the day. */
  verdict(nowMs: number): Finding[] {
    this.#forgetBefore(Number.POSITIVE_INFINITY)
    const end: DayRecord = { type: 'event', text: 'the day ends', by: 'operator', atMs: nowMs }
    for (const policy of this.#ticks.overdue(nowMs))
      this.#report(`a schedule (${policy}) stopped`, [end])
    this.#recovery.end()
    this.#data.check(this.#report)
    if (this.counts.effect === undefined) this.#report('the app did nothing', [end])
    return [...this.#findings.values()].sort((a, b) => a.atMs - b.atMs)
  }

  /** The names under which a record is counted. Presets and tests read the counts to see that a fault has met the work. */
  #namesOf(record: DayRecord, history: CallHistory | undefined): string[] {
    if (record.type === 'call') return [record.kind, record.origin]
    if (history?.[0].kind !== 'job with a result') return [record.type]
    const stored = history.find(({ type }) => type === 'stored')
    if (record === stored && history[0].origin === 'backlog') return ['stored', 'stored backlog']
    if (
      record.type === 'resolved' &&
      stored !== undefined &&
      this.#disruptions.hadOutageSince(stored.atMs)
    )
      return ['resolved', 'result across an outage']
    return [record.type]
  }

  #addToCall(record: Extract<DayRecord, { id: string }>): CallHistory | undefined {
    if (record.type === 'call') this.#calls.set(record.id, [record])
    const history = this.#calls.get(record.id)
    if (history === undefined) this.#report('a call is unknown, or went on for minutes', [record])
    else if (record.type !== 'call') history.push(record)
    return history
  }

  #counted(record: Extract<DayRecord, { type: 'counted' }>): void {
    const last = this.#counters.get(record.key)
    if (record.count !== (last?.count ?? 0) + 1)
      this.#reportUnlessKilled('keyed state lost an update', last ? [last, record] : [record])
    this.#counters.set(record.key, record)
  }

  #happened(record: DayRecord): void {
    if (this.#events.push(record) > eventsMax) this.#events.shift()
    const { type, by, atMs } = record
    if (type === 'crashed') this.#report('a process failed', [record])
    if (type === 'left' && record.count > 0) this.#report('work was left in a store', [record])
    if (type === 'joined' && record.tookMs > this.#profile.joinMsMax)
      this.#report('a node took too long to start', [record])
    if (type === 'repaired') {
      const serving = [...this.#replicas].filter(([, { terminatingMs }]) => terminatingMs > atMs)
      this.#recovery.begin(
        record,
        serving.map(([name]) => name),
      )
    }
    if (type === 'serving')
      this.#replicas.set(by, {
        servingMs: atMs,
        terminatingMs: Number.POSITIVE_INFINITY,
        hasDrained: false,
      })
    const replica = this.#replicas.get(by)
    if (replica === undefined) return
    if (type === 'terminating' || type === 'killed') replica.terminatingMs = atMs
    if (type === 'gap' && atMs < replica.terminatingMs)
      this.#reportUnlessKilled('a subscriber got a gap', [record])
    if (type === 'drained') replica.hasDrained = true
    if (type === 'drained' && !record.complete && !this.#droppedCopyForKilled(record, replica))
      this.#report('a drain was not complete', [record])
    if (type === 'exited' && !replica.hasDrained)
      this.#report('a replica exited without a drain', [record])
  }

  /** A drain that has finished its work still reports the copy of a broadcast that waited for a killed process. */
  #droppedCopyForKilled(
    { by, text }: Extract<DayRecord, { type: 'drained' }>,
    { terminatingMs }: Lifetime,
  ): boolean {
    if (!/"inFlightAtEnd":0,.*"stateLost":0}/.test(text)) return false
    const namesKilled = (one: DayRecord): boolean =>
      one.type === 'resolved' &&
      one.atMs >= terminatingMs &&
      [...this.#disruptions.killedMs.keys()].some((name) =>
        JSON.stringify(one.reply).includes(name),
      )
    return [...this.#calls.values()].some(
      (history) =>
        history[0].kind === 'broadcast' && history[0].by === by && history.some(namesKilled),
    )
  }

  #forgetBefore(limitMs: number): void {
    for (const [id, history] of this.#calls) {
      const [{ atMs, kind, origin }] = history
      if (atMs >= limitMs) break
      const fault = this.#disruptions.faultOf(history, this.#replicas)
      if (fault !== null) this.#report(`${kind} (${origin}) ${fault.what}`, history, fault.remark)
      this.#calls.delete(id)
    }
    for (const [name, { terminatingMs }] of this.#replicas)
      if (terminatingMs < limitMs) this.#replicas.delete(name)
  }

  /** A killed process takes its publications and its last records with it. */
  readonly #reportUnlessKilled: Report = (...fault) => {
    if (!this.#disruptions.hasLostProcess) this.#report(...fault)
  }

  readonly #report: Report = (kind, evidence, remark = '') => {
    const known = this.#findings.get(kind)
    if (known !== undefined) {
      known.count += 1
      return
    }
    const startMs = this.#startMs ?? 0
    const [firstMs, lastMs] = [evidence[0]?.atMs ?? startMs, evidence.at(-1)?.atMs ?? 0]
    const around = this.#events.filter(
      ({ atMs }) => atMs > firstMs - contextMs && atMs < lastMs + contextMs,
    )
    const lines = [...new Set([...evidence, ...around])]
      .sort((a, b) => a.atMs - b.atMs)
      .map(
        (record) => `    ${evidence.includes(record) ? '>' : ' '} ${formatRecord(record, startMs)}`,
      )
    const example = [remark, ...lines].join('\n')
    this.#findings.set(kind, { kind, count: 1, atMs: Math.round(firstMs - startMs), example })
  }
}

function formatRecord({ atMs, by, type, ...fields }: DayRecord, startMs: number): string {
  const words = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) =>
      name === 'text' ? value : `${name}=${name === 'plannedMs' ? Number(value) - startMs : value}`,
    )
  return [String(Math.round(atMs - startMs)).padStart(7), by, type, ...words].join(' ')
}

export function formatFinding({ kind, count, example }: Finding): string {
  return `${kind}: first of ${count}: ${example}`
}
