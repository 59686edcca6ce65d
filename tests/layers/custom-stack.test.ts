import { openMembership } from '@nodosum/membership'
import { contract, openMessaging, ownerOf, request, topic } from '@nodosum/messaging'
import { keyedState } from '@nodosum/messaging/state'
import {
  createPacketSeal,
  developmentTls,
  GossipKeyRing,
  generateGossipKey,
  parseGossipKey,
} from '@nodosum/security'
import { openSessions } from '@nodosum/streams'
import { bindUdpPort } from '@nodosum/transport'
import { createH2Transport } from '@nodosum/transport-h2'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { freePort } from '../../tools/test-support/src/free-ports.ts'
import { scratch } from '../support/start-nodes.ts'

const till = contract('till', {
  add: request({ input: z.string(), output: z.number() }),
  hold: request({ input: z.null(), output: z.string() }),
  rang: topic({ key: ['till'], payload: z.string() }),
})
const ring = new GossipKeyRing([parseGossipKey(generateGossipKey(), 'the key')])

async function startStack(
  nodeId: string,
  directory: string,
  seeds: { host: string; port: number }[],
  joinsFirst = false,
) {
  const self = { cluster: 'shop', nodeId }
  const address = { host: '127.0.0.1', port: await freePort() }
  const packets = await bindUdpPort(address)
  const membership = openMembership({
    ...self,
    packets,
    seeds,
    seal: (sender) => createPacketSeal({ ...sender, ring }),
  })
  const transport = createH2Transport({
    ...address,
    ...(await developmentTls({ ...self, directory })),
  })
  const sessions = await openSessions({ membership, transport })
  if (joinsFirst) await membership.start()
  const messaging = openMessaging({ sessions, membership })
  onTestFinished(() => messaging.close())
  const [held, release] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()]
  const state = keyedState({ load: () => 0, handover: z.number() })
  const hold = () => {
    held.resolve()
    return release.promise
  }
  messaging.implement(
    till.implement(
      { hold, add: (key, context) => state.use(context, key, (entry) => ++entry.value) },
      { state },
    ),
  )
  if (!joinsFirst) await membership.start()
  return { address, membership, messaging, held: held.promise, release: release.resolve }
}

async function startPair() {
  const directory = scratch()
  const a = await startStack('a', directory, [])
  const b = await startStack('b', directory, [a.address])
  await expect.poll(() => a.membership.get('b')?.applications).toContain('till')
  return { a, b }
}

it('a drain waits for a running request, and hands the state per key over', async () => {
  const { a, b } = await startPair()
  const keys = Array.from({ length: 20 }, (_, at) => `key-${at}`)
  const addAll = () =>
    Promise.all(keys.map((key) => a.messaging.calls.request(till.add, key, { to: ownerOf(key) })))
  expect(await addAll()).toEqual(keys.map(() => 1))
  const reply = a.messaging.calls.request(till.hold, null, { to: 'b' })
  await b.held

  const drained = b.messaging.finishWork()
  await expect.poll(() => a.membership.get('b')?.state).toBe('draining')
  b.release('done')
  expect(await drained).toMatchObject({ complete: true, inFlightAtStart: 1, stateLost: 0 })
  await b.messaging.close()

  expect(await reply).toBe('done')
  await expect.poll(() => a.membership.get('b')?.state).toBe('left')
  expect(await addAll()).toEqual(keys.map(() => 2))
})

it('a drain that misses its deadline says so', async () => {
  const { a, b } = await startPair()
  const reply = a.messaging.calls.request(till.hold, null, { to: 'b' })
  await b.held
  expect(await b.messaging.finishWork({ deadlineMs: 200 })).toMatchObject({
    complete: false,
    inFlightAtEnd: 1,
  })
  b.release('late')
  expect(await reply).toBe('late')
})

it('a topic reaches the other member, and its publisher leaves without a gap', async () => {
  const { a, b } = await startPair()
  const seen: unknown[] = []
  await a.messaging.subscribe(till.rang, {}, (text) => seen.push(text), {
    onGap: (gap) => seen.push(gap),
  })
  await b.messaging.calls.publish(till.rang, { till: '1' }, 'tea')
  await b.messaging.close()
  await expect.poll(() => a.membership.get('b')?.state).toBe('left')
  await a.messaging.calls.publish(till.rang, { till: '1' }, 'milk')
  await expect.poll(() => seen).toEqual(['tea', 'milk'])
})

it('a lone node owns its keys if messaging is opened after the join', async () => {
  const { messaging } = await startStack('a', scratch(), [], true)
  expect(await messaging.calls.request(till.add, 'key', { to: ownerOf('key') })).toBe(1)
})

it('a removed node closes its stack', async () => {
  const { a, b } = await startPair()
  b.membership.removedBy(a.membership.self.nodeId)
  const call = () => b.messaging.calls.request(till.add, 'key', { to: ownerOf('key') })
  await expect
    .poll(() => call().catch((error: unknown) => error))
    .toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
})
