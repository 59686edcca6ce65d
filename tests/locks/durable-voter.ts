/**
 * Stores each marker in a register and confirms it as `traceSyncs` expects. Restarts its node halfway:
 * `durable-voter.ts <directory> <marker>...`.
 */
import { writeSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@nodosum/kernel'
import { createNode } from 'nodosum'

const [, , directory = '', ...markers] = process.argv

for (const half of [markers.slice(0, markers.length / 2), markers.slice(markers.length / 2)]) {
  const node = await createNode({
    cluster: 'test',
    nodeId: 'voter',
    profile: 'development',
    developmentDirectory: join(directory, 'development'),
    dataDirectory: directory,
    voters: ['voter'],
    layers: { quorum: { timeoutMs: 30_000 } },
    logger: silentLogger,
  })
  const store = async (marker: string): Promise<void> => {
    // The name must not contain the marker: it is already on disk with the promise.
    await node.register(`r${markers.indexOf(marker)}`).compareAndSet(0, marker)
    writeSync(1, `confirmed ${marker}\n`)
  }
  // Two transactions with one vote each, then votes that share one.
  for (const marker of half.slice(0, 2)) await store(marker)
  await Promise.all(half.slice(2).map(store))
  await node.close()
}
