// @module-tag ci
// @module-tag alone
/** Runs alone, because a message must reach a draining node within the default `drainNoticeMs`. */
import { expect, it } from 'vitest'
import { deliveryFaults } from '../../src/delivery/delivery-faults.ts'
import { runDelivery } from '../../src/delivery/run-delivery.ts'

it('three processes that drain and restart in turn lose no message and duplicate none', async () => {
  const { problems, counts } = await runDelivery({
    fault: deliveryFaults.drain,
    nodes: 3,
    messages: 5_000,
    strikes: 1,
    secondsMax: 60,
    keep: false,
  })
  expect(problems).toEqual([])
  expect(counts.started).toBeGreaterThan(5_000)
})
