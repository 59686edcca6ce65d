/** A real cluster for the CLI to connect to. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type Node, type NodeOptions } from 'nodosum'

export interface TestCluster {
  readonly nodes: readonly Node[]
  /** Admin port of the first node. */
  readonly url: string
  /** Starts one more node. */
  add(nodeId: string, overrides?: Partial<NodeOptions>): Promise<Node>
  [Symbol.asyncDispose](): Promise<void>
}

/** Starts the nodes `shop-1`, `shop-2`, … in this process, each with an admin port. */
export async function startCluster(
  count: number,
  options: Partial<NodeOptions> = {},
): Promise<TestCluster> {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-cli-'))
  const nodes: Node[] = []
  const add = async (nodeId: string, overrides: Partial<NodeOptions> = {}): Promise<Node> => {
    const node = await createNode({
      cluster: 'shop',
      nodeId,
      profile: 'development',
      developmentDirectory: directory,
      admin: { port: 0 },
      ...options,
      ...overrides,
    })
    nodes.push(node)
    return node
  }
  const ids = Array.from({ length: count }, (_, at) => `shop-${at + 1}`)
  await Promise.all(ids.map((id) => add(id)))
  nodes.sort((a, b) => (a.id < b.id ? -1 : 1))
  return {
    nodes,
    url: nodes[0]?.adminUrl ?? '',
    add,
    [Symbol.asyncDispose]: async () => {
      await Promise.all(nodes.map((node) => node.close()))
      rmSync(directory, { recursive: true, force: true })
    },
  }
}
