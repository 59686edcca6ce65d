import { type NodeId, parseNodeId, silentLogger } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { SilentPaths } from '../../src/driver/silent-paths.ts'
import { topologyOptions } from '../../src/options.ts'

it('asks no host when this process was busy: what has arrived is not read yet', () => {
  const asked: NodeId[] = []
  const probed: NodeId[] = []
  let nowMs = 0
  let look = (): void => {}
  const paths = new SilentPaths({
    unanswered: () => [
      { peer: parseNodeId('peer'), isRelayed: false },
      { peer: parseNodeId('far'), isRelayed: true },
    ],
    knock: async (peer) => {
      asked.push(peer)
      return 'open'
    },
    probe: (peer) => probed.push(peer),
    scheduler: {
      nowMs: () => nowMs,
      wallMs: () => nowMs,
      immediate: () => ({ cancel: () => {} }),
      after: (delayMs, callback) => {
        if (delayMs === 1_000) look = callback
        return { cancel: () => {} }
      },
    },
    options: topologyOptions.defaults(),
    logger: silentLogger,
  })
  nowMs = 2_000
  look()
  expect(asked).toEqual([])
  nowMs = 3_000
  look()
  expect(asked).toEqual(['peer'])
  // A relayed connection has no host to ask, and its probe allows for a busy process itself.
  expect(probed).toEqual(['far', 'far'])
  paths.close()
})
