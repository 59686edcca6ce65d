import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  type Issued,
  issue,
  issueRevocationList,
} from '../../packages/security/test/certificates.ts'
import { cluster, rejection, scratch, startNode } from '../support/start-nodes.ts'

const valid = { notBeforeMs: Date.now() - 3_600_000, notAfterMs: Date.now() + 3_600_000 }
const authority = (subject: string, issuer?: Issued): Promise<Issued> =>
  issue({ ...valid, ca: true, subject, ...(issuer && { issuer }) })
const unrelated = await authority('CN=Unrelated')
const root = await authority('CN=Root')
const issuing = await authority('CN=Issuing', root)
const retired = await authority('CN=Retired', root)
const gossipKeys = [generateGossipKey()]

/** The node presents no intermediate, and the CAs that it needs do not come first in the bundle. */
async function buildOptions(nodeId: string, issuer: Issued) {
  const uris = [`spiffe://example.org/nodosum/${cluster}/${nodeId}`]
  const certificate = await issue({ ...valid, uris, issuer })
  const ca = [unrelated, root, retired, issuing].map(({ pem }) => pem).join('')
  const options = {
    listen: { host: '127.0.0.1', port: 0 },
    identity: { certificate: certificate.pem, key: certificate.keyPem, ca },
    gossipKeys,
  } satisfies Partial<NodeOptions>
  return { certificate, options }
}

async function listOf(ca: Issued, revoked: Issued): Promise<string> {
  const serialNumbers = [revoked.certificate.serialNumber]
  return `${(await issueRevocationList(ca, serialNumbers, { thisUpdateMs: Date.now() })).pem}\n`
}

const sources = {
  file: async (content: string): Promise<string> => {
    const file = join(scratch(), 'all.crl')
    writeFileSync(file, content)
    return file
  },
  URL: async (content: string): Promise<string> => {
    const server = createServer((_, response) => response.end(content)).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close())
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/all.crl`
  },
}

const joining = ({ address }: Node) => ({ discovery: { seeds: [`127.0.0.1:${address.port}`] } })

describe('a bundle of revocation lists', () => {
  it.each([
    ['file', 'quic'],
    ['URL', 'h2'],
  ] as const)(
    'rejects the nodes that any list revokes, directly or through their CA: %s, %s',
    async (source, transport) => {
      const revoked = await buildOptions('revoked', issuing)
      const bundle = (await listOf(root, retired)) + (await listOf(issuing, revoked.certificate))
      const guard = await startNode({
        ...(await buildOptions('guard', issuing)).options,
        transport,
        join: { alone: true },
        revoked: { crl: [await sources[source](bundle)] },
      })
      const others = { ...joining(guard), transport }
      for (const { options } of [revoked, await buildOptions('orphan', retired)]) {
        expect((await rejection({ ...options, ...others })).code).toBe('ERR_NODOSUM_CERT_REVOKED')
      }
      guard.application('echo').onRequest((text) => text)
      const honest = await startNode({
        ...(await buildOptions('honest', issuing)).options,
        ...others,
      })
      expect(await honest.application('echo').request('guard', 'tea')).toBe('tea')
    },
  )

  it('stops a node from starting if a later list is damaged', async () => {
    const { options, certificate } = await buildOptions('a', issuing)
    const bundle = (await listOf(root, retired)) + (await listOf(issuing, certificate)).slice(0, 99)
    const crl = [await sources.file(bundle)]
    const error = await rejection({ ...options, join: { alone: true }, revoked: { crl } })
    expect(error.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
    expect(error.message).toContain('list 2 is not well-formed')
  })
})
