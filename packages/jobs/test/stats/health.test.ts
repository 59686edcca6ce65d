import { noJobs } from '@nodosum/kernel/internal'
import { describe, expect, it, vi } from 'vitest'
import { memoryStore } from '../../../store/src/memory/memory-store.ts'
import { Outbox } from '../../src/engine/outbox.ts'
import { Pauses } from '../../src/engine/pauses.ts'
import { jobsHealth, judgeQueue } from '../../src/stats/health.ts'
import type { QueueProgress } from '../../src/stats/job-stats.ts'
import { defaults, job, outboxDependencies, threw } from '../fixtures.ts'
import { virtualTime } from '../virtual-time.ts'

const options = {
  ...defaults,
  backlogToleratedMs: 5_000,
  redeliveryMaxMs: 200,
  deliveriesMax: 100,
  deliveringMax: 1,
}

describe('judgeQueue', () => {
  it.each([
    [9, 60_000, 0, null],
    [100, 9_999, 0, null],
    [10, 10_000, 0, 'failing'],
    [0, 0, 5_000, null],
    [0, 0, 5_001, 'backlog'],
    [10, 10_000, 5_001, 'failing'],
  ])(
    'judges %i failures in %i ms and a wait of %i ms as %s',
    (failedInARow, failingMs, waitedMs, verdict) => {
      expect(judgeQueue({ failedInARow, failingMs, waitedMs } as QueueProgress, options)).toBe(
        verdict,
      )
    },
  )

  it.each([
    ['failing', 'are failing'],
    ['backlog', 'are waiting too long'],
  ])(
    'gives the job report and the health check the verdict %s until the jobs complete',
    async (verdict, title) => {
      const { scheduler, advance } = virtualTime(1_000)
      const stuck = Promise.withResolvers<void>()
      const deliver = vi.fn(() => (verdict === 'failing' ? Promise.reject(threw) : stuck.promise))
      const outbox = new Outbox({
        ...outboxDependencies(await memoryStore().open(), scheduler),
        options,
        deliver,
      })
      const judgedAfter = async (ms: number) => {
        await advance(ms)
        const isUnhealthy = JSON.stringify(outbox.jobHealth()).includes(`Jobs of mail ${title}`)
        return { verdicts: outbox.jobReport(undefined, false).verdicts, isUnhealthy }
      }
      for (const id of ['one', 'two']) await outbox.enqueue({ ...job, id })
      expect(await judgedAfter(4_000)).toEqual({ verdicts: [], isUnhealthy: false })
      expect(await judgedAfter(7_000)).toEqual({
        verdicts: [{ application: 'mail', verdict }],
        isUnhealthy: true,
      })
      deliver.mockResolvedValue()
      stuck.resolve()
      expect(await judgedAfter(2_000)).toEqual({ verdicts: [], isUnhealthy: false })
    },
  )
})

it.each([
  [10, 'orderingKey'],
  [9, 'Add workers'],
])('advises on a backlog of 10, of which %i wait for their key: %s', (orderingKey, remedy) => {
  const queue = {
    ...{ application: 'mail', waiting: 10, running: 1, waitedMs: 6_000 },
    holds: { group: 0, orderingKey, workers: [] },
  } as Partial<QueueProgress> as QueueProgress
  const context = { options, isShared: true, wallMs: 0, failedMethods: () => [] }
  const text = JSON.stringify(jobsHealth([queue], context, []))
  expect(new Set(text.match(/orderingKey|Add workers/g))).toEqual(new Set([remedy]))
})

describe('the text of the jobs check', () => {
  const context = { options, isShared: true, wallMs: 0, failedMethods: () => [] }
  const textOf = (queue: Partial<QueueProgress>): string =>
    JSON.stringify(jobsHealth([{ ...noJobs('mail'), ...queue } as QueueProgress], context, []))

  it.each([
    [{ waiting: 306, delayed: 41, running: 7, retrying: 17, dead: 33 }, '371 jobs are unfinished'],
    [{ retrying: 1 }, '1 job is unfinished'],
  ])('counts %o as "%s"', (counts, text) => {
    expect(textOf({ ...counts, failedInARow: 100, failingMs: 600_000 })).toContain(text)
  })

  it.each([
    [['mail send', 'mailer'], 'Jobs of mail/send are paused'],
    [['mail send', 'mail'], 'Jobs of mail are paused'],
  ])('names the pauses %j as "%s"', (names, text) => {
    const pauses = new Pauses()
    pauses.beginRead()(names)
    expect(textOf({ pausedQueues: pauses.queuesOf('mail') })).toContain(text)
  })

  it('does not count a schedule as an application', () => {
    const queues = ['mail', 'schedule.sweep'].map((name) => noJobs(name) as QueueProgress)
    expect(jobsHealth(queues, context, []).detail).toBe('1 application')
  })

  it('says how long a run of failures has lasted, which dates the problem', () => {
    expect(textOf({ failedInARow: 15, failingMs: 120_000 })).toMatch(/with no success for 2\s?m/)
  })
})
