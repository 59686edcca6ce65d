import { Encoder } from 'cbor-x/index-no-eval'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { PayloadCodec } from '../../../src/adapters/codec/payload-codec.ts'
import { isNodosumError } from '../../../src/core/nodosum-error.ts'

const payloadDepthMax = 16
const payloadItemsMax = 10_000
const codec = new PayloadCodec({
  depthMax: payloadDepthMax,
  itemsMax: payloadItemsMax,
  bytesMax: 1_048_576,
})

function roundTrip(payload: unknown): unknown {
  const { bytes, cbor } = codec.encode(payload)
  return codec.decode(bytes, cbor)
}

function problemOf(run: () => unknown): string {
  try {
    run()
  } catch (error) {
    if (isNodosumError(error, 'ERR_NODOSUM_PAYLOAD_INVALID')) return error.message
    throw error
  }
  return 'none'
}

const plain = fc.letrec((again) => ({
  value: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom(null, true, false, undefined),
    fc.string({ unit: 'grapheme' }),
    fc.string({
      unit: fc.constantFrom('a', 'ä', '\uD83D', '\uDE00', '\uFFFD', '\0'),
      size: 'medium',
    }),
    fc.double(),
    fc.constant(-0),
    fc.date(),
    fc.bigInt(),
    fc.uint8Array().map((bytes) => Buffer.from(bytes)),
    fc.maxSafeInteger(),
    fc.array(again('value'), { maxLength: 5 }),
    fc.dictionary(fc.stringMatching(/^[a-z]{1,8}$/), again('value'), {
      maxKeys: 5,
      noNullPrototype: true,
    }),
  ),
})).value

describe('payloads', () => {
  it('survive a round trip', async () => {
    await fc.assert(
      fc.property(plain, (payload) => {
        expect(roundTrip(payload)).toEqual(payload)
      }),
    )
  })

  it('may hold dates, bytes and big integers', () => {
    const payload = { at: new Date(1_700_000_000_000), bytes: Uint8Array.of(1, 2), big: 2n ** 70n }
    const back = roundTrip(payload) as typeof payload
    expect(back.at).toEqual(payload.at)
    expect(Uint8Array.from(back.bytes)).toEqual(payload.bytes)
    expect(back.big).toBe(payload.big)
  })

  it('have the same bytes in every release', () => {
    const order = {
      ...{ id: 'o-1', at: new Date(1_700_000_000_000), paid: true, note: null, gone: undefined },
      ...{ total: 12.5, count: -3, big: 2n ** 70n, bytes: Uint8Array.of(1, 2) },
      ...{ lines: [{ sku: 'tea', name: 'Grüner Tee, ein langer Name' }], zero: 0, huge: 2 ** 40 },
    }
    expect(Buffer.from(codec.encode(order).bytes).toString('hex')).toBe(
      'b9000c626964636f2d31626174c11a6553f1006470616964f5646e6f7465f664676f6e65f765746f' +
        '74616cfb402900000000000065636f756e742263626967c249400000000000000000656279746573' +
        '420102656c696e657381b9000263736b7563746561646e616d65781c4772c3bc6e6572205465652c' +
        '2065696e206c616e676572204e616d65647a65726f006468756765fb4270000000000000',
    )
  })

  it('keep a byte order mark at the start of a string of any length', () => {
    for (const length of [0, 5, 14, 15, 16, 64, 65, 1_000]) {
      const text = `\uFEFF${'ä'.repeat(length)}`
      expect(roundTrip([text, text])).toEqual([text, text])
    }
  })

  it('keep distant dates to the millisecond', () => {
    const dates = Array.from({ length: 1_000 }, (_, ms) => new Date(4_450_000_000_000_000 + ms))
    expect(roundTrip(dates)).toEqual(dates)
  })

  it('pass through unchanged if they are bytes', () => {
    const bytes = Buffer.of(0xff, 0, 1)
    expect(codec.encode(bytes)).toEqual({ bytes, cbor: false })
    expect(roundTrip(bytes)).toBe(bytes)
  })

  it('survive a round trip at the depth and item limits', () => {
    const deep = (depth: number, leaf: unknown): unknown =>
      depth === 0 ? leaf : [deep(depth - 1, leaf)]
    for (const leaf of [1, new Date(5), 2n ** 70n, Uint8Array.of(1).toString()]) {
      expect(roundTrip(deep(payloadDepthMax, leaf))).toEqual(deep(payloadDepthMax, leaf))
    }
    const many = new Array(payloadItemsMax - 1).fill(0)
    expect(roundTrip(many)).toEqual(many)
    const named = Object.fromEntries(many.map((_, index) => [`k${index}`, index]))
    expect(roundTrip(named)).toEqual(named)
  })

  it('are rejected if they throw during encoding, without affecting the next payload', () => {
    let reads = 0
    const fickle = {
      first: 1,
      get second() {
        reads += 1
        if (reads > 1) throw new Error('only once')
        return 2
      },
    }
    expect(problemOf(() => codec.encode(fickle))).toContain('payload could not be encoded')
    expect(reads).toBe(2)
    expect(roundTrip({ a: [1] })).toEqual({ a: [1] })
  })

  it('are rejected before being built if they are hostile', () => {
    const encode = (value: unknown): Uint8Array => new Encoder({ useRecords: false }).encode(value)
    const refused = (bytes: Uint8Array): string => problemOf(() => codec.decode(bytes, true))
    let deep: unknown = 1
    for (let depth = 0; depth <= payloadDepthMax + 1; depth++) deep = [deep]
    expect(refused(encode(deep))).toContain('too deep')
    expect(refused(encode(new Array(payloadItemsMax * 2).fill(0)))).toContain('too many')
    // A map with the key __proto__, which an object literal cannot produce.
    expect(refused(Buffer.from('a1695f5f70726f746f5f5f01', 'hex'))).toContain('forbidden key')
    // An array that claims four billion entries.
    expect(refused(Buffer.from('9affffffff', 'hex'))).toContain('is truncated')
    expect(refused(Buffer.from('bb00000001ffffffff', 'hex'))).toContain('is truncated')
    expect(refused(Buffer.from('', 'hex'))).toContain('is truncated')
    expect(refused(Buffer.from('0101', 'hex'))).toContain('trailing bytes')
    expect(refused(Buffer.from('9f01ff', 'hex'))).toContain('not CBOR')
    expect(refused(Buffer.from('d81c01', 'hex'))).toContain('tag 28')
    // Nested tags, and a date that wraps an array: neither is a single value.
    expect(refused(Buffer.from('c1c1c101', 'hex'))).toContain('date')
    expect(refused(Buffer.from('c18101', 'hex'))).toContain('date')
    expect(refused(Buffer.from('a1800000', 'hex'))).not.toBe('none')
  })

  it('decode to a value or a coded error, and never pollute a prototype', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 80 }), (bytes) => {
        problemOf(() => codec.decode(bytes, true))
        expect(({} as Record<string, unknown>).polluted).toBeUndefined()
      }),
      { numRuns: 20_000 },
    )
  })
})
