// @module-tag ci
import { conformanceTestsFor } from '@nodosum/transport/conformance'
import { afterAll, describe, expect, it } from 'vitest'
import { makeCertificates } from '../../transport/test/certificates.ts'
import { h2Harness } from './conformance-harness.ts'

const certificates = makeCertificates()
const harness = h2Harness(certificates)
afterAll(() => certificates.remove())

describe('HTTP/2 conforms to the transport contract:', () => {
  for (const test of conformanceTestsFor(harness)) {
    it(test.name, () => test.run(harness), 60_000)
  }

  it('declares no exceptions', () => {
    expect(harness.exceptions).toEqual({})
  })
})
