/** A script that sends 100 messages, runs a synchronous step until a file exists, and closes. */
import { existsSync, writeSync } from 'node:fs'
import { createNode } from 'nodosum'

const { flag, bytes, ...options } = JSON.parse(process.argv[2] as string)
const node = await createNode({ ...options, client: true, logLevel: 'silent' })
for (let count = 0; count < 100; count++)
  await node.application('work').send('a', Buffer.alloc(bytes), { timeoutMs: 60_000 })
writeSync(1, '{"ready":true}\n')
while (!existsSync(flag)) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20)
await node.close()
