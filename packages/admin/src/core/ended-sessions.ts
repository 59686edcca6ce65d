import type { TableSizes } from '@nodosum/kernel/internal'
import { isObject } from './peer-protocol.ts'

/** Each scope has its own table, so that readers cannot sign operators out by filling it. */
const scopes = ['read', 'jobs', 'operate', 'payloads'] as const
const sessionsMax = 256

/** How long a browser stays signed in. */
export const signedInMs: number = 12 * 3_600_000

/** A session's 12 hours plus a day of clock skew. No node has issued a session that expires later. */
const horizonMs = 36 * 3_600_000

/** A sign-in with one token, identified by that token's first scope and its expiry. Neither is secret. */
export interface DashboardSession {
  readonly scope: (typeof scopes)[number]
  readonly untilMs: number
}

/**
 * The sessions that were signed out and have not expired. A full table keeps the newest ones, and all older
 * sessions count as ended, so that an overflow never revives one. So does a session that began before the table,
 * because its sign-out may have been forgotten. A peer's table extends this one back to its own beginning.
 */
export class EndedSessions {
  /** The expiries by scope, latest first. */
  readonly #expiries: Record<DashboardSession['scope'], readonly number[]> = {
    read: [],
    jobs: [],
    operate: [],
    payloads: [],
  }

  /** Sign-outs are known for the sessions that began at this time or later. */
  #completeFromMs: number

  constructor(wallMs: number) {
    this.#completeFromMs = wallMs
  }

  /** What a peer needs for `merge`. */
  get table(): object {
    return { ...this.#expiries, completeFromMs: this.#completeFromMs }
  }

  /** Whether the session began before this table. */
  isUnknown({ untilMs }: DashboardSession): boolean {
    return untilMs - signedInMs < this.#completeFromMs
  }

  has(session: DashboardSession): boolean {
    const ended = this.#expiries[session.scope]
    const isDisplaced = session.untilMs < (ended[sessionsMax - 1] ?? 0)
    return this.isUnknown(session) || isDisplaced || ended.includes(session.untilMs)
  }

  /** Returns the first expiry from `untilMs` on that a new session can have. */
  freeExpiry({ scope, untilMs }: DashboardSession): number {
    const oldestMs = this.#expiries[scope][sessionsMax - 1] ?? 0
    let freeMs = Math.max(untilMs, oldestMs, this.#completeFromMs + signedInMs)
    while (this.has({ scope, untilMs: freeMs })) freeMs += 1
    return freeMs
  }

  /** Adds a peer's `table`, ignoring what is malformed. */
  merge(table: unknown, wallMs: number): void {
    this.add(table, wallMs)
    if (!isObject(table) || !Array.isArray(table.read)) return
    const { completeFromMs } = table
    if (typeof completeFromMs === 'number' && Number.isSafeInteger(completeFromMs))
      this.#completeFromMs = Math.min(this.#completeFromMs, completeFromMs)
  }

  /** Adds expiries by scope, and drops the expired sessions. */
  add(expiries: unknown, wallMs: number): void {
    const isCurrent = (ms: unknown): ms is number =>
      typeof ms === 'number' && Number.isInteger(ms) && ms > wallMs && ms <= wallMs + horizonMs
    for (const scope of scopes) {
      const given = isObject(expiries) ? expiries[scope] : null
      const added: unknown[] = Array.isArray(given) ? given.slice(0, sessionsMax) : []
      const all = new Set([...this.#expiries[scope], ...added].filter(isCurrent))
      this.#expiries[scope] = [...all].sort((a, b) => b - a).slice(0, sessionsMax)
    }
  }

  countTables(tables: TableSizes): void {
    for (const scope of scopes) {
      tables.add('ended_dashboard_sessions', {
        size: this.#expiries[scope].length,
        max: sessionsMax,
      })
    }
  }
}
