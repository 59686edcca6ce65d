import { describe, expect, it } from 'vitest'
import { rejection } from '../../../tests/support/start-nodes.ts'
import { statusIgnoringLoad } from '../../../tools/test-support/src/machine-load.ts'
import type { Node } from '../src/index.ts'
import { createTestCluster } from '../src/testing/index.ts'

function detailOf(node: Node): string {
  const check = node.health().checks.find(({ name }) => name === 'configuration')
  return `${check?.status}: ${check?.detail}`
}

const differingOf = (node: Node): string[] =>
  node.metrics().configuration.differing.map(({ nodeId }) => nodeId)

describe('the configuration of members', () => {
  it('is equal for equivalent options', async () => {
    await using cluster = await createTestCluster({
      time: 'virtual',
      nodes: ['a', 'b'],
      options: (id) =>
        id === 'a'
          ? { tags: { zone: 'eu' }, layers: { quic: { keepAliveMs: 4_000, idleTimeoutMs: 9_000 } } }
          : {
              layers: {
                quic: { idleTimeoutMs: 9_000, keepAliveMs: 4_000 },
                messaging: { sendTimeoutMs: 5_000 },
              },
            },
    })
    const [a, b] = [cluster.node('a'), cluster.node('b')]
    expect(a.metrics().configuration.hash).toMatch(/^[0-9a-f]{12}$/)
    expect(a.metrics().configuration).toEqual(b.metrics().configuration)
    expect(detailOf(a)).toContain('no member differs')
  })

  it('is reported as different by hash and by version, without affecting health', async () => {
    await using cluster = await createTestCluster({
      time: 'virtual',
      nodes: ['a', 'b', 'c'],
      options: (id) =>
        id === 'c'
          ? { configVersion: 'release 8', layers: { streams: { laneIdleMs: 30_000 } } }
          : { configVersion: 'release 7' },
    })
    const [a, b, c] = [cluster.node('a'), cluster.node('b'), cluster.node('c')]
    const { hash, version } = c.metrics().configuration
    expect(version).toBe('release 8')
    expect(a.metrics().configuration.differing).toEqual([{ nodeId: 'c', hash, version }])
    expect(differingOf(b)).toEqual(['c'])
    expect(differingOf(c).sort()).toEqual(['a', 'b'])
    expect(detailOf(a)).toContain(`others have c (${hash}, version release 8)`)
    expect(statusIgnoringLoad(a)).toBe('ok')
    // A dead member no longer counts as different.
    await cluster.kill('c')
    await cluster.until('a has nobody that differs', () => differingOf(a).length === 0)
  })

  it('differs after one node is reconfigured, and matches once all are', async () => {
    await using cluster = await createTestCluster({ time: 'virtual', nodes: ['a', 'b'] })
    const [a, b] = [cluster.node('a'), cluster.node('b')]
    const changes = { layers: { messaging: { requestTimeoutMs: 700 } }, configVersion: '2' }
    await a.reconfigure(changes)
    await cluster.until('b sees another configuration', () => differingOf(b).join() === 'a')
    await b.reconfigure(changes)
    await cluster.until('both agree', () => differingOf(a).length + differingOf(b).length === 0)
    expect(a.metrics().configuration.version).toBe('2')
  })

  it('is gossiped with the tags, but is hidden from user tags and cannot be set there', async () => {
    const tags = Object.fromEntries(Array.from({ length: 32 }, (_, index) => [`t${index}`, 'x']))
    await using cluster = await createTestCluster({
      time: 'virtual',
      nodes: ['a', 'b'],
      options: (id) => (id === 'a' ? { tags } : { configVersion: '1' }),
    })
    const tagsOf = (id: string): object =>
      cluster
        .node('b')
        .members()
        .find(({ nodeId }) => nodeId === id)?.tags ?? {}
    await cluster.until('b has all 32 tags', () => Object.keys(tagsOf('a')).length >= 32)
    expect(tagsOf('a')).toEqual(tags)
    expect(tagsOf('b')).toEqual({})
    expect(differingOf(cluster.node('b'))).toEqual(['a'])
    const error = await rejection({ profile: 'development', tags: { 'nodosum.config': 'mine' } })
    expect(error.message).toContain('the prefix "nodosum." is reserved')
  })
})
