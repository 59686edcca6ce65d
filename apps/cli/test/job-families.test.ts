import { contract, event, job, type Node } from 'nodosum'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { z } from 'zod'
import { sharedMemoryStore } from '../../../packages/store/src/memory/memory-store.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const placed = event('orders.placed', { payload: z.array(z.string()) })
const billing = contract('billing', { invoice: job({ on: placed }) })
const stock = contract('stock', {
  reserve: job({ on: placed }),
  take: job({ payload: z.string(), attempts: 1 }),
})
const [controls, printed] = ['a\x1b[2J', String.raw`a\u001b[2J`]

let cluster: TestCluster
let node: Node
const run = (...argv: string[]) => nodosum([...argv, '--url', String(node.adminUrl)])

beforeAll(async () => {
  cluster = await startCluster(0)
  node = await cluster.add('shop-1', {
    store: sharedMemoryStore(60_000)(() => false),
    subscribers: [billing, stock],
    applications: [
      billing.implement({ invoice: () => undefined }),
      stock.implement({
        reserve: async (items, { children }) =>
          void (await children(controls, stock.take, () => items)),
        take: (item) => (item === 'tea' ? undefined : Promise.reject(new Error(`no ${item}`))),
      }),
    ],
  })
})
afterAll(() => cluster[Symbol.asyncDispose]())

test("leads from an event's id to its dead subscriber, and from that to its dead child", async () => {
  const [, { messageId = '' } = {}] = await node.emit(placed, ['tea', controls], { id: '4711' })
  await expect
    .poll(() => node.jobs.get(messageId), { timeout: patienceMs })
    .toMatchObject({ state: 'dead' })
  const ofEvent = await run('jobs', 'event', '4711')
  expect(ofEvent.stdout).toMatch(
    /^orders.placed, emitted .*invoice.*completed.*reserve.*dead.*1 of 2 children/s,
  )
  expect(ofEvent.stdout).not.toContain(String.raw`\n`)
  expect(ofEvent.stderr).toContain('dead-letters replay')
  const { stdout } = await run('jobs', 'children', messageId)
  expect(stdout).toContain(`(${printed}): 1 completed, 1 dead, of 2\nID `)
  expect(stdout).toContain(`no ${printed}`)
  expect((await run('jobs', 'show', messageId)).stdout).toMatch(/cause +event orders.placed.*4711/)
  for (const argv of [['4712'], ['4711', '--event', 'orders.paid']])
    expect(await run('jobs', 'event', ...argv)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('No event'),
    })
})
