import { newBootId, parseClusterName, parseNodeId, seededRandom } from '@nodosum/kernel'
import { ByteReader } from '@nodosum/kernel/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  decodeGoodbye,
  decodeHello,
  decodeReject,
  encodeGoodbye,
  encodeHello,
  encodeReject,
  type Hello,
} from '../../src/wire/hello.ts'
import { decodeClose, decodeRefuse, encodeClose, encodeRefuse } from '../../src/wire/lane-end.ts'
import { decodeOpen, encodeOpen, type LaneKind, laneClasses } from '../../src/wire/open.ts'
import { encodeProgress, readProgress } from '../../src/wire/progress.ts'

const hello: Hello = {
  versionMin: 1,
  versionMax: 3,
  features: 5,
  cluster: parseClusterName('shop'),
  nodeId: parseNodeId('shop-1'),
  bootId: newBootId(seededRandom('hello')),
  expected: 'shop-2',
  attachment: 7,
  session: '00ff10203040506f',
  resumes: true,
  windowBytes: 2_097_152,
}

describe('HELLO', () => {
  it('decodes to what was encoded, also without an expected node', () => {
    expect(decodeHello(encodeHello(hello))).toEqual(hello)
    const open = { ...hello, expected: '' }
    expect(decodeHello(encodeHello(open))).toEqual(open)
  })

  it('carries the message limit after the window', () => {
    const withLimit = { ...hello, messageLimit: { bytesMax: 1_048_576, reserveBytes: 262_144 } }
    const bytes = Buffer.from(encodeHello(withLimit))
    expect(decodeHello(bytes)).toEqual(withLimit)
    expect(bytes.subarray(encodeHello(hello).length).toString('hex')).toBe('808040808010')
  })

  it('carries the digest of the gossip keys last, and is malformed without all of it', () => {
    const keysDigest = Uint8Array.from({ length: 16 }, (_, at) => at)
    const withDigest = { ...hello, messageLimit: { bytesMax: 1, reserveBytes: 2 }, keysDigest }
    const bytes = encodeHello(withDigest)
    expect(decodeHello(bytes)).toEqual(withDigest)
    expect([...bytes.subarray(-16)]).toEqual([...keysDigest])
    expect(decodeHello(bytes.subarray(0, -1))).toBeNull()
  })

  it('may have more fields after those of version 1', () => {
    const longer = Buffer.concat([encodeHello(hello), Buffer.from('more')])
    expect(decodeHello(longer)).toEqual(hello)
  })

  it.each([
    { versionMin: 4 },
    { attachment: 0 },
    { nodeId: 'no spaces' },
    { cluster: '' },
    { expected: 'not/an/id' },
  ])('with %o is invalid', (changes) => {
    expect(decodeHello(encodeHello({ ...hello, ...changes } as Hello))).toBeNull()
  })

  it('is invalid if truncated', () => {
    const bytes = encodeHello(hello)
    for (let length = 0; length < bytes.length; length++) {
      expect(decodeHello(bytes.subarray(0, length))).toBeNull()
    }
  })
})

describe('REJECT, GOODBYE and OPEN', () => {
  it('decode to what was encoded', () => {
    const reject = { code: 'ERR_NODOSUM_CLUSTER_MISMATCH', message: 'this is another cluster' }
    expect(decodeGoodbye(encodeGoodbye(reject))).toEqual(reject)
    expect(decodeReject(encodeReject({ ...reject, attachment: 3 }))).toEqual({
      ...reject,
      attachment: 3,
    })
    for (const kind of ['messages', 'requests', 'streams'] satisfies LaneKind[]) {
      for (const laneClass of laneClasses) {
        const open = {
          stream: 9,
          serial: 70_000,
          kind,
          application: 'orders',
          name: 'audit',
          laneClass,
        }
        expect(decodeOpen(encodeOpen(open))).toEqual(open)
      }
    }
  })

  it('treat an unknown class as interactive, and the control class as invalid', () => {
    const open = { stream: 9, serial: 1, kind: 'messages', application: 'a', name: 'b' } as const
    const bytes = encodeOpen({ ...open, laneClass: 'bulk' })
    bytes[bytes.length - 1] = 9
    expect(decodeOpen(bytes)?.laneClass).toBe('interactive')
    bytes[bytes.length - 1] = 0
    expect(decodeOpen(bytes)).toBeNull()
    expect(decodeOpen(bytes.subarray(0, -1))).toBeNull()
  })

  it('are invalid for the control stream or an unknown kind', () => {
    const names = { application: 'a', name: 'b' }
    const open = {
      stream: 0,
      serial: 1,
      kind: 'messages',
      ...names,
      laneClass: 'interactive',
    } as const
    expect(decodeOpen(encodeOpen(open))).toBeNull()
    const bytes = encodeOpen({ ...open, stream: 1 })
    bytes[2] = 9
    expect(decodeOpen(bytes)).toBeNull()
  })

  it('never throw on garbage', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        for (const decode of [decodeHello, decodeReject, decodeGoodbye, decodeOpen]) {
          const decoded = decode(bytes)
          expect(decoded === null || typeof decoded === 'object').toBe(true)
        }
      }),
      { numRuns: 3_000 },
    )
  })
})

describe('CLOSE and REFUSE', () => {
  const end = { stream: 3, next: 300 }
  const refusal = { ...end, code: 'ERR_NODOSUM_LIMIT_STREAMS', message: 'too many' }

  it('round-trip, even with trailing bytes', () => {
    for (const more of [[], [1, 2, 3]]) {
      const close = Uint8Array.from([...encodeClose(end), ...more])
      expect(decodeClose(new ByteReader(close))).toEqual(end)
      const refuse = Uint8Array.from([...encodeRefuse(refusal), ...more])
      expect(decodeRefuse(new ByteReader(refuse))).toEqual(refusal)
    }
  })

  it('are invalid for the control stream, without a next frame or without a code', () => {
    for (const changes of [{ stream: 0 }, { next: 0 }]) {
      expect(decodeClose(new ByteReader(encodeClose({ ...end, ...changes })))).toBeNull()
    }
    expect(decodeRefuse(new ByteReader(encodeRefuse({ ...refusal, code: '' })))).toBeNull()
  })

  it('never throw on garbage', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        for (const decode of [decodeClose, decodeRefuse]) {
          const decoded = decode(new ByteReader(bytes))
          expect(decoded === null || decoded.stream > 0).toBe(true)
        }
      }),
      { numRuns: 3_000 },
    )
  })
})

describe('ACK and RESUME', () => {
  const progress = fc.record({
    stream: fc.nat(1_000),
    next: fc.integer({ min: 1, max: 2 ** 40 }),
    creditLimit: fc.maxSafeNat(),
  })

  it('decode to what was encoded', async () => {
    await fc.assert(
      fc.property(fc.array(progress, { maxLength: 20 }), (entries) => {
        const read: unknown[] = []
        const bytes = encodeProgress(entries)
        const isWhole = readProgress(bytes, 0, bytes.length, (stream, next, creditLimit) => {
          read.push({ stream, next, creditLimit })
          return true
        })
        expect([isWhole, read]).toEqual([true, entries])
        const isCut = entries.length > 0 && readProgress(bytes, 0, bytes.length - 1, () => true)
        expect(isCut).toBe(false)
      }),
    )
  })

  it('never throw on garbage, and stop at the first rejected entry', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 200 }), (bytes) => {
        let entries = 0
        const isWhole = readProgress(bytes, 0, bytes.length, () => ++entries < 3)
        if (isWhole) expect(entries).toBeLessThan(3)
      }),
      { numRuns: 2_000 },
    )
  })
})
