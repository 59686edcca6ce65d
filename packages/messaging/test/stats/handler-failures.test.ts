import { expect, test } from 'vitest'
import { HandlerFailures } from '../../src/stats/handler-failures.ts'

/** In a pattern, `x` is a call that throws, `.` one that succeeds, and a space is no call. */
test.each([
  ['most calls throw', 'xx.'.repeat(10), 1_000, true],
  ['one call a minute always throws', 'x'.repeat(10), 60_000, true],
  ['a minority throws for less than a minute', 'x..'.repeat(19), 1_000, false],
  ['a minority throws for longer', 'x..'.repeat(30), 1_000, true],
  ['a tenth throws', 'x.........'.repeat(700), 10, true],
  ['a third throws, in bursts', ('x'.repeat(30) + '.'.repeat(60)).repeat(8), 100, true],
  ['one in fifteen throws', 'x..............'.repeat(700), 10, false],
  ['a minority has stopped throwing', 'x..'.repeat(30) + '.'.repeat(45), 1_000, false],
  ['a short burst throws', 'x'.repeat(100), 10, false],
  ['calls succeed again', 'x'.repeat(50) + '.'.repeat(10), 1_000, false],
  ['calls have stopped', 'x'.repeat(100) + ' '.repeat(45), 1_000, false],
])('reports only lasting failures: %s', (_name, pattern, stepMs, isReported) => {
  let nowMs = 0
  const failures = new HandlerFailures({ nowMs: () => nowMs, wallMs: () => nowMs }, () => 0)
  for (const step of pattern) {
    nowMs += stepMs
    if (step !== ' ') failures.called('charge')
    if (step === 'x') failures.failed('charge')
  }
  expect(failures.problems('payments')).toHaveLength(Number(isReported))
})

test('reports the latest calls as free of errors only when they have finished', () => {
  let nowMs = 0
  let running = 3
  const failures = new HandlerFailures({ nowMs: () => nowMs, wallMs: () => nowMs }, () => running)
  for (const step of `${'x'.repeat(20)}...`) {
    nowMs += 1_000
    failures.called('charge')
    if (step === 'x') failures.failed('charge')
  }
  expect(failures.problems('payments')[0]?.detail).toMatch(/20 of its last 23 calls$/)
  running = 0
  expect(failures.problems('payments')[0]?.detail).toContain(
    'but not on the latest 3 (this warning clears within a minute)',
  )
})
