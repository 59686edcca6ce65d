import { expect, it, vi } from 'vitest'
import type { Node } from '../../../packages/nodosum/src/index.ts'
import { Fleet, problemsOf } from '../../../tests/disposable/fleet.ts'
import { chat, range, room } from '../../../tests/topics/chat.ts'
import { sized } from '../../../tools/test-support/src/test-mode.ts'

vi.setConfig({ testTimeout: 900_000 })
const hourMs = 3_600_000

/** Starts a node that serves, subscribes, publishes, and is called by all others. */
async function startBusy(fleet: Fleet): Promise<Node> {
  const node = await fleet.start()
  node
    .application('stock')
    .onRequest(() => 'tea')
    .onMessage(() => {})
  await fleet.run(node.subscribe(chat.said, {}, () => {}, { onGap() {} }))
  await fleet.run(node.publish(chat.said, room, 1))
  await fleet.time.advance(3_000)
  for (const other of fleet.nodes) {
    await fleet.run(other.application('stock').request(node.id, null))
    await fleet.run(other.application('stock').broadcast(null))
  }
  return node
}

it('five minutes after a kill and a replacement, nothing refers to the dead process or happens because of it', async () => {
  const fleet = new Fleet()
  const [survivor, victim] = [await startBusy(fleet), await startBusy(fleet)]
  await fleet.kill(victim)
  const endMs = fleet.time.scheduler.nowMs() + 300_000
  await fleet.time.advance(10_000)
  await startBusy(fleet)
  await fleet.time.advance(endMs - fleet.time.scheduler.nowMs())
  const views = fleet.nodes.map((node) => [
    node.members(),
    node.health(),
    node.metrics(),
    node.streams(),
  ])
  expect(
    JSON.stringify(views, (key, value) => (key === 'slowest' ? 'history' : value)),
  ).not.toContain(victim.id)
  const { dialFailed } = survivor.metrics().connections.counters
  fleet.log.length = 0
  await fleet.time.advance(sized({ short: 2, long: 25 }) * hourMs)
  expect(fleet.log.filter((line) => line.includes(victim.id) || line.includes('missed'))).toEqual(
    [],
  )
  expect(survivor.metrics().connections.counters.dialFailed).toBe(dialFailed)
  expect(fleet.nodes.flatMap(problemsOf)).toEqual([])
})

it('replacements leave the tables and the gossip of a survivor within 10 % of their size', async () => {
  const fleet = new Fleet()
  const survivor = await startBusy(fleet)
  let last = await startBusy(fleet)
  const replace = async (count: number) => {
    for (const index of range(count)) {
      await (index % 2 === 0 ? fleet.kill(last) : fleet.run(last.close()))
      await fleet.time.advance(3_000)
      last = await startBusy(fleet)
    }
    await fleet.time.advance(900_000)
    const before = survivor.metrics().membership.bytesSent
    await fleet.time.advance(300_000)
    const { tables, membership } = survivor.metrics()
    const sizes = Object.entries(tables).map(([name, { entries }]) => [name, entries] as const)
    return new Map([
      ...sizes,
      ['gossip', membership.bytesSent - before],
      ['listed', survivor.members().length],
    ])
  }
  // A node keeps the addresses of the last 64 dead processes.
  const first = await replace(70)
  const grown = [...(await replace(sized({ short: 70, long: 1_000 })))].filter(
    ([name, size]) => size > 1.1 * (first.get(name) ?? 0),
  )
  // Protection against replayed packets must outlast their sender. It has a limit of its own.
  expect(grown.map(([name]) => name).filter((name) => name !== 'forgotten_senders')).toEqual([
    'packet_senders',
  ])
})

it.each(range(sized({ short: 12, long: 200 })))(
  'under random partitions, a gap follows every missing message (seed %i)',
  async (seed) => {
    const fleet = new Fleet({ seed, hasTable: seed % 3 > 0 })
    const random = fleet.random.stream('faults')
    const nowMs = () => fleet.time.scheduler.nowMs()
    const [subscriber] = await fleet.startAll(5)
    /** The time of each publish that has resolved. */
    const published = new Map<number, number>()
    const received = new Set<number>()
    let [count, gapMs] = [0, 0]
    const onGap = () => {
      gapMs = nowMs()
    }
    await fleet.run(
      subscriber.subscribe(chat.said, {}, (number) => received.add(number), { onGap }),
    )
    const far = random.shuffle(fleet.nodes.slice(1)).slice(0, random.integer(1, 3))
    const publish = async (node: Node) => {
      const [number, atMs] = [++count, nowMs()]
      await fleet.run(node.publish(chat.said, room, number))
      published.set(number, atMs)
    }
    if (random.float() < 0.5) await publish(far[0] as Node)
    fleet.partition(
      fleet.nodes.filter((node) => !far.includes(node)),
      far,
    )
    if (random.float() < 0.2) fleet.offline.add(subscriber.id)
    for (const node of far) {
      await fleet.time.advance(Math.floor(45_000 * random.float() ** 3))
      await publish(node)
      if (random.float() < 0.8) await fleet.kill(node)
    }
    if (random.float() < 0.4) fleet.network.heal()
    await fleet.time.advance(240_000)
    expect(
      [...published].filter(([number, atMs]) => !received.has(number) && atMs > gapMs),
    ).toEqual([])
  },
)
