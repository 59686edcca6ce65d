/** Merges the nodes' lock activity into one list. Times are Unix milliseconds. */

import type { LockActivity } from '@nodosum/kernel/internal'

export interface NodeLockActivity {
  readonly locks: readonly LockActivity[]
  /** The node's recent failure to use the database, if any. */
  readonly problem: string | null
}

/** The part of a node's activity that fits into one response. */
export interface LockPage extends NodeLockActivity {
  readonly held: number
  readonly isTruncated: boolean
}

/** The result of a check. One that timed out has a problem, but neither a store nor voters. */
export interface LockBackend {
  /** Names the database. Null if the voters hold the locks. */
  readonly store: string | null
  readonly voters: readonly {
    readonly node: string
    readonly state: 'voting' | 'waiting' | 'unreachable'
  }[]
  /** The reason why no lock can be acquired or renewed, if any. */
  readonly problem: string | null
}

export interface LockRow {
  /** A singleton's lock is called `singleton/<name>`. */
  readonly name: string
  /** `token` and `sinceMs` are null if only a waiter has reported this holder. */
  readonly holder: {
    readonly node: string
    readonly token: number | null
    readonly sinceMs: number | null
  } | null
  /** The number of waiting callers on all nodes. */
  readonly waiters: number
  /** The nodes of those callers, longest wait first. */
  readonly waitingNodes: readonly string[]
  readonly waitingSinceMs: number | null
  readonly problem: string | null
}

/** The locks and singletons of the whole cluster. */
export interface LockReport {
  readonly atMs: number
  /** The voters or the database, as the node `by` reaches them. Null if no node could check them. */
  readonly backend: (LockBackend & { readonly by: string }) | null
  /** Failing ones first, then contended ones, then the longest held. */
  readonly locks: readonly LockRow[]
  /** The number of matching locks that the responding nodes hold, whether listed or not. */
  readonly held: number
  readonly isTruncated: boolean
  /** The nodes whose locks or waiters may be missing. */
  readonly unknown: readonly NodeReason[]
  /** The nodes that have recently failed to use the database. */
  readonly failing: readonly NodeReason[]
}

interface NodeReason {
  readonly node: string
  readonly reason: string
}

/** Bounds each node's response, and the merged list. */
export const locksMax = 200

/** The lock of a schedule's planner, or of one of its runs. */
const scheduleLock = /^(singleton\/nodosum\.schedule|nodosum\.schedule\.run)\//

export function countHeldLocks(locks: readonly LockActivity[]): {
  readonly locksHeld: number
  readonly scheduleLocksHeld: number
} {
  const held = locks.filter(({ lease }) => lease !== null)
  const ofSchedules = held.filter(({ name }) => scheduleLock.test(name))
  return { locksHeld: held.length, scheduleLocksHeld: ofSchedules.length }
}

/** Selects the most relevant of a node's locks whose names contain `search`. */
export function toLockPage({ locks, problem }: NodeLockActivity, search: string): LockPage {
  const matching = locks.filter(({ name }) => name.includes(search))
  return {
    locks: mostRelevant(matching, ({ lease }) => lease?.sinceMs),
    problem,
    held: matching.filter(({ lease }) => lease !== null).length,
    isTruncated: matching.length > locksMax,
  }
}

export function mergeLockPages(
  pages: readonly (LockPage & { readonly node: string })[],
): Pick<LockReport, 'locks' | 'held' | 'isTruncated' | 'failing'> {
  const all = pages.flatMap(({ node, locks }) => locks.map((lock) => ({ ...lock, node })))
  const rows = [...Map.groupBy(all, ({ name }) => name)].map(([name, parts]) => toRow(name, parts))
  return {
    locks: mostRelevant(rows, ({ holder }) => holder?.sinceMs),
    held: pages.reduce((sum, { held }) => sum + held, 0),
    isTruncated: rows.length > locksMax || pages.some(({ isTruncated }) => isTruncated),
    failing: pages.flatMap(({ node, problem: reason }) =>
      reason === null ? [] : { node, reason },
    ),
  }
}

function toRow(name: string, parts: readonly (LockActivity & { node: string })[]): LockRow {
  // Nodes respond at different moments, so two may report a lock that has just changed hands.
  const [holder] = parts
    .flatMap(({ node, lease }) => (lease === null ? [] : { node, ...lease }))
    .sort((one, other) => other.token - one.token)
  const waiting = parts
    .filter(({ waiters }) => waiters > 0)
    .sort((one, other) => (one.waitingSinceMs ?? 0) - (other.waitingSinceMs ?? 0))
  const [blocker] = waiting.flatMap(({ blockedBy }) => blockedBy ?? [])
  return {
    name,
    holder:
      holder ?? (blocker === undefined ? null : { node: blocker, token: null, sinceMs: null }),
    waiters: waiting.reduce((sum, { waiters }) => sum + waiters, 0),
    waitingNodes: waiting.map(({ node }) => node),
    waitingSinceMs: waiting[0]?.waitingSinceMs ?? null,
    problem: parts.find(({ problem }) => problem !== null)?.problem ?? null,
  }
}

type Ranked = Pick<LockRow, 'name' | 'waiters' | 'problem'>

function mostRelevant<Lock extends Ranked>(
  locks: readonly Lock[],
  heldSinceMs: (lock: Lock) => number | null | undefined,
): Lock[] {
  return locks
    .map((lock) => ({ lock, rank: rankOf(lock), sinceMs: heldSinceMs(lock) ?? 0 }))
    .sort((one, other) => one.rank - other.rank || one.sinceMs - other.sinceMs)
    .slice(0, locksMax)
    .map(({ lock }) => lock)
}

function rankOf({ name, waiters, problem }: Ranked): number {
  if (problem !== null) return 0
  if (name.startsWith('singleton/nodosum.')) return 4
  // A singleton's waiters are its standbys, not contention.
  if (name.startsWith('singleton/')) return 2
  return waiters > 0 ? 1 : 3
}
