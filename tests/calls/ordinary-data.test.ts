import { execFile } from 'node:child_process'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import { contract, job, message, request, streaming, topic } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { messagingOptions } from '../../packages/messaging/src/options.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

const Page: z.ZodType = z.strictObject({ url: z.string() })
const pages = contract('pages', {
  get: request({ input: Page, output: Page }),
  note: message({ payload: Page }),
  list: streaming({ input: Page, item: Page }),
  crawl: job({ payload: Page, progress: Page, result: Page }),
  seen: topic({ payload: Page }),
  echo: request({ input: z.json(), output: z.json() }),
})
const page = { url: 'https://a.example/' }

/** Fits the schema only after conversion. */
class Model {
  values = { url: new URL(page.url) }
  toJSON(): object {
    return this.values
  }
}

async function start() {
  const received: unknown[] = []
  const receive = (value: unknown): Model => {
    received.push(value)
    return new Model()
  }
  const application = pages.implement({
    get: receive,
    note: (value) => void receive(value),
    async *list(value) {
      yield receive(value)
    },
    crawl: (value, context) => {
      context.progress(new Model())
      return receive(value)
    },
    echo: (value) => value,
  })
  const cluster = await createTestCluster({
    nodes: ['a', 'b'],
    time: 'virtual',
    options: (id) => ({ applications: id === 'b' ? [application] : [] }),
  })
  onTestFinished(() => cluster.close())
  await cluster.run(cluster.node('b').subscribe(pages.seen, {}, (value) => void receive(value)))
  return { cluster, node: cluster.node('a'), received }
}

it('every kind of call carries a model as its plain data', async () => {
  const { cluster, node, received } = await start()
  await cluster.run(node.send(pages.note, new Model()))
  await cluster.expectDelivered('pages', { payload: new Model() })
  expect(await cluster.run(node.request(pages.get, new Model()))).toStrictEqual(page)
  expect(await cluster.run(Readable.from(node.stream(pages.list, new Model())).toArray())).toEqual([
    page,
  ])
  const { id } = await cluster.run(node.enqueue(pages.crawl, new Model()))
  expect(await cluster.run(node.jobs.result(pages.crawl, id))).toStrictEqual(page)
  await cluster.run(node.publish(pages.seen, {}, new Model()))
  await cluster.until('all have arrived', () => received.length === 5)
  expect(received).toStrictEqual(Array(5).fill(page))
  await cluster.expectNothingLost()
})

it('the sender refuses a job whose required field would not arrive', async () => {
  const { cluster, node } = await start()
  const hiding = Object.assign(Object.create({ toJSON: () => ({}) }), page)
  const loose = contract('pages', { crawl: job({ payload: z.object({ url: z.string() }) }) })
  await expect(cluster.run(node.enqueue(loose.crawl, hiding))).rejects.toThrow('payload.url')
})

it('deep documents, long lists and a field named constructor arrive by default', async () => {
  const { cluster, node } = await start()
  const deep = JSON.parse(`${'['.repeat(127)}${']'.repeat(127)}`)
  const value = { deep, ids: Array(20_000).fill('a'), constructor: 'Lotus' }
  expect(await cluster.run(node.request(pages.echo, value))).toEqual(value)
})

it('a receiver with a lower limit names it for each payload, and keeps its session', async () => {
  const cluster = await createTestCluster({
    nodes: ['a', 'b'],
    time: 'virtual',
    options: (id) => (id === 'b' ? { layers: { messaging: { payloadItemsMax: 2 } } } : {}),
  })
  onTestFinished(() => cluster.close())
  cluster
    .node('b')
    .application('ids')
    .onMessage(() => undefined)
  const send = () =>
    cluster.node('a').application('ids').send('b', [1, 2], { confirm: 'handled' }).catch(String)
  const errors = await cluster.run(Promise.all(Array.from({ length: 20 }, send)))
  expect(errors).toEqual(Array(20).fill(expect.stringContaining('payloadItemsMax')))
})

it('the most expensive payloads within the default limits decode in half of a 256 MB heap', async () => {
  const program = `
    import { PayloadCodec } from '@nodosum/kernel/codec'
    const itemsMax = ${messagingOptions.defaults().payloadItemsMax}
    const codec = new PayloadCodec({ depthMax: 128, itemsMax, bytesMax: 2 ** 24 })
    for (const wrap of [(inner) => [inner], (inner) => ({ 1000: inner })]) {
      let value = Buffer.alloc(0)
      for (let level = 1; level < 100; level++) value = wrap(value)
      const { bytes } = codec.encode(Array(itemsMax / 100 - 1).fill(value))
      console.log(codec.decode(bytes, true).length > 0)
    }`
  const flags = [...packageFlags, '--max-old-space-size=128', '--input-type=module', '-e', program]
  const { stdout } = await promisify(execFile)(process.execPath, flags, {
    cwd: import.meta.dirname,
  })
  expect(stdout.match(/true/g)).toHaveLength(2)
})
