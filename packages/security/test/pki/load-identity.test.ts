import { X509Certificate } from 'node:crypto'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { beforeAll, describe, expect, it } from 'vitest'
import {
  type IdentityContext,
  type IdentitySource,
  loadIdentity,
} from '../../src/pki/load-identity.ts'
import { createPeerVerifier } from '../../src/pki/peer-verifier.ts'
import {
  dayMs,
  type Issued,
  issue,
  nowMs,
  type Plan,
  serverAuth,
  shopUri,
} from '../certificates.ts'
import { errorOf } from '../errors.ts'

const context: IdentityContext = { cluster: parseClusterName('shop'), wallMs: nowMs }
const invalid = 'ERR_NODOSUM_CONFIG_INVALID'
const untrusted = 'ERR_NODOSUM_CERT_UNTRUSTED'
const mismatch = 'ERR_NODOSUM_IDENTITY_MISMATCH'

let ca: Issued
let good: Issued

beforeAll(async () => {
  ca = await issue({ ca: true })
  good = await issue({ issuer: ca })
})

function texts(change: Partial<IdentitySource> = {}): IdentitySource {
  return { certificate: good.pem, key: good.keyPem, ca: ca.pem, match: 'node', ...change }
}

async function refusalOf(change: Partial<IdentitySource>, within: Partial<IdentityContext> = {}) {
  return errorOf(() => loadIdentity(texts(change), { ...context, ...within }))
}

async function refusalOfLeaf(plan: Plan, change: Partial<IdentitySource> = {}) {
  const leaf = await issue({ issuer: ca, ...plan })
  return refusalOf({ certificate: leaf.pem, key: leaf.keyPem, ...change })
}

function countIn(pem: string): number {
  return pem.match(/-----BEGIN CERTIFICATE-----/g)?.length ?? 0
}

describe('a CA certificate', () => {
  it('is rejected as a node certificate, with an error that calls it a CA', async () => {
    const error = await refusalOf({ certificate: ca.pem, key: ca.keyPem })
    expect(error.code).toBe(untrusted)
    expect(error.message).toContain('is a CA certificate; use the node certificate')
    expect(error.message).not.toContain('not among the configured CAs')
  })
})

describe('an identity from PEM text', () => {
  it('has the node id, URI and expiry of its certificate', async () => {
    const identity = await loadIdentity(texts(), context)
    expect(identity).toMatchObject({ nodeId: 'shop-1', uri: shopUri, notAfterMs: nowMs + dayMs })
    const leaf = new X509Certificate(identity.certificatePem)
    expect(leaf.fingerprint256).toBe(new X509Certificate(good.pem).fingerprint256)
    expect(identity.keyPem).toContain('-----BEGIN PRIVATE KEY-----')
  })

  it('is accepted by the peers that trust the same CA', async () => {
    const { certificatePem, caPem } = await loadIdentity(texts(), context)
    const verify = createPeerVerifier({
      cluster: context.cluster,
      match: 'node',
      caPem,
      trustDomain: 'example.org',
      now: () => nowMs,
    })
    expect(verify([new X509Certificate(certificatePem).raw]).nodeId).toBe('shop-1')
  })

  it('keeps the intermediates and omits a root from the same file', async () => {
    for (const subject of ['CN=Middle', 'CN=Test CA']) {
      const middle = await issue({ ca: true, subject, issuer: ca })
      const leaf = await issue({ issuer: middle })
      const certificate = leaf.pem + middle.pem + ca.pem
      const identity = await loadIdentity(texts({ certificate, key: leaf.keyPem }), context)
      expect(countIn(identity.certificatePem)).toBe(2)
      expect(countIn(identity.caPem)).toBe(1)
    }
  })

  it('ignores comments, and keeps both CAs during a CA rotation', async () => {
    const next = await issue({ ca: true, subject: 'CN=Next' })
    const identity = await loadIdentity(
      texts({
        certificate: `subject=CN = shop-1\r\n${good.pem}`,
        ca: `# old\n${ca.pem}${next.pem}`,
      }),
      context,
    )
    expect(countIn(identity.caPem)).toBe(2)
  })

  it('names no node when replicas share its certificate', async () => {
    const leaf = await issue({ issuer: ca, uris: ['spiffe://example.org/ns/shop/sa/web'] })
    const shared = texts({ certificate: leaf.pem, key: leaf.keyPem, match: 'cluster' })
    const identity = await loadIdentity(shared, { ...context, nodeId: parseNodeId('any') })
    expect([identity.nodeId, identity.uri]).toEqual([null, 'spiffe://example.org/ns/shop/sa/web'])
  })
})

describe('the key', () => {
  it('is rejected, without being echoed, if it belongs to another certificate', async () => {
    const other = await issue({ issuer: ca })
    const error = await refusalOf({ key: other.keyPem })
    expect(error.code).toBe(invalid)
    expect(error.message).toMatch(/identity\.key does not match .*identity\.certificate/)
    expect(error.message).not.toContain(other.keyPem.split('\n')[1])
  })

  it('is rejected with the position of its certificate if that is not the first', async () => {
    const error = await refusalOf({ certificate: ca.pem + good.pem })
    expect(error.message).toContain('belongs to certificate 2')
  })

  it.each([
    ['encrypted', '-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n', 'is encrypted'],
    ['encrypted in the old form', 'Proc-Type: 4,ENCRYPTED\n', 'is encrypted'],
    ['empty', '', 'is not a private key'],
    ['cut', '-----BEGIN PRIVATE KEY-----\nAAAA\n', 'is truncated'],
    [
      'damaged',
      '-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n',
      'is not a private',
    ],
  ])('is rejected if it is %s', async (_, key, words) => {
    const error = await refusalOf({ key })
    expect([error.code, error.message]).toEqual([invalid, expect.stringContaining(words)])
    expect(error.details).toMatchObject({ source: 'identity.key' })
  })
})

describe('the certificate', () => {
  it('is rejected if it is expired or not valid yet, with both times in the message', async () => {
    const over = await refusalOf({}, { wallMs: nowMs + 2 * dayMs })
    expect(over.code).toBe('ERR_NODOSUM_CERT_EXPIRED')
    expect(over.message).toContain('is expired')
    expect(over.message).toContain('2030-01-17T00:00:00.000Z')
    const early = await refusalOf({}, { wallMs: nowMs - 2 * dayMs })
    expect(early.code).toBe('ERR_NODOSUM_CERT_EXPIRED')
    expect(early.message).toContain('not valid yet')
  })

  it('is rejected if another CA issued it, naming both sources', async () => {
    const other = await issue({ ca: true, subject: 'CN=Other' })
    const error = await refusalOf({ ca: other.pem })
    expect(error.code).toBe(untrusted)
    expect(error.message).toContain('identity.certificate: the certificate was issued by')
    expect(error.message).toContain('identity.ca')
  })

  it('is rejected without both usages, with two names, or without a name', async () => {
    const usage = await refusalOfLeaf({ usages: [serverAuth] })
    expect([usage.code, usage.message]).toEqual([untrusted, expect.stringContaining('clientAuth')])
    expect((await refusalOfLeaf({ uris: [shopUri, `${shopUri}0`] })).code).toBe(untrusted)
    expect((await refusalOfLeaf({ uris: [] })).code).toBe(untrusted)
  })

  it('is rejected if it names another cluster, another node or only a role', async () => {
    const bank = await refusalOfLeaf({ uris: ['spiffe://example.org/nodosum/bank/shop-1'] })
    expect([bank.code, bank.message]).toEqual([mismatch, expect.stringContaining('"bank"')])
    const node = await refusalOf({}, { nodeId: parseNodeId('shop-2') })
    expect([node.code, node.message]).toEqual([mismatch, expect.stringContaining('is shop-2')])
    const role = await refusalOfLeaf({ uris: ['spiffe://example.org/ns/shop/sa/web'] })
    expect(role.code).toBe(mismatch)
    const named = await loadIdentity(texts(), { ...context, nodeId: parseNodeId('shop-1') })
    expect(named.nodeId).toBe('shop-1')
  })

  it('is rejected if its chain has more than five certificates', async () => {
    const error = await refusalOf({ certificate: good.pem + ca.pem.repeat(5) })
    expect([error.code, error.message]).toEqual([invalid, expect.stringContaining('has 6')])
  })
})
