// @module-tag ci
import { describe, expect, it } from 'vitest'
import { type DeliveryFaultName, deliveryFaults } from '../../src/delivery/delivery-faults.ts'
import { runDelivery } from '../../src/delivery/run-delivery.ts'

/** The other faults are inherently slow; `npm run chaos -- delivery` runs them all. */
const brief = [
  'drain',
  'kill',
  'partition',
  'reload',
  'rough',
  'throws',
] as const satisfies readonly DeliveryFaultName[]

describe('three processes that send to each other', () => {
  for (const fault of brief) {
    const tags = fault === 'kill' ? [] : ['release']
    it(`lose no message, duplicate none and report every outcome: ${fault}`, { tags }, async () => {
      const { problems, counts } = await runDelivery({
        fault: deliveryFaults[fault],
        nodes: 3,
        messages: 5_000,
        strikes: 1,
        secondsMax: 60,
        keep: false,
      })
      expect(problems).toEqual([])
      expect(counts.started).toBeGreaterThan(5_000)
    })
  }

  // Over TCP a node detects a kill immediately. With a long send interval, its next requests then queue in
  // their lane.
  it('count the requests to a killed process that were never sent', {
    tags: ['release'],
  }, async () => {
    const { problems } = await runDelivery({
      fault: { ...deliveryFaults.kill, everyone: { transport: 'h2', turnMs: 20 } },
      nodes: 3,
      messages: 500,
      strikes: 2,
      secondsMax: 60,
      keep: false,
    })
    expect(problems).toEqual([])
  })
})
