// @module-tag ci

import type { Node } from 'nodosum'
import { createTestCluster, type TestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'

const minuteMs = 60_000

/** Starts a cluster in virtual time and waits until it has settled. */
async function startSettled(...nodes: readonly string[]): Promise<TestCluster> {
  const applications = (node: Node): void => {
    node.application('shelf').onRequest(() => 'tea')
  }
  const cluster = await createTestCluster({ nodes, applications, time: 'virtual', seed: 5 })
  onTestFinished(() => cluster.close())
  await cluster.advance(20_000)
  return cluster
}

function membershipOf(node: Node): { status: string; detail: string } {
  const found = node.health().checks.find(({ name }) => name === 'membership')
  return { status: found?.status ?? '', detail: found?.detail ?? '' }
}

async function stall(cluster: TestCluster, id: string, forMs: number): Promise<void> {
  cluster.pause(id)
  await cluster.advance(forMs)
  cluster.resume(id)
}

describe('a killed process whose node id never rejoins', () => {
  it('is reported by health for some minutes, and then dropped', async () => {
    const cluster = await startSettled('a', 'b', 'c')
    await cluster.kill('c')
    await cluster.advance(minuteMs)
    const health = (): unknown => membershipOf(cluster.node('a'))
    expect(health()).toMatchObject({
      status: 'degraded',
      detail: expect.stringMatching(/not responding: c \(failed\)/),
    })
    await cluster.advance(5 * minuteMs)
    expect(health()).toEqual({ status: 'ok', detail: '2 members present' })
  })

  it('can be removed immediately by any member, and can rejoin', async () => {
    const cluster = await startSettled('a', 'b', 'c')
    await cluster.kill('c')
    cluster.node('a').removeMember('c')
    await cluster.advance(1_000)
    for (const node of cluster.nodes) {
      expect(node.members().find(({ nodeId }) => nodeId === 'c')?.state).toBe('left')
      expect(membershipOf(node).status).toBe('ok')
    }
    await cluster.restart('c')
    await cluster.converge()
  })

  it('closes its node if it is removed while still alive', async () => {
    const cluster = await startSettled('a', 'b', 'c')
    const { closed } = cluster.node('c')
    cluster.node('a').removeMember('c')
    expect(await cluster.run(closed)).toMatchObject({
      kind: 'failed',
      error: { code: 'ERR_NODOSUM_REMOVED' },
    })
    await cluster.restart('c')
    await cluster.converge()
  })
})

describe('a node that repeatedly stalls for 10 s', () => {
  it('is quarantined, and both sides report the reason and the end time', async () => {
    const cluster = await startSettled('a', 'b', 'c', 'd')
    for (const calmMs of [2 * minuteMs, 5_000]) {
      await stall(cluster, 'c', 10_000)
      await cluster.advance(calmMs)
    }
    const [a, c] = [cluster.node('a'), cluster.node('c')]
    const seen = a.members().find(({ nodeId }) => nodeId === 'c')
    expect(seen?.state).toBe('failed')
    const until = seen?.heldBackUntil?.toISOString() ?? 'never'
    const why = 'it failed and returned 2 times'
    expect(membershipOf(a).detail).toContain(`quarantined: c until ${until}: ${why}`)
    expect(membershipOf(c)).toMatchObject({ status: 'degraded' })
    expect(membershipOf(c).detail).toMatch(
      /this node is quarantined by a, b, d until .*: it failed and returned 2 times/,
    )
    const refused = cluster.run(a.application('shelf').request('c', null))
    await expect(refused).rejects.toMatchObject({
      code: 'ERR_NODOSUM_PEER_QUARANTINED',
      retryable: true,
      message: `c is quarantined until ${until}: ${why}`,
    })
    await cluster.advance(30_000)
    expect([membershipOf(a).status, membershipOf(c).status]).toEqual(['ok', 'ok'])
    expect(await cluster.run(a.application('shelf').request('c', null))).toBe('tea')
  })

  it('is visible between its stalls, however long they recur', async () => {
    const cluster = await startSettled('a', 'b', 'c')
    const a = cluster.node('a')
    let [hiddenSinceMs, longestMs] = [0, 0]
    a.on('member', ({ kind, member }) => {
      if (member.nodeId !== 'c') return
      if (kind === 'failed' && hiddenSinceMs === 0) hiddenSinceMs = cluster.nowMs()
      if (kind !== 'joined') return
      longestMs = Math.max(longestMs, cluster.nowMs() - hiddenSinceMs)
      hiddenSinceMs = 0
    })
    for (let minute = 0; minute < 20; minute += 1) {
      await stall(cluster, 'c', 10_000)
      await cluster.advance(50_000)
    }
    expect(hiddenSinceMs).toBe(0)
    expect(longestMs).toBeGreaterThan(20_000)
    expect(longestMs).toBeLessThan(45_000)
  })
})

describe('a node that was away', () => {
  it.each([
    ['paused', [], ['c']],
    ['cut off', [['c'], ['a', 'b', 'd']], ['c']],
    // In an even split, neither half can tell which one was away.
    [
      'in one of two halves',
      [
        ['c', 'd'],
        ['a', 'b'],
      ],
      ['a', 'b', 'c', 'd'],
    ],
  ] as const)('is notified of the duration when it was %s', async (_, groups, away) => {
    const cluster = await startSettled('a', 'b', 'c', 'd')
    const heard = new Map<string, number>()
    for (const node of cluster.nodes) {
      node.on('away', ({ durationMs }) => {
        expect(heard.has(node.id)).toBe(false)
        heard.set(node.id, durationMs)
      })
    }
    if (groups.length === 0) await stall(cluster, 'c', 30_000)
    else {
      cluster.partition(...groups)
      await cluster.advance(30_000)
      cluster.heal()
    }
    await cluster.converge()
    await cluster.advance(2_000)
    expect([...heard.keys()].sort()).toEqual(away)
    for (const durationMs of heard.values()) {
      // Each half detects the partition when it declares the other half failed.
      expect(durationMs).toBeGreaterThan(away.length === 1 ? 29_000 : 10_000)
      expect(durationMs).toBeLessThan(35_000)
    }
  })
})
