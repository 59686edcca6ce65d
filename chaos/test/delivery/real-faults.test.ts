import { describe, expect, it } from 'vitest'
import { type DeliveryFaultName, deliveryFaults } from '../../src/delivery/delivery-faults.ts'
import { runDelivery } from '../../src/delivery/run-delivery.ts'

/** The others take as long as what they do; `npm run chaos -- delivery` has them all. */
const brief = [
  'drain',
  'kill',
  'partition',
  'reload',
  'rough',
  'throws',
] as const satisfies readonly DeliveryFaultName[]

describe('three processes that send to each other', () => {
  it.each(brief)(
    'lose nothing, double nothing and leave nothing untold: %s',
    async (fault) => {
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
    },
    150_000,
  )

  // Over TCP a node notices a kill at once. Between slow turns, its next requests then wait in their lane.
  it('count the requests that never left for a killed process', async () => {
    const { problems } = await runDelivery({
      fault: { ...deliveryFaults.kill, everyone: { transport: 'h2', turnMs: 20 } },
      nodes: 3,
      messages: 500,
      strikes: 2,
      secondsMax: 60,
      keep: false,
    })
    expect(problems).toEqual([])
  }, 150_000)
})

describe('processes without a fault', () => {
  it.each([5, 10])(
    '%i of them find each other and send in every way, and every copy has its outcome',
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
    150_000,
  )
})
