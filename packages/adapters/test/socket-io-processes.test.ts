// @module-tag ci
import { randomBytes } from 'node:crypto'
import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { Gap } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { ProcessCluster } from './process-cluster.ts'
import { untilSkipped } from './skipped-traffic.ts'
import { connect, range } from './socket-io-client.ts'

const patiently = { timeout: patienceMs }

it('three Socket.IO processes serve their clients through a block, a pause, a kill and a graceful stop', async () => {
  // On a busy machine, the pause must not last long enough to count as a failure.
  const cluster = new ProcessCluster('socket-io-server.ts', {
    layers: { membership: { suspicionMinMs: 30_000 } },
  })
  onTestFinished(() => cluster.close())
  const [a, b, c] = await cluster.start('a', 'b', 'c')
  for (const member of [a, b, c])
    await expect.poll(() => member.call('serverCount'), patiently).toBe(3)
  const ann = await connect(a.url, 'ann')
  const bob = await connect(b.url, 'bob')
  const cy = await connect(c.url, 'cy')
  expect(await a.call('names')).toEqual(['ann', 'bob', 'cy'])
  expect(await b.call('who')).toEqual(['ann', 'bob', 'cy'])

  await untilSkipped({
    send: (ballast) => a.call('emitTo', 'nowhere', ballast),
    settle: () => a.call('who'),
    receivedBytes: () => b.call<number>('receivedBytes'),
  })
  const directory = mkdtempSync(join(tmpdir(), 'blocked-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  const block = join(directory, 'block')
  const joined = b.call('blockThenJoin', block, 'den')
  await expect.poll(() => existsSync(block), patiently).toBe(true)
  await a.call('emitTo', 'den', 'while blocked')
  // Makes the event much older than the join.
  await setTimeout(400)
  rmSync(block)
  await joined
  await expect.poll(() => bob.events.splice(0), patiently).toEqual(['while blocked'])

  c.pause()
  for (const index of range(500)) ann.socket.emit('say', index)
  await expect.poll(() => bob.events, patiently).toEqual(range(500))
  await expect(a.call('names', 200)).rejects.toThrow(/REQUEST_TIMEOUT.*"c"/)
  c.resume()
  await expect.poll(() => cy.events, patiently).toEqual(range(500))

  const file = randomBytes(1_100_000)
  await a.call('emit', file)
  await expect.poll(() => bob.events.length, patiently).toBe(501)
  expect(file.equals(bob.events[500] as Buffer)).toBe(true)

  c.pause()
  const inFlight = Promise.all([a.call('names'), a.call('who', [ann.id, bob.id])])
  expect(await a.call('serverCount')).toBe(3)
  const earlierGaps = (await a.call<Gap[]>('gaps')).length
  await c.kill()
  expect(await inFlight).toEqual([
    ['ann', 'bob'],
    ['ann', 'bob'],
  ])
  await expect
    .poll(
      async () => (await a.call<Gap[]>('gaps')).slice(earlierGaps).flatMap(({ nodes }) => nodes),
      patiently,
    )
    .toContain('c')

  const left = new Promise((resolve) => ann.socket.on('left', resolve))
  await b.stop()
  expect(await left).toBe('bob')
  expect(await a.call('names')).toEqual(['ann'])
  expect(await a.call('errors')).toEqual([])
}, 240_000)
