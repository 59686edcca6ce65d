import { Encoder } from 'cbor-x/index-no-eval'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { PayloadCodec } from '../../../src/adapters/codec/payload-codec.ts'

const codec = new PayloadCodec({ depthMax: 16, itemsMax: 100_000, bytesMax: 1_048_576 })
const cborX = new Encoder({ useRecords: false, mapsAsObjects: true, tagUint8Array: false })
const decode = (hex: string): unknown => codec.decode(Buffer.from(hex, 'hex'), true)

it('decodes similar and nested shapes in any order', async () => {
  const key = fc.constantFrom('', 'a', 'aa', 'ab', 'ä', '1', 'constructor', 'a'.repeat(24))
  const shape = fc.object({ key, values: [fc.nat(200)], maxDepth: 2, maxKeys: 3 })
  for (const value of await fc.sample(shape, { numRuns: 2_000, seed: 1 }))
    expect(JSON.stringify(codec.decode(codec.encode(value).bytes, true))).toBe(
      JSON.stringify(value),
    )
})

it('checks an object that begins like an earlier one', () => {
  const key = (name: string): string => cborX.encode(name).toString('hex')
  const start = `a2${key('a')}01`
  for (const [valid, invalid, problem] of [
    [`${key('b')}02`, `${key('a')}02`, 'duplicate key'],
    [`${key('bc')}02`, '6262', 'is truncated'],
    [`${key('constructor')}02`, `${key('constructor')}a1${key('prototype')}01`, 'forbidden key'],
    [`${key('ä')}02`, '61e402', 'not valid UTF-8'],
  ]) {
    decode(start + valid)
    expect(() => decode(start + invalid)).toThrow(problem)
  }
})
