import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ErrorCode, isNodosumError, type NodosumError, silentLogger } from '@nodosum/kernel'
import { afterAll, onTestFinished } from 'vitest'
import {
  createNode,
  type Environment,
  generateGossipKey,
  type IdentityOptions,
  type Node,
  type NodeOptions,
} from '../../packages/nodosum/src/index.ts'
import { createTestCluster } from '../../packages/nodosum/src/testing/index.ts'
import { certificateFor, cluster, scratch } from '../support/start-nodes.ts'

/** A user mistake and the error that it must produce. */
export interface Mistake {
  readonly mistake: string
  readonly code: ErrorCode
  /** Expected parts of the message: the problem and the remedy. */
  readonly says: readonly [wrong: string, remedy: string]
  /** Makes the mistake, and throws or rejects with the resulting error. */
  readonly make: () => unknown
}

export const testKey: string = generateGossipKey()

/** The CA shared by all nodes with a valid certificate. */
const authority = mkdtempSync(join(tmpdir(), 'nodosum-mistakes-'))
afterAll(() => rmSync(authority, { recursive: true, force: true }))

/** Issues a node's certificate and key from the shared CA. */
export function identityOf(nodeId: string): ReturnType<typeof certificateFor> {
  return certificateFor(nodeId, authority)
}

/** Starts a single-node cluster with these invalid options. */
export async function start(wrong: object, env?: Environment): Promise<Node> {
  const identity: IdentityOptions = await identityOf('shop-1')
  const options = {
    cluster,
    logger: silentLogger,
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true, timeoutMs: 5_000 },
    identity,
    gossipKeys: [testKey],
    ...wrong,
  }
  const node = await createNode(options as NodeOptions, { env })
  onTestFinished(() => node.close())
  return node
}

/** Starts a node with invalid environment variables. */
export function environment(env: Environment): Promise<Node> {
  return start({}, env)
}

/** Starts a node that joins another one with these invalid options. */
export async function joiner(wrong: object): Promise<Node> {
  const first = await start({ nodeId: 'shop-1' })
  return start({
    identity: await identityOf('shop-2'),
    discovery: { seeds: [`127.0.0.1:${first.address.port}`] },
    join: { timeoutMs: 10_000 },
    ...wrong,
  })
}

/** Runs a call against two in-memory nodes. */
export async function inMemory(call: (a: Node, b: Node) => Promise<unknown>): Promise<unknown> {
  await using nodes = await createTestCluster({ time: 'virtual', nodes: ['a', 'b'] })
  return await nodes.run(call(nodes.node('a'), nodes.node('b')))
}

/** Writes a temporary file and returns its path. */
export function file(name: string, content: string): string {
  const path = join(scratch(), name)
  writeFileSync(path, content)
  return path
}

/** Returns the coded error that a mistake produces. */
export async function errorOf(make: () => unknown): Promise<NodosumError> {
  try {
    await make()
  } catch (error) {
    if (isNodosumError(error)) return error
    throw new Error('the error has no code', { cause: error })
  }
  throw new Error('expected an error, but none was thrown')
}
