// @module-tag ci
import { NodosumError } from '@nodosum/kernel'
import type { UdpPort } from '@nodosum/transport'
import { describe, expect, it } from 'vitest'
import { until } from '../harness.ts'
import { delaying, dropping } from '../losing-port.ts'
import { codeOf, first, pairOf, second, start } from '../trusted-nodes.ts'

/** Records the times at which a port sends. */
function timesOf(): { sentMs: number[]; wrap: (udp: UdpPort) => UdpPort } {
  const sentMs: number[] = []
  const wrap = dropping(() => {
    sentMs.push(performance.now())
    return false
  })
  return { sentMs, wrap }
}

/** The close is resent after an eighth, a quarter and half of the linger time, which leaves gaps. */
function hasPaused(sentMs: readonly number[], forMs: number): boolean {
  return sentMs.some((atMs, index) => atMs - (sentMs[index - 1] ?? atMs) >= forMs)
}

describe('the close of a connection', () => {
  it('is resent to a rejected acceptor for refusalLingerMs', async () => {
    const acceptor = await start({ credentials: second })
    await acceptor.transport.listen(() => undefined)
    const { sentMs, wrap } = timesOf()
    const verifyPeer = (): never => {
      throw new NodosumError('ERR_NODOSUM_CERT_UNTRUSTED', 'not one of us')
    }
    const options = { refusalLingerMs: 12_000 }
    const dialer = await start({ credentials: first, verifyPeer, wrap, options })
    expect(await codeOf(dialer.transport.connect(acceptor.address))).toBe(
      'ERR_NODOSUM_CERT_UNTRUSTED',
    )
    await until('it paused for an eighth', () => hasPaused(sentMs, 1_400))
  })

  it('is resent on a slow path for up to lingerMaxMs', async () => {
    const { sentMs, wrap } = timesOf()
    const slow = delaying(300)
    const options = { lingerMaxMs: 60_000 }
    const pair = await pairOf(
      { credentials: first, options, wrap: (udp) => wrap(slow(udp)) },
      { credentials: second, wrap: slow },
    )
    await pair.dialer.close()
    sentMs.splice(0, sentMs.length - 1)
    // Nine round trips of 600 ms. With the default of one second, resending would stop after half a second.
    await until('it paused for a quarter', () => hasPaused(sentMs, 1_200))
  }, 20_000)
})
