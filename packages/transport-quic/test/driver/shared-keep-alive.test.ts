import { expect, it } from 'vitest'
import type { QuicOptions } from '../../src/options.ts'
import { first, pairOf, second } from '../trusted-nodes.ts'

const rounds = 50

it.each<[string, QuicOptions, QuicOptions, boolean]>([
  ['times the keep-alives of a connection with default options', {}, {}, true],
  ['leaves an explicit keepAliveMs in force', { keepAliveMs: 10_000 }, {}, false],
  ['leaves an explicit idleTimeoutMs in force', { idleTimeoutMs: 30_000 }, {}, false],
  ['respects the shorter idle timeout of a peer', {}, { idleTimeoutMs: 20_000 }, false],
])('a pool %s', async (_, own, peer, isShared) => {
  const { dialer } = await pairOf(
    { credentials: first, options: own },
    { credentials: second, options: peer },
  )
  await dialer.ping()
  const before = dialer.stats().sentPackets
  for (let round = 0; round < rounds; round++) {
    dialer.keepAlive?.()
    await new Promise((resolve) => setImmediate(resolve))
  }
  // Path probes and acknowledgements add a few packets.
  expect(dialer.stats().sentPackets - before > rounds / 2).toBe(isShared)
})
