import 'reflect-metadata'
import { webcrypto } from 'node:crypto'
import * as x509 from '@peculiar/x509'
import { expect, it } from 'vitest'
import { issueAuthority, issueLeaf } from '../../src/pki/certificate-issuer.ts'
import { newKey } from '../../src/pki/issue-certificates.ts'

const notBeforeMs = Date.UTC(2026, 0, 2, 3, 4, 5)
const uri = `spiffe://example.com/nodosum/${'c'.repeat(64)}/${'n'.repeat(64)}`

it.each([
  ['shop CA', Date.UTC(2049, 11, 31, 23, 59, 59)],
  ['Bücher_* CA', Date.UTC(2050, 0, 1)],
  ['x'.repeat(300), Date.UTC(2126, 5, 1)],
])('encodes certificates as an independent library does (%#)', async (commonName, notAfterMs) => {
  const [issuer, key] = [newKey(), newKey()]
  const dates = { notBeforeMs, notAfterMs }
  const issuerPem = issueAuthority({ commonName, key: issuer, ...dates })
  const authority = new x509.X509Certificate(issuerPem)
  const leaf = new x509.X509Certificate(
    issueLeaf({ commonName: 'shop_1', uri, key, issuer, issuerPem, ...dates }),
  )
  const keyIdOf = ({ publicKey }: x509.X509Certificate) =>
    x509.SubjectKeyIdentifierExtension.create(publicKey, false, webcrypto)
  const encoded = (extensions: readonly x509.Extension[]): string[] =>
    extensions.map((extension) => extension.toString('hex'))
  const { keyCertSign, cRLSign, digitalSignature } = x509.KeyUsageFlags
  const { serverAuth, clientAuth } = x509.ExtendedKeyUsage

  expect(encoded(authority.extensions)).toEqual(
    encoded([
      new x509.BasicConstraintsExtension(true, 0, true),
      new x509.KeyUsagesExtension(keyCertSign | cRLSign, true),
      await keyIdOf(authority),
    ]),
  )
  expect(encoded(leaf.extensions)).toEqual(
    encoded([
      new x509.BasicConstraintsExtension(false, undefined, true),
      new x509.KeyUsagesExtension(digitalSignature, true),
      new x509.ExtendedKeyUsageExtension([serverAuth, clientAuth]),
      new x509.SubjectAlternativeNameExtension([{ type: 'url', value: uri }]),
      await keyIdOf(leaf),
      new x509.AuthorityKeyIdentifierExtension((await keyIdOf(authority)).keyId),
    ]),
  )
  const name = Buffer.from(new x509.Name([{ CN: [commonName] }]).toArrayBuffer())
  for (const certificate of [authority, leaf]) {
    expect(Buffer.from(certificate.issuerName.toArrayBuffer())).toEqual(name)
    expect(certificate.notBefore.getTime()).toBe(notBeforeMs)
    expect(certificate.notAfter.getTime()).toBe(notAfterMs)
    const { publicKey } = authority
    expect(await certificate.verify({ publicKey, signatureOnly: true }, webcrypto)).toBe(true)
  }
})
