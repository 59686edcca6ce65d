import { X509Certificate } from 'node:crypto'
import { parseClusterName } from '@nodosum/kernel'
import * as fc from 'fast-check'
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest'
import { createPeerVerifier, type PeerVerifier } from '../../src/pki/peer-verifier.ts'
import { type Issued, issue, nowMs } from '../certificates.ts'
import { errorOf } from '../errors.ts'

const untrusted = 'ERR_NODOSUM_CERT_UNTRUSTED'

const trusting = {
  cluster: parseClusterName('shop'),
  match: 'node',
  trustDomain: 'example.org',
  now: () => nowMs,
} as const

let good: Issued
let verify: PeerVerifier

beforeAll(async () => {
  const ca = await issue({ ca: true })
  good = await issue({ issuer: ca })
  verify = createPeerVerifier({ ...trusting, caPem: ca.pem })
})

describe('a hostile chain', () => {
  it('costs at most 128 signature checks, however its CAs are cross-signed', async () => {
    const subject = 'CN=Loop'
    const left = await issue({ ca: true, subject })
    const right = await issue({ ca: true, subject })
    const loops: Issued[] = []
    for (let count = 0; count < 6; count++) {
      const uris = [`spiffe://x/${count}`]
      loops.push(await issue({ ca: true, subject, uris, keys: left.keys, issuer: right }))
      loops.push(await issue({ ca: true, subject, uris, keys: right.keys, issuer: left }))
    }
    const leaf = await issue({ issuer: left })
    const search = createPeerVerifier({ ...trusting, caPem: loops.map(({ pem }) => pem).join('') })
    const checks = vi.spyOn(X509Certificate.prototype, 'verify')
    onTestFinished(() => checks.mockRestore())
    const error = await errorOf(() => search([leaf.der]))
    expect(error.code).toBe(untrusted)
    expect(checks.mock.calls.length).toBeGreaterThan(12)
    expect(checks.mock.calls.length).toBeLessThanOrEqual(128)
  })
})

describe('hostile bytes', () => {
  it('are rejected for any single bit flip in a valid certificate', async () => {
    expect(verify([good.der]).nodeId).toBe('shop-1')
    for (let at = 0; at < good.der.length; at++) {
      const changed = Uint8Array.from(good.der)
      changed[at] = (changed[at] as number) ^ (1 << (at & 7))
      const error = await errorOf(() => verify([changed]))
      expect(error.class, `byte ${at}`).toBe('security')
    }
  })

  it('are rejected for any few changed bytes in a valid certificate', async () => {
    const change = fc.record({
      at: fc.nat(good.der.length - 1),
      by: fc.integer({ min: 1, max: 255 }),
    })
    const changes = fc.uniqueArray(change, { minLength: 1, maxLength: 8, selector: ({ at }) => at })
    const property = fc.property(changes, async (list) => {
      const changed = Uint8Array.from(good.der)
      for (const { at, by } of list) changed[at] = (changed[at] as number) ^ by
      expect((await errorOf(() => verify([changed]))).class).toBe('security')
    })
    await fc.assert(property, { numRuns: 500 })
  })

  it('are rejected if truncated', async () => {
    for (let length = 0; length < good.der.length; length++) {
      expect((await errorOf(() => verify([good.der.subarray(0, length)]))).code).toBe(untrusted)
    }
  })

  it('are rejected if extended, empty, oversized or random', async () => {
    const long = new Uint8Array(good.der.length + 1)
    long.set(good.der)
    expect((await errorOf(() => verify([long]))).code).toBe(untrusted)
    expect((await errorOf(() => verify([new Uint8Array(70_000)]))).code).toBe(untrusted)
    const beside = await errorOf(() => verify([good.der, Uint8Array.of(0x30, 0)]))
    expect([beside.code, beside.message]).toEqual([
      untrusted,
      expect.stringContaining('certificate 2'),
    ])
    const property = fc.property(fc.uint8Array({ maxLength: 1_000 }), async (bytes) => {
      expect((await errorOf(() => verify([bytes]))).code).toBe(untrusted)
    })
    await fc.assert(property, { numRuns: 500 })
  })
})
