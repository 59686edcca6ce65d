// @module-tag ci

import {
  adminHandler,
  anyNode,
  type MessageContext,
  metricsText,
  type Node,
  nearest,
  ownerOf,
} from 'nodosum'
import { describe, expect, it } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const read = 'r'.repeat(32)

/** Nodes of one development cluster, each in a zone. */
async function startInZones(...all: readonly (readonly [string, string])[]): Promise<Node[]> {
  const developmentDirectory = scratch()
  const nodes = await Promise.all(
    all.map(([nodeId, zone]) =>
      startNode({ nodeId, profile: 'development', developmentDirectory, tags: { zone } }),
    ),
  )
  await settled(nodes)
  return nodes
}

describe('nodes with tags', () => {
  it("can be targeted by tag, and handlers see the caller and the call's metadata", async () => {
    const nodes = await startInZones(['shop-1', 'west'], ['shop-2', 'east'], ['shop-3', 'east'])
    const [first] = nodes as [Node]
    const contexts: MessageContext[] = []
    for (const node of nodes) {
      node.application('orders').onRequest((_payload, context) => {
        contexts.push(context)
        return node.id
      })
    }
    const orders = first.application('orders')
    await until(() => nodes.every((node) => node.application('orders').nodes().length === 3))
    const east = { tags: { zone: 'east' } }
    const headers = { traceparent: '00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01' }
    for (const rule of [anyNode(east), nearest(east), ownerOf('tea', east)]) {
      expect(await orders.request(rule, 1, { headers })).toMatch(/shop-[23]/)
    }
    const owners = await Promise.all(
      nodes.map((node) => node.application('orders').request(ownerOf('tea', east), 1)),
    )
    expect(new Set(owners).size).toBe(1)
    const canary = { tags: { zone: 'west' }, share: 1 }
    expect(await orders.request(anyNode({ canary }), 1)).toBe('shop-1')
    expect(contexts[0]).toMatchObject({ from: 'shop-1', attempt: 1, redelivered: false })
    expect(contexts[0]?.identity).toMatch(/^spiffe:\/\/.*\/nodosum\/test\/shop-1$/)
    expect({ ...contexts[0]?.headers }).toEqual(headers)
    // A local call has no certificate identity.
    expect(contexts.at(-1)?.identity).toBe(null)
  })
})

describe('an application that leaves requests unanswered', () => {
  it("appears in the callers' health, metrics and admin API, and is tried again later", async () => {
    const [first, second] = (await startInZones(['shop-1', 'west'], ['shop-2', 'east'])) as [
      Node,
      Node,
    ]
    let isDeaf = true
    second.application('orders').onRequest(() => (isDeaf ? new Promise(() => undefined) : 'here'))
    const orders = first.application('orders').configure({
      breakerRequestsMin: 10,
      breakerPauseMs: 200,
    })
    await until(() => orders.nodes().includes('shop-2'))
    await Promise.allSettled(
      Array.from({ length: 100 }, () => orders.request('shop-2', 1, { timeoutMs: 50 })),
    )
    const part = () => first.health().checks.find(({ name }) => name === 'messaging')
    expect(part()).toMatchObject({ status: 'degraded' })
    expect(part()?.detail).toContain('orders gets no replies from shop-2')
    expect(part()?.detail).toContain('the error budget of orders is exhausted (burn 100.0)')
    expect(first.metrics().applications.orders).toMatchObject({
      errorBudget: { requests: 100, failures: 100 },
      breakers: [{ peer: 'shop-2', state: expect.stringMatching(/open/) }],
    })
    const admin = adminHandler(first, { tokens: { read } })
    const answer = await admin(
      new Request('http://localhost/debug/applications', {
        headers: { authorization: `Bearer ${read}` },
      }),
    )
    expect(await answer.json()).toMatchObject({
      orders: { breakers: [{ peer: 'shop-2', state: expect.stringMatching(/open/) }] },
    })
    isDeaf = false
    await until(() => first.metrics().applications.orders?.breakers[0]?.state === 'half-open')
    expect(await orders.request('shop-2', 1)).toBe('here')
    expect(part()?.detail).not.toContain('gets no replies')
  })

  it('intermittently is named in health and metrics before its circuit breaker opens', async () => {
    const [first, second] = (await startInZones(['shop-1', 'west'], ['shop-2', 'east'])) as [
      Node,
      Node,
    ]
    second
      .application('orders')
      .onRequest((payload) => (payload === 'hang' ? new Promise(() => undefined) : 'here'))
    const orders = first.application('orders')
    await until(() => orders.nodes().includes('shop-2'))
    const payloads = Array.from({ length: 100 }, (_, index) => (index < 5 ? 'hang' : 'ask'))
    await Promise.allSettled(
      payloads.map((payload) =>
        orders.request('shop-2', payload, { timeoutMs: payload === 'hang' ? 50 : 10_000 }),
      ),
    )
    const detail = first.health().checks.find(({ name }) => name === 'messaging')?.detail
    expect(detail).toContain('orders has a high error rate on shop-2')
    expect(detail).not.toContain('gets no replies')
    const series = /^nodosum_peer_error_budget_burn\{.*application="orders",peer="shop-2"\} 5$/m
    expect(await metricsText(first)).toMatch(series)
  })
})
