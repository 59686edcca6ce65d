// @module-tag ci
import { parseNodeId } from '@nodosum/kernel'
import { anyNode, contract, type Node, nearest, nodeOptions, ownerOf, request } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { ClusterDirectory } from '../../packages/messaging/src/routing/cluster-directory.ts'
import { nodeConfig } from '../../packages/nodosum/src/config/node-config.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

/** Starts a development cluster. Each node's cohort is the prefix of its name. */
async function startCohorts(...names: readonly string[]): Promise<Node[]> {
  const developmentDirectory = scratch()
  const nodes = await Promise.all(
    names.map((nodeId) =>
      startNode({
        nodeId,
        profile: 'development',
        developmentDirectory,
        cohort: nodeId.slice(0, 2),
        layers: { topology: { gateways: 1 } },
      }),
    ),
  )
  await settled(nodes)
  for (const node of nodes) node.application('orders').onRequest(() => node.id)
  await until(() =>
    nodes.every((node) => node.application('orders').nodes().length === names.length),
  )
  return nodes
}

describe('nodes in cohorts', () => {
  it('resolve the nearest node and the owner of a key within their cohort', async () => {
    const nodes = await startCohorts('eu-1', 'eu-2', 'us-1', 'us-2')
    const [first] = nodes as [Node]
    expect(first.members().map(({ nodeId, cohort }) => [nodeId, cohort])).toEqual(
      first.members().map(({ nodeId }) => [nodeId, nodeId.slice(0, 2)]),
    )
    for (const node of nodes) {
      const orders = node.application('orders')
      const own = node.id.slice(0, 2)
      const [other] = own === 'eu' ? ['us'] : ['eu']
      expect(await orders.request(nearest(), 1)).toBe(node.id)
      expect(await orders.request(anyNode({ cohort: other }), 1)).toMatch(`${other}-`)
      for (const cohort of ['eu', 'us']) {
        const owners = await Promise.all(
          nodes.map((one) => one.application('orders').request(ownerOf('tea', { cohort }), 1)),
        )
        expect(new Set(owners).size).toBe(1)
        expect(owners[0]).toMatch(`${cohort}-`)
      }
    }
    const missing = first.application('orders').request(anyNode({ cohort: 'asia' }), 1)
    await expect(missing).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_TARGET' })
  })

  it('communicate through one gateway per cohort, and report the relayed route', async () => {
    const nodes = await startCohorts('eu-1', 'eu-2', 'us-1', 'us-2')
    const gateways = Object.values((nodes[0] as Node).metrics().relays.cohorts)
    expect(gateways).toEqual([expect.objectContaining({ members: 2 }), expect.anything()])
    const doors = gateways.flatMap((cohort): readonly string[] => cohort.gateways)
    expect(doors).toHaveLength(2)
    // Without a firewall, nodes can connect directly before they learn each other's cohort.
    const relayed: string[] = []
    for (const node of nodes) {
      for (const { id } of nodes) expect(await node.application('orders').request(id, 1)).toBe(id)
      const far = nodes.filter(({ id }) => id.slice(0, 2) !== node.id.slice(0, 2))
      const isBehind = ({ id }: Node): boolean => !(doors.includes(id) && doors.includes(node.id))
      const behind = far.filter(isBehind).map(({ id }) => id)
      const through = node.metrics().relays.relayed.map(({ peer }): string => peer)
      relayed.push(...through)
      expect(behind).toEqual(expect.arrayContaining(through))
      const health = JSON.stringify(node.health())
      for (const door of doors) expect(health).toContain(`has the gateways ${door}`)
    }
    expect(relayed).not.toEqual([])
  })

  it('reach a member of another cohort through the gateway, even just after it joins', async () => {
    const shared = { profile: 'development', developmentDirectory: scratch() } as const
    const gateway = await startNode({ ...shared, nodeId: 'eu-1', cohort: 'eu', gateway: true })
    const inside = await startNode({ ...shared, nodeId: 'eu-2', cohort: 'eu' })
    await settled([gateway, inside])
    const orders = contract('orders', { count: request({ input: z.null(), output: z.number() }) })
    const answer = new Promise((resolve) => {
      inside.on('member', ({ kind, member: { nodeId: to } }) => {
        if (kind !== 'joined' || to !== 'us-1') return
        resolve(inside.request(orders.count, null, { to, timeoutMs: 20_000 }))
      })
    })
    const applications = [orders.implement({ count: () => 7 })]
    await startNode({ ...shared, nodeId: 'us-1', cohort: 'us', applications })
    expect(await answer).toBe(7)
    expect(inside.metrics().relays.relayed).toMatchObject([{ peer: 'us-1', via: ['eu-1'] }])
  })
})

it('a member of the same cohort is nearest, even before its latency is measured', () => {
  const rtts: Record<string, number | undefined> = { 'eu-1': 80, 'us-1': 1, 'none-1': 2 }
  const members = ['self', 'eu-1', 'eu-2', 'us-1', 'us-2', 'none-1'].map((nodeId) => {
    const cohort = nodeId === 'self' ? 'eu' : nodeId.slice(0, -2)
    return { nodeId, tags: cohort === 'none' ? {} : { 'nodosum.cohort': cohort } }
  })
  const directory = new ClusterDirectory({
    self: parseNodeId('self'),
    membership: {
      members: () => members,
      rttMs: (node: string) => rtts[node],
      watch() {},
    } as never,
  })
  const far = (nodeId: string): number => directory.rttMs(parseNodeId(nodeId)) as number
  const order = members.map(({ nodeId }) => nodeId).sort((a, b) => far(a) - far(b))
  expect(order).toEqual(['self', 'none-1', 'eu-1', 'eu-2', 'us-1', 'us-2'])
})

describe('the cohort of a node', () => {
  const base = { cluster: 'shop', profile: 'development' } as const

  it('is a name or the value of a tag, also in the environment', () => {
    expect(nodeConfig(base, { NODOSUM_COHORT: 'eu-1', NODOSUM_GATEWAY: 'true' })).toMatchObject({
      cohort: 'eu-1',
      gateway: true,
    })
    const environment = { NODOSUM_COHORT__TAG: 'zone', NODOSUM_TAGS__zone: 'eu-1' }
    expect(nodeConfig(base, environment)).toMatchObject({ cohort: { tag: 'zone' } })
    expect(nodeOptions.parse(base)).toMatchObject({ gateway: false })
  })

  it.each([
    [{ cohort: 'eu west' }, /cohort: .*1 to 64 characters/],
    [{ cohort: { tag: 'zone' } }, /cohort.tag: .*no tag "zone"/],
    [{ cohort: { tag: 'zone' }, tags: { zone: 'eu west' } }, /tags.zone: .*cohort name/],
    [{ gateway: true }, /gateway: .*needs a cohort/],
    [{ cohort: 'eu', gateway: true, relay: false }, /gateway: .*relay: false/],
  ])('is rejected as %j', (options, problem) => {
    expect(() => nodeConfig({ ...base, ...options }, undefined)).toThrow(problem)
  })
})
