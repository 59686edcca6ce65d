// @module-tag ci
import { expect, it } from 'vitest'
import { judge } from '../../src/job-faults/judge.ts'
import type { Fact, JobRecord, StoredJob, Task } from '../../src/job-faults/records.ts'

const at = (fact: Fact, by = 'w1'): JobRecord => ({ ...fact, by, atMs: 0 })
const accepted = (task: Task) => at({ event: 'accepted', method: 'page', task })
const started = (task: Task, by = 'w1', attempt = 1) => at({ event: 'started', task, attempt }, by)
const ended = ({ name }: Task, by = 'w1', outcome: 'done' | 'failed' | 'postponed' = 'done') =>
  at({ event: 'ended', name, outcome }, by)
const killed = at({ event: 'killed' })
const crashed = at({ event: 'database crashed' })
const row = ({ name }: Task, more: Partial<StoredJob> = {}): StoredJob => ({
  name,
  wasInsertedAsClaimed: false,
  holder: 'w1',
  state: 'gone',
  attempts: null,
  ...more,
})

const a = { name: '<a>', group: 't', limit: 1 }
const b = { ...a, name: '<b>' }
const [first, second] = [a, b].map(({ name }) => ({ name, orderingKey: 'k' })) as [Task, Task]
const payment = { name: '<payment-1>' }
const asleep = [started(payment), ended(payment, 'w1', 'postponed')]
const woken = at({ event: 'woken', name: payment.name, answer: false, inTransaction: true })
const deadAtOnce = row(a, { state: 'dead', attempts: 1 })

type Case = readonly [what: string, records: JobRecord[], jobs: StoredJob[]]

it.for<readonly [string, ...Case]>([
  ['above the limit', 'two workers share one slot', [started(a), started(b, 'w2')], []],
  ['above the limit', 'a crash frees no slot', [started(a), crashed, started(b, 'w2')], []],
  ['out of order', 'a key is overtaken', [accepted(first), accepted(second), started(second)], []],
  ['wasted attempts', 'blocking counts', [killed, accepted(a), started(a, 'w2', 2)], []],
  ['stalled', 'a job stays blocked', [accepted(a)], [row(a, { state: 'queued' })]],
  [
    'asleep after its webhook',
    'a wake-up is lost',
    [woken, ...asleep],
    [row(payment, { state: 'queued' })],
  ],
  ['not stored', 'an accepted job has no row', [accepted(a)], []],
  ['lost', 'a job whose enqueue has failed vanishes', [], [row(a)]],
  ['dead-lettered', 'a crash of the database uses the only attempt', [crashed], [deadAtOnce]],
  ['dead-lettered', 'another process was killed', [{ ...killed, by: 'w2' }], [deadAtOnce]],
])('reports "%s" if %s', ([kind, , records, jobs]) => {
  expect(judge(records, jobs).map((problem) => problem.split(':')[0])).toContain(kind)
})

it.for<Case>([
  [
    'jobs that take turns',
    [started(a), ended(a), started(b, 'w2'), ended(b, 'w2')],
    [row(a), row(b)],
  ],
  [
    'a repeat after a kill',
    [accepted(a), started(a), killed, started(a, 'w2', 2), ended(a, 'w2')],
    [row(a)],
  ],
  ['a retry', [started(a), ended(a, 'w1', 'failed'), started(a, 'w1', 2), ended(a)], [row(a)]],
  ['a dead letter of a killed holder', [killed], [deadAtOnce]],
  ['a job that sleeps without a webhook', asleep, [row(payment, { state: 'queued' })]],
])('accepts %s', ([, records, jobs]) => {
  expect(judge(records, jobs)).toEqual([])
})
