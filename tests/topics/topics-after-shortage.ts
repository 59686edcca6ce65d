/** Uses topics for the first time without a free file descriptor, and then again. Prints both outcomes. */
import { closeSync, openSync } from 'node:fs'
import { contract, createNode, generateSecret, topic } from 'nodosum'

const { said } = contract('chat', { said: topic({}) })
const node = await createNode({
  cluster: 'shortage',
  secret: generateSecret(),
  listen: { host: '127.0.0.1', port: 0 },
  join: { alone: true },
  logLevel: 'silent',
})
const publish = (): Promise<string> =>
  node.publish(said, {}, 1).then(
    () => 'published',
    (error) => error.code,
  )

const descriptors: number[] = []
try {
  for (;;) descriptors.push(openSync(import.meta.filename, 'r'))
} catch {
  // The limit is reached.
}
const during = await publish()
for (const descriptor of descriptors) closeSync(descriptor)
process.stdout.write(`${during} ${await publish()}`)
await node.close()
