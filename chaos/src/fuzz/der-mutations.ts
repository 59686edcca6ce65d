import type { Random } from '@nodosum/kernel'
import { element } from '../../../packages/security/src/pki/der-writer.ts'
import { mutateBytes, oneOf } from './mutations.ts'

/** Changes, retags, repeats or removes one DER element, and corrects the lengths of those around it. */
export function mutateDer(der: Uint8Array, random: Random): Uint8Array {
  const elements = locateElements(der)
  if (elements.length === 0) return mutateBytes(der, random)
  // Larger elements have more fields, so choose by size.
  const offset = random.integer(0, der.length - 1)
  const { start, contentStart, end } = elements.find((one) => offset < one.end) as Located
  const [tag, content] = [der[start] as number, der.subarray(contentStart, end)]
  const changes = [
    () => new Uint8Array(),
    () => element(tag),
    () => element(tag ^ random.integer(1, 63), content),
    () => Buffer.alloc((end - start) * oneOf([2, 2, 40], random), der.subarray(start, end)),
  ]
  const changed =
    offset < contentStart ? oneOf(changes, random)() : element(tag, mutateDer(content, random))
  return Buffer.concat([der.subarray(0, start), changed, der.subarray(end)])
}

interface Located {
  readonly start: number
  readonly contentStart: number
  readonly end: number
}

/** Independent of the reader under test. Returns nothing unless the bytes consist of whole elements. */
function locateElements(der: Uint8Array): Located[] {
  const elements: Located[] = []
  for (let start = 0; start < der.length;) {
    const first = der[start + 1] ?? 0
    const contentStart = start + 2 + Math.max(0, first - 0x80)
    const digits = der.subarray(start + 2, contentStart)
    const end =
      contentStart + (first < 0x80 ? first : digits.reduce((sum, digit) => sum * 256 + digit, 0))
    if (end > der.length) return []
    elements.push({ start, contentStart, end })
    start = end
  }
  return elements
}
