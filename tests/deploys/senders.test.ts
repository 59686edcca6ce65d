import { contract, message, ownerOf, type Undelivered } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { range, shop, work } from './shop.ts'

describe('received messages', () => {
  it.each([false, true])(
    'are handled after their sender has closed (the receiver drains: %s)',
    async (drains) => {
      const { cluster, stop, handled, logged } = await shop({ nodes: ['web', 'worker-1'] })
      const web = cluster.node('web')
      for (const n of range(20)) await web.send(work.note, { n, ms: 3_000 })
      await cluster.run(web.close())
      expect(logged('message.dropped')).toMatchObject([
        { by: 'web', code: 'ERR_NODOSUM_DELIVERY_UNKNOWN', count: 15 },
      ])
      await (drains ? cluster.run(stop('worker-1')) : cluster.advance(12_000))
      expect(handled()).toEqual(range(20))
    },
  )

  it('for an owner stay with it when their sender has closed and cannot reroute them', async () => {
    const { cluster, stop, handled } = await shop({ nodes: ['web', 'worker-1', 'worker-2'] })
    const web = cluster.node('web')
    for (const n of range(60)) await web.send(work.note, { n, ms: 1_000 }, { to: ownerOf(`${n}`) })
    await cluster.run(web.close().then(() => stop('worker-1')))
    await cluster.advance(10_000)
    expect(handled()).toEqual(range(60))
  })

  it('of a sender that has closed are logged if the receiver closes too', async () => {
    const { cluster, aborted, logged } = await shop({ nodes: ['web', 'worker-1'] })
    for (const n of range(20)) await cluster.node('web').send(work.note, { n, ms: 9_000 })
    for (const node of cluster.nodes) await cluster.run(node.close())
    expect(aborted).toEqual(range(5))
    expect(logged('message.dropped').at(-1)).toMatchObject({
      by: 'worker-1',
      method: 'note',
      code: 'ERR_NODOSUM_SHUT_DOWN',
      count: 15,
    })
  })

  it('are handled once and in order across broken connections', async () => {
    const { cluster, done } = await shop({ nodes: ['web', 'worker-1'] })
    for (const n of range(300))
      await cluster
        .node('web')
        .send(work.note, { n, ms: 20, pad: 'x'.repeat(n % 50 === 0 ? 200_000 : 9) })
    for (const _ of range(10)) await cluster.advance(170).then(() => cluster.breakConnections())
    await cluster.advance(20_000)
    expect(done.map(({ n }) => n)).toEqual(range(300))
  })
})

describe('a client', () => {
  it('closes when its last message has started, and rejects new ones meanwhile', async () => {
    const { cluster, add, handled, logged } = await shop({ nodes: ['worker-1'] })
    const script = await add('script')
    for (const n of range(40))
      await cluster.run(script.send(work.note, { n, ms: 4_000, pad: 'x'.repeat(50_000) }))
    const closing = script.close()
    await cluster.advance(10)
    await expect(script.send(work.note, { n: 99, ms: 0 })).rejects.toMatchObject({
      code: 'ERR_NODOSUM_SHUT_DOWN',
    })
    expect(script.application('work').trySend('worker-1', 1)).toBe('ERR_NODOSUM_SHUT_DOWN')
    await cluster.run(closing)
    await cluster.advance(4_000)
    expect(handled()).toEqual(range(40))
    expect(logged('message.dropped')).toEqual([])
  })

  it('gives up after 10 s without progress, and logs what is left', async () => {
    const { cluster, add, logged } = await shop({ nodes: ['worker-1'] })
    const script = await add('script')
    for (const n of range(8)) await cluster.run(script.send(work.note, { n, ms: 100_000 }))
    await cluster.run(script.close(), { withinMs: 10_500 })
    expect(logged('message.dropped')).toMatchObject([{ by: 'script', count: 3 }])
  })

  it('can send thousands of messages before its sessions are open', async () => {
    const { cluster, add, done } = await shop({ nodes: ['worker-1', 'worker-2'], concurrency: 256 })
    const script = await add('script')
    await cluster.run(
      Promise.all(
        range(2_500).map((n) => script.send(work.note, { n, ms: 0 }, { to: ownerOf(`${n}`) })),
      ),
    )
    await cluster.until('all are handled', () => done.length === 2_500)
  })

  it('finds the replacement of a draining member before its next reading of the list', async () => {
    const { cluster, add, stop, done } = await shop({ nodes: ['worker-1'] })
    const script = await add('script')
    await cluster.run(script.request(work.ask, { n: 0, ms: 0 }))
    await add('worker-2')
    expect(script.members()).toHaveLength(1)
    const stopped = stop('worker-1')
    await cluster.advance(10)
    await cluster.run(script.send(work.note, { n: 1, ms: 0 }, { confirm: 'handled' }))
    await cluster.run(stopped)
    expect(done.map(({ by }) => by)).toEqual(['worker-1', 'worker-2'])
  })

  it('finds a new member in time if the hosts of all known ones have vanished', async () => {
    const { cluster, add, stop } = await shop({ nodes: ['worker-1', 'worker-2'] })
    const script = await add('script')
    cluster.pause('script')
    await add('worker-3')
    await cluster.run(Promise.all([stop('worker-1'), stop('worker-2')]))
    const reply = script.request(work.ask, { n: 0, ms: 0 })
    cluster.resume('script')
    expect(await cluster.run(reply)).toBe('worker-3')
  })

  it('calls the current members, in order, after a long synchronous step', async () => {
    const { cluster, add, stop, done } = await shop({ nodes: ['worker-1', 'worker-2'] })
    const script = await add('script')
    await cluster.run(script.broadcast(work.note, { n: -1, ms: 0 }, { confirm: 'handled' }))
    cluster.pause('script')
    await add('worker-3')
    await cluster.run(stop('worker-1'))
    cluster.breakConnections('script')
    await cluster.advance(90_000)
    const calls = [
      script.broadcast(work.note, { n: 0, ms: 0 }),
      script.send(work.note, { n: 1, ms: 0 }, { to: ['worker-2', 'worker-3'] }),
      script.request(work.ask, { n: 2, ms: 500 }, { to: 'worker-3' }),
    ]
    cluster.resume('script')
    await cluster.run(Promise.all(calls).then(() => script.close()))
    const at = (id: string) => done.filter(({ by }) => by === id).map(({ n }) => n)
    expect([at('worker-2'), at('worker-3')]).toEqual([
      [-1, 0, 1],
      [0, 1, 2],
    ])
  })

  it('tells a member that it did not know yet about a missed broadcast', async () => {
    const { cluster, add, done } = await shop({ nodes: ['worker-1'] })
    const script = await add('script')
    let away = 0
    ;(await add('worker-2')).on('away', () => away++)
    await cluster.run(script.broadcast(work.note, { n: 0, ms: 0 }).then(() => script.close()))
    expect([done.map(({ by }) => by), away]).toEqual([['worker-1'], 1])
  })
})

describe('dropped messages', () => {
  const older = contract('work', {
    note: message({ payload: z.string() }),
    removed: message({ payload: z.string() }),
  })

  it('are logged by method and code, and are a problem in health while they continue', async () => {
    const { cluster, logged } = await shop({ nodes: ['web', 'worker-1'] })
    const web = cluster.node('web')
    const events: Undelivered[] = []
    web.on('undelivered', (event) => events.push(event))
    const sendAll = async () => {
      for (const method of [older.note, older.removed, older.note])
        await web.send(method, 'secret', { to: 'worker-1' })
      await web.send(older.note, 'secret')
      await web.send(older.note, 'secret', { to: ownerOf('key') })
      await cluster.advance(1_000)
    }
    await sendAll()
    expect(events.map(({ method }) => method)).toEqual(['note', 'removed', 'note', 'note', 'note'])
    expect(web.health().status).toBe('ok')
    for (const _ of range(5)) await sendAll()
    expect(
      web.health().checks.flatMap(({ problems = [] }) => problems.map(({ title }) => title)),
    ).toEqual([
      'Messages of work.note are being dropped',
      'Messages of work.removed are being dropped',
    ])
    expect(web.readiness()).toMatchObject({ status: 'ok' })
    await cluster.advance(60_000)
    expect(web.health().status).toBe('ok')
    const invalid = { application: 'work', method: 'note', code: 'ERR_NODOSUM_PAYLOAD_INVALID' }
    const removed = { application: 'work', method: 'removed', code: 'ERR_NODOSUM_NO_HANDLER' }
    expect(logged('message.dropped')).toMatchObject([
      { ...invalid, count: 4 },
      { ...removed, count: 1 },
      { ...invalid, count: 20 },
      { ...removed, count: 5 },
    ])
  })
})
