// @module-tag ci
import { mkdirSync, readlinkSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateGossipKey, type Node, type NodeOptions } from 'nodosum'
import { expect, it } from 'vitest'
import { type Issued, issue, newKeys } from '../../packages/security/test/certificates.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { certificateFor, cluster, scratch, startNode, until } from '../support/start-nodes.ts'

const hourMs = 3_600_000
const dayMs = 24 * hourMs

type Identity = NonNullable<NodeOptions['identity']>

/** Simulates how a tool stores and renews certificates on disk. */
interface Layout {
  /** Writes the first or the next certificate of a node. */
  readonly renew: (nodeId: string) => Promise<void>
  readonly identity: (nodeId: string) => Identity
}

/** Returns the dates of a certificate that is halfway through its lifetime and so due for renewal. */
function renewalDates(lifetimeMs: number): { notBeforeMs: number; notAfterMs: number } {
  return { notBeforeMs: Date.now() - lifetimeMs / 2, notAfterMs: Date.now() + lifetimeMs / 2 }
}

const authority = (subject: string, issuer?: Issued): Promise<Issued> =>
  issue({ ...renewalDates(3_650 * dayMs), ca: true, subject, ...(issuer && { issuer }) })

const nameOf = (nodeId: string): string => `spiffe://example.org/nodosum/${cluster}/${nodeId}`

const layouts: Readonly<Record<string, (directory: string) => Promise<Layout>>> = {
  /** A secret volume shared by all replicas. The kubelet swaps the link `..data`. */
  'cert-manager': async (directory) => {
    const ca = await authority('CN=shop CA')
    let versions = 0
    const uris = ['spiffe://cluster.local/ns/shop/sa/shop']
    return {
      renew: async (nodeId) => {
        // Both nodes share one secret.
        if (nodeId !== 'a') return
        const { pem, keyPem } = await issue({ ...renewalDates(90 * dayMs), uris, issuer: ca })
        const version = `..2026_12_${versions++}`
        mkdirSync(join(directory, version))
        const files = { 'tls.crt': pem, 'tls.key': keyPem, 'ca.crt': ca.pem }
        for (const [name, text] of Object.entries(files)) {
          writeFileSync(join(directory, version, name), text)
          if (versions === 1) symlinkSync(join('..data', name), join(directory, name))
        }
        const link = join(directory, '..data')
        const former = versions === 1 ? null : readlinkSync(link)
        symlinkSync(version, `${link}_tmp`)
        renameSync(`${link}_tmp`, link)
        if (former !== null) rmSync(join(directory, former), { recursive: true })
      },
      identity: () => ({
        certificateFile: join(directory, 'tls.crt'),
        keyFile: join(directory, 'tls.key'),
        caFile: join(directory, 'ca.crt'),
        match: 'cluster',
      }),
    }
  },

  /** spiffe-helper overwrites the files in place, one after another. It also rotates the CA frequently. */
  SPIRE: async (directory) => {
    const authorities = [await authority('O=SPIRE 1'), await authority('O=SPIRE 2')] as const
    const renewals = new Map<string, number>()
    const file = (nodeId: string, name: string): string => join(directory, `${nodeId}-${name}`)
    return {
      renew: async (nodeId) => {
        const count = renewals.get(nodeId) ?? 0
        renewals.set(nodeId, count + 1)
        const issuer = authorities[count < 2 ? 0 : 1]
        const uris = [nameOf(nodeId)]
        const { pem, keyPem } = await issue({ ...renewalDates(hourMs), uris, issuer })
        writeFileSync(file(nodeId, 'svid.pem'), pem)
        writeFileSync(file(nodeId, 'svid_key.pem'), keyPem)
        const known = authorities.slice(0, count + 1)
        writeFileSync(file(nodeId, 'bundle.pem'), known.map((each) => each.pem).join(''))
      },
      identity: (nodeId) => ({
        certificateFile: file(nodeId, 'svid.pem'),
        keyFile: file(nodeId, 'svid_key.pem'),
        caFile: file(nodeId, 'bundle.pem'),
      }),
    }
  },

  /** `step ca renew --daemon` keeps the key, and writes the certificate and its issuer in place. */
  'step-ca': async (directory) => {
    const root = await authority('CN=shop Root CA')
    const issuer = await authority('CN=shop Intermediate CA', root)
    writeFileSync(join(directory, 'root_ca.crt'), root.pem)
    const keys = { a: await newKeys(), b: await newKeys() }
    return {
      renew: async (nodeId) => {
        const own = { uris: [nameOf(nodeId)], keys: keys[nodeId as 'a' | 'b'] }
        const { pem, keyPem } = await issue({ ...renewalDates(dayMs), ...own, issuer })
        writeFileSync(join(directory, `${nodeId}.key`), keyPem)
        writeFileSync(join(directory, `${nodeId}.crt`), pem + issuer.pem)
      },
      identity: (nodeId) => ({
        certificateFile: join(directory, `${nodeId}.crt`),
        keyFile: join(directory, `${nodeId}.key`),
        caFile: join(directory, 'root_ca.crt'),
      }),
    }
  },
}

/** Returns the certificates that peers present to this node. */
function peerCertificatesOf(node: Node): string {
  const { transports } = node.metrics().connections
  return transports
    .flatMap(({ connections }) => connections.map(({ peer }) => peer?.fingerprint))
    .sort()
    .join()
}

async function start(identities: Readonly<Record<string, Identity>>): Promise<Node[]> {
  const gossipKeys = [generateGossipKey()]
  const nodes: Node[] = []
  for (const [nodeId, identity] of Object.entries(identities)) {
    const seeds = nodes.map(({ address }) => `127.0.0.1:${address.port}`)
    const node = await startNode({
      nodeId,
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: nodes.length === 0 },
      discovery: { seeds },
      identity,
      gossipKeys,
      layers: { pool: { sweepMs: 20, replaceRetryMs: 20 } },
    })
    nodes.push(node)
  }
  await settled(nodes)
  return nodes
}

it.each(Object.keys(layouts))(
  'files renewed by %s are reloaded without losing a message',
  async (name) => {
    const layout = await (layouts[name] as (typeof layouts)[string])(scratch())
    for (const id of ['a', 'b']) await layout.renew(id)
    const [a, b] = await start({ a: layout.identity('a'), b: layout.identity('b') })
    if (a === undefined || b === undefined) throw new Error('two nodes were started')
    const received: unknown[] = []
    b.application('work').onMessage((payload) => void received.push(payload))
    await until(() => a.application('work').nodes().length === 1)
    let isOver = false
    let sent = 0
    const sending = (async () => {
      for (; !isOver; sent++) await a.application('work').send('b', sent, { confirm: 'handled' })
    })()
    for (let renewal = 1; renewal <= 2; renewal++) {
      const before = [peerCertificatesOf(a), peerCertificatesOf(b)]
      const sentBefore = sent
      for (const id of ['a', 'b']) await layout.renew(id)
      await until(() => {
        const now = [peerCertificatesOf(a), peerCertificatesOf(b)]
        const isNew = now.every((each, at) => each.length === 64 && each !== before[at])
        return isNew && sent > sentBefore + 20
      })
    }
    isOver = true
    await sending
    expect(received).toEqual(Array.from({ length: sent }, (_, at) => at))
    for (const node of [a, b]) {
      expect(node.health().checks.find((check) => check.name === 'certificate')?.status).toBe('ok')
    }
  },
)

it('a new certificate is not used until its key arrives, and a missing key is reported', async () => {
  const directory = scratch()
  const [certificateFile, keyFile] = [join(directory, 'a.crt'), join(directory, 'a.key')]
  const first = await certificateFor('a', directory)
  writeFileSync(certificateFile, first.certificate)
  writeFileSync(keyFile, first.key)
  const [a] = await start({ a: { certificateFile, keyFile, ca: first.ca } })
  const health = () => a?.health().checks.find((check) => check.name === 'certificate')
  const reloads = () => a?.metrics().connections.counters.credentialsReloaded

  const next = await certificateFor('a', directory)
  writeFileSync(certificateFile, next.certificate)
  await until(() => health()?.status === 'degraded')
  expect(health()?.detail).toContain('newer files cannot be used: identity.keyFile')
  expect(reloads()).toBe(0)

  writeFileSync(keyFile, next.key)
  await until(() => health()?.status === 'ok')
  expect(reloads()).toBe(1)
})

it('with watch: false, new files wait for node.reloadCertificates()', async () => {
  const directory = scratch()
  const files = (id: string) => ({
    certificateFile: join(directory, `${id}.crt`),
    keyFile: join(directory, `${id}.key`),
    caFile: join(directory, 'ca.crt'),
  })
  const renew = async (id: string): Promise<void> => {
    const { certificate, key, ca } = await certificateFor(id, directory)
    const { certificateFile, keyFile, caFile } = files(id)
    writeFileSync(certificateFile, certificate)
    writeFileSync(keyFile, key)
    writeFileSync(caFile, ca)
  }
  for (const id of ['a', 'b']) await renew(id)
  const nodes = await start({ a: files('a'), b: { ...files('b'), watch: false } })
  const reloads = () => nodes.map((node) => node.metrics().connections.counters.credentialsReloaded)
  for (const id of ['b', 'a']) await renew(id)
  // The watching node's reload shows when the other node would have reloaded.
  await until(() => reloads()[0] === 1)
  expect(reloads()).toEqual([1, 0])
  await nodes[1]?.reloadCertificates()
  expect(reloads()).toEqual([1, 1])
})
