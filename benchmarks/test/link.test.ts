import { expect, it, onTestFinished } from 'vitest'
import {
  requireAbilities,
  requireNamespaces,
} from '../../tools/test-support/src/system-programs.ts'
import { Pair } from '../src/pair.ts'

it('QUIC over the link sends a request of 16 KiB in packets of at most 1,500 bytes', async () => {
  requireNamespaces('joined networks')
  requireAbilities('binding of QUIC')
  const pair = await Pair.start('quic', { link: 'offload' })
  onTestFinished(() => pair.close())
  const { count, more } = await pair.round({ kind: 'request', ms: 200, bytes: 16_384, inFlight: 4 })
  expect(count).toBeGreaterThan(0)
  expect(more.udpPercent).toBeGreaterThan(90)
  expect(more.packetsPerMessage).toBeGreaterThan(16_384 / 1_500)
})
