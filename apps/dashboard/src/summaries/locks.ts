import type { LockReport } from '@nodosum/admin/internal'
import { capital, list, plural } from '../format/names.ts'

export type Lock = LockReport['locks'][number]

const scheduleLock = /^(?:singleton\/nodosum\.schedule|nodosum\.schedule\.run)\//

export function isSingleton({ name }: Lock): boolean {
  return name.startsWith('singleton/')
}

const prefixes = [
  { stored: 'singleton/nodosum.schedule/', shown: 'planner of schedule ' },
  { stored: 'nodosum.schedule.run/', shown: 'run of schedule ' },
]

/** Names a lock as its user knows it. */
export function lockTitle({ name }: Lock): string {
  const { stored = '', shown = '' } = prefixes.find((one) => name.startsWith(one.stored)) ?? {}
  return (shown + name.slice(stored.length)).replace(/^singleton\/(?=.)/, '')
}

/** Turns the start of a title into the start of its lock's name. */
export function storedName(title: string): string {
  const prefix = prefixes.find(({ shown }) => title.startsWith(shown.trimEnd()))
  return prefix === undefined ? title : prefix.stored + title.slice(prefix.shown.length)
}

/** A holder learns of a revocation only when it renews its lease, and reports the lock until then. */
export function withRevoked(report: LockReport, revoked: readonly Lock[]): LockReport {
  const problem = 'Revoked. It passes on when its holder releases it, or its lease expires.'
  const isRevoked = ({ name, holder }: Lock): boolean =>
    holder?.token != null &&
    revoked.some((one) => one.name === name && one.holder?.token === holder.token)
  return {
    ...report,
    locks: report.locks.map((one) => (isRevoked(one) ? { ...one, problem } : one)),
  }
}

/** Whether a lock that is not listed is certainly free. */
export function isComplete({ backend, unknown, failing, isTruncated }: LockReport): boolean {
  return !backend?.problem && unknown.length === 0 && failing.length === 0 && !isTruncated
}

/** The worst finding, with its cause or its remedy. */
export function locksLead(report: LockReport, search: string): { title: string; text: string } {
  const { backend, failing, unknown, locks, held, isTruncated } = report
  const atLeast = isTruncated ? 'at least ' : ''
  if (backend?.problem && backend.store === null && backend.voters.length === 0) {
    return { title: 'Locks may be unavailable', text: `${capital(backend.problem)}.` }
  }
  if (backend?.problem) {
    const cause = backend.store === null ? capital(backend.problem) : `${backend.store} is failing`
    const text = `${cause}. ${backend.by} cannot acquire or renew locks; its singletons and schedules stop.`
    return { title: 'Locks are unavailable', text }
  }
  if (failing.length > 0) {
    const text = `The last lock operation failed on ${nodesOf(failing)}.`
    return { title: `Locks are failing on ${plural(failing.length, 'node')}`, text }
  }
  const stopped = locks.filter((lock) => isSingleton(lock) && (lock.problem || !lock.holder))
  if (stopped.length > 0) {
    const title = capital(
      `${atLeast}${plural(stopped.length, 'singleton')} ${stopped.length === 1 ? 'needs' : 'need'} attention`,
    )
    return { title, text: `Failing, or without a known leader: ${list(stopped.map(lockTitle))}.` }
  }
  const noun = search === '' ? 'lock' : 'matching lock'
  const counted = `${plural(held, noun)} ${held === 1 ? 'is' : 'are'} held`
  if (unknown.length > 0) {
    const title = held === 0 ? 'It is unknown whether locks are held' : `At least ${counted}`
    return { title, text: `There is no full report from ${nodesOf(unknown)}.` }
  }
  if (backend === null) {
    const text = 'Locks, singletons and schedules need the voters option or a PostgreSQL store.'
    return { title: 'Locks are not set up', text }
  }
  const ofSchedules = locks.filter(({ name }) => scheduleLock.test(name))
  const leaders = locks.filter((lock) => isSingleton(lock) && !ofSchedules.includes(lock)).length
  const parts = [
    ...(leaders === 0 ? [] : [plural(leaders, 'singleton')]),
    ...(ofSchedules.length === 0 ? [] : [`${plural(ofSchedules.length, 'lock')} of schedules`]),
  ]
  const share = parts.length === 0 ? '' : `This includes ${atLeast}${list(parts)}. `
  return {
    title: held === 0 ? `No ${noun} is held` : counted,
    text: share + backendSummary(backend),
  }
}

/** Whether the locks are in the development profile's file, which the user does not know as a database. */
export function isLockFile(store: string | null): boolean {
  return store !== null && /[\\/]locks\.db$/.test(store)
}

export function backendSummary(backend: NonNullable<LockReport['backend']>): string {
  const { store, voters, problem } = backend
  if (isLockFile(store)) {
    return problem === null
      ? 'The development profile keeps locks in a file on this machine.'
      : 'Restore access to the file. Locks resume by themselves.'
  }
  if (store !== null) {
    return problem === null
      ? 'The database is responding.'
      : 'Restore access to the database. Locks resume by themselves.'
  }
  if (problem !== null) return 'Start the missing voters with their disks, or repair the network.'
  const absent = voters.filter(({ state }) => state !== 'voting')
  const spare = Math.ceil(voters.length / 2) - 1 - absent.length
  const margin =
    spare > 0 ? `Locks survive the loss of ${spare}.` : 'The next failure stops all locks.'
  return `${voters.length - absent.length} of ${plural(voters.length, 'voter')} can vote. ${margin}`
}

/** @param isTruncated whether there are more locks than these */
export function waitersSummary(locks: readonly Lock[], isTruncated = false): string {
  const contended = locks.filter(({ waiters }) => waiters > 0)
  const callers = contended.reduce((sum, { waiters }) => sum + waiters, 0)
  if (callers === 0) return 'No node reports a waiting caller.'
  const noun = isTruncated ? 'listed lock' : 'lock'
  return `${plural(callers, 'caller')} ${callers === 1 ? 'is' : 'are'} waiting for ${plural(contended.length, noun)}.`
}

/** Groups nodes by reason, so that an outage of 100 nodes takes one line. */
export function byReason(nodes: LockReport['unknown']): string[] {
  return [...new Set(nodes.map(({ reason }) => reason))].map(
    (reason) => `${nodesOf(nodes.filter((one) => one.reason === reason))}: ${reason}`,
  )
}

function nodesOf(nodes: LockReport['unknown']): string {
  return list(nodes.map(({ node }) => node))
}
