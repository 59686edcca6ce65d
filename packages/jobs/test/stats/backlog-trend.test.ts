import { noJobs } from '@nodosum/kernel/internal'
import { expect, it } from 'vitest'
import { BacklogTrend } from '../../src/stats/backlog-trend.ts'

it.each<[string, boolean, number, (second: number) => number]>([
  ['shrinks, on a node that has just started', true, 0, (s) => 5_000 - s],
  ['pauses for a deploy', true, 0, (s) => 5_000 - Math.min(s, 400) - Math.max(0, s - 490)],
  ['has jobs of four minutes', true, 300, (s) => 50 - Math.floor(s / 240)],
  ['was enqueued over two minutes', true, 300, (s) => 50 * Math.min(s, 120) - s],
  ['never moves', false, 60, () => 5_000],
  ['stalls', false, 530, (s) => 5_000 - Math.min(s, 400)],
  ['grows', false, 60, (s) => 5_000 + s],
  ['fluctuates', false, 120, (s) => 5_000 + Math.round(20 * Math.sin(s / 7))],
  ['would take months', false, 60, (s) => 1_000_000 - Math.floor(s / 10)],
])('a backlog that %s counts as shrinking: %s', (_, isShrinking, fromSecond, sizeAt) => {
  const trend = new BacklogTrend()
  const verdicts = new Set<boolean>()
  for (let second = 0; second < 2_000; second++) {
    trend.counted(second * 1_000, { ...noJobs('mail'), waiting: sizeAt(second) })
    if (second >= fromSecond) verdicts.add(trend.isShrinking)
  }
  expect([...verdicts]).toEqual([isShrinking])
})
