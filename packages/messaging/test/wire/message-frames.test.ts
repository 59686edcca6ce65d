import { ByteReader } from '@nodosum/kernel/internal'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { decodeFailure, failureBody } from '../../src/wire/message-frames.ts'

describe('failures', () => {
  const failure = {
    code: 'ERR_X',
    name: 'TypeError',
    message: 'no',
    remoteCode: 'OUT_OF_STOCK',
    retryable: true,
    retryAfterMs: 250,
  }

  it('carry name, message and code', () => {
    const reader = new ByteReader(failureBody(failure))
    expect(decodeFailure(reader)).toEqual(failure)
  })

  it('truncate long messages without splitting a surrogate pair', () => {
    const long = { ...failure, message: `${'x'.repeat(999)}😀`, name: 'N'.repeat(1_000) }
    const reader = new ByteReader(failureBody(long))
    const decoded = decodeFailure(reader)
    expect(decoded?.message).toBe(`${'x'.repeat(999)}\uFFFD`)
    expect(decoded?.name).toHaveLength(64)
  })
})

it('never make the decoder throw on random input', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100 }), (bytes) => {
      const decoded = decodeFailure(new ByteReader(bytes))
      expect(decoded === null || typeof decoded.code === 'string').toBe(true)
    }),
    { numRuns: 3_000 },
  )
})
