// @module-tag ci
import { generateSecret, type MessageContext, type Node } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { type Library, releasedLibrary, workspaceLibrary } from './libraries.ts'

const server = onePostgres()
const released = releasedLibrary()
const text = z.string()

function billingOf({ nodosum: { contract, job, message, request } }: Library) {
  return contract('billing', {
    ask: request({ input: text, output: text }),
    tell: message({ payload: text }),
    work: job({ payload: text, result: text }),
    book: request({ input: text, output: text }),
  })
}

it('a true repeat gets its first outcome through an upgrade and a rollback', async () => {
  const { pool } = await server()
  const secret = generateSecret()
  const runs: string[] = []
  const run = (order: string): string => {
    runs.push(order)
    return order
  }
  /** Memory does not keep a retryable error, so only the record of `firstTime` knows these keys. */
  const book = async (order: string, { firstTime }: MessageContext): Promise<string> => {
    const client = await pool.connect()
    try {
      await client.query('BEGIN')
      if (await firstTime(client)) run(order)
    } finally {
      await client.query('COMMIT')
      client.release()
    }
    throw Object.assign(new Error('booked'), { retryable: true })
  }
  const handlers = { ask: run, work: run, book, tell: (order: string) => void run(order) }
  const start = async (library: Library, isWorker: boolean): Promise<Node> => {
    const node = await library.nodosum.createNode({
      ...{ cluster: 'shop', secret, listen: { host: '127.0.0.1', port: 0 }, logLevel: 'silent' },
      store: library.store.postgresStore(pool),
      applications: isWorker ? [billingOf(library).implement(handlers)] : [],
    })
    onTestFinished(() => node.close())
    return node
  }
  const web = await start(workspaceLibrary, false)
  const billing = billingOf(workspaceLibrary)
  const call = async (order: string): Promise<void> => {
    const [method] = order.split(' ')
    const once = { idempotencyKey: order, headers: { shop: 'bakery' } }
    if (method === 'ask') expect(await web.request(billing.ask, order, once)).toBe(order)
    else if (method === 'book')
      await expect(web.request(billing.book, order, once)).rejects.toThrow('booked')
    else if (method === 'tell') await web.send(billing.tell, order, { ...once, confirm: 'handled' })
    else {
      const { id } = await web.enqueue(billing.work, order, once)
      expect(await web.jobs.result(billing.work, id)).toBe(order)
    }
  }
  const orders: string[] = []
  const workers: Node[] = []
  /** Repeats every earlier call, and adds keys of which each worker is likely to own some. */
  const callAll = async (): Promise<void> => {
    await expect
      .poll(() => web.application('billing').nodes().toSorted(), { timeout: 30_000 })
      .toEqual(workers.map(({ id }) => id).toSorted())
    for (const method of Object.keys(handlers))
      for (let count = 0; count < 6; count++) orders.push(`${method} ${orders.length}`)
    await Promise.all(orders.map(call))
    expect(runs.toSorted()).toEqual(orders.toSorted())
  }
  workers.push(await start(released, true))
  await callAll()
  for (const library of [workspaceLibrary, released]) {
    workers.push(await start(library, true))
    await callAll()
    await callAll()
    const replaced = workers.shift() as Node
    await replaced.drain()
    await replaced.close()
    await callAll()
  }
}, 120_000)
