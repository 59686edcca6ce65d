import { expect, test } from 'vitest'
import type { LockQueue } from '../../src/locks/lock-queue.ts'
import { stuckLockProblems } from '../../src/locks/stuck-locks.ts'

const clock = { nowMs: () => 300_000, wallMs: () => 300_000 }

function problemsOf(names: readonly string[], more: object = {}) {
  const queue = {
    stalledSinceMs: 0,
    waiters: new Set([{}, {}]),
    lease: null,
    blockedBy: 'b',
    ...more,
  }
  return stuckLockProblems(new Map(names.map((name) => [name, queue as LockQueue])), 'a', clock)
}

test.each([
  ['two callers', {}, 1],
  ['a shorter wait', { stalledSinceMs: 1 }, 0],
  ['a standby beside a tryLock', { waiters: new Set([{}, { onBusy: () => undefined }]) }, 0],
  ["one caller on the holder's own node", { waiters: new Set([{}]), lease: {} }, 1],
  ['a failing store, which is a problem of its own', { blockedBy: null }, 0],
])('judges %s', (_name, queue, count) => {
  expect(problemsOf(['ledger'], queue)).toHaveLength(count)
})

test('reports many stuck locks as one problem', () => {
  expect(problemsOf(['a', 'b', 'c', 'd'])).toMatchObject([{ title: 'Several locks are stuck' }])
})

test('keeps a name that a shell would interpret out of the command', () => {
  expect(problemsOf(['a; b'])[0]?.remedy).toContain('"nodosum locks revoke NAME --yes"')
  expect(problemsOf(['room #3'])[0]?.remedy).toContain(`"nodosum locks revoke 'room #3' --yes"`)
})
