import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { sampleCatalogue, sampleOrders } from '../src/sample-data.ts'

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex')

it('equals the files of earlier releases, so that their runs can be continued', () => {
  const orders = sampleOrders().map((order) => `${JSON.stringify(order)}\n`)
  const products = sampleCatalogue().map((product) => JSON.stringify(product))
  expect([hashOf(`[\n${products.join(',\n')}\n]\n`), hashOf(orders.join(''))]).toEqual([
    '123755dc1dba51396344b004c4a967c5f3a548380633f0b3999b8677b6478e5e',
    '0a33e1df269bbc0da9675d06c413e901a7c71515f10acb9d9b900c896b1de199',
  ])
})

it('has stock for most orders, and a few products that sell out early', () => {
  const left = new Map(sampleCatalogue().map(({ sku, stock }) => [sku, stock]))
  const orders = sampleOrders()
  let short = 0
  orders.forEach(({ lines }, index) => {
    const isShort = lines.some(({ sku, quantity }) => (left.get(sku) as number) < quantity)
    if (isShort) short += 1
    else for (const { sku, quantity } of lines) left.set(sku, (left.get(sku) as number) - quantity)
    // A run with --once places about this many orders.
    if (index === 900) expect([...left.values()].filter((units) => units === 0)).not.toEqual([])
  })
  expect(short / orders.length).toBeGreaterThan(0.01)
  expect(short / orders.length).toBeLessThan(0.05)
  expect(new Set(orders.map(({ orderId }) => orderId)).size).toBe(orders.length)
})
