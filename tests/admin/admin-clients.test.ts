import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import type { IncomingMessage } from 'node:http'
import { Agent, type AgentOptions, get } from 'node:https'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { generateGossipKey, type Node } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import {
  clientAuth,
  dayMs,
  type Issued,
  issue,
  issueRevocationList,
  type Plan,
  serverAuth,
} from '../../packages/security/test/certificates.ts'
import { cluster, scratch, startNode, until } from '../support/start-nodes.ts'

const uriOf = (id: string): string => `spiffe://example.org/nodosum/${cluster}/${id}`
const valid = (plan: Plan): Promise<Issued> =>
  issue({ notBeforeMs: Date.now() - dayMs, notAfterMs: Date.now() + dayMs, ...plan })
const operator = (issuer: Issued, plan: Plan = {}): Promise<Issued> =>
  valid({ issuer, subject: 'CN=operator', uris: [], usages: [clientAuth], ...plan })

async function start(issuer: Issued, ca: string) {
  const own = await valid({ issuer, uris: [uriOf('a')] })
  const identity = { certificate: own.pem, key: own.keyPem, ca }
  const node = await startNode({
    identity,
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    discovery: () => [],
    gossipKeys: [generateGossipKey()],
    admin: { port: 0, clients: { read: ['operator', 'laptop'] } },
  })
  return { node, identity }
}

/** Creates a client that keeps its connections open and offers its TLS sessions for resumption. */
function connect(node: Node, chain: readonly Issued[], options: AgentOptions = {}) {
  const tls = { cert: chain.map(({ pem }) => pem).join(''), key: chain[0]?.keyPem }
  const agent = new Agent({ ...tls, keepAlive: true, rejectUnauthorized: false, ...options })
  onTestFinished(() => agent.destroy())
  const open = async (route: string): Promise<IncomingMessage> =>
    (await once(get(`${node.adminUrl}/api/v1/${route}`, { agent }), 'response'))[0]
  let askedMs = Number.POSITIVE_INFINITY
  const ask = async (): Promise<string> => {
    const previousMs = askedMs
    askedMs = performance.now()
    const response = await open('session').catch((error) => {
      // The server closes a connection that has idled for 5 s, as it can on a slow machine.
      if (error.code !== 'ECONNRESET' || performance.now() - previousMs < 5_000) throw error
      return open('session')
    })
    return `${response.statusCode} ${await text(response)}`
  }
  return { open, ask }
}

it('rejects a withdrawn client certificate on open connections, new connections and event streams', async () => {
  const root = await valid({ ca: true })
  const dropped = await valid({ ca: true, subject: 'CN=Dropped' })
  const staff = await valid({ ca: true, subject: 'CN=Staff', issuer: root, usages: [clientAuth] })
  const stolen = await valid({ ca: true, subject: 'CN=Stolen', issuer: root })
  const [bySerial, byList] = [await operator(root), await operator(root)]
  const { node, identity } = await start(root, root.pem + dropped.pem)
  const cases: [Issued[], RegExp][] = [
    [[await operator(staff), staff], /^200/],
    [[bySerial], /^401.*revoked/],
    [[byList], /^401.*revoked/],
    [[await operator(stolen), stolen], /^401.*revoked/],
    [[await operator(root, { subject: 'CN=laptop' })], /^401.*revoked/],
    [[await operator(root, { uris: [uriOf('laptop')] })], /^401.*revoked/],
    [[await operator(root, { uris: [uriOf('x'), 'urn:staff:7'] })], /^401.*revoked/],
    [[await operator(root, { notAfterMs: Date.now() + dayMs / 4 })], /^401.*expired/],
    [[await operator(dropped)], /^401.*rejected/],
  ]
  const clients = await Promise.all(
    cases.map(async ([chain, outcome]) => {
      const [kept, fresh] = [connect(node, chain), connect(node, chain, { keepAlive: false })]
      const stream = (await kept.open('live')).resume()
      for (const client of [kept, fresh, fresh]) expect(await client.ask()).toMatch(/^200/)
      return { kept, fresh, stream, outcome }
    }),
  )

  const crl = join(scratch(), 'ca.crl')
  const listed = [byList, stolen].map(({ certificate }) => certificate.serialNumber)
  writeFileSync(crl, (await issueRevocationList(root, listed, { thisUpdateMs: Date.now() })).der)
  const serialNumbers = [bySerial.certificate.serialNumber]
  await node.reconfigure({
    revoked: { serialNumbers, nodeIds: ['laptop'], uris: ['urn:staff:7'], crl: [crl] },
  })
  await node.reloadCertificates({ ...identity, ca: root.pem })
  const { now } = Date
  const clock = vi.spyOn(Date, 'now').mockImplementation(() => now() + dayMs / 2)
  onTestFinished(() => clock.mockRestore())

  for (const { kept, fresh, outcome } of clients) {
    expect(await kept.ask()).toMatch(outcome)
    expect(await fresh.ask()).toMatch(outcome)
  }
  await until(() => clients.slice(1).every(({ stream }) => stream.destroyed), 5_000)
  expect(clients[0]?.stream.destroyed).toBe(false)
})

it('accepts the clients of a reloaded CA without its root, and only over TLS 1.3', async () => {
  const root = await valid({ ca: true })
  const issuer = await valid({ ca: true, subject: 'CN=Other' })
  const added = await valid({ ca: true, subject: 'CN=Added', issuer })
  const { node, identity } = await start(root, root.pem)
  const chain = [await operator(added)]
  expect(await connect(node, chain).ask()).toMatch(/^401/)
  await node.reloadCertificates({ ...identity, ca: root.pem + added.pem })
  expect(await connect(node, chain).ask()).toMatch(/^200/)
  const namesake = await valid({ ca: true, subject: 'CN=Added' })
  for (const wrong of [await operator(namesake), await operator(added, { usages: [serverAuth] })]) {
    expect(await connect(node, [wrong]).ask()).toMatch(/^401/)
  }
  await expect(connect(node, chain, { maxVersion: 'TLSv1.2' }).ask()).rejects.toThrow(/version/)
})
