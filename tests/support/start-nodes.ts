import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  isNodosumError,
  type NodosumError,
  parseClusterName,
  parseNodeId,
  silentLogger,
} from '@nodosum/kernel'
import { developmentIdentity } from '@nodosum/security'
import { onTestFinished } from 'vitest'
import {
  createNode,
  type IdentityOptions,
  type Node,
  type NodeOptions,
} from '../../packages/nodosum/src/index.ts'
import { settled } from '../../tools/test-support/src/settled.ts'

export const cluster = 'test'

/** Creates a temporary directory that is deleted after the test. */
export function scratch(): string {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-test-'))
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }))
  return directory
}

/** Starts a node that is closed after the test. */
export async function startNode(options: Omit<NodeOptions, 'cluster'>): Promise<Node> {
  const node = await createNode({ cluster, logger: silentLogger, ...options })
  onTestFinished(() => node.close())
  return node
}

/** Returns the error that createNode rejects with. */
export async function rejection(options: object): Promise<NodosumError> {
  const started = createNode({ cluster, logger: silentLogger, ...options } as NodeOptions)
  const outcome = await started.then(
    (node) => node.close().then(() => 'it started'),
    (error: unknown) => error,
  )
  if (!isNodosumError(outcome)) throw new Error(`no coded error: ${outcome}`)
  return outcome
}

/** Starts development nodes with these ids, and waits until all see each other. */
export async function startDevelopment(...nodeIds: readonly string[]): Promise<Node[]> {
  const developmentDirectory = scratch()
  const nodes = await Promise.all(
    nodeIds.map((nodeId) => startNode({ nodeId, profile: 'development', developmentDirectory })),
  )
  await settled(nodes)
  return nodes
}

export function aliveOf(node: Node): string[] {
  const alive = node.members().filter(({ state }) => state === 'alive')
  return alive.map(({ nodeId }) => nodeId).sort()
}

export { until } from '../../tools/test-support/src/patience.ts'

/** Issues a node certificate from a CA stored in the directory. */
export async function certificateFor(
  nodeId: string,
  directory: string,
  changes: { cluster?: string | undefined; wallMs?: number } = {},
): Promise<IdentityOptions & { certificate: string; key: string; ca: string }> {
  const identity = await developmentIdentity({
    directory: join(directory, 'authority'),
    cluster: parseClusterName(changes.cluster ?? cluster),
    nodeId: parseNodeId(nodeId),
    wallMs: changes.wallMs ?? Date.now(),
  })
  return { certificate: identity.certificatePem, key: identity.keyPem, ca: identity.caPem }
}
