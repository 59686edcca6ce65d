import type { LockReport } from '@nodosum/admin/internal'
import { expect, it } from 'vitest'
import { backendSummary, locksLead } from '../../src/summaries/locks.ts'
import { recordLocks } from '../recorded-locks.ts'

const healthy = recordLocks(['shop-1', 'shop-2', 'shop-3'])
const empty = { locks: [], held: 0 }
const nodes = [{ node: 'shop-2', reason: 'failed' }]
const backend = { by: 'shop-1', store: 'PostgreSQL', voters: [], problem: 'timeout' }

it.each<[string, Partial<LockReport>]>([
  ['2 locks are held', {}],
  ['No lock is held', empty],
  ['Locks are not set up', { ...empty, backend: null }],
  ['Locks are unavailable', { ...empty, backend }],
  ['Locks may be unavailable', { backend: { ...backend, store: null } }],
  ['Locks are failing on 1 node', { ...empty, failing: nodes }],
  ['It is unknown whether locks are held', { ...empty, unknown: nodes }],
  ['At least 2 locks are held', { unknown: nodes }],
  [
    '1 singleton needs attention',
    { locks: healthy.locks.map((one) => ({ ...one, holder: null })) },
  ],
])('leads with "%s"', (title, changes) => {
  expect(locksLead({ ...healthy, ...changes }, '').title.replaceAll('\u00a0', ' ')).toBe(title)
})

it('does not call the lock file of the development profile a database', () => {
  const summary = (store: string): string => backendSummary({ ...backend, store, problem: null })
  expect(summary('/app/.nodosum/locks.db')).toMatch(
    /^The development profile keeps locks in a file/,
  )
  expect(summary('PostgreSQL')).toBe('The database is responding.')
})

it('does not count the singletons of a truncated list as all', () => {
  expect(locksLead({ ...healthy, isTruncated: true }, '').text).toMatch(/^This includes at least 1/)
  expect(locksLead(healthy, '').text).toMatch(/^This includes 1/)
})

it('does not call the planner of a schedule a singleton', () => {
  const locks = healthy.locks.map((lock) => ({
    ...lock,
    name: lock.name.replace('singleton/', 'singleton/nodosum.schedule/'),
  }))
  expect(locksLead({ ...healthy, locks }, '').text).toMatch(/^This includes 1\slock of schedules\./)
})
