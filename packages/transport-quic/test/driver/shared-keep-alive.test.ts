import { expect, it } from 'vitest'
import type { QuicOptions } from '../../src/options.ts'
import { first, pairOf, second } from '../trusted-nodes.ts'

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
  expect(dialer.keepAlive?.()).toBe(isShared)
})
