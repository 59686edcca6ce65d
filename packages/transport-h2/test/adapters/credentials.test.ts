import { isNodosumError } from '@nodosum/kernel'
import { afterAll, describe, expect, it } from 'vitest'
import { makeCertificates } from '../../../transport/test/certificates.ts'
import { tlsCredentialsOf } from '../../src/adapters/credentials.ts'

const certificates = makeCertificates()
afterAll(() => certificates.remove())
const good = certificates.issue('spiffe://test/nodosum/shop/first')
const other = certificates.issue('spiffe://test/nodosum/shop/second')

describe('credentials', () => {
  it('that are valid are accepted', () => {
    expect(tlsCredentialsOf(good, false).secureContext.context).toBeDefined()
  })

  it('give OpenSSL their roots only if its verdict is used', () => {
    expect(tlsCredentialsOf(good, false).options.ca).toBe(good.caPem)
    expect(tlsCredentialsOf(good, true).options.ca).toEqual([])
  })

  it('give OpenSSL CAs that are not roots, from which it completes the chain that it sends', () => {
    const caPem = good.caPem + other.certificatePem
    expect(tlsCredentialsOf({ ...good, caPem }, true).options.ca).toBe(caPem)
  })

  it.each([
    ['certificate', { ...good, certificatePem: 'SECRET' }],
    ['private key', { ...good, keyPem: 'SECRET' }],
    ['CA', { ...good, caPem: 'SECRET' }],
    // Without a CA, Node would trust its built-in ones.
    ['CA', { ...good, caPem: '' }],
    ['private key does not belong', { ...good, keyPem: other.keyPem }],
  ])('with an invalid %s are rejected at startup, without being quoted', (words, credentials) => {
    let error: unknown
    try {
      tlsCredentialsOf(credentials, true)
    } catch (thrown) {
      error = thrown
    }
    expect(isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')).toBe(true)
    expect(String(error)).toContain(words)
    expect(String(error)).not.toContain('SECRET')
    expect((error as Error).cause).toBeUndefined()
  })
})
