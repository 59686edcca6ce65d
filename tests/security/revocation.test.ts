// @module-tag ci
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
import { settled } from '../../tools/test-support/src/settled.ts'
import { cluster, rejection, scratch, startNode, until } from '../support/start-nodes.ts'

const hourMs = 3_600_000
const yearMs = 365 * 24 * hourMs
/** The deadline for disconnecting a revoked node. */
const soonMs = 5_000

const from = (lifetimeMs: number) => ({
  notBeforeMs: Date.now() - lifetimeMs / 4,
  notAfterMs: Date.now() + lifetimeMs / 2,
})

interface Shop {
  readonly ca: Issued
  readonly certificates: ReadonlyMap<string, Issued>
  readonly options: (nodeId: string) => Omit<NodeOptions, 'cluster'>
  readonly nodes: readonly [Node, Node, Node]
}

/** Starts three nodes that continuously send numbered messages to each other. */
async function startShop(
  revoked: NodeOptions['revoked'],
  changes: Partial<NodeOptions> & {
    lifetimeMs?: number
    ca?: Issued
    of?: (nodeId: string) => Partial<NodeOptions>
  } = {},
): Promise<Shop> {
  const { lifetimeMs = yearMs, ca = await newAuthority(), of, ...others } = changes
  const certificates = new Map<string, Issued>()
  for (const nodeId of ['a', 'b', 'c', 'd']) {
    const uris = [`spiffe://example.org/nodosum/${cluster}/${nodeId}`]
    certificates.set(nodeId, await issue({ ...from(lifetimeMs), uris, issuer: ca }))
  }
  const gossipKeys = [generateGossipKey()]
  const nodes: Node[] = []
  const options = (nodeId: string): Omit<NodeOptions, 'cluster'> => {
    const { pem = '', keyPem = '' } = certificates.get(nodeId) ?? {}
    return {
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: nodes.length === 0, timeoutMs: 20_000 },
      discovery: { seeds: nodes.slice(0, 2).map((node) => `127.0.0.1:${node.address.port}`) },
      identity: { certificate: pem, key: keyPem, ca: ca.pem },
      gossipKeys,
      revoked,
      ...others,
      ...of?.(nodeId),
    }
  }
  for (const nodeId of ['a', 'b', 'c']) nodes.push(await startNode(options(nodeId)))
  await settled(nodes)
  return { ca, certificates, options, nodes: nodes as [Node, Node, Node] }
}

const newAuthority = (): Promise<Issued> => issue({ ...from(yearMs), ca: true, subject: 'CN=Shop' })

/** Sends continuously between all nodes, and counts the messages between the first two. */
async function startTraffic(nodes: readonly Node[]) {
  const received = new Map<string, unknown[]>()
  for (const node of nodes) {
    node.application('work').onMessage((payload, { from: sender }) => {
      const key = `${sender} to ${node.id}`
      received.set(key, [...(received.get(key) ?? []), payload])
    })
  }
  await until(() => nodes.every((node) => node.application('work').nodes().length === nodes.length))
  const sent = new Map<string, number>()
  let isOver = false
  const send = async (sender: Node, to: Node): Promise<void> => {
    const key = `${sender.id} to ${to.id}`
    const isHonest = sender.id !== 'c' && to.id !== 'c'
    for (let count = 0; !isOver; count++) {
      const sending = sender.application('work').send(to.id, count, { confirm: 'handled' })
      // Sends to or from the revoked node fail, immediately or soon after.
      if (isHonest) await sending
      else if (
        !(await sending.then(
          () => true,
          () => false,
        ))
      )
        return
      sent.set(key, count + 1)
    }
  }
  const sending = nodes.flatMap((node) =>
    nodes.flatMap((other) => (node === other ? [] : [send(node, other)])),
  )
  await until(() => sent.size === sending.length)
  return {
    received,
    /** Resolves with the messages that the unrevoked nodes have sent and received. */
    end: async () => {
      isOver = true
      await Promise.all(sending)
      return ['a to b', 'b to a'].map((key) => {
        const numbers = Array.from({ length: sent.get(key) ?? 0 }, (_, at) => at)
        return { sent: numbers, received: received.get(key) }
      })
    },
  }
}

const isConnected = (node: Node, peer: string): boolean =>
  node.metrics().connections.connections.some((one) => one.peer === peer) ||
  node.streams().sessions.some((session) => session.peer === peer)

/** A revocation list with these certificates. */
async function listOf(ca: Issued, revoked: readonly Issued[], ageMs = 0): Promise<Uint8Array> {
  const serialNumbers = revoked.map(({ certificate }) => certificate.serialNumber)
  const { der } = await issueRevocationList(ca, serialNumbers, { thisUpdateMs: Date.now() - ageMs })
  return der
}

describe('a revoked node', () => {
  it.each([
    ['quic', hourMs],
    ['h2', yearMs],
  ] as const)(
    'is disconnected within 5 s under load and cannot rejoin, and no other node loses a message: %s',
    async (transport, lifetimeMs) => {
      const file = join(scratch(), 'revoked.json')
      writeFileSync(file, '{}')
      const { nodes, options } = await startShop({ file }, { transport, lifetimeMs })
      const [a, b] = nodes
      const { end, received } = await startTraffic(nodes)

      const startedMs = performance.now()
      writeFileSync(file, JSON.stringify({ nodeIds: ['c'] }))
      await until(() => [a, b].every((node) => !isConnected(node, 'c')))
      expect(performance.now() - startedMs).toBeLessThan(soonMs)
      const fromRevoked = () => ['c to a', 'c to b'].map((key) => received.get(key)?.length)
      const last = fromRevoked()

      const changes: string[] = []
      a.on('member', ({ kind, member }) => void changes.push(`${member.nodeId} ${kind}`))
      const refusal = await rejection({ ...options('c'), nodeId: 'c', revoked: undefined })
      expect(refusal.message).toContain('ERR_NODOSUM_CERT_REVOKED')
      expect(changes).toEqual([])
      for (const node of [a, b]) {
        expect(isConnected(node, 'c')).toBe(false)
        expect(node.members().find(({ nodeId }) => nodeId === 'c')?.state ?? 'left').toBe('left')
      }
      for (const { sent, received: arrived } of await end()) expect(arrived).toEqual(sent)
      expect(fromRevoked()).toEqual(last)
    },
  )

  it('can rejoin once node.reconfigure removes it from the list', async () => {
    const { nodes, options } = await startShop(undefined)
    const [a, b, c] = nodes
    const uri = `spiffe://example.org/nodosum/${cluster}/c`
    for (const node of [a, b]) {
      expect(await node.reconfigure({ revoked: { uris: [uri] } })).toEqual(['revoked'])
    }
    expect((await c.closed).error).toMatchObject({ code: 'ERR_NODOSUM_REMOVED' })
    for (const node of [a, b]) await node.reconfigure({ revoked: { uris: [] } })
    const again = await startNode(options('c'))
    await settled([a, b, again])
  })
})

describe('a revoked certificate', () => {
  it('is rejected in both directions, and its node continues with a new one', async () => {
    const { nodes, certificates, ca } = await startShop(undefined)
    const [a, b, c] = nodes
    const { end } = await startTraffic([a, b])
    const old = certificates.get('c') as Issued
    const serialNumbers = [old.certificate.serialNumber]
    for (const node of [a, b]) await node.reconfigure({ revoked: { serialNumbers } })
    await until(() => [a, b].every((node) => !isConnected(node, 'c')), soonMs)
    const options = { timeoutMs: 1_000, confirm: 'handled' } as const
    const outcomes = await Promise.allSettled([
      a.application('work').send('c', 1, options),
      c.application('work').send('a', 1, options),
    ])
    expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'rejected'])
    const detail = a.health().checks.find(({ name }) => name === 'transport')?.detail
    expect(detail).toContain('c is not trusted: ERR_NODOSUM_CERT_REVOKED')

    const uris = [`spiffe://example.org/nodosum/${cluster}/c`]
    const fresh = await issue({ ...from(hourMs), uris, issuer: ca })
    await c.reloadCertificates({ certificate: fresh.pem, key: fresh.keyPem, ca: ca.pem })
    c.application('work').onMessage(() => undefined)
    await until(() => a.application('work').nodes().includes('c'))
    await a.application('work').send('c', 2, { confirm: 'handled' })
    for (const { sent, received } of await end()) expect(received).toEqual(sent)
  })

  it('is rejected behind a relay by the node that has the revocation, not by the relay', async () => {
    const { nodes, certificates } = await startShop(undefined, {
      // A node that connects before it knows the cohorts would keep the direct connection.
      of: (nodeId) => ({
        cohort: nodeId === 'c' ? 'us' : 'eu',
        gateway: nodeId !== 'a',
        connectAheadMax: 0,
      }),
    })
    const [a, b, c] = nodes
    c.application('work').onRequest((payload) => payload)
    const ask = (node: Node): Promise<unknown> => node.application('work').request('c', 'tea')
    await until(() => [a, b].every((node) => node.application('work').nodes().includes('c')))
    await until(() => {
      void ask(a).catch(() => undefined)
      return a.metrics().relays.relayed.some(({ peer }) => peer === 'c')
    })
    expect(await ask(a)).toBe('tea')

    const { serialNumber } = (certificates.get('c') as Issued).certificate
    await a.reconfigure({ revoked: { serialNumbers: [serialNumber] } })
    await until(() => !isConnected(a, 'c'), soonMs)
    await expect(ask(a)).rejects.toThrow()
    expect(isConnected(a, 'c')).toBe(false)
    expect(await ask(b)).toBe('tea')
  })

  it('is loaded from a CRL file, and a forged or older list changes nothing', async () => {
    const ca = await newAuthority()
    const file = join(scratch(), 'ca.crl')
    writeFileSync(file, await listOf(ca, []))
    const { nodes, certificates, options } = await startShop({ crl: [file] }, { ca })
    const [a, b] = nodes
    const check = () => a.health().checks.find(({ name }) => name === 'certificate')
    const revoked = certificates.get('c') as Issued

    const forger = await newAuthority()
    writeFileSync(file, await listOf(forger, [revoked]))
    await until(() => check()?.status === 'degraded')
    expect(check()?.detail).toContain('not signed by a CA of this node')
    expect(isConnected(a, 'c')).toBe(true)

    writeFileSync(file, await listOf(ca, [revoked, certificates.get('d') as Issued]))
    await until(() => [a, b].every((node) => !isConnected(node, 'c')), soonMs)
    expect(check()?.status).toBe('ok')
    const refusal = await rejection(options('d'))
    expect(refusal.code).toBe('ERR_NODOSUM_CERT_REVOKED')
    expect(refusal.message).toContain('Give it another certificate.')

    writeFileSync(file, await listOf(ca, [], 60_000))
    await until(() => check()?.status === 'degraded')
    expect(check()?.detail).toContain('older than the previous list')
    expect(isConnected(a, 'c')).toBe(false)
  })

  it('is loaded from a URL with conditional requests', async () => {
    const ca = await newAuthority()
    let list = await listOf(ca, [])
    const answers: number[] = []
    const server = createServer((request, response) => {
      const etag = `"${list.length}"`
      const isKnown = request.headers['if-none-match'] === etag
      response.writeHead(isKnown ? 304 : 200, { etag })
      answers.push(response.statusCode)
      response.end(isKnown ? undefined : list)
    }).listen(0, '127.0.0.1')
    await once(server, 'listening')
    onTestFinished(() => void server.close())
    const { port } = server.address() as AddressInfo
    const crl = [`http://127.0.0.1:${port}/ca.crl`]
    const { nodes, certificates } = await startShop({ crl, crlEveryMs: 1_000 }, { ca })
    const [a, b] = nodes
    await until(() => answers.filter((status) => status === 304).length > 3)
    expect(answers.filter((status) => status === 200).length).toBe(3)
    list = await listOf(ca, [certificates.get('c') as Issued])
    await until(() => [a, b].every((node) => !isConnected(node, 'c')), soonMs)
  })
})

it('an outdated revocation list stays in effect, and health reports it', async () => {
  const ca = await newAuthority()
  const file = join(scratch(), 'ca.crl')
  writeFileSync(file, await listOf(ca, [], 48 * hourMs))
  const uris = [`spiffe://example.org/nodosum/${cluster}/a`]
  const { pem, keyPem } = await issue({ ...from(yearMs), uris, issuer: ca })
  const node = await startNode({
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    identity: { certificate: pem, key: keyPem, ca: ca.pem },
    gossipKeys: [generateGossipKey()],
    revoked: { crl: [file] },
  })
  const check = node.health().checks.find(({ name }) => name === 'certificate')
  expect(check).toMatchObject({ status: 'degraded' })
  expect(check?.detail).toContain(`revoked.crl (${file}) is out of date since`)
})

it('an unusable file prevents the node from starting', async () => {
  const file = join(scratch(), 'revoked.json')
  writeFileSync(file, '{ "nodes": ["c"] }')
  const ca = await newAuthority()
  const uris = [`spiffe://example.org/nodosum/${cluster}/a`]
  const { pem, keyPem } = await issue({ ...from(yearMs), uris, issuer: ca })
  const refusal = await rejection({
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    identity: { certificate: pem, key: keyPem, ca: ca.pem },
    gossipKeys: [generateGossipKey()],
    revoked: { file },
  })
  expect(refusal.code).toBe('ERR_NODOSUM_CONFIG_INVALID')
  expect(refusal.message).toContain(`revoked.file (${file})`)
  expect(refusal.message).toContain('nodes: unknown key')
})
