// @module-tag ci
import { type ConformanceHarness, conformanceTestsFor } from '@nodosum/transport/conformance'
import { afterAll, describe, expect, it } from 'vitest'
import { sized } from '../../../tools/test-support/src/test-mode.ts'
import { makeCertificates } from '../../transport/test/certificates.ts'
import { h2Harness } from './conformance-harness.ts'
import { createOverSockets } from './over-sockets.ts'

const certificates = makeCertificates()
const overSockets = h2Harness(certificates, createOverSockets)
const closing: Promise<PromiseSettledResult<void>[]>[] = []

/** A closed connection over a byte stream lingers for a second. The next test need not wait for that. */
const harness: ConformanceHarness = {
  ...overSockets,
  volumes: sized({ short: { streamsInTurn: 2_000, bulkBytes: 16 * 2 ** 20 }, long: {} }),
  start: async (options) => {
    const node = await overSockets.start(options)
    return { ...node, close: async () => void closing.push(Promise.allSettled([node.close()])) }
  },
}

afterAll(async () => {
  const results = (await Promise.all(closing)).flat()
  certificates.remove()
  expect(results.filter(({ status }) => status === 'rejected')).toEqual([])
})

describe('HTTP/2 over byte streams conforms to the transport contract:', () => {
  for (const test of conformanceTestsFor(harness)) {
    it(test.name, () => test.run(harness), 60_000)
  }

  it('declares no exceptions', () => {
    expect(harness.exceptions).toEqual({})
  })
})
