/**
 * Sends each marker at least once and confirms it as `traceSyncs` expects. Restarts its node halfway:
 * `durable-sender.ts <directory> <marker>...`.
 */
import { writeSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@nodosum/kernel'
import { contract, createNode, message } from 'nodosum'
import { z } from 'zod'

const [, , directory = '', ...markers] = process.argv
const mail = contract('mail', {
  send: message({ payload: z.string(), guarantee: 'at-least-once' }),
})

for (const half of [markers.slice(0, markers.length / 2), markers.slice(markers.length / 2)]) {
  const node = await createNode({
    cluster: 'test',
    nodeId: 'sender',
    profile: 'development',
    developmentDirectory: join(directory, 'development'),
    dataDirectory: directory,
    logger: silentLogger,
  })
  const send = async (marker: string): Promise<void> => {
    await node.send(mail.send, marker)
    writeSync(1, `confirmed ${marker}\n`)
  }
  // Two transactions with one message each, then one that all others share.
  for (const marker of half.slice(0, 2)) await send(marker)
  await Promise.all(half.slice(2).map(send))
  await node.close()
}
