import { ByteWriter } from '@nodosum/kernel'
import { ByteReader } from '@nodosum/kernel/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  decodeHeaders,
  type Envelope,
  encodeHeaders,
  HeaderDecoder,
  headersMax,
  headerValueBytesMax,
  keyBytesMax,
  plainEnvelope,
} from '../../src/wire/envelope.ts'

function sent(envelope: Partial<Envelope>): Uint8Array {
  const block = encodeHeaders(envelope)
  if (block === null) throw new Error('there is no header block')
  return block
}

function received(bytes: Uint8Array): Envelope & { failed: boolean; remaining: number } {
  const reader = new ByteReader(bytes)
  const envelope = decodeHeaders(reader)
  const headers = { ...envelope.headers }
  return { ...envelope, headers, failed: reader.failed, remaining: reader.remaining }
}

const text = fc.string({ maxLength: 100, unit: 'grapheme' })
const name = fc.string({ minLength: 1, maxLength: 20, unit: fc.constantFrom(...'abcXYZ09._-') })
const tags = fc.dictionary(name, text, { minKeys: 1, maxKeys: 16 })

describe('a header block', () => {
  it('survives a round trip', async () => {
    const envelopes = fc.record({
      key: fc.option(text),
      attempt: fc.integer({ min: 1, max: 100 }),
      redelivered: fc.boolean(),
      headers: fc.dictionary(name, text, { maxKeys: headersMax }),
      group: fc.option(fc.record({ match: tags, except: fc.option(tags) })),
      storedId: fc.option(name),
      idempotencyKey: fc.option(name),
    })
    await fc.assert(
      fc.property(envelopes, (envelope) => {
        // A group is encoded only with a key, and `redelivered` only for a retry.
        const expected = {
          ...envelope,
          group: envelope.key === null ? null : envelope.group,
          redelivered: envelope.attempt > 1 && envelope.redelivered,
        }
        const block = encodeHeaders(envelope)
        const back = block === null ? plainEnvelope : received(block)
        expect(JSON.parse(JSON.stringify(back))).toMatchObject(JSON.parse(JSON.stringify(expected)))
        expect(back).not.toMatchObject({ failed: true })
      }),
    )
  })

  it('is omitted when empty', () => {
    expect(encodeHeaders({ key: null, attempt: 1, redelivered: true, headers: {} })).toBe(null)
  })

  it('skips unknown entries', () => {
    // Entry 7 of two bytes, then entry 1 with the key "k".
    const bytes = Uint8Array.of(7, 7, 2, 0xff, 0xff, 1, 1, 0x6b)
    expect(received(bytes)).toMatchObject({ key: 'k', failed: false, remaining: 0 })
  })

  it.each<[string, Partial<Envelope>]>([
    ['a key that is too long', { key: 'x'.repeat(keyBytesMax + 1) }],
    ['an idempotency key that is too long', { idempotencyKey: 'x'.repeat(256) }],
    ['a value that is too long', { headers: { a: 'x'.repeat(headerValueBytesMax + 1) } }],
    ['a name that is too long', { headers: { ['a'.repeat(65)]: 'x' } }],
    [
      'too many headers',
      {
        headers: Object.fromEntries(
          Array.from({ length: headersMax + 1 }, (_, index) => [`h${index}`, '']),
        ),
      },
    ],
    [
      'too many tags',
      {
        key: 'k',
        group: {
          match: Object.fromEntries(Array.from({ length: 33 }, (_, index) => [`t${index}`, ''])),
          except: null,
        },
      },
    ],
  ])('with %s fails', (_what, envelope) => {
    expect(received(sent(envelope)).failed).toBe(true)
  })

  it('is rejected if its last entry overruns the block', () => {
    const block = sent({ key: 'tea' })
    const payload = [1, 2, 3]
    expect(received(Uint8Array.of(...block, ...payload))).toMatchObject({
      failed: false,
      remaining: 3,
    })
    const [length = 0, ...entries] = block
    expect(received(Uint8Array.of(length - 1, ...entries, ...payload)).failed).toBe(true)
  })

  it('cannot pollute a prototype through a header name', () => {
    const block = new ByteWriter()
    block.varint(9)
    const entry = new ByteWriter()
    entry.text('__proto__')
    entry.text('polluted')
    block.varint(entry.length)
    block.bytes(entry.view())
    const whole = new ByteWriter()
    whole.varint(block.length)
    whole.bytes(block.view())
    const { headers } = decodeHeaders(new ByteReader(whole.finish()))
    expect(Object.keys(headers)).toEqual(['__proto__'])
    expect(Object.getPrototypeOf(headers)).toBe(null)
  })

  it('never throws on random input', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
        expect(() => decodeHeaders(new ByteReader(bytes))).not.toThrow()
      }),
      { numRuns: 3_000 },
    )
  })
})

it('decodes the headers of a lane alike whether or not they repeat', async () => {
  const calls = fc.record({
    method: fc.constantFrom('get', 'gets', 'put'),
    key: fc.constantFrom(null, null, 'tea'),
  })
  await fc.assert(
    fc.property(fc.array(calls, { maxLength: 30 }), (all) => {
      const decoder = new HeaderDecoder()
      for (const call of all) {
        const bytes = Uint8Array.of(0, ...(encodeHeaders(call) ?? []), 7)
        const reader = new ByteReader(bytes, 1, bytes.length)
        expect(decoder.decode(reader, bytes)).toMatchObject(call)
        expect(reader.u8()).toBe(7)
      }
    }),
  )
})
