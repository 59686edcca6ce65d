import { type NodeId, parseNodeId } from '@nodosum/kernel'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { Attachment } from '../../src/core/attachment.ts'

const ids = ['a', 'b'].map((id) => parseNodeId(id)) as [NodeId, NodeId]
const attachment = fc
  .tuple(fc.integer({ min: 1, max: 4 }), fc.constantFrom(...ids))
  .map(([number, dialer]) => new Attachment(number, dialer))

describe('two connections between the same processes', () => {
  it('are ranked the same by both ends, in any order of arrival', async () => {
    await fc.assert(
      fc.property(attachment, attachment, (a, b) => {
        fc.pre(a.number !== b.number || a.dialer !== b.dialer)
        const first = a.yieldsTo(b) ? b : a
        const second = b.yieldsTo(a) ? a : b
        expect(first).toBe(second)
      }),
    )
  })

  it('are ranked by number, then by the lower dialer id', () => {
    const [a, b] = ids
    expect(new Attachment(1, a).yieldsTo(new Attachment(2, b))).toBe(true)
    expect(new Attachment(1, a).yieldsTo(new Attachment(1, b))).toBe(false)
    expect(new Attachment(1, b).yieldsTo(new Attachment(1, a))).toBe(true)
  })

  it('do not replace each other if their rank is equal', () => {
    const [a] = ids
    expect(new Attachment(1, a).yieldsTo(new Attachment(1, a))).toBe(false)
  })
})
