import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { silentLogger } from '@nodosum/kernel'
import type { TestContext } from 'vitest'
import {
  createNode,
  generateGossipKey,
  type Node,
  type NodeOptions,
} from '../../packages/nodosum/src/index.ts'
import { type Issued, issue } from '../../packages/security/test/certificates.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { cluster, until } from '../support/start-nodes.ts'

export const hourMs = 3_600_000
const validFor = (ms: number) => ({ notBeforeMs: Date.now() - hourMs, notAfterMs: Date.now() + ms })

export const uriOf = (nodeId: string): string => `spiffe://example.org/nodosum/${cluster}/${nodeId}`

export const stateOf = (node: Node, peer: string): string | undefined =>
  node.members().find(({ nodeId }) => nodeId === peer)?.state

/** Resolves to `ok` or to the error code. */
export const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'ok',
    (error) => error.code,
  )

export const ask = (from: Node, to: string, timeoutMs = 10_000): Promise<string> =>
  outcomeOf(from.application('work').request(to, 'tea', { timeoutMs }))

export interface Shop
  extends Record<'a' | 'b' | 'c', Node>,
    Record<'ca' | 'oldCa' | 'stolen', Issued> {
  readonly nodes: readonly Node[]
  readonly directory: string
  readonly start: (nodeId: string, changes?: Partial<NodeOptions>) => Promise<Node>
  readonly freshIdentity: (nodeId: string) => Promise<Record<'certificate' | 'key' | 'ca', string>>
}

/**
 * Starts the nodes a, b, c and any others. The certificate of c is from a second CA, and expires in an hour.
 * Safe in concurrent tests.
 */
export async function startShop(
  { onTestFinished }: TestContext,
  optionsOf: (nodeId: string, directory: string) => Partial<NodeOptions> = () => ({}),
  others: readonly string[] = [],
): Promise<Shop> {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-test-'))
  const nodes: Node[] = []
  onTestFinished(async () => {
    await Promise.all(nodes.map((node) => node.close()))
    rmSync(directory, { recursive: true, force: true })
  })
  const long = validFor(1_000 * hourMs)
  const ca = await issue({ ...long, ca: true, subject: 'CN=Shop', keyUsage: null })
  const oldCa = await issue({ ...long, ca: true, subject: 'CN=Old shop', keyUsage: null })
  const stolen = await issue({ ...validFor(hourMs), uris: [uriOf('c')], issuer: oldCa })
  const pemsOf = ({ pem, keyPem }: Issued) => ({
    certificate: pem,
    key: keyPem,
    ca: `${ca.pem}\n${oldCa.pem}`,
  })
  const freshIdentity = async (nodeId: string) =>
    pemsOf(await issue({ ...long, uris: [uriOf(nodeId)], issuer: ca }))
  const gossipKeys = [generateGossipKey()]
  const start = async (nodeId: string, changes: Partial<NodeOptions> = {}): Promise<Node> => {
    const node = await createNode({
      cluster,
      logger: silentLogger,
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: nodes.length === 0 },
      discovery: { seeds: nodes.slice(0, 2).map(({ address }) => `127.0.0.1:${address.port}`) },
      identity: nodeId === 'c' ? pemsOf(stolen) : await freshIdentity(nodeId),
      gossipKeys,
      ...optionsOf(nodeId, directory),
      ...changes,
    })
    node.application('work').onRequest((payload) => payload)
    nodes.push(node)
    return node
  }
  const b = await start('b')
  const [a, c] = (await Promise.all(['a', 'c', ...others].map((id) => start(id)))) as [Node, Node]
  await settled(nodes)
  await until(() => nodes.every((node) => node.application('work').nodes().length === nodes.length))
  return { a, b, c, nodes, ca, oldCa, stolen, directory, start, freshIdentity }
}
