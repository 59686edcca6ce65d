// @module-tag ci
import type { ClusterReport, NodeRow } from '@nodosum/admin'
import { contract, type Node, request } from 'nodosum'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const shop = contract('shop', { pay: request({ input: z.number(), output: z.number() }) })
const applications = [shop.implement({ pay: (amount) => amount })]
const patience = { timeout: 40_000, interval: 250 }

/** As many tags as a node may have, at their full length. */
const tags = Object.fromEntries(
  Array.from({ length: 32 }, (_, index) => [`${index}`.padEnd(64, 'n'), 'v'.repeat(256)]),
)

const run = (node: Node, ...argv: string[]) => nodosum([...argv, '--url', node.adminUrl ?? ''])
const get = (node: Node, path: string) => fetch(new URL(path, node.adminUrl ?? ''))
const rowsOf = async (node: Node): Promise<Record<string, NodeRow>> =>
  JSON.parse((await run(node, 'members', '--json')).stdout)
const hubsIn = (rows: Record<string, NodeRow>) =>
  Object.keys(rows)
    .filter((name) => rows[name]?.isHub)
    .sort()

describe('a cluster with hubs', { timeout: 60_000 }, () => {
  const hubs = ['shop-1', 'shop-2']
  let cluster: TestCluster
  let from: Node
  let to: Node
  let plain: Node
  let via: string

  beforeAll(async () => {
    cluster = await startCluster(2, { hubs: true, applications })
    await cluster.add('shop-3', { relay: false, tags })
    from = await cluster.add('shop-4', { relay: false })
    to = await cluster.add('shop-5', { relay: false })
    plain = await cluster.add('shop-6', { hubs: undefined })
    // The news of the last member may still be on its way to the others.
    await vi.waitFor(() => {
      for (const node of [from, to, plain]) expect(node.members()).toHaveLength(6)
    }, patience)
    via = await vi.waitFor(async () => {
      await from.request(shop.pay, 1, { to: to.id })
      const route = from.metrics().hubs?.routes.find(({ peer }) => peer === to.id)
      if (route === undefined) throw new Error('the pair is still connected directly')
      return route.via
    }, patience)
    // A report may be built from figures that were taken just before the route existed.
    await vi.waitFor(async () => {
      const report = (await (await get(from, '/api/v1/cluster')).json()) as ClusterReport
      expect(report.links[from.id]?.[to.id]?.hub).toBe(via)
    }, patience)
  }, 60_000)
  afterAll(() => cluster[Symbol.asyncDispose]())

  it('marks the hubs in node.members() and in members, and shows what they forward', async () => {
    const marked = from.members().filter(({ isHub }) => isHub)
    expect(marked.map(({ nodeId }) => nodeId).sort()).toEqual(hubs)
    const rows = await rowsOf(from)
    expect(hubsIn(rows)).toEqual(hubs)
    expect(rows[via]?.hubs?.forwardedBytes).toBeGreaterThan(0)
    expect(rows[from.id]?.hubs?.sessions).toBeGreaterThan(0)
    expect(rows[plain.id]).not.toHaveProperty('hubs')
    const { stdout } = await run(from, 'members')
    expect(stdout).toMatch(/^NODE .* VERSION +HOST +PID +HUB +FORWARDED$/m)
    expect(stdout).toMatch(new RegExp(`^${via} .* hub +[1-9]\\d* records, [\\d.]+ k?B$`, 'm'))
    expect(stdout).toMatch(/^shop-4 .* \d+$/m)
  })

  it('shows the hubs through a member without the option too', async () => {
    await vi.waitFor(async () => expect(hubsIn(await rowsOf(plain))).toEqual(hubs), patience)
  })

  it('lists a route through a hub as a healthy link', async () => {
    const { stdout } = await run(from, 'connections', '--node', from.id)
    expect(stdout.split('\n').map((line) => line.split(/ +/))).toContainEqual([
      from.id,
      to.id,
      `hub:${via}`,
      'active',
    ])
    const report = (await (await get(from, '/api/v1/cluster')).json()) as ClusterReport
    expect(report.links[from.id]?.[to.id]).toMatchObject({ hub: via, isPoor: false, problem: null })
  })

  it('raises no warning, and says nothing of relays', async () => {
    for (const node of cluster.nodes) {
      const { checks } = node.health()
      const network = checks.filter(({ name }) => name === 'transport' || name === 'membership')
      expect(network.map(({ status }) => status)).toEqual(['ok', 'ok'])
      expect(JSON.stringify(checks)).not.toMatch(/relay/i)
    }
    await vi.waitFor(
      async () => expect(await run(from, 'check')).toMatchObject({ code: 0 }),
      patience,
    )
    const doctor = await run(from, 'doctor')
    expect(doctor.code).toBe(0)
    expect(doctor.stdout).not.toMatch(/relay/i)
  })

  it('exports the metrics of hubs only on nodes with the option', async () => {
    const scrape = async (node: Node) => (await get(node, '/metrics')).text()
    expect(await scrape(cluster.nodes[0] as Node)).toMatch(/^nodosum_hub\{.*\} 1$/m)
    const text = await scrape(from)
    expect(text).toMatch(/^nodosum_hub\{.*\} 0$/m)
    expect(text).toMatch(/^nodosum_hubs\{.*\} 2$/m)
    expect(text).toMatch(/^nodosum_relayed_peers\{.*\} 0$/m)
    expect(await scrape(plain)).not.toMatch(/^nodosum_hub/m)
  })

  it('reaches a node with the maximum number of tags through a hub', async () => {
    await vi.waitFor(async () => {
      expect(from.members().find(({ nodeId }) => nodeId === 'shop-3')?.tags).toEqual(tags)
      await from.request(shop.pay, 1, { to: 'shop-3' })
      expect(from.metrics().hubs?.routes.map(({ peer }) => peer)).toContain('shop-3')
    }, patience)
  })

  it('needs a restart to turn hubs on or off, and only for that', async () => {
    const refused = { details: { restart: ['hubs'] } }
    await expect(from.reconfigure({ hubs: false })).rejects.toMatchObject(refused)
    await expect(plain.reconfigure({ hubs: true })).rejects.toMatchObject(refused)
    await plain.reconfigure({ hubs: false })
    const hub = cluster.nodes[0] as Node
    await hub.reconfigure({ hubs: true, tags: { rack: 'a' } })
    await vi.waitFor(() => {
      const seen = from.members().find(({ nodeId }) => nodeId === hub.id)
      expect(seen).toMatchObject({ tags: { rack: 'a' }, isHub: true })
    }, patience)
  })
})

it('says nothing of hubs in a cluster without them', async () => {
  await using cluster = await startCluster(2)
  const node = cluster.nodes[0] as Node
  for (const argv of [['members'], ['members', '--json'], ['connections', '--json']])
    expect((await run(node, ...argv)).stdout).not.toMatch(/hub/i)
  expect(JSON.stringify([node.members(), node.health()])).not.toMatch(/hub/i)
})
