import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { scratch, startNode } from '../support/start-nodes.ts'

it('a node starts only a few expensive async handlers together, but all that only wait', async () => {
  const options = { profile: 'development', developmentDirectory: scratch() } as const
  const node = await startNode({ ...options, nodeId: 'worker' })
  const sendAll = (application: string, count: number): Promise<unknown> =>
    Promise.all(
      Array.from({ length: count }, (_, each) =>
        node
          .application(application)
          .send('worker', each, { confirm: 'handled', timeoutMs: 30_000 }),
      ),
    )

  const cell = new Int32Array(new SharedArrayBuffer(4))
  let [running, most] = [0, 0]
  node.application('render').onMessage(async () => {
    most = Math.max(most, ++running)
    await sleep(1)
    Atomics.wait(cell, 0, 0, 30)
    running -= 1
  })
  await sendAll('render', 40)
  expect(most).toBeLessThan(30)

  const barrier = Promise.withResolvers<void>()
  let arrived = 0
  node.application('polls').onMessage(() => {
    if (++arrived === 256) barrier.resolve()
    return barrier.promise
  })
  await sendAll('polls', 256)
  expect(arrived).toBe(256)
})
