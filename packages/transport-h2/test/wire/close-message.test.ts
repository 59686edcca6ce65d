import { cutCloseReason } from '@nodosum/kernel/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  type CloseMessage,
  decodeCloseMessage,
  encodeCloseMessage,
  encodeRefusal,
} from '../../src/wire/close-message.ts'

const farewells = fc.record<CloseMessage>({
  kind: fc.constantFrom('close', 'refusal'),
  code: fc.integer({ min: 0, max: 0xffff_ffff }),
  reason: fc.string({ unit: 'grapheme', maxLength: 200 }).map(cutCloseReason),
})

describe('a close message', () => {
  it('survives a round trip', async () => {
    await fc.assert(
      fc.property(farewells, (closeMessage) => {
        expect(decodeCloseMessage(encodeCloseMessage(closeMessage))).toEqual(closeMessage)
      }),
    )
  })

  it('is not decoded from foreign GOAWAY data', async () => {
    const good = encodeCloseMessage({ kind: 'close', code: 1, reason: 'x' })
    const bad = [
      new Uint8Array(0),
      Buffer.from('too_many_pings'),
      good.subarray(0, 8),
      Uint8Array.from(good, (byte, index) => (index === 0 ? byte + 1 : byte)),
      Uint8Array.from(good, (byte, index) => (index === 4 ? 2 : byte)),
      Uint8Array.from(good, (byte, index) => (index === good.length - 1 ? 0xff : byte)),
      Buffer.concat([good, Buffer.alloc(200, 0x61)]),
    ]
    for (const bytes of bad) expect(decodeCloseMessage(bytes)).toBeUndefined()
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        const closeMessage = decodeCloseMessage(bytes)
        if (closeMessage !== undefined) expect(encodeCloseMessage(closeMessage)).toEqual(bytes)
      }),
    )
  })

  it('is sent to a rejected peer as SETTINGS and GOAWAY', () => {
    const closeMessage: CloseMessage = {
      kind: 'refusal',
      code: 7,
      reason: 'ERR_NODOSUM_CERT_EXPIRED',
    }
    const bytes = Buffer.from(encodeRefusal('acceptor', closeMessage))
    expect([...bytes.subarray(0, 9)]).toEqual([0, 0, 0, 4, 0, 0, 0, 0, 0])
    const opaque = encodeCloseMessage(closeMessage)
    expect(bytes.readUIntBE(9, 3)).toBe(8 + opaque.length)
    expect([...bytes.subarray(12, 26)]).toEqual([7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0])
    expect(new Uint8Array(bytes.subarray(26))).toEqual(opaque)
    const fromDialer = Buffer.from(encodeRefusal('dialer', closeMessage))
    expect(fromDialer.subarray(0, 24).toString()).toBe('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')
    expect(fromDialer.subarray(24)).toEqual(bytes)
  })
})
