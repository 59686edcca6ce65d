// @module-tag ci
import { MessagingService } from '@nodosum/messaging'
import type { Node } from 'nodosum'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import type { Session } from '../../packages/streams/src/index.ts'
import { trunkHead } from '../../packages/topology/src/wire/hub-records.ts'
import { hubCluster, hubsOf, peersOf, viaOf } from './hub-cluster.ts'

/** Six nodes, of which shop-0 and shop-1 are the hubs, if there are any. */
async function start(hubs: boolean, optionsOf: Parameters<typeof hubCluster>[1] = () => ({})) {
  const attach = vi.spyOn(MessagingService.prototype, 'attach')
  onTestFinished(() => attach.mockRestore())
  const setup = await hubCluster(6, (id) => ({
    hubs: hubs || id === 'shop-0',
    relay: id === 'shop-0' || id === 'shop-1',
    connectAheadMax: 0,
    ...optionsOf(id),
  }))
  const { cluster, pay } = setup
  const [a, b] = [cluster.node('shop-4'), cluster.node('shop-5')]
  /** A node's messaging is the one that has a session with the node itself. */
  const sessionOf = (from: Node, to: string): Session => {
    const all = attach.mock.calls.map(([session], at) => ({
      session: session as Session,
      owner: attach.mock.contexts[at],
    }))
    const { owner } =
      all.findLast(
        ({ session }) => session.peer === from.id && session.attached?.connection.kind === 'local',
      ) ?? {}
    return all.findLast((one) => one.owner === owner && one.session.peer === to)?.session as Session
  }
  await cluster.run(pay(a, a))
  const codeOf = (from: Node, to: Node) =>
    cluster.run(pay(from, to)).then(
      () => 'ok',
      ({ code }) => code as string,
    )
  const bans = () =>
    cluster.nodes.flatMap((node) => node.bans.list().map(({ nodeId }) => [node.id, nodeId]))
  return { ...setup, a, b, sessionOf, codeOf, bans }
}

it('a member that sends invalid records to a hub is banned by that hub', async () => {
  const { cluster, a, b, sessionOf, codeOf, bans, warnings } = await start(true)
  for (let faults = 0; faults < 5; faults++) {
    expect(bans()).toEqual([])
    sessionOf(a, 'shop-0')
      .openTunnel(trunkHead)
      .write(Uint8Array.of(0, 0, 0, 1, 99))
    await cluster.advance(100)
  }
  expect(bans()).toEqual([['shop-0', a.id]])
  expect(warnings).toContain('hub.record_invalid')
  expect([await codeOf(a, b), viaOf(a, b)]).toEqual(['ok', 'shop-1'])
})

describe('with hubs as without them', () => {
  it('protocol violations get their sender banned, and nobody else', async () => {
    const outcomeOf = async (hubs: boolean) => {
      const { cluster, a, b, sessionOf, codeOf, bans } = await start(hubs)
      for (let faults = 0; faults < 5; faults++) {
        expect([await codeOf(a, b), peersOf(a).includes(b.id)]).toEqual(['ok', !hubs])
        sessionOf(a, b.id).openLane('requests', 'shop', 'rubbish', 'interactive').frame(0x99, 0, 0)
        await cluster.advance(1_000)
      }
      const banned = [bans(), await codeOf(a, b), await codeOf(b, a)]
      b.bans.lift(a.id)
      await cluster.advance(70_000)
      return [...banned, await codeOf(a, b)]
    }
    const direct = await outcomeOf(false)
    const [refused, banned] = [expect.stringMatching(/^ERR_/), 'ERR_NODOSUM_PEER_BANNED']
    expect(direct).toEqual([[['shop-5', 'shop-4']], refused, banned, 'ok'])
    expect(await outcomeOf(true)).toEqual(direct)
  })

  const others = ['shop-0', 'shop-1', 'shop-2', 'shop-3', 'shop-5']
  let isAdmitted = true
  const exclusions: Record<string, (setup: Awaited<ReturnType<typeof start>>) => Promise<unknown>> =
    {
      admit: async ({ cluster }) => {
        isAdmitted = false
        await cluster.restart('shop-4')
      },
      'access.join': ({ cluster, b }) => cluster.run(b.reconfigure({ access: { join: others } })),
      removeMember: async ({ b }) => b.removeMember('shop-4'),
    }

  it.each(Object.keys(exclusions))('%s excludes a node with the same errors', async (name) => {
    const outcomeOf = async (hubs: boolean) => {
      isAdmitted = true
      const admit = ({ nodeId }: { nodeId: string }) =>
        isAdmitted || nodeId !== 'shop-4' ? null : 'not wanted'
      const setup = await start(hubs, (id) => (id === 'shop-5' ? { admit } : {}))
      const { cluster, b, codeOf } = setup
      expect([await codeOf(setup.a, b), peersOf(b).includes('shop-4')]).toEqual(['ok', !hubs])
      await exclusions[name]?.(setup)
      await cluster.advance(10_000)
      const a = name === 'admit' ? cluster.node('shop-4') : setup.a
      const codes = [await codeOf(a, b), await codeOf(b, a)]
      if (hubs) expect(hubsOf(b).routes.map(({ peer }) => peer)).not.toContain(a.id)
      await cluster.close()
      return codes
    }
    const direct = await outcomeOf(false)
    expect(direct).not.toContain('ok')
    expect(await outcomeOf(true)).toEqual(direct)
  })
})
