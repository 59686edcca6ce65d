// @module-tag ci
import { expect, it } from 'vitest'
import { Judge } from '../../src/ordinary-day/judge.ts'
import { called, type Entry, effect, id, judge, killed, made, step, ticks } from './entries.ts'

const lock = (type: 'locked' | 'unlocked', token: number): Entry => ({ type, name: 'x', token })
const counted: Entry = { type: 'counted', key: 'x', count: 1 }
const leaves: Entry = { type: 'terminating', by: 'b', atMs: 6_000 }
const rejected: Entry = { type: 'rejected', id, code: 'X', text: '' }
const outage: Entry[] = [
  { type: 'stopping', atMs: 7_000 },
  { type: 'stopped', atMs: 8_000 },
  { type: 'restarting', atMs: 34_000 },
  { type: 'restarted', atMs: 35_000 },
]

it.each<[string, Entry[]]>([
  [
    'request (outside) failed with X',
    [called('request'), effect, { type: 'rejected', id, code: 'X', text: '' }],
  ],
  ['request (outside) never ended', [called('request'), effect]],
  ['request (outside) got a wrong reply', [...made('request', 'other'), effect]],
  ['request (outside) took effect twice', [...made('request'), effect, { ...effect, by: 'b' }]],
  ['idempotent request (outside) was lost, never started', made('idempotent request')],
  [
    'message (outside) was lost, undelivered with X',
    [...made('message'), { type: 'undelivered', id, code: 'X' }],
  ],
  [
    'message (outside) was lost, aborted with X',
    [...made('message'), { type: 'aborted', id, code: 'X' }],
  ],
  ['stream (outside) got a wrong reply', [...made('stream', [0, 1, 2]), effect]],
  ['broadcast (outside) was lost, never started', [...made('broadcast'), effect]],
  ['publish (outside) took effect twice', [...made('publish'), effect, effect]],
  [
    'publish (outside) was lost, never finished',
    [...made('publish'), effect, { type: 'started', id, by: 'b' }, leaves],
  ],
  ['job (outside) was lost, never started', made('job')],
  [
    'job with steps (outside) was lost, never started',
    [...made('job with steps'), step('reserve'), step('ship')],
  ],
  [
    'job with steps (outside) took effect twice',
    [...made('job with steps'), step('ship'), step('ship')],
  ],
  [
    'job with a replacement (outside) did not let the earlier job finish',
    [
      ...made('job with a replacement', 'added'),
      ...['draft reserve', 'reserve', 'charge', 'ship'].map(step),
    ],
  ],
  [
    'job with a replacement (outside) ran the replaced job',
    [
      ...made('job with a replacement', 'replaced'),
      ...['draft reserve', 'reserve', 'charge', 'ship'].map(step),
    ],
  ],
  [
    'a call is unknown, or went on for minutes',
    [
      ...made('job'),
      effect,
      { type: 'tick', policy: 'all', plannedMs: 6_000, atMs: 600_000 },
      effect,
    ],
  ],
  ['idempotent request (outside) failed with X', [called('idempotent request'), killed, rejected]],
  ['stream (outside) never ended', [called('stream'), killed]],
  ['message (outside) took effect twice', [...made('message'), effect, killed, effect]],
  ['keyed state lost an update', [counted, counted]],
  ['a lock had two holders', [lock('locked', 1), lock('locked', 2)]],
  ['a fencing token did not grow', [lock('locked', 1), lock('unlocked', 1), lock('locked', 1)]],
  ['a subscriber got a gap', [{ type: 'gap', text: '' }]],
  ['a drain was not complete', [{ type: 'drained', complete: false, text: '' }]],
  ['a replica exited without a drain', [{ type: 'exited' }]],
  ['a process failed', [{ type: 'crashed', text: '' }]],
  ['a tick (all) ran twice or out of order', ticks('all', 6, 6)],
  ['a tick (all) was lost', [...outage, ...ticks('all', 6, 12)]],
  ['a tick (skip) was lost', ticks('skip', 6, 12)],
  ['a tick (latest) was lost', [...outage, ...ticks('latest', 48)]],
  ['a tick (skip) ran against its policy', [...outage, ...ticks('skip', 6, 24)]],
  ['a tick (latest) ran against its policy', [...outage, ...ticks('latest', 12)]],
])('the judge notices: %s', (kind, entries) => {
  expect(judge(entries)).toMatchObject([{ kind, count: 1 }])
})

it.each<[string, Entry[]]>([
  [
    'an idempotent request that meets two kills',
    [called('idempotent request'), killed, { ...killed, by: 'c' }, rejected],
  ],
  ['a request that fails after a kill', [called('request'), killed, rejected]],
  ['an open call of a killed replica', [{ ...called('idempotent request'), by: 'b' }, killed]],
  ['a repeated idempotent request', [...made('idempotent request'), effect, effect]],
  ['a broadcast that skips a replica which is leaving', [...made('broadcast'), effect, leaves]],
  ['ticks that their policy drops', [...outage, ...ticks('skip', 6, 27), ...ticks('latest', 24)]],
])('the judge accepts %s', (_, entries) => {
  expect(judge(entries)).toEqual([])
})

it('the judge notices a schedule that stops, and a day without work', () => {
  expect(judge(ticks('skip', 6), 12_000)).toMatchObject([{ kind: 'a schedule (all) stopped' }])
  expect(new Judge().verdict(0)).toMatchObject([{ kind: 'the app did nothing' }])
})

it('a finding shows the call among the events around it', () => {
  expect(judge([...made('message'), leaves])[0]?.example).toMatch(
    /> +5000 a call id=a\/1 .* to=b\n.*\n +6000 b terminating/,
  )
})
