import {
  type CallFault,
  type CallHistory,
  despiteKills,
  faultOfCall,
  type Lifetime,
} from './call-rules.ts'
import type { DayRecord, Report } from './records.ts'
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

/** Judges a day by the records of its app, as they arrive. It excuses only what a kill explains. */
export class Judge {
  /** How often each kind of call, origin and record has occurred. */
  readonly counts: Record<string, number> = {}
  readonly #findings = new Map<string, Finding>()
  readonly #calls = new Map<string, CallHistory>()
  readonly #replicas = new Map<string, Lifetime>()
  readonly #counters = new Map<string, Extract<DayRecord, { type: 'counted' }>>()
  readonly #locks = new Map<string, Extract<DayRecord, { token: number }>>()
  readonly #events: DayRecord[] = []
  readonly #ticks = new TickRules((...fault) => this.#reportUnlessKilled(...fault))
  readonly #killed = new Map<string, number>()
  #startMs: number | null = null

  add(record: DayRecord): void {
    this.#startMs ??= record.atMs
    const name = record.type === 'call' ? record.kind : record.type
    this.counts[name] = (this.counts[name] ?? 0) + 1
    if (record.type === 'call') this.counts[record.origin] = (this.counts[record.origin] ?? 0) + 1
    this.#ticks.add(record)
    if (record.type === 'call') this.#calls.set(record.id, [record])
    else if ('id' in record) {
      const history = this.#calls.get(record.id)
      if (history === undefined) this.#report('a call is unknown, or went on for minutes', [record])
      else history.push(record)
    } else if (record.type === 'counted') this.#counted(record)
    else if ('token' in record) this.#lockChanged(record)
    else if (record.type === 'tick') this.#forgetBefore(record.atMs - horizonMs)
    else this.#happened(record)
  }

  /** Whether nothing is outstanding that more time could bring. */
  isSettled(nowMs: number): boolean {
    const isOver = (history: CallHistory): boolean =>
      history.some(
        ({ type }) => type === 'rejected' || (type === 'aborted' && history[0].kind === 'message'),
      ) || this.#faultOf(history) === null
    return this.#ticks.overdue(nowMs).length === 0 && [...this.#calls.values()].every(isOver)
  }

  /** Ends the day. */
  verdict(nowMs: number): Finding[] {
    this.#forgetBefore(Number.POSITIVE_INFINITY)
    const end: DayRecord = { type: 'event', text: 'the day ends', by: 'operator', atMs: nowMs }
    for (const policy of this.#ticks.overdue(nowMs))
      this.#report(`a schedule (${policy}) stopped`, [end])
    if (this.counts.effect === undefined) this.#report('the app did nothing', [end])
    return [...this.#findings.values()].sort((a, b) => a.atMs - b.atMs)
  }

  #faultOf(history: CallHistory): CallFault | null {
    const fault = faultOfCall(history, this.#replicas)
    if (this.#killed.size === 0) return fault
    return despiteKills(fault, history, this.#killed)
  }

  #counted(record: Extract<DayRecord, { type: 'counted' }>): void {
    const last = this.#counters.get(record.key)
    if (record.count !== (last?.count ?? 0) + 1)
      this.#reportUnlessKilled('keyed state lost an update', last ? [last, record] : [record])
    this.#counters.set(record.key, record)
  }

  #lockChanged(record: Extract<DayRecord, { token: number }>): void {
    const last = this.#locks.get(record.name)
    this.#locks.set(record.name, record)
    if (last === undefined || record.type === 'unlocked') return
    if (last.type === 'locked' && !this.#killed.has(last.by))
      this.#report('a lock had two holders', [last, record])
    else if (record.token <= last.token)
      this.#report('a fencing token did not grow', [last, record])
  }

  #happened(record: DayRecord): void {
    if (this.#events.push(record) > eventsMax) this.#events.shift()
    const { type, by, atMs } = record
    if (type === 'crashed') this.#report('a process failed', [record])
    if (type === 'killed') this.#killed.set(by, atMs)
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
      [...this.#killed.keys()].some((name) => JSON.stringify(one.reply).includes(name))
    return [...this.#calls.values()].some(
      (history) =>
        history[0].kind === 'broadcast' && history[0].by === by && history.some(namesKilled),
    )
  }

  #forgetBefore(limitMs: number): void {
    for (const [id, history] of this.#calls) {
      const [{ atMs, kind, origin }] = history
      if (atMs >= limitMs) break
      const fault = this.#faultOf(history)
      if (fault !== null) this.#report(`${kind} (${origin}) ${fault.what}`, history, fault.remark)
      this.#calls.delete(id)
    }
    for (const [name, { terminatingMs }] of this.#replicas)
      if (terminatingMs < limitMs) this.#replicas.delete(name)
  }

  /** A killed process takes its ticks, its publications and its last records with it. */
  readonly #reportUnlessKilled: Report = (...fault) => {
    if (this.#killed.size === 0) this.#report(...fault)
  }

  readonly #report: Report = (kind, evidence, remark = '') => {
    const known = this.#findings.get(kind)
    if (known !== undefined) {
      known.count += 1
      return
    }
    const startMs = this.#startMs ?? 0
    const [firstMs, lastMs] = [evidence[0]?.atMs ?? 0, evidence.at(-1)?.atMs ?? 0]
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
