// @module-tag ci
import { conformanceTestsFor } from '@nodosum/transport/conformance'
import { afterAll, describe, expect, it } from 'vitest'
import { makeCertificates } from '../../transport/test/certificates.ts'
import { quicHarness } from './conformance-harness.ts'

const certificates = makeCertificates()
const harness = quicHarness(certificates)
afterAll(() => certificates.remove())

describe('QUIC conforms to the transport contract:', () => {
  for (const test of conformanceTestsFor(harness)) {
    it(test.name, () => test.run(harness), 60_000)
  }

  it('declares no exceptions', () => {
    expect(harness.exceptions).toEqual({})
  })
})
