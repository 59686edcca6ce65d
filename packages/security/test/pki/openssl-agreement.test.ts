import { parseClusterName } from '@nodosum/kernel'
import { afterAll, describe, expect, it } from 'vitest'
import { createPeerVerifier } from '../../src/index.ts'
import { inspectCertificate } from '../../src/pki/inspect-certificate.ts'
import { chainOf, validUntilMs } from '../../src/pki/peer-verifier.ts'
import { type Certificate, derChainOf, OpensslPki, pssSigning, rsaKey } from '../openssl-pki.ts'
import { readRevocationList } from './read-one-list.ts'

const pki = new OpensslPki()
const root = pki.authority('root')
afterAll(() => pki.remove())

const verifierOf = (caPem: string, now = Date.now) =>
  createPeerVerifier({
    cluster: parseClusterName('shop'),
    match: 'node',
    trustDomain: 'eu.example.com',
    caPem,
    now,
  })

function expectVerdict(leaf: Certificate, isValid: boolean, reason = 'name constraints'): void {
  expect(pki.verifies(leaf), 'openssl verify').toBe(isValid)
  const verify = () => verifierOf(leaf.rootPem)(derChainOf(leaf))
  if (isValid) expect(verify().nodeId).toBe('a')
  else expect(verify).toThrow(reason)
}

const constrained = (constraints: string) => ({
  extensions: [`nameConstraints=${constraints}`, '[shop]', 'O=The Shop'],
})

describe('name constraints give the verdict of openssl', () => {
  // A name that starts with a slash is the subject. The URI host is always eu.example.com.
  it.each<[constraints: string, allowed: string[], denied: string[]]>([
    ['critical,permitted;URI:EU.example.com', ['DNS:any.org'], []],
    ['permitted;URI:other.org,permitted;URI:.example.com', ['/CN=a'], []],
    ['permitted;URI:example.com', [], ['/CN=a']],
    ['permitted;URI:.eu.example.com', [], ['/CN=a']],
    ['permitted;URI:.example.com,excluded;URI:eu.example.com', [], ['/CN=a']],
    [
      'permitted;DNS:shop.org',
      ['DNS:shop.org,DNS:A.Shop.org', '/CN=a', '/CN=a.shop.org'],
      ['DNS:myshop.org', 'DNS:shop.org,DNS:b.org', '/CN=a.bank.org'],
    ],
    ['excluded;DNS:.shop.org', ['DNS:shop.org'], ['DNS:a.SHOP.org']],
    ['permitted;IP:10.0.0.0/255.128.0.0', ['IP:10.127.0.1'], ['IP:10.128.0.1', 'IP:a00::1']],
    ['excluded;IP:fd00::/ff00::', ['IP:253.0.0.1'], ['IP:fd12::1']],
    [
      'permitted;email:shop.org,permitted;email:ann@bank.org',
      ['email:a@shop.org,email:ann@BANK.org'],
      ['email:a@eu.shop.org', 'email:Ann@bank.org', '/emailAddress=joann@bank.org'],
    ],
    ['permitted;dirName:shop', ['/O=The Shop/CN=a'], ['/O=The Shopper', '/CN=a/O=The Shop']],
    ['excluded;dirName:shop', ['/O=Bank'], ['/O=the  SHOP/CN=a']],
    ['excluded;RID:1.2.3', ['/CN=a'], ['RID:1.2.4']],
  ])('for %s', (constraints, allowed, denied) => {
    const team = pki.authority('team', root, constrained(constraints))
    for (const name of [...allowed, ...denied]) {
      const plan = name.startsWith('/') ? { subject: name } : { names: name }
      expectVerdict(pki.node('a', team, plan), allowed.includes(name))
    }
  })

  it('on a root, which an intermediate cannot widen', () => {
    const narrow = pki.authority('narrow', undefined, constrained('permitted;URI:other.org'))
    const team = pki.authority('team', narrow, constrained('permitted;URI:eu.example.com'))
    expectVerdict(pki.node('a', team), false, 'do not allow the URI host "eu.example.com"')
  })

  it('for the name of an intermediate, unless it is self-issued', () => {
    const team = pki.authority('team', root, constrained('permitted;dirName:shop'))
    const plan = { subject: '/O=The Shop/CN=a' }
    expectVerdict(pki.node('a', pki.authority('lower', team), plan), false)
    expectVerdict(pki.node('a', pki.authority('team', team), plan), true)
    expectVerdict(pki.node('a', team, { subject: '/CN=team' }), false)
  })
})

describe('RSA-PSS', () => {
  it.each([
    ['rsa', 'sha256', 'digest', true],
    ['rsa', 'sha384', 'max', true],
    ['rsa-pss', 'sha512', '20', true],
    ['rsa', 'sha1', 'digest', false],
  ] as const)('with an %s key, %s and salt %s is valid: %s', (type, digest, salt, isValid) => {
    const ca = pki.authority('pss', root, {
      keyPem: rsaKey(type),
      signing: pssSigning(digest, salt),
    })
    const leaf = pki.node('a', ca)
    expectVerdict(leaf, isValid, 'SHA-256 or stronger')
    const read = () => readRevocationList(Buffer.from(pki.crl(ca, [leaf])), ca.pem)
    if (isValid) expect([...read().serialNumbers]).toEqual([leaf.serialNumber.replace(/^0+/, '')])
    else expect(read).toThrow('SHA-256 or stronger')
  })

  it('is rejected as the key type of a node, with the remedy', () => {
    const { pem } = pki.node('a', root, { keyPem: rsaKey('rsa-pss') })
    const { refusal } = inspectCertificate(pem, { caPem: root.pem, wallMs: Date.now() })
    expect(refusal?.problem).toContain('create a plain RSA key')
  })
})

it('a peer is valid until its intermediate expires, and longer once that is renewed', () => {
  const daily = pki.authority('daily', root, { days: 1 })
  const peer = verifierOf(root.pem)(derChainOf(pki.node('a', daily)))
  const verifyAgain = (caPem: string, laterMs: number) =>
    verifierOf(caPem, () => validUntilMs(peer) + laterMs)(chainOf(peer) ?? [])
  expect(verifyAgain(root.pem, 0)).toEqual(peer)
  expect(() => verifyAgain(root.pem, 1)).toThrow('"CN=daily" expired')
  const renewed = pki.authority('daily', root, { keyPem: daily.keyPem })
  expect(validUntilMs(verifyAgain(root.pem + renewed.pem, 1))).toBeGreaterThan(validUntilMs(peer))
})
