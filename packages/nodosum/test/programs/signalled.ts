/** Handles one request until stdin ends: `signalled.ts <directory> <mode>`. */
import { text } from 'node:stream/consumers'
import { closeOnSignals, createNode } from 'nodosum'

const [developmentDirectory = '', mode] = process.argv.slice(2)
const print = (line: string): void => void process.stdout.write(`${line}\n`)
const node = await createNode({ cluster: 'one', profile: 'development', developmentDirectory })
const drain = node.drain.bind(node)
node.drain = (options) => {
  print('drain began')
  return drain(options)
}
process.stderr.isTTY = true
if (mode === 'own listener') process.on('SIGUSR2', () => setImmediate(print, 'logs reopened'))
if (mode === 'stuck close') node.close = () => new Promise(() => undefined)
closeOnSignals(node, mode === 'stuck close' ? { deadlineMs: 1 } : {})
const work = node.application('work')
work.onRequest(async () => {
  print('working')
  await text(process.stdin)
  print('work done')
})
work.request(node.id, 1, { timeoutMs: 120_000 }).catch(() => undefined)
