import { expect, it } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const bytesMax = 2_097_152
const payload = new Uint8Array(100_000)

it('a node whose peer stops reading reserves buffer capacity for non-bulk traffic, reports it in health, and recovers', async () => {
  const common = { profile: 'development', developmentDirectory: scratch() } as const
  const slow = await startNode({
    ...common,
    nodeId: 'slow',
    layers: { messaging: { handlerConcurrencyMax: 1 } },
  })
  const node = await startNode({
    ...common,
    nodeId: 'sender',
    layers: { streams: { nodeBufferBytesMax: bytesMax } },
  })
  await settled([slow, node])
  const free = Promise.withResolvers<void>()
  let handled = 0
  slow.application('work').onMessage(async () => {
    await free.promise
    handled += 1
  })
  const messaging = () => node.health().checks.find(({ name }) => name === 'messaging')
  const files = node.application('work').lane('files', { class: 'bulk' })
  const talk = node.application('work').lane('talk')
  await files.send('slow', payload)
  expect(messaging()).toMatchObject({ status: 'ok' })

  let sent = 1
  /** Sends until the peer's window and the local buffer are full. */
  const fill = async (lane: typeof files): Promise<string> => {
    for (;;) {
      const result = lane.trySend('slow', payload)
      if (result === 'accepted') sent += 1
      else if (
        !(await lane.send('slow', payload, { timeoutMs: 500 }).then(
          () => true,
          () => false,
        ))
      ) {
        return result
      } else sent += 1
    }
  }
  expect(await fill(files)).toBe('ERR_NODOSUM_BACKPRESSURE')
  const { bytes } = node.metrics().bytes.buffered
  expect(bytes).toBeLessThanOrEqual(0.75 * bytesMax)
  expect(messaging()).toMatchObject({
    status: 'degraded',
    detail: expect.stringContaining('layers.streams.nodeBufferBytesMax'),
  })
  // More than the small minimum that every lane is guaranteed.
  for (let at = 0; at < 4; at += 1) {
    expect(talk.trySend('slow', payload)).toBe('accepted')
    sent += 1
  }

  free.resolve()
  await until(() => handled === sent)
  await until(() => messaging()?.status === 'ok')
  expect(files.trySend('slow', payload)).toBe('accepted')
})
