// @module-tag ci
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { MessageStore } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { patienceMs } from '../../../../tools/test-support/src/patience.ts'
import { openSqliteStore } from '../../../store/src/index.ts'
import { memoryStore, sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import type { MessageContext, MessagingOptions, SendOptions } from '../../src/index.ts'
import { failure, gate, settle, TestCluster, type TestNode } from '../cluster.ts'

const atLeastOnce: SendOptions = { guarantee: 'at-least-once' }

/** Adds a node that has a store. */
function storingNode(
  cluster: TestCluster,
  id: string,
  options: Partial<MessagingOptions> = {},
): TestNode {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-outbox-'))
  let store: MessageStore | undefined
  onTestFinished(async () => {
    await store?.close()
    rmSync(directory, { recursive: true, force: true })
  })
  return cluster.node(id, options, async () => {
    store = await openSqliteStore(join(directory, 'messages.db'), {}, cluster.scheduler.wallMs())
    return store
  })
}

/** A cluster with a sender that has a store, and a receiver. */
function sendingPair(options: Partial<MessagingOptions> = {}): {
  cluster: TestCluster
  sender: TestNode
  receiver: TestNode
} {
  const cluster = new TestCluster()
  const sender = storingNode(cluster, 'sender', options)
  const receiver = cluster.node('receiver')
  return { cluster, sender, receiver }
}

/** Advances time until the condition holds. */
async function eventually(cluster: TestCluster, isTrue: () => boolean): Promise<void> {
  await vi.waitUntil(
    async () => {
      cluster.scheduler.runFor(50)
      await settle()
      return isTrue()
    },
    { timeout: patienceMs, interval: 1 },
  )
}

describe('a durable message', () => {
  it('stays stored while no node runs the application, and is handled with the id that send returned', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const id = await sender.orders.send({ kind: 'any', key: null }, { sku: 'tea' }, atLeastOnce)
    await eventually(cluster, () => sender.jobs.stored?.jobs?.[0]?.waiting === 1)
    expect(sender.jobs.stored).toMatchObject({ pending: 1, accepted: 1, delivered: 0 })
    const seen: unknown[] = []
    receiver.orders.onMessage((payload, { messageId, redelivered }) => {
      seen.push(payload, messageId, redelivered)
    })
    await eventually(cluster, () => sender.jobs.stored?.pending === 0)
    expect(seen).toEqual([{ sku: 'tea' }, id, false])
    // The application's counters include only the delivery that was handled.
    expect(sender.counts).toMatchObject({ accepted: 1, delivered: 1, refused: 0, unknown: 0 })
    expect(sender.undelivered).toEqual([])
  })

  it.each([
    ['fails every attempt', 3, { sent: 1, delivered: 1 }],
    ['succeeds at its last attempt', 2, { sent: 1, delivered: 1 }],
  ])('counts as sent once, from its first attempt on, if it %s', async (_how, failures, counts) => {
    const { cluster, sender, receiver } = sendingPair({ redeliveryMaxMs: 100 })
    const sentBefore: number[] = []
    receiver.orders.onMessage(() => {
      if (sentBefore.push(sender.counts.messages.sent) <= failures) throw new Error('not now')
    })
    await sender.orders.send('receiver', 'tea', { ...atLeastOnce, deliveriesMax: 3 })
    await eventually(cluster, () => sender.jobs.stored?.pending === 0)
    expect(sentBefore).toEqual([0, 1, 1])
    expect(sender.counts).toMatchObject({ messages: counts, inFlight: 0 })
  })

  it('arrives unchanged even if the caller reuses its buffer', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const seen: string[] = []
    receiver.orders.onMessage((payload) => void seen.push(String(payload)))
    const payload = Buffer.from('tea')
    await sender.orders.send('receiver', payload, atLeastOnce)
    payload.fill('x')
    await eventually(cluster, () => sender.jobs.stored?.pending === 0)
    expect(seen).toEqual(['tea'])
  })

  it('runs its handler once, even if the session ends before the ack arrives', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const finishing = gate()
    let runs = 0
    receiver.orders.onMessage(async () => {
      runs += 1
      await finishing.opened
    })
    await sender.orders.send('receiver', 'tea', atLeastOnce)
    await eventually(cluster, () => runs === 1)
    cluster.cut(sender, receiver)
    // The sender finds the running handler over a new session.
    await eventually(cluster, () => cluster.session(sender, 'receiver') !== null)
    finishing.open()
    await eventually(cluster, () => sender.jobs.stored?.pending === 0)
    expect(runs).toBe(1)
    expect(sender.jobs.stored).toMatchObject({ delivered: 1, failed: 1 })
    expect(sender.undelivered).toEqual([])
  })

  it('is retried until its handler succeeds, and is marked as redelivered', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const seen: Pick<MessageContext, 'attempt' | 'redelivered'>[] = []
    receiver.orders.onMessage((_, { attempt, redelivered }) => {
      seen.push({ attempt, redelivered })
      if (seen.length < 3) throw new Error('not yet')
    })
    await sender.orders.send('receiver', 'tea', atLeastOnce)
    await eventually(cluster, () => sender.jobs.stored?.pending === 0)
    expect(seen).toEqual([
      { attempt: 1, redelivered: false },
      { attempt: 2, redelivered: true },
      { attempt: 3, redelivered: true },
    ])
  })

  it('becomes a dead letter that can be read, replayed and purged', async () => {
    const { cluster, sender, receiver } = sendingPair()
    let isBroken = true
    const handled: string[] = []
    receiver.orders.onMessage((_, { messageId }) => {
      if (isBroken) throw new Error('no such product')
      handled.push(messageId)
    })
    const { deadLetters } = sender.jobs
    const options = { ...atLeastOnce, deliveriesMax: 2, headers: { tenant: 'a' } }
    const ids = await Promise.all(
      ['tea', 'milk', 'salt'].map((sku) => sender.orders.send('receiver', { sku }, options)),
    )
    await eventually(cluster, () => sender.jobs.stored?.dead === 3)
    const [first] = await deadLetters.list({ application: 'orders', limit: 1 })
    expect(first).toMatchObject({
      messageId: ids[0],
      to: 'receiver',
      reason: 'ERR_NODOSUM_REMOTE_ERROR',
      attempts: 2,
      headers: { tenant: 'a' },
      failures: [
        { message: expect.stringContaining('no such product') },
        { code: 'ERR_NODOSUM_REMOTE_ERROR' },
      ],
    })
    expect(await deadLetters.read(ids[1] as string)).toMatchObject({ payload: { sku: 'milk' } })
    expect(await deadLetters.read('none')).toBeNull()
    expect(sender.logged).toContainEqual(
      expect.objectContaining({ event: 'message.dead', message_id: ids[0] }),
    )

    isBroken = false
    expect(await deadLetters.replay({ dryRun: true })).toBe(3)
    expect(await deadLetters.replay({ messageId: ids[0] })).toBe(1)
    await eventually(cluster, () => handled.length === 1)
    expect(handled).toEqual([ids[0]])
    expect(await deadLetters.purge({ messageId: ids[1] })).toBe(1)
    expect(await deadLetters.purge({})).toBe(1)
    expect(await deadLetters.list()).toEqual([])
  })

  it('is replayed no faster than perSecond', async () => {
    const { cluster, sender, receiver } = sendingPair({ deliveriesMax: 1 })
    let isBroken = true
    let handled = 0
    receiver.orders.onMessage(() => {
      if (isBroken) throw new Error('not yet')
      handled += 1
    })
    const all = Array.from({ length: 30 }, () => sender.orders.send('receiver', 'a', atLeastOnce))
    await Promise.all(all)
    await eventually(cluster, () => sender.jobs.stored?.dead === 30)
    isBroken = false
    const startedMs = cluster.scheduler.nowMs()
    let replayed = 0
    void sender.jobs.deadLetters.replay({ perSecond: 10 }).then((count) => {
      replayed = count
    })
    // The replay may resolve after the last handler has run, and it uses the same virtual clock.
    await eventually(cluster, () => handled === 30 && replayed > 0)
    expect(replayed).toBe(30)
    expect(cluster.scheduler.nowMs() - startedMs).toBeGreaterThan(2_800)
  })

  it('is dead-lettered when it expires', async () => {
    const { cluster, sender } = sendingPair()
    await sender.orders.send('receiver', 'tea', { ...atLeastOnce, expiresInMs: 2_000 })
    await eventually(cluster, () => sender.jobs.stored?.dead === 1)
    expect(await sender.jobs.deadLetters.list()).toMatchObject([
      { reason: 'ERR_NODOSUM_EXPIRED', failures: [{ code: 'ERR_NODOSUM_NO_HANDLER' }] },
    ])
  })

  it('is delayed until notBefore, and its expiry counts from then', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const handled: number[] = []
    receiver.orders.onMessage(() => void handled.push(cluster.scheduler.wallMs()))
    const notBefore = new Date(cluster.scheduler.wallMs() + 1_000_000)
    // Disk I/O takes real time, during which much virtual time passes.
    const expiresInMs = 500_000
    await sender.orders.send('receiver', 'tea', { ...atLeastOnce, notBefore, expiresInMs })
    cluster.scheduler.runFor(999_000)
    await settle()
    expect(handled).toEqual([])
    await eventually(cluster, () => handled.length === 1)
    expect(handled[0]).toBeGreaterThanOrEqual(notBefore.getTime())
    expect(handled[0]).toBeLessThan(notBefore.getTime() + expiresInMs)
  })

  it('has an id for each node of a list', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const seen: string[] = []
    for (const node of [sender, receiver]) {
      node.orders.onMessage((_, { messageId }) => void seen.push(messageId))
    }
    const ids = await sender.orders.send(['receiver', 'sender'], 'tea', atLeastOnce)
    await eventually(cluster, () => seen.length === 2)
    expect([...ids].sort()).toEqual(seen.sort())
  })
})

describe('a message in a transaction', () => {
  it('is delivered promptly despite a steady flow of later messages', async () => {
    const cluster = new TestCluster()
    const openStore = () => sharedMemoryStore(30_000)(() => false).open()
    const sender = cluster.node('sender', {}, openStore)
    const seen: unknown[] = []
    cluster.node('receiver').orders.onMessage((payload) => void seen.push(payload))
    const transaction = { query: async () => [] }
    for (let count = 0; count < 30; count += 1) {
      await sender.orders.send('receiver', count, { transaction })
      cluster.scheduler.runFor(1)
      await settle()
    }
    expect(seen.length).toBeGreaterThan(15)
  })
})

describe('a draining node', () => {
  const relay = 'nodosum.store'

  it('hands waiting messages off to another node, which delivers them with the same ids', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const heir = storingNode(cluster, 'heir')
    for (const node of [sender, heir]) node.jobs.relayStored(relay)
    const to = { kind: 'any', key: null } as const
    const notBefore = new Date(cluster.scheduler.wallMs() + 5_000)
    const nextYear = new Date(cluster.scheduler.wallMs() + 31_536_000_000)
    const ids = [
      await sender.orders.send(to, 'tea', atLeastOnce),
      await sender.orders.send(to, 'later', { ...atLeastOnce, notBefore }),
      await sender.orders.send(to, 'next year', { ...atLeastOnce, notBefore: nextYear }),
    ]
    sender.state = 'draining'
    sender.service.drain()
    // Keep virtual time frozen, because disk I/O takes real time.
    await sender.jobs.handOverStored(() => false)
    expect([sender.jobs.stored?.pending, heir.jobs.stored?.pending]).toEqual([0, 3])

    const handled: unknown[] = []
    receiver.orders.onMessage((payload, { from, messageId, redelivered }) => {
      const isDue = cluster.scheduler.wallMs() >= notBefore.getTime()
      handled.push([payload, from, messageId, isDue, redelivered])
    })
    await eventually(cluster, () => handled.length === 2)
    // They count as redeliveries, because a lost reply could have left a copy on a third node.
    expect(handled).toEqual([
      ['tea', 'heir', ids[0], false, true],
      ['later', 'heir', ids[1], true, true],
    ])
    await eventually(cluster, () => heir.jobs.stored?.pending === 1)
  })

  it('skips a node that is also draining, and hands off to others', async () => {
    const { cluster, sender } = sendingPair()
    const heirs = ['one', 'two'].map((id) => storingNode(cluster, id))
    for (const node of [sender, ...heirs]) node.jobs.relayStored(relay)
    // The other nodes do not know yet that it is draining.
    await heirs[0]?.jobs.handOverStored(() => false)
    const to = { kind: 'any', key: null } as const
    const all = 40
    for (let count = 0; count < all; count += 1) await sender.orders.send(to, count, atLeastOnce)
    await eventually(cluster, () => sender.jobs.stored?.delivering === 0)
    sender.state = 'draining'
    sender.service.drain()
    await sender.jobs.handOverStored(() => false)
    expect(heirs[0]?.jobs.stored?.pending ?? 0).toBe(0)
    const taken = heirs[1]?.jobs.stored?.pending ?? 0
    expect(taken).toBeGreaterThan(0)
    expect(sender.jobs.stored?.pending).toBe(all - taken)
  })

  it('keeps its in-flight messages', async () => {
    const { cluster, sender, receiver } = sendingPair()
    const heir = storingNode(cluster, 'heir')
    for (const node of [sender, heir]) node.jobs.relayStored(relay)
    const finishing = gate()
    let runs = 0
    receiver.orders.onMessage(async () => {
      runs += 1
      await finishing.opened
    })
    await sender.orders.send('receiver', 'tea', atLeastOnce)
    await eventually(cluster, () => runs === 1)
    sender.state = 'draining'
    sender.service.drain()
    await sender.jobs.handOverStored(() => false)
    expect(sender.jobs.stored?.pending).toBe(1)
    finishing.open()
    await eventually(cluster, () => sender.jobs.stored?.pending === 0)
    expect(runs).toBe(1)
  })

  it('delivers nothing early after a crash during the handoff', async () => {
    const cluster = new TestCluster()
    const store = memoryStore()
    const first = cluster.node('first', {}, () => store.open())
    const notBefore = new Date(cluster.scheduler.wallMs() + 3_000)
    // The handoff's claim must not count as an attempt.
    await first.orders.send('receiver', 'tea', { ...atLeastOnce, notBefore, deliveriesMax: 1 })
    // Claim the message, as the handoff does before sending it.
    const wanted = { nowMs: cluster.scheduler.wallMs(), untilMs: Number.MAX_SAFE_INTEGER }
    await (await store.open()).claimForHandoff({ ...wanted, limit: 1, bytesMax: 1 })
    const second = cluster.node('second', {}, () => store.open())
    const handled: number[] = []
    const receiver = cluster.node('receiver')
    receiver.orders.onMessage(() => void handled.push(cluster.scheduler.wallMs()))
    await second.jobs.openOutbox()
    await eventually(cluster, () => handled.length === 1)
    expect(handled[0]).toBeGreaterThanOrEqual(notBefore.getTime())
  })

  it('keeps its messages if no other node has a store', async () => {
    const { cluster, sender } = sendingPair()
    sender.jobs.relayStored(relay)
    await sender.orders.send('receiver', 'tea', atLeastOnce)
    sender.state = 'draining'
    sender.service.drain()
    await sender.jobs.handOverStored(() => false)
    await eventually(cluster, () => sender.jobs.stored?.delivering === 0)
    expect(sender.jobs.stored?.pending).toBe(1)
  })
})

describe('a guarantee', () => {
  it('is rejected immediately on a node without a store, with an error that names the option', async () => {
    const { receiver } = sendingPair()
    for (const work of [
      receiver.orders.send('sender', 'tea', atLeastOnce),
      receiver.jobs.deadLetters.list(),
    ]) {
      expect(await failure(work)).toMatchObject({
        code: 'ERR_NODOSUM_CONFIG_INVALID',
        message: expect.stringContaining('dataDirectory'),
      })
    }
    expect(receiver.jobs.stored).toBeNull()
  })

  it.each([
    [{ ...atLeastOnce, confirm: 'handled' }, /resolves once the message is on disk/],
    [{ expiresInMs: 5 }, /expiresInMs requires guarantee/],
    [{ guarantee: 'exactly-once' }, /guarantee takes 'at-least-once'/],
    [{ ...atLeastOnce, notBefore: new Date(Number.NaN) }, /notBefore takes a Date/],
    [{ ...atLeastOnce, deliveriesMax: 0 }, /deliveriesMax takes an integer/],
  ] as const)('with %j is rejected', async (options, words) => {
    const { sender } = sendingPair()
    const sent = sender.orders.send('receiver', 'tea', options as SendOptions)
    expect(await failure(sent)).toMatchObject({
      code: 'ERR_NODOSUM_CONFIG_INVALID',
      message: expect.stringMatching(words),
    })
  })
})

describe('malformed stored data', () => {
  const call = {
    to: 'receiver',
    lane: 'default',
    class: 'interactive',
    method: null,
    cbor: false,
    deliveriesMax: 3,
  }
  const envelopeWith = (changes: object): string => JSON.stringify({ ...call, ...changes })
  const malformed = ['{"to', 'null', envelopeWith({ to: null }), envelopeWith({ priority: {} })]
  const message = { application: 'orders', payload: Uint8Array.of(1) }

  async function senderWith(
    cluster: TestCluster,
    envelopes: string[],
    { route = 'unrouted', delayMs = 0 } = {},
  ): Promise<TestNode> {
    const directory = mkdtempSync(join(tmpdir(), 'nodosum-outbox-'))
    const nowMs = cluster.scheduler.wallMs()
    const store = await openSqliteStore(join(directory, 'messages.db'), {}, nowMs)
    onTestFinished(async () => {
      await store.close()
      rmSync(directory, { recursive: true, force: true })
    })
    const times = { acceptedMs: nowMs, dueMs: nowMs + delayMs, expiresMs: nowMs + 86_400_000 }
    const placement = { route, priority: 0, isRunning: false }
    for (const [index, envelope] of envelopes.entries()) {
      await store.append({ ...message, ...times, id: `${index}`, envelope, attempts: 0, placement })
    }
    const sender = cluster.node('sender', {}, async () => store)
    await sender.jobs.openOutbox()
    return sender
  }

  it('is dead-lettered and listed, unless it is encrypted', async () => {
    const cluster = new TestCluster()
    const { jobs } = await senderWith(cluster, ['nodosum-sealed-2 later', ...malformed])
    await eventually(cluster, () => jobs.stored?.pending === 1)
    expect(await jobs.deadLetters.list()).toMatchObject(
      malformed.map(() => ({ reason: 'ERR_NODOSUM_STORE_CORRUPT', method: null })),
    )
  })

  it('in a route, or a rule without a key, does not prevent delivery', async () => {
    const cluster = new TestCluster()
    const handler = vi.fn()
    cluster.node('receiver').orders.onMessage(handler)
    await senderWith(cluster, [envelopeWith({ to: { kind: 'nearest' } })], {
      route: '{"groups":null}',
    })
    await eventually(cluster, () => handler.mock.calls.length === 1)
  })

  it('does not stop the handoff of other messages', async () => {
    const cluster = new TestCluster()
    const sender = await senderWith(cluster, [...malformed, envelopeWith({})], { delayMs: 60_000 })
    const heir = storingNode(cluster, 'heir')
    for (const node of [sender, heir]) node.jobs.relayStored('nodosum.store')
    sender.state = 'draining'
    sender.service.drain()
    await sender.jobs.handOverStored(() => false)
    expect([sender.jobs.stored?.dead, heir.jobs.stored?.pending]).toEqual([4, 1])
  })

  it('is rejected in a handoff', async () => {
    const cluster = new TestCluster()
    const heir = storingNode(cluster, 'heir')
    heir.jobs.relayStored('nodosum.store')
    const channel = cluster.node('sender').service.application('nodosum.store')
    const terms = { leftMs: 9_000, attempts: 1, history: { ageMs: 0, failures: [] } }
    const valid = { ...message, id: 'a.1', envelope: envelopeWith({}), ...terms }
    const times = [{ leftMs: 1e300 }, { history: { ageMs: 1e300, failures: [] } }]
    for (const change of [...malformed.map((envelope) => ({ envelope })), ...times]) {
      await expect(channel.request('heir', { ...valid, ...change })).rejects.toThrow('malformed')
    }
    await channel.request('heir', valid)
    expect(heir.jobs.stored?.pending).toBe(1)
  })
})
