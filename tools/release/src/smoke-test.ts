/** Requests, topics and SQLite jobs between two processes, for an install whose platform or npm is in doubt. */
import type { Project } from './project.ts'

const program = `
import { fork } from 'node:child_process'
import { once } from 'node:events'
import { closeOnSignals, contract, createNode, job, request, topic } from 'nodosum'
import { z } from 'zod'

const shop = contract('shop', {
  count: request({ input: z.string(), output: z.number() }),
  sold: topic({ key: ['sku'], payload: z.string() }),
  ship: job({ payload: z.string(), result: z.string() }),
})
const [transport, role] = process.argv.slice(2)
const shared = { cluster: 'smoke-' + transport, profile: 'development', transport }

if (role === 'worker') {
  const heard = Promise.withResolvers()
  const methods = { count: (sku) => sku.length, ship: async (sku) => sku + ' for ' + (await heard.promise) }
  const node = await createNode({ ...shared, applications: [shop.implement(methods)] })
  closeOnSignals(node)
  await node.subscribe(shop.sold, { sku: 'tea' }, heard.resolve)
  process.send('ready')
  await once(process, 'disconnect')
  await node.close()
} else {
  // The job is stored before any worker exists, and must survive a restart.
  const options = { ...shared, nodeId: 'web', dataDirectory: 'data-' + transport }
  const first = await createNode(options)
  const { id } = await first.enqueue(shop.ship, 'tea')
  await first.close()

  const node = await createNode(options)
  const worker = fork(import.meta.filename, [transport, 'worker'])
  worker.on('exit', (code) => code === 0 || process.exit(1))
  await once(worker, 'message')
  const count = await node.request(shop.count, 'tea', { timeoutMs: 60_000 })
  // A publish reaches only the subscriptions that this node has already heard of.
  const publisher = setInterval(() => node.publish(shop.sold, { sku: 'tea' }, 'Ada').catch(console.log), 200)
  const shipped = await node.jobs.result(shop.ship, id)
  clearInterval(publisher)
  worker.disconnect()
  await once(worker, 'exit')
  await node.close()
  console.log('result:', process.platform, process.arch, count, shipped)
}
`

/**
 * @param platform what Node.js must report, such as `win32 x64`
 * @param node runs Node.js in the project, and resolves to its output
 */
export async function runSmokeTest(
  project: Project,
  platform: string,
  transport: 'h2' | 'quic',
  node: (...args: string[]) => Promise<string>,
): Promise<void> {
  project.write('smoke.mjs', program)
  const output = await node('smoke.mjs', transport)
  const expected = `result: ${platform} 3 tea for Ada`
  if (!output.includes(expected) || output.includes('"level":"error"')) {
    throw new Error(`expected "${expected}" and no error, but got:\n${output}`)
  }
}
