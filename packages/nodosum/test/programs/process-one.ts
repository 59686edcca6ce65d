/** Runs a node and a web server, which keeps the process alive: `process-one.ts <directory> <mode>`. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { closeOnSignals, createNode } from 'nodosum'

const [developmentDirectory = '', mode] = process.argv.slice(2)
const node = await createNode({ cluster: 'one', profile: 'development', developmentDirectory })
if (mode === 'hanging handler') {
  const work = node.application('work')
  work.onRequest(() => {
    process.stdout.write('asked\n')
    return new Promise(() => {})
  })
  work.request(node.id, 1).catch(() => {})
}
closeOnSignals(node)
if (mode === 'closed') await node.close()
const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1')
await once(server, 'listening')
process.stdout.write(`ready ${process.pid}\n`)
