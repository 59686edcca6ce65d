// @module-tag ci
/** The rules that the presets need. `judge.test.ts` has those of a day without faults. */
import { expect, it } from 'vitest'
import { Judge } from '../../src/ordinary-day/judge.ts'
import { everyday, type Profile } from '../../src/ordinary-day/profile.ts'
import { diskNodeIds, type LedgerRow, steps } from '../../src/ordinary-day/records.ts'
import { called, type Entry, effect, id, judge, killed, made, step, ticks } from './entries.ts'

const outage: Entry[] = [
  { type: 'database failing' },
  { type: 'database down' },
  { type: 'database back', atMs: 40_000 },
]
const frozen: Entry = { type: 'frozen', by: 'b' }
const enqueued: Entry = { type: 'enqueued', id }
const failed = (code: string, isPermanent?: boolean): Entry => ({
  type: 'rejected',
  id,
  code,
  text: '',
  isPermanent,
})
const aborted = failed('ERR_NODOSUM_TX_ABORTED', false)
const started = (redelivered: boolean): Entry => ({ type: 'started', id, redelivered })
const repeatOfStep: Entry[] = [
  ...made('job with steps'),
  ...steps.map(step),
  { type: 'stored', id, step: 'ship' },
  { type: 'started', id, step: 'ship', by: 'b' },
]
const results = steps.map((name) => `${id} ${name}`)
const holding = (token: number, sinceMs: number, seenMs: number, name = 'x'): Entry => ({
  type: 'holding',
  name,
  token,
  sinceMs,
  seenMs,
})
const rows = (what: LedgerRow['what'], ...values: unknown[]): Entry[] =>
  values.map((value) => ({ type: 'row', what, value: String(value) }))
const read = (version: number, startMs: number): Entry => ({
  type: 'register',
  seen: { startMs, endMs: startMs + 1, wrote: null, outcome: 'done', version },
})
const written: Entry = {
  type: 'register',
  seen: { startMs: 0, endMs: 1, wrote: id, outcome: 'done', version: 1, changedTo: 1 },
}

it.each<[string, Entry[]]>([
  ['job (outside) was lost, never started', [...made('job'), killed]],
  ['job (outside) was lost, never finished', [...made('job'), started(false), ...outage]],
  [
    'job with steps (outside) was lost, never started',
    [...made('job with steps'), step('ship'), killed, step('ship')],
  ],
  [
    'job (outside) was repeated without being marked as redelivered',
    [...made('job'), started(false), killed, started(false), effect],
  ],
  ['job with steps (outside) repeated a stored step', [...repeatOfStep, ...outage]],
  [
    'job with a result (outside) got a wrong reply',
    [...made('job with a result', results.slice(1)), ...steps.map(step), ...outage],
  ],
  [
    'job with a result (outside) failed with X',
    [called('job with a result'), enqueued, ...outage, failed('X', false)],
  ],
  ['job (outside) failed with temporary', [called('job'), killed, failed('temporary', false)]],
  ['job (outside) failed with permanent', [called('job'), ...outage, failed('permanent', true)]],
  ['lock (outside) failed with TypeError', [called('lock'), ...outage, failed('TypeError')]],
  ['request (outside) failed with X', [called('request'), ...outage, failed('X', false)]],
  ['message (outside) was lost, never started', [...made('message'), ...outage]],
  [
    'idempotent request (outside) failed with X',
    [called('idempotent request'), frozen, failed('X', false)],
  ],
  ['job (outside) never ended', [{ ...called('job'), by: 'b' }, frozen]],
  [
    'atomic broadcast (outside) was handled by only some nodes',
    [{ ...called('atomic broadcast'), by: 'b' }, killed, step('n0'), step('n0')],
  ],
  ['atomic broadcast (outside) was lost, never started', [...made('atomic broadcast'), killed]],
  [
    'atomic broadcast (outside) was aborted and handled',
    [called('atomic broadcast'), killed, aborted, ...diskNodeIds.map(step)],
  ],
  [
    'atomic broadcast (outside) failed with X',
    [called('atomic broadcast'), killed, failed('X', false)],
  ],
  ['a lock had two holders', [holding(1, 0, 0), frozen, holding(2, 5, 5), holding(1, 0, 10)]],
  ['a fencing token did not grow', [holding(2, 0, 1), killed, holding(2, 5, 5)]],
  [
    'a lock was held without a database',
    [{ type: 'database down' }, { ...holding(1, 0, 0), atMs: 15_001 }],
  ],
  ['a former holder of a lock wrote', rows('token', 2, 1)],
  ['the write of a tick was repeated or skipped', rows('tick', 1_000, 1_000, 2_000)],
  ['the write of a tick was repeated or skipped', rows('tick', 1_000, 3_000)],
  ['a tick (all) was lost', [...outage, killed, ...ticks('all', 6, 12)]],
  ['a register is not linearizable', [written, read(2, 2), read(1, 4)]],
  ['a register was never set', [read(0, 0)]],
  ['work was left in a store', [{ type: 'left', count: 2 }]],
  ['a committed order is missing', [...made('order'), effect]],
  ['an order was not paid', rows('order', id)],
  ['an order was paid twice', [...rows('order', id), ...rows('payment', id, id)]],
  ['a payment has no order', rows('payment', id)],
  ['a node took too long to start', [{ type: 'joined', tookMs: everyday.joinMsMax + 1 }]],
])('the judge notices: %s', (kind, entries) => {
  expect(judge(entries)).toMatchObject([{ kind, count: 1 }])
})

it.each<[string, Entry[]]>([
  [
    'a repeated job that is marked as redelivered',
    [...made('job'), started(false), effect, killed, started(true), effect],
  ],
  [
    'a step that repeats in an outage',
    [...made('job with a result', results), step('reserve'), ...outage, ...steps.map(step)],
  ],
  ['a stored step that a frozen worker starts', [...repeatOfStep, frozen]],
  ['an enqueue that fails in an outage', [called('job'), ...outage, failed('X', false)]],
  ['an error of pg in the transaction of an order', [called('order'), ...outage, failed('57P01')]],
  [
    'a lease that a frozen holder loses',
    [called('fenced write'), frozen, failed('ERR_NODOSUM_LOCK_LOST', true)],
  ],
  ['an atomic broadcast that nobody handles', [called('atomic broadcast'), killed, aborted]],
  ['a late sample of a former holder', [holding(2, 5, 5), holding(1, 0, 4), holding(2, 5, 9)]],
  ['a tick that repeats in an outage', [...outage, ...ticks('all', 6, 6, 9)]],
])('the judge accepts %s', (_, entries) => {
  expect(judge(entries)).toEqual([])
})

const profile: Profile = { ...everyday, kinds: ['order'], hasSingleton: true, resumeMsMax: 1_000 }
const view = (by: string, ...alive: string[]): Entry => ({ type: 'view', by, nodeId: by, alive })
const order = (by: string, atMs = 200): Entry[] =>
  [...made('order'), effect].map((one) => ({ ...one, id: by, by, atMs }))
/** The records that show each part of a recovery. */
const resumed: Readonly<Record<string, Entry[]>> = {
  'order on a, job handler on a': order('a'),
  'order on b, job handler on b': order('b'),
  membership: [view('b', 'a', 'b')],
  singleton: [holding(1, 0, 0, 'leader')],
  schedule: [{ type: 'tick', policy: 'all', plannedMs: 150 }],
  'ledger schedule': [{ type: 'booked', plannedMs: 150 }],
}

function recover(entries: readonly Entry[]): Judge {
  const judge = new Judge(profile)
  const before: Entry[] = [
    { type: 'serving' },
    { type: 'serving', by: 'b' },
    view('a', 'a', 'b'),
    view('b', 'b'),
    { type: 'repaired', text: 'outage' },
  ]
  for (const entry of before) judge.add({ by: 'a', atMs: 100, ...entry })
  // Work from before the end of the fault does not count.
  const old: Entry[] = [
    ...order('b', 90).map((one) => ({ ...one, id: 'old' })),
    { type: 'tick', policy: 'all', plannedMs: 90 },
    { type: 'booked', plannedMs: 90 },
  ]
  const paid = [...rows('order', 'a', 'b', 'old'), ...rows('payment', 'a', 'b', 'old')]
  for (const entry of [...old, ...entries, ...paid]) judge.add({ by: 'a', atMs: 200, ...entry })
  return judge
}

const except = (part: string): Entry[] =>
  Object.entries(resumed).flatMap(([name, entries]) => (name === part ? [] : entries))

it.each(Object.keys(resumed))('the judge notices what does not resume: %s', (part) => {
  const judge = recover(except(part))
  expect(judge.isRecovered).toBe(false)
  expect(judge.verdict(300)).toMatchObject([
    { kind: 'work did not resume', example: expect.stringMatching(`^${part}\n`) },
  ])
})

it('the judge times a recovery by its last replica, and notices a slow one', () => {
  const others = except('order on b, job handler on b')
  const quick = recover([...others, ...order('b', 1_100)])
  expect(quick.verdict(2_000)).toEqual([])
  expect(quick.recoveries).toMatchObject([{ resumedMs: { order: 1_000, singleton: 100 } }])
  expect(recover([...others, ...order('b', 1_101)]).verdict(2_000)).toMatchObject([
    { kind: 'work resumed too late' },
  ])
})
