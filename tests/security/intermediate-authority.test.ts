import { contract, generateGossipKey, type NodeOptions, request } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { type Issued, issue } from '../../packages/security/test/certificates.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { cluster, rejection, startNode } from '../support/start-nodes.ts'

const dates = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 86_400_000 }
const greeter = contract('greeter', { greet: request({ input: z.string(), output: z.string() }) })

async function identityOf(nodeId: string, issuer: Issued, ca: string) {
  const uris = [`spiffe://example.org/nodosum/${cluster}/${nodeId}`]
  const leaf = await issue({ ...dates, uris, subject: `CN=${nodeId}`, issuer })
  return { certificate: leaf.pem + issuer.pem, key: leaf.keyPem, ca }
}

it.each(['quic', 'h2'] as const)(
  'nodes that trust only an intermediate CA, as with cert-manager, connect over %s and reject others',
  async (transport) => {
    const root = await issue({ ...dates, ca: true, subject: 'CN=Root' })
    const middle = await issue({ ...dates, ca: true, subject: 'CN=Middle', issuer: root })
    const beside = await issue({ ...dates, ca: true, subject: 'CN=Beside', issuer: root })
    const shared: Omit<NodeOptions, 'cluster'> = {
      transport,
      listen: { host: '127.0.0.1', port: 0 },
      gossipKeys: [generateGossipKey()],
      applications: [greeter.implement({ greet: (name) => `hello ${name}` })],
    }
    const a = await startNode({
      ...shared,
      join: { alone: true },
      identity: await identityOf('a', middle, middle.pem),
    })
    const discovery = { seeds: [`127.0.0.1:${a.address.port}`] }
    // A node that trusts the root can connect to nodes that trust only the intermediate.
    const b = await startNode({
      ...shared,
      discovery,
      identity: await identityOf('b', middle, root.pem),
    })
    const c = await startNode({
      ...shared,
      discovery,
      identity: await identityOf('c', middle, middle.pem),
    })
    await settled([a, b, c])
    for (const [from, to] of [
      [a, b],
      [b, c],
      [c, a],
    ] as const) {
      expect(await from.request(greeter.greet, 'tea', { to: to.id })).toBe('hello tea')
    }
    await b.close()

    const identity = await identityOf('d', beside, root.pem)
    const refusal = await rejection({ ...shared, discovery, identity, join: { timeoutMs: 3_000 } })
    expect(refusal.code).toBe('ERR_NODOSUM_CERT_UNTRUSTED')
  },
  60_000,
)
