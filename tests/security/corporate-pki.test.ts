// @module-tag ci
import { writeFileSync } from 'node:fs'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { afterAll, describe, expect, it } from 'vitest'
import {
  type Certificate,
  OpensslPki,
  pssSigning,
  rsaKey,
} from '../../packages/security/test/openssl-pki.ts'
import { rejection, startNode, until } from '../support/start-nodes.ts'

const pki = new OpensslPki()
afterAll(() => pki.remove())

const root = pki.authority('root', undefined, {
  keyPem: rsaKey('rsa'),
  signing: pssSigning('sha256', 'max'),
})
const east = pki.authority('east', root, { days: 1 })
const west = pki.authority('west', root, {
  keyPem: rsaKey('rsa-pss'),
  extensions: [
    'nameConstraints=critical,permitted;URI:.example.com,permitted;IP:10.0.0.0/255.0.0.0',
  ],
})
const ofEast = pki.node('a', east)
const ofWest = pki.node('b', west, { names: 'IP:10.0.0.2' })
const gossipKeys = [generateGossipKey()]
const revokedCode = 'ERR_NODOSUM_CERT_REVOKED'

function optionsOf({ chainPem, keyPem }: Certificate, seed?: Node) {
  return {
    cluster: 'shop',
    gossipKeys,
    layers: { membership: { joinRetryMs: 100 } },
    listen: { host: '127.0.0.1', port: 0 },
    identity: { certificate: chainPem, key: keyPem, ca: root.pem },
    join: { alone: seed === undefined },
    discovery: { seeds: seed ? [`127.0.0.1:${seed.address.port}`] : [] },
  } satisfies NodeOptions
}

async function expectReply(from: Node, to: Node): Promise<void> {
  to.application(`echo-${to.id}`).onRequest((text) => text)
  const echo = from.application(`echo-${to.id}`)
  await until(() => echo.nodes().includes(to.id))
  expect(await echo.request(to.id, 'tea')).toBe('tea')
}

describe.each(['h2', 'quic'] as const)('over %s', (transport) => {
  const options = (own: Certificate, seed?: Node) => ({ ...optionsOf(own, seed), transport })

  it('nodes of two intermediates connect, with RSA-PSS and name constraints', async () => {
    expect([pki.verifies(ofEast), pki.verifies(ofWest)]).toEqual([true, true])
    const a = await startNode(options(ofEast))
    await expectReply(a, await startNode(options(ofWest, a)))
  })

  it('a node connects after its intermediate is renewed, with the same key or a new one', async () => {
    const [certificateFile, keyFile] = [pki.write(ofEast.chainPem), pki.write(ofEast.keyPem)]
    const identity = { certificateFile, keyFile, ca: root.pem, watch: false }
    const a = await startNode({ ...options(ofEast), identity })
    for (const [day, keyPem] of [east.keyPem, undefined].entries()) {
      const renewed = pki.node('a', pki.authority('east', root, { keyPem }))
      writeFileSync(certificateFile, renewed.chainPem)
      writeFileSync(keyFile, renewed.keyPem)
      await a.reloadCertificates()
      await expectReply(a, await startNode(options(pki.node(`late-${day}`, east), a)))
    }
  })

  it('a peer outside the name constraints is rejected', async () => {
    const outside = pki.node('b', west, { names: 'IP:192.0.2.1' })
    expect(pki.verifies(outside)).toBe(false)
    expect((await rejection(options(outside))).message).toContain('name constraints')
    // With an unconstrained copy of its CA, the peer passes its own check.
    const ca = root.pem + pki.authority('west', undefined, { keyPem: west.keyPem }).pem
    const joining = options(outside, await startNode(options(ofEast)))
    const error = await rejection({ ...joining, identity: { ...joining.identity, ca } })
    expect(error.message).toContain('refused the certificate of this node')
  })

  it.each([
    [
      'it is on the CRL of its own intermediate',
      () => ({ crl: [pki.write(pki.crl(west, [ofWest]))] }),
    ],
    [
      'its intermediate is on the CRL of the root',
      () => ({ crl: [pki.write(pki.crl(root, [west]))] }),
    ],
    [
      'the serial number of its intermediate is revoked',
      () => ({ serialNumbers: [west.serialNumber] }),
    ],
  ])('acceptor and dialer reject a peer if %s', async (_, revocations) => {
    const revoked = revocations()
    const acceptor = await startNode({ ...options(ofEast), revoked, connectAheadMax: 0 })
    expect((await rejection(options(ofWest, acceptor))).code).toBe(revokedCode)
    const peer = await startNode({ ...options(ofWest), connectAheadMax: 0 })
    expect((await rejection({ ...options(ofEast, peer), revoked })).code).toBe(revokedCode)
  })
})

it('a peer cannot evade the revoked serial number of a configured intermediate by omitting it', async () => {
  const options = (own: Certificate, seed?: Node) => ({
    ...optionsOf(own, seed),
    transport: 'quic' as const,
    // A node that knows the root would add the intermediate to its chain.
    identity: {
      certificate: own.pem,
      key: own.keyPem,
      ca: (seed ? '' : root.pem) + east.pem + west.pem,
    },
  })
  const a = await startNode({ ...options(ofEast), revoked: { serialNumbers: [west.serialNumber] } })
  expect((await rejection(options(ofWest, a))).code).toBe(revokedCode)
})

it('the CRL of another intermediate degrades health until a peer presents that CA', async () => {
  const crl = [pki.write(pki.crl(west, []))]
  const a = await startNode({ ...optionsOf(ofEast), revoked: { crl } })
  const problems = () => JSON.stringify(a.health().checks.filter(({ status }) => status !== 'ok'))
  expect(problems()).toContain('once a peer presents that intermediate')
  await expectReply(a, await startNode(optionsOf(ofWest, a)))
  expect(problems()).not.toContain('revoked.crl')
  await a.reconfigure({ revoked: { crl: [pki.write(pki.crl(west, [ofWest]))] } })
  await until(() => a.metrics().connections.connections.length === 0)
})

it.each(['dialer', 'acceptor'])(
  'nodes of two intermediates connect through a relay, until the %s revokes one',
  async (role) => {
    // A node that connects before it knows the cohorts would keep the direct connection.
    const start = (own: Certificate, cohort: string, gateway: boolean, seed?: Node) =>
      startNode({ ...optionsOf(own, seed), cohort, gateway, connectAheadMax: 0 })
    const relay = await start(pki.node('relay', root), 'eu', true)
    const a = await start(ofEast, 'eu', false, relay)
    const b = await start(ofWest, 'us', true, relay)
    await (role === 'dialer' ? expectReply(a, b) : expectReply(b, a))
    const isRelayed = () => a.metrics().relays.relayed.some(({ peer }) => peer === 'b')
    await until(isRelayed)
    await a.reconfigure({ revoked: { crl: [pki.write(pki.crl(root, [west]))] } })
    await until(() => !isRelayed())
  },
)
