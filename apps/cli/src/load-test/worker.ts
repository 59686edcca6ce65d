/** A further process of a load test. It gets its settings as a message, and answers with an error's text, or an empty one. */
import { once } from 'node:events'
import { type NodeSettings, startTrafficNode } from './traffic-node.ts'

process.on('disconnect', () => process.exit())
// Ctrl-C and a service manager's SIGTERM reach the whole process group, but the command still needs the last reports.
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => undefined)

const [settings] = (await once(process, 'message')) as [NodeSettings]
await startTrafficNode(settings).then(
  () => process.send?.(''),
  (error: Error) => process.send?.(error.message),
)
