import { describe, expect, it } from 'vitest'
import { payloadView } from '../../src/base/payload-view.ts'

const counting = (length: number) => Uint8Array.from({ length }, (_, at) => at)

describe('payloadView', () => {
  const chunks = [
    counting(200).subarray(7, 90),
    Buffer.from(counting(40)),
    Buffer.from(counting(9_000)).subarray(11),
    Buffer.from(counting(300_000)).subarray(1_001),
  ]

  it('finds the fast constructor of Node.js, and so does not call the deprecated one', () => {
    expect(Reflect.get(Buffer, Symbol.species)).not.toBe(Buffer)
  })

  it.each([
    [3, 9],
    [0, 40],
    [40, 40],
  ])('returns a Buffer of the range %i to %i, regardless of the previous chunk', (start, end) => {
    for (const chunk of chunks.flatMap((first) => chunks.flatMap((second) => [first, second]))) {
      const view = payloadView(chunk, start, end)
      expect(view).toStrictEqual(Buffer.from(chunk.subarray(start, end)))
      expect(view.buffer).toBe(chunk.buffer)
      expect(view.byteOffset).toBe(chunk.byteOffset + start)
    }
  })
})
