/** A server or a script on PostgreSQL: `pod.ts <options as JSON>`. A script makes its calls and exits without closing. */

import { once } from 'node:events'
import { postgresStore } from '@nodosum/store'
import { contract, createNode, topic } from 'nodosum'
import pg from 'pg'

const { database, ...options } = JSON.parse(process.argv[2] as string)
const node = await createNode({ ...options, store: postgresStore(new pg.Pool(database)) })
if (options.client) {
  // On a busy machine, the start can end before a member has responded.
  while (node.application('stock').nodes().length === 0)
    await new Promise((resolve) => node.on('member', resolve))
  for (const { nodeId, state } of node.members())
    if (state === 'alive') await node.application('stock').request(nodeId, null)
  await node.publish(contract('news', { said: topic({}) }).said, {}, 'hello')
  process.exit(0)
}
node.application('stock').onRequest(() => 'tea')
void once(process, 'SIGTERM').then(async () => {
  await node.drain()
  await node.close()
  process.exit(0)
})
process.stdout.write(`${JSON.stringify({ ready: node.id })}\n`)
