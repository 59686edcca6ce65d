/** `npm run chaos -- rolling-restart` does the same with five processes. */
import { describe, expect, it } from 'vitest'
import { checkRestart, runRollingRestart } from '../src/rolling-restart.ts'

describe('a rolling restart under load', () => {
  it('fails no request after one retry, and the journals reconcile', async () => {
    const run = { processes: 3, ordersPerSecond: 15, rounds: 1 }
    const { problems, summary } = await runRollingRestart(run, () => undefined)
    expect(problems, summary).toEqual([])
  })
})

describe('the restart checks', () => {
  const restarts = { restarts: 1, ordersMin: 1 }
  const order = { event: 'order', orderId: 'a' }
  const again = { event: 'asks again', orderId: 'a', reason: 'timeout' }
  const answer = { event: 'answer', orderId: 'a', outcome: 'confirmed' }

  it('allows one retry', () => {
    expect(checkRestart([order, again, answer], restarts).problems).toEqual([])
  })

  it('detect a second retry, an unanswered order, an abandoned order and an empty journal', () => {
    const wrong = [
      [[order, again, again, answer], 'a was attempted 3 times'],
      [[order], '1 orders have no answer: a'],
      [[order, answer, { event: 'gave up', orderId: 'a', reason: 'x' }], 'a was abandoned: x'],
      [[], '0 orders are too few'],
    ] as const
    for (const [journal, words] of wrong) {
      expect(checkRestart(journal, restarts).problems.join()).toContain(words)
    }
  })
})
