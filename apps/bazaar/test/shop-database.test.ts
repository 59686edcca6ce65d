import { type ChildProcess, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { fileURLToPath } from 'node:url'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import type { Product } from '../src/modules/contracts.ts'
import { ShopDatabase } from '../src/shop-database.ts'

const tea: Product = { sku: 'tea', name: 'Tea', category: 'tea', priceCents: 100, stock: 5 }
const stockTaker = fileURLToPath(new URL('./stock-taker.ts', import.meta.url))

let directory: string
let file: string
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'bazaar-database-'))
  file = join(directory, 'shop.db')
})
afterEach(() => rmSync(directory, { recursive: true, force: true }))

describe('the shop database', () => {
  let database: ShopDatabase
  beforeEach(() => {
    database = new ShopDatabase(file)
    database.open([tea])
  })
  afterEach(() => database.close())

  it('reserves stock once per order, even when called repeatedly', () => {
    expect(database.reserve('o1', 'tea', 2)).toBe('reserved')
    expect(database.reserve('o1', 'tea', 2)).toBe('reserved')
    expect(database.stock().get('tea')).toBe(3)
  })

  it('reserves the full quantity or nothing', () => {
    expect(database.reserve('o1', 'tea', 3)).toBe('reserved')
    expect(database.reserve('o2', 'tea', 3)).toBe('out of stock')
    expect(database.reserve('o3', 'tea', 2)).toBe('reserved')
    expect(database.reserve('o4', 'tea', 1)).toBe('out of stock')
    expect(database.reserve('o5', 'no such thing', 1)).toBe('out of stock')
    expect(database.stock().get('tea')).toBe(0)
  })

  it('releases the stock of a failed order once', () => {
    database.reserve('o1', 'tea', 4)
    expect(database.decide('o1', 'failed', 'declined').isFirst).toBe(true)
    expect(database.stock().get('tea')).toBe(5)
    expect(database.decide('o1', 'failed', 'declined').isFirst).toBe(false)
    expect(database.reserve('o1', 'tea', 4)).toBe('out of stock')
    expect(database.stock().get('tea')).toBe(5)
  })

  it('rejects reservations for a failed order, so that stock does not leak', () => {
    database.decide('o1', 'failed', 'declined')
    expect(database.reserve('o1', 'tea', 1)).toBe('out of stock')
    expect(database.stock().get('tea')).toBe(5)
  })

  it('keeps the first decision', () => {
    database.reserve('o1', 'tea', 1)
    const result = { orderId: 'o1', outcome: 'confirmed', reason: '' }
    expect(database.decide('o1', 'confirmed', '')).toEqual({ result, isFirst: true })
    expect(database.decide('o1', 'failed', 'too late')).toEqual({ result, isFirst: false })
    expect(database.decision('o1')).toEqual(result)
    expect(database.stock().get('tea')).toBe(4)
  })

  it('keeps its stock when it is opened again', () => {
    database.reserve('o1', 'tea', 2)
    const again = new ShopDatabase(file)
    again.open([tea])
    expect(again.stock().get('tea')).toBe(3)
    again.close()
  })
})

describe('several processes that all act as the owner of a product', () => {
  const children: ChildProcess[] = []
  afterEach(() => {
    for (const child of children.splice(0)) child.kill('SIGKILL')
  })

  function linesOf(name: string): { child: ChildProcess; next(): Promise<string> } {
    const flags = [...packageFlags, '--disable-warning=ExperimentalWarning']
    const child = spawn(process.execPath, [...flags, stockTaker, file, name], {
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    children.push(child)
    const lines = createInterface({ input: child.stdout as NodeJS.ReadableStream })
    const iterator = lines[Symbol.asyncIterator]()
    const next = async (): Promise<string> => {
      const { value, done } = await iterator.next()
      if (done) throw new Error(`${name} ended early with ${child.exitCode}`)
      return value as string
    }
    return { child, next }
  }

  it('do not oversell, and decide each order once', async () => {
    const takers = ['a', 'b', 'c', 'd'].map(linesOf)
    // All open the same new file at the same time, as the shop does at its first start.
    for (const { next } of takers) expect(await next()).toBe('open')
    for (const { child } of takers) child.stdin?.write('go\n')
    const results = await Promise.all(takers.map(async ({ next }) => JSON.parse(await next())))

    const units = results.reduce((sum, result) => sum + result.units, 0)
    const database = new ShopDatabase(file)
    const stock = database.stock()
    // 400 requests for 2 of 101 units: 50 succeed, and one unit remains.
    expect({ units, left: stock.get('tea') }).toEqual({ units: 100, left: 1 })
    const decided = results.flatMap((result) => result.decided)
    expect(new Set(decided).size).toBe(40)
    expect(decided).toHaveLength(40)
    const confirmed = decided.filter((id) => database.decision(id)?.outcome === 'confirmed')
    expect(confirmed).toHaveLength(20)
    expect(stock.get('mug')).toBe(30)
    database.close()
  })
})
