import { expect, it } from 'vitest'
import { SubscriberLists } from '../../src/stats/subscriber-lists.ts'

const minuteMs = 60_000

/** Jobs as `digest@minute`, seen at minute `now` by a worker with the list `new` that started at minute 0. */
it.each([
  ['a list that is used for 15 minutes', 'old@1 old@8 old@16', 16, true],
  ['a nightly script', 'old@1 old@1441', 1_441, true],
  ['an hourly script beside current emitters', 'old@1 new@2 old@61 new@62 old@121', 121, true],
  ['a deploy', 'old@1 new@2 old@14 new@15 new@30', 30, false],
  ['a deploy and its rollback', 'old@1 new@2 old@3 new@50 old@51 old@55', 55, false],
  ['a backlog from before its start', 'old@-60 old@-1 old@1', 1, false],
  ['the retries of one job', 'old@1 old@1 old@1', 40, false],
  ['a list that has not been used for an hour', 'old@1 old@20', 81, false],
])('%s (%s, at %d) is reported: %s', (_, jobs, now, isReported) => {
  let nowMs = 0
  const lists = new SubscriberLists('new', { nowMs: () => nowMs, wallMs: () => nowMs })
  nowMs = now * minuteMs
  for (const [digest = '', minute] of jobs.split(' ').map((one) => one.split('@')))
    lists.sawJob(digest, 'database-client', Number(minute) * minuteMs)
  expect(lists.health(true)[0]?.status).toBe(isReported ? 'degraded' : 'ok')
})
