// @module-tag alone
/** These processes saturate two cores. Beside other tests, calls on both sides would miss their deadlines. */
import { describe, expect, it } from 'vitest'
import { deliveryFaults } from '../../src/delivery/delivery-faults.ts'
import { runDelivery } from '../../src/delivery/run-delivery.ts'

describe('processes without a fault', () => {
  it.each([5, 10])(
    '%i processes form a cluster and make every kind of call, and every copy has an outcome',
    async (nodes) => {
      const { problems, counts } = await runDelivery({
        fault: deliveryFaults.none,
        nodes,
        messages: 10_000,
        strikes: 0,
        secondsMax: 60,
        keep: false,
      })
      expect(problems).toEqual([])
      expect(counts).toMatchObject({ journals: nodes, wholeViews: nodes })
      expect(counts.started).toBeGreaterThan(10_000)
    },
  )
})
