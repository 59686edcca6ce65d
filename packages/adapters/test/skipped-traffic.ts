import { setImmediate } from 'node:timers/promises'
import { createNode, generateSecret, type Node, type NodeOptions } from 'nodosum'
import { expect, onTestFinished } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'

const ballast = 'x'.repeat(4_000)
const roundLength = 64

/** Returns a function that adds a node to a new cluster on loopback. */
export function loopbackCluster(): (options?: Partial<NodeOptions>) => Promise<Node> {
  const secret = generateSecret()
  const seeds: string[] = []
  return async (options) => {
    const node = await createNode({
      cluster: 'test',
      secret,
      listen: { host: '127.0.0.1', port: 0 },
      logLevel: 'silent',
      ...(seeds.length === 0 ? { join: { alone: true } } : { discovery: { seeds } }),
      ...options,
    })
    onTestFinished(() => node.close())
    if (seeds.length === 0) seeds.push(`127.0.0.1:${node.address.port}`)
    return node
  }
}

export function receivedBytes(node: Node): number {
  return node
    .metrics()
    .connections.connections.reduce((sum, { stats }) => sum + stats.receivedBytes, 0)
}

/** Traffic that one node has no use for. */
export interface Noise {
  readonly send: (ballast: string) => unknown
  /** Resolves when the node has everything that was sent to it. */
  readonly settle: () => Promise<unknown>
  readonly receivedBytes: () => number | Promise<number>
}

/** Sends a round of noise, and tells whether less than a tenth of its bytes arrived. */
export async function isSkipped({ send, settle, receivedBytes }: Noise): Promise<boolean> {
  const before = await receivedBytes()
  for (let sent = 0; sent < roundLength; sent += 1) {
    await send(ballast)
    // The events of one turn would share a message.
    await setImmediate()
  }
  await settle()
  return (await receivedBytes()) - before < (roundLength * ballast.length) / 10
}

export async function untilSkipped(noise: Noise): Promise<void> {
  await expect.poll(() => isSkipped(noise), { timeout: patienceMs, interval: 1 }).toBe(true)
}
