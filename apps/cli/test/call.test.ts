import { contract, message, type Node, request } from 'nodosum'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { startCluster, type TestCluster } from './cluster.ts'
import { type Ran, startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

const stock = contract('stock', {
  reserve: request({
    input: z.object({ sku: z.string(), until: z.date().optional() }),
    output: z.object({ sku: z.string(), until: z.date(), label: z.instanceof(Uint8Array) }),
    errors: { SOLD_OUT: z.object({ left: z.number() }) },
  }),
  counted: message({ payload: z.object({ sku: z.string() }) }),
})

const counted: string[] = []
let cluster: TestCluster
beforeAll(async () => {
  const implementation = stock.implement({
    reserve: ({ sku, until = new Date(0) }) => {
      if (sku === 'milk') throw stock.reserve.error('SOLD_OUT', { left: 0 }, 'no more milk')
      return { sku, until, label: Buffer.from('hi') }
    },
    counted: ({ sku }) => void counted.push(sku),
  })
  cluster = await startCluster(2, { applications: [implementation] })
  await vi.waitFor(() => {
    expect(cluster.nodes[0]?.application('stock').nodes()).toEqual(['shop-1', 'shop-2'])
  }, 20_000)
})
afterAll(() => cluster[Symbol.asyncDispose]())

const call = (...argv: string[]): Promise<Ran> => nodosum(['call', '--url', cluster.url, ...argv])

test('prints the reply, including types that JSON lacks', async () => {
  const payload = '{"sku":"tea","until":{"$date":"2026-01-31T12:00:00Z"}}'
  const { code, stdout } = await call('stock/reserve', payload, '--to', 'shop-2')
  expect(code).toBe(0)
  expect(JSON.parse(stdout)).toEqual({
    sku: 'tea',
    until: { $date: '2026-01-31T12:00:00.000Z' },
    label: { $bytes: 'aGk=' },
  })
})

test('reads the payload from stdin, for an application without a contract', async () => {
  const [first, second] = cluster.nodes as [Node, Node]
  second.application('echo').onRequest((payload) => payload)
  await expect.poll(() => first.application('echo').nodes()).toEqual([second.id])
  const child = startNodosum(['call', '--url', cluster.url, 'echo', '-', '--json'])
  child.stdin?.end('[1, null]')
  await expect.poll(() => child.text()).toBe('{"reply":[1,null]}\n')
})

test('prints the code and data of a contract error and exits with 1', async () => {
  const { code, stdout, stderr } = await call('stock/reserve', '{"sku":"milk"}')
  expect({ code, stdout }).toEqual({ code: 1, stdout: '' })
  expect(stderr).toBe('SOLD_OUT: no more milk\n{\n  "left": 0\n}\n')
})

test('confirms a message once it is handled', async () => {
  const { code, stderr } = await call('stock/counted', '{"sku":"tea"}', '--message')
  expect({ code, counted }).toEqual({ code: 0, counted: ['tea'] })
  expect(stderr).toMatch(/^handled: /)
})

test.each([
  [
    'stock/resreve',
    '{}',
    'stock has no method resreve on this node; available methods: reserve, counted',
  ],
  ['stock/reserve', '{"sku":7}', 'sku'],
  ['stocks/reserve', '{}', 'no member runs stocks; available:'],
  ['stock/reserve', '{sku:7}', 'The payload is not valid JSON'],
])('explains the error in %s %s', async (what, payload, argv) => {
  const { code, stderr } = await call(what, payload)
  expect(code).toBe(64)
  expect(stderr).toContain(argv)
})
