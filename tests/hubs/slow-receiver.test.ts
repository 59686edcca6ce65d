// @module-tag ci
import { expect, it } from 'vitest'
import { hubCluster, hubsOf } from './hub-cluster.ts'

it('hubs hold little for a receiver that does not read, which later gets each message once', async () => {
  const relayedBufferBytesMax = 1_048_576
  const { cluster, hubs, spokes } = await hubCluster(7, () => ({
    layers: { membership: { suspicionMinMs: 60_000 }, topology: { relayedBufferBytesMax } },
  }))
  const [receiver, ...senders] = spokes
  const seen = new Map(senders.map(({ id }) => [id, [] as unknown[]]))
  const names = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']
  for (const name of names)
    receiver.application(name).onMessage((bytes, { from }) => {
      seen.get(from)?.push(`${name} ${(bytes as Uint8Array)[0]}`)
    })
  await cluster.converge()
  const send = (number: number) =>
    senders.flatMap((sender) =>
      names.map((name) =>
        sender.application(name).send(receiver.id, new Uint8Array(60_000).fill(number)),
      ),
    )
  await cluster.run(Promise.all(send(0)))
  await cluster.advance(11_000)

  cluster.pause(receiver.id)
  const sending = Promise.all([1, 2, 3, 4].flatMap(send))
  const ofHubs = () => hubs.map((hub) => hubsOf(cluster.node(hub)))
  let waitingBytes = 0
  for (let steps = 0; steps < 200; steps++) {
    await cluster.advance(5)
    waitingBytes = Math.max(waitingBytes, ...ofHubs().map((hub) => hub.waitingBytes))
  }
  cluster.resume(receiver.id)
  await cluster.run(sending)
  await cluster.advance(10_000)

  expect(ofHubs().some(({ droppedByReason }) => Number(droppedByReason?.backlog) > 0)).toBe(true)
  expect(waitingBytes).toBeLessThan(1.1 * relayedBufferBytesMax)
  expect(ofHubs().map((hub) => hub.waitingBytes)).toEqual([0, 0])
  const expected = names.flatMap((name) => [0, 1, 2, 3, 4].map((number) => `${name} ${number}`))
  const byApplication = (one: unknown, other: unknown) =>
    String(one).charCodeAt(0) - String(other).charCodeAt(0)
  for (const messages of seen.values()) expect(messages.toSorted(byApplication)).toEqual(expected)
})
