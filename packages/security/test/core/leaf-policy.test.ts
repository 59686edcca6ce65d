import { parseClusterName } from '@nodosum/kernel'
import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import {
  type CertificateFields,
  usageClientAuth,
  usageServerAuth,
} from '../../src/core/certificate-fields.ts'
import { checkLeaf, type LeafPolicy, quote, quotedTextMax } from '../../src/core/leaf-policy.ts'

const uri = 'spiffe://example.org/nodosum/shop/shop-1'
const fields: CertificateFields = {
  signatureAlgorithm: '1.3.101.112',
  hasStrongSignature: true,
  names: { subject: new Uint8Array(), alternatives: [], constraints: undefined },
  uris: [uri],
  extendedKeyUsages: [usageServerAuth, usageClientAuth],
  isAuthority: false,
  pathLength: undefined,
  keyUsage: undefined,
  unsupported: [],
}
const policy: LeafPolicy = {
  cluster: parseClusterName('shop'),
  match: 'node',
  trustDomain: undefined,
  acceptedUris: undefined,
}

describe('a leaf', () => {
  it('without a key usage extension allows every usage', () => {
    expect(checkLeaf(fields, policy)).toEqual({
      uri,
      trustDomain: 'example.org',
      nodeId: 'shop-1',
    })
  })

  it('that can sign certificates is treated as a CA, regardless of its CA flag', () => {
    const keyUsage = { digitalSignature: true, certificateSign: true }
    expect(checkLeaf({ ...fields, keyUsage }, policy)).toMatchObject({
      code: 'ERR_NODOSUM_CERT_UNTRUSTED',
      problem: expect.stringContaining('is a CA'),
    })
  })

  it('names a node only if it belongs to this cluster, in both match modes', async () => {
    const part = fc.constantFrom('shop', 'bank', 'nodosum', 'shop-1', 'Shop', 'a.b')
    const path = fc.array(part, { minLength: 1, maxLength: 4 })
    const match = fc.constantFrom('node' as const, 'cluster' as const)
    await fc.assert(
      fc.property(path, match, (parts, match) => {
        const named = `spiffe://example.org/${parts.join('/')}`
        const name = checkLeaf({ ...fields, uris: [named] }, { ...policy, match })
        const [first, cluster] = parts
        const isNode = parts.length === 3 && first === 'nodosum'
        if ('problem' in name) {
          expect(name.code).toBe('ERR_NODOSUM_IDENTITY_MISMATCH')
          expect(isNode ? cluster : match).not.toBe(isNode ? 'shop' : 'cluster')
        } else {
          expect(isNode ? cluster : match).toBe(isNode ? 'shop' : 'cluster')
          expect(name.nodeId).toBe(match === 'node' ? parts[2] : null)
        }
      }),
      { numRuns: 1_000 },
    )
  })

  it.each([undefined, 'secret'])(
    'issued from a secret must name this cluster (expected trust domain: %s)',
    (trustDomain) => {
      const check = (cluster: string) =>
        checkLeaf(
          { ...fields, uris: [`spiffe://secret/nodosum/${cluster}/shop-1`] },
          { ...policy, trustDomain },
        )
      expect(check('shop')).toMatchObject({ nodeId: 'shop-1' })
      expect(check('bank')).toMatchObject({
        code: 'ERR_NODOSUM_IDENTITY_MISMATCH',
        problem: expect.stringContaining('names the cluster "bank"'),
      })
    },
  )

  it('is rejected with a message that shows the expected URI', () => {
    const expectForm = (trustDomain: string | undefined, form: string) => {
      const refusal = checkLeaf({ ...fields, uris: [] }, { ...policy, trustDomain })
      expect(refusal).toMatchObject({ problem: expect.stringContaining(form) })
    }
    expectForm(undefined, 'spiffe://<trust domain>/nodosum/shop/<node id>')
    expectForm('example.org', 'spiffe://example.org/nodosum/shop/<node id>')
    const shared = checkLeaf({ ...fields, uris: ['x'] }, { ...policy, match: 'cluster' })
    expect(shared).toMatchObject({
      problem: expect.stringContaining('spiffe://<trust domain>/<path>'),
    })
  })
})

describe('untrusted text in a message', () => {
  it('is quoted, on one line, and bounded', async () => {
    await fc.assert(
      fc.property(fc.uint16Array({ maxLength: 400 }), (units) => {
        const words = quote(String.fromCharCode(...units))
        expect(words).toMatch(/^"[^\n\r]*"$/)
        expect(words.length).toBeLessThanOrEqual((quotedTextMax + 1) * 6 + 2)
      }),
    )
  })
})
