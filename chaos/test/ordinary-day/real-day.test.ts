// @module-tag ci
import { seededRandom } from '@nodosum/kernel'
import type { NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import {
  requireAbilities,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import type { Day } from '../../src/ordinary-day/operator.ts'
import { type Backlog, planEventsFor, planKills, planRounds } from '../../src/ordinary-day/plan.ts'
import { runRealDay } from '../../src/ordinary-day/real-day.ts'
import { callKinds } from '../../src/ordinary-day/records.ts'
import { problemsOf } from './day-problems.ts'

async function expectNoLoss(
  day: Day,
  milestone = 'restarted',
  options: Partial<NodeOptions> = {},
): Promise<void> {
  requirePrograms('pg_ctlcluster')
  requireAbilities('signals')
  const result = await runRealDay(day, options)
  const needed = [...callKinds, 'tick', 'drained', 'new method', milestone]
  expect(problemsOf(result, options.hubs ? [...needed, 'behind a hub'] : needed)).toEqual([])
}

it('real processes lose nothing in a deploy with backlogs, a pause, a script and a full stop', {
  timeout: 300_000,
}, async () => {
  const backlog: Backlog = { kind: 'message', isNamed: true, isOutgoing: false, workMs: 2_500 }
  await expectNoLoss({
    replicas: 2,
    events: [
      {
        kind: 'deploy',
        afterMs: 1_000,
        starts: 'before',
        backlogs: [backlog, { ...backlog, isOutgoing: true }],
      },
      {
        kind: 'script',
        afterMs: 0,
        stallMs: 1_000,
        backlog,
        meanwhile: [{ kind: 'pause', afterMs: 0, which: 0, ms: 3_000 }],
      },
      {
        kind: 'full stop',
        afterMs: 1_000,
        downMs: 2_000,
        backlog: { ...backlog, kind: 'job with steps', workMs: 1_000 },
      },
    ],
  })
})

it(
  'single kills of real processes fail no idempotent request',
  { tags: ['release'], timeout: 300_000 },
  () => expectNoLoss({ replicas: 3, events: planKills(seededRandom(1)).next().value }, 'killed'),
)

describe('with hubs', { tags: ['release'], timeout: 600_000 }, () => {
  // Three of the five replicas are behind the hubs, and stay there however many calls they make.
  const replicas = 5
  const options = { hubs: true, layers: { topology: { directMessagesPerSecond: 1_000_000 } } }

  it('real processes lose nothing in one event of each kind', () => {
    const events = planRounds(seededRandom(1), replicas).next().value
    return expectNoLoss({ replicas, events }, 'restarted', options)
  })

  it('single kills fail no idempotent request', () =>
    expectNoLoss({ replicas, events: planKills(seededRandom(1)).next().value }, 'killed', options))
})

it('real processes lose nothing in a long day', {
  tags: ['release'],
  timeout: 2_400_000,
}, async () => {
  const seconds = sized({ short: 300, long: 1_800 })
  await expectNoLoss({ replicas: 3, events: planEventsFor(seconds, seededRandom(1), 3) })
})
