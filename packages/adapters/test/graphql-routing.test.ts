// @module-tag ci
import { createPubSub as createYogaPubSub } from 'graphql-yoga'
import { expect, it, vi } from 'vitest'
import { createPubSub } from '../src/graphql-subscriptions.ts'
import { createEventTarget } from '../src/graphql-yoga.ts'
import {
  isSkipped,
  loopbackCluster,
  type Noise,
  receivedBytes,
  untilSkipped,
} from './skipped-traffic.ts'

it.each(['graphql-subscriptions', 'Yoga'])(
  'a node with %s is spared the triggers that it lacks, and gets a new one at once',
  async (library) => {
    const addNode = loopbackCluster()
    const publisher = await createPubSub(await addNode())
    const [node, onGap] = [await addNode(), vi.fn()]
    let subscribe: (trigger: string) => AsyncIterableIterator<unknown>
    if (library === 'Yoga') {
      const eventTarget = await createEventTarget(node, { onGap })
      const pubsub = createYogaPubSub<Record<string, [unknown]>>({ eventTarget })
      subscribe = (trigger) => pubsub.subscribe(trigger)
    } else {
      const pubsub = await createPubSub(node, { onGap })
      subscribe = (trigger) => pubsub.asyncIterableIterator(trigger)
    }
    const roundTrip = async (events: AsyncIterator<unknown>, trigger: string): Promise<void> => {
      const next = events.next()
      await publisher.publish(trigger, trigger)
      expect((await next).value).toBe(trigger)
    }
    const [kept, ended] = [subscribe('shared'), subscribe('shared')]
    const noiseOn = (trigger: string): Noise => ({
      send: (ballast) => publisher.publish(trigger, ballast),
      settle: () => roundTrip(kept, 'shared'),
      receivedBytes: () => receivedBytes(node),
    })
    await untilSkipped(noiseOn('other'))
    await Promise.all([ended.next(), roundTrip(kept, 'shared')])
    await ended.return?.()
    for (const trigger of ['first', 'second', 'third']) {
      const events = subscribe(trigger)
      await roundTrip(events, trigger)
      await events.return?.()
    }
    expect(await isSkipped(noiseOn('other'))).toBe(true)
    await untilSkipped(noiseOn('first'))
    expect(onGap).not.toHaveBeenCalled()
  },
)
