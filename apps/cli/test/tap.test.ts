import { once } from 'node:events'
import { contract, message, request } from 'nodosum'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { startCluster, type TestCluster } from './cluster.ts'
import { startNodosum } from './executable.ts'

const stock = contract('stock', {
  reserve: request({ input: z.object({ sku: z.string() }), output: z.number() }),
  counted: message({ payload: z.object({ sku: z.string() }) }),
})

let cluster: TestCluster
beforeAll(async () => {
  const reserve = async (): Promise<number> => 7
  const applications = [stock.implement({ reserve, counted: () => undefined })]
  cluster = await startCluster(2, { applications })
  await vi.waitFor(() => {
    expect(cluster.nodes[0]?.application('stock').nodes()).toEqual(['shop-1', 'shop-2'])
  }, 20_000)
})
afterAll(() => cluster[Symbol.asyncDispose]())

test("shows an application's calls on all nodes", async () => {
  const [node] = cluster.nodes
  await using tap = started('--json')
  await expect.poll(() => tap.text()).toContain('tapping shop-1, shop-2')
  await node?.request(stock.reserve, { sku: 'tea' }, { to: 'shop-2' })
  await node?.send(stock.counted, { sku: 'tea' }, { to: 'shop-2', confirm: 'handled' })
  await node?.application('stock').request('shop-2', 'tea').catch(String)
  const seen = (): unknown[] =>
    tap
      .text()
      .split('\n')
      .filter((line) => line.startsWith('{'))
      .map((line) => JSON.parse(line))
  const [there, back] = [
    { from: 'shop-1', to: 'shop-2' },
    { from: 'shop-2', to: 'shop-1' },
  ]
  const code = 'ERR_NODOSUM_NO_HANDLER'
  const calls = [
    { kind: 'request', method: 'reserve', node: 'shop-1', ...there },
    { kind: 'handled', method: 'reserve', node: 'shop-2', ...there, code: null },
    { kind: 'reply', method: 'reserve', node: 'shop-1', ...back, code: null },
    { kind: 'send', method: 'counted', node: 'shop-1', ...there, bytes: expect.any(Number) },
    { kind: 'handled', method: 'counted', node: 'shop-2', ...there, tookMs: expect.any(Number) },
    { kind: 'refused', method: null, node: 'shop-2', ...there, code },
    { kind: 'reply', method: null, node: 'shop-1', ...back, code },
  ]
  await expect
    .poll(seen)
    .toEqual(expect.arrayContaining(calls.map((call) => expect.objectContaining(call))))
  expect(tap.text()).not.toContain('tea')
})

test('shows payloads with --payloads, for a single node', async () => {
  await using tap = started('--payloads', '--node', 'shop-2')
  await expect.poll(() => tap.text()).toMatch(/tapping shop-2\n/)
  await cluster.nodes[0]?.request(stock.reserve, { sku: 'tea' }, { to: 'shop-2' })
  await expect.poll(() => tap.text()).toMatch(/handled {2}reserve {2}shop-1 → shop-2 .*"sku":"tea"/)
  expect(tap.text()).not.toContain('reply')
})

function started(...argv: string[]): AsyncDisposable & { readonly text: () => string } {
  const child = startNodosum(['tap', 'stock', '--url', cluster.url, ...argv])
  return {
    text: child.text,
    [Symbol.asyncDispose]: async () => {
      const ended = once(child, 'exit')
      child.kill()
      await ended
    },
  }
}
