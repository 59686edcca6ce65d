// @module-tag ci
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { generateGossipKey, type Node } from 'nodosum'
import { expect, it } from 'vitest'
import { issue } from '../../packages/security/test/certificates.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { cluster, scratch, startNode, until } from '../support/start-nodes.ts'

/** Long enough for three nodes to start on a busy machine. */
const lifetimeMs = 12_000
const dayMs = 86_400_000

/** Starts nodes a, b and c. The certificate of c expires soon. */
async function start() {
  const directory = scratch()
  const ca = await issue({
    notBeforeMs: Date.now() - dayMs,
    notAfterMs: Date.now() + dayMs,
    ca: true,
  })
  const files = (nodeId: string) => ({
    certificateFile: join(directory, `${nodeId}.crt`),
    keyFile: join(directory, `${nodeId}.key`),
    ca: ca.pem,
  })
  const renew = async (nodeId: string, validMs = dayMs): Promise<number> => {
    const uris = [`spiffe://example.org/nodosum/${cluster}/${nodeId}`]
    // Certificate dates have a resolution of one second.
    const notAfterMs = Math.floor((Date.now() + validMs) / 1_000) * 1_000
    const { pem, keyPem } = await issue({
      notBeforeMs: Date.now() - dayMs,
      notAfterMs,
      uris,
      issuer: ca,
    })
    writeFileSync(files(nodeId).certificateFile, pem)
    writeFileSync(files(nodeId).keyFile, keyPem)
    return notAfterMs
  }
  const gossipKeys = [generateGossipKey()]
  const nodes: Node[] = []
  const received: unknown[] = []
  const add = async (nodeId: string): Promise<Node> => {
    const node = await startNode({
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: nodes.length === 0 },
      discovery: { seeds: nodes.map(({ address }) => `127.0.0.1:${address.port}`) },
      identity: files(nodeId),
      gossipKeys,
      layers: { pool: { sweepMs: 20, replaceRetryMs: 20, refusedRetryMs: 200 } },
    })
    node.application('work').onMessage((payload) => void received.push(payload))
    nodes.push(node)
    return node
  }
  for (const nodeId of ['a', 'b']) {
    await renew(nodeId)
    await add(nodeId)
  }
  const endsMs = await renew('c', lifetimeMs)
  await add('c')
  await settled(nodes)
  await until(() => nodes.every((node) => node.application('work').nodes().length === 3))
  return { nodes: nodes as [Node, Node, Node], received, renew, add, endsMs }
}

/** Sends numbers until `end` is called, which resolves with the numbers sent. */
function sendAll(from: Node, to: string): { end: () => Promise<number[]> } {
  let isOver = false
  const sending = (async () => {
    const sent: number[] = []
    for (; !isOver; sent.push(sent.length)) {
      await from.application('work').send(to, sent.length, { confirm: 'handled' })
    }
    return sent
  })()
  return {
    end: () => {
      isOver = true
      return sending
    },
  }
}

const certificateOf = (node: Node) =>
  node.health().checks.find(({ name }) => name === 'certificate')?.status

it('a certificate that is renewed in time expires without losing a message', async () => {
  const { nodes, received, renew, endsMs } = await start()
  const [a, , c] = nodes
  const sending = sendAll(a, 'c')
  await renew('c')
  await until(() => Date.now() > endsMs + 500)
  // Replace all connections, so that none relies on an earlier certificate check.
  for (const node of nodes) await node.reloadCertificates()
  const before = received.length
  await until(() => received.length > before + 20)
  expect(received).toEqual(await sending.end())
  expect(certificateOf(c)).toBe('ok')
})

it('an expired certificate is reported and rejected until it is renewed, and other nodes lose no message', async () => {
  const { nodes, received, renew, add, endsMs } = await start()
  const [a, , c] = nodes
  const sending = sendAll(a, 'b')
  await until(() => Date.now() > endsMs)
  expect([certificateOf(c), c.readiness().status]).toEqual(['fail', 'fail'])

  await renew('d')
  const d = await add('d')
  const transport = () => d.health().checks.find(({ name }) => name === 'transport')?.detail
  const refusal = 'c is not trusted: ERR_NODOSUM_CERT_EXPIRED'
  await until(() => {
    void d
      .application('work')
      .send('c', 'early')
      .catch(() => undefined)
    return transport()?.includes(refusal) === true
  })

  await renew('c')
  await until(() => certificateOf(c) === 'ok' && transport()?.includes(refusal) === false)
  await until(() => d.application('work').nodes().includes('c'))
  await d.application('work').send('c', 'late', { confirm: 'handled' })
  const sent = await sending.end()
  expect(received.filter((payload) => typeof payload === 'number')).toEqual(sent)
  expect(received).toContain('late')
})
