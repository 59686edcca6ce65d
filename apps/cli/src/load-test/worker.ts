/** A further process of a load test. It gets its settings as a message, and answers with an error's text, or an empty one. */
import { once } from 'node:events'
import { type NodeSettings, startTrafficNode } from './traffic-node.ts'

process.on('disconnect', () => process.exit())
// Ctrl-C reaches all processes of the terminal, but the command still needs their last reports.
process.on('SIGINT', () => undefined)

const [settings] = (await once(process, 'message')) as [NodeSettings]
await startTrafficNode(settings).then(
  () => process.send?.(''),
  (error: Error) => process.send?.(error.message),
)
