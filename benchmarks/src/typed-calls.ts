/** Typed calls between two whole nodes of one process, over HTTP/2 on loopback. */
import { contract, createNode, generateSecret, message, request } from 'nodosum'
import { z } from 'zod'
import { freePort } from '../../tools/test-support/src/free-ports.ts'

const Note = z.object({ id: z.number(), text: z.string() })
const notes = contract('notes', {
  file: message({ payload: Note }),
  echo: request({ input: Note, output: Note }),
})
const note = { id: 1, text: Buffer.alloc(116, 'x').toString() }
const batchSize = 64

/** Returns a function that makes one call of 128 bytes. After each batch, it returns a promise to wait for. */
export async function typedCalls(
  kind: 'send' | 'request',
  onArrival: () => void,
): Promise<() => Promise<unknown> | undefined> {
  const [host, port] = ['127.0.0.1', await freePort()]
  const shared = { cluster: 'benchmark', secret: generateSecret(), transport: 'h2' } as const
  const receiver = await createNode({
    ...shared,
    listen: { host, port },
    join: { alone: true },
    applications: [notes.implement({ file: onArrival, echo: (input) => input })],
  })
  const discovery = { seeds: [`${host}:${port}`] }
  const sender = await createNode({ ...shared, listen: { host, port: 0 }, discovery })
  const options = { to: receiver.id }
  let calls = 0
  return () => {
    const call =
      kind === 'send'
        ? sender.send(notes.file, note, options)
        : sender.request(notes.echo, note, options).then(onArrival)
    return ++calls % batchSize === 0 ? call : undefined
  }
}
