// @module-tag ci
import { MessagingService } from '@nodosum/messaging'
import type { Node, NodeOptions } from 'nodosum'
import { expect, it, vi } from 'vitest'
import type { PeerBans } from '../../packages/security/src/access/bans.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const { attach } = MessagingService.prototype

type AttachedSession = Parameters<MessagingService['attach']>[0]

/** Starts three nodes, and exposes the sessions of the last one for sending arbitrary bytes. */
async function startThreeNodes(options: Omit<NodeOptions, 'cluster'> = {}) {
  const sessions = new Map<MessagingService, Map<string, AttachedSession>>()
  vi.spyOn(MessagingService.prototype, 'attach').mockImplementation(function (
    this: MessagingService,
    session,
  ) {
    const own = sessions.get(this) ?? new Map()
    sessions.set(this, own.set(session.peer, session))
    attach.call(this, session)
  })
  const developmentDirectory = scratch()
  const nodes: Node[] = []
  for (const nodeId of ['shop-1', 'shop-2', 'shop-3']) {
    const node = await startNode({
      nodeId,
      profile: 'development',
      developmentDirectory,
      layers: { pool: { refusedRetryMs: 100 } },
      ...options,
    })
    node.application('echo').onRequest((payload) => payload)
    nodes.push(node)
  }
  await settled(nodes)
  const [first, second, third] = nodes as [Node, Node, Node]
  const ask = (from: Node, to: Node) => from.application('echo').request(to.id, 'tea')
  for (const from of nodes) for (const to of nodes) await ask(from, to)
  const [messaging, own] = [...sessions].at(-1) as [MessagingService, Map<string, AttachedSession>]

  /** Sends an invalid frame, so that the peer ends the session. */
  const breakRules = async (): Promise<void> => {
    const session = own.get('shop-1') as AttachedSession
    session.openLane('requests', 'echo', 'rubbish', 'interactive').frame(0x99, 0, 0)
    await until(() => session.closed)
  }
  /** Violates the protocol once more than the limit allows. */
  const misbehave = async (): Promise<void> => {
    for (let fault = 1; fault <= 5; fault += 1) {
      if (fault > 1) await vi.waitFor(() => ask(third, first), patienceMs)
      expect(first.bans.list()).toEqual([])
      await breakRules()
    }
  }
  const report = (peer: string) => messaging.application('nodosum.bans').request('shop-1', peer)
  return { first, second, third, ask, misbehave, report }
}

const banned = { code: 'ERR_NODOSUM_PEER_BANNED' }

it('a member that repeatedly violates the protocol is banned until the ban is lifted', async () => {
  const { first, second, third, ask, misbehave } = await startThreeNodes()
  await misbehave()
  await until(() => first.bans.list().length === 1)
  expect(first.bans.list()).toMatchObject([{ nodeId: 'shop-3', reason: expect.any(String) }])
  expect(first.health().checks.find(({ name }) => name === 'bans')?.detail).toContain(
    '1 member is banned; shop-3',
  )
  await expect(ask(first, third)).rejects.toMatchObject(banned)
  await vi.waitFor(() => expect(ask(third, first)).rejects.toMatchObject(banned), patienceMs)
  // A single report does not make other members ban it.
  expect(await Promise.all([ask(second, third), ask(third, second)])).toEqual(['tea', 'tea'])
  expect(await ask(first, second)).toBe('tea')

  expect([first.bans.lift('shop-2'), first.bans.lift('shop-3')]).toEqual([false, true])
  await vi.waitFor(async () => expect(await ask(third, first)).toBe('tea'), patienceMs)
  expect(await ask(first, third)).toBe('tea')
})

it('a ban expires', async () => {
  const { first, third, ask, misbehave } = await startThreeNodes({ banMs: 2_000 })
  await misbehave()
  await until(() => first.bans.list().length === 1)
  await vi.waitFor(async () => expect(await ask(third, first)).toBe('tea'), patienceMs)
  expect(first.bans.list()).toEqual([])
})

it('a single member cannot get another one banned', async () => {
  const { first, report } = await startThreeNodes({ banMs: 1 })
  const offence = vi.spyOn(first.bans as PeerBans, 'offence')
  for (let time = 0; time < 10; time += 1) {
    await report('shop-2')
    await report(`nobody-${time}`)
  }
  expect(offence.mock.calls).toEqual([['shop-2', 'faults']])
  expect(first.bans.list()).toEqual([])
})

it('banMs: 0 disables bans', async () => {
  const { first, third, ask, misbehave } = await startThreeNodes({ banMs: 0 })
  await misbehave()
  await vi.waitFor(async () => expect(await ask(third, first)).toBe('tea'), patienceMs)
  expect(first.bans.list()).toEqual([])
})

it('a member is banned for a flood of denied calls, but not for a few', async () => {
  const rules = [{ application: 'secret', from: ['shop-2'] }]
  const { first, second, third } = await startThreeNodes({ access: { rules } })
  for (const node of [first, second, third]) node.application('secret').onRequest(() => 'pst')
  const refused = { code: 'ERR_NODOSUM_ACL_DENIED' }
  const ask = () => third.application('secret').request('shop-1', null)
  for (let call = 0; call < 100; call += 1) await expect(ask()).rejects.toMatchObject(refused)
  expect(first.bans.list()).toEqual([])
  while (first.bans.list().length === 0) {
    await Promise.allSettled(Array.from({ length: 1_000 }, ask))
  }
  expect(await second.application('secret').request('shop-1', null)).toBe('pst')
})
