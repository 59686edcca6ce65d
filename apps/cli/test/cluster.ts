/** Test helpers that run the real CLI against a real cluster. */
import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { createNode, type Node, type NodeOptions } from 'nodosum'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

const main = join(import.meta.dirname, '../src/main.ts')
const flags = [...packageFlags, '--disable-warning=ExperimentalWarning', main]

/** The command line that starts the CLI. */
export const commandLine: readonly string[] = [process.execPath, ...flags]

/** The environment without the CLI's variables, so that the developer's settings do not leak into tests. */
const inherited = Object.fromEntries(
  Object.entries(process.env).filter(([name]) => !/^(NODOSUM_|DATABASE_URL$)/.test(name)),
)

export interface Ran {
  readonly code: number
  readonly stdout: string
  readonly stderr: string
}

/** Runs `nodosum` with these arguments in a child process. */
export function nodosum(
  argv: readonly string[],
  env: Record<string, string> = {},
  cwd: string = process.cwd(),
): Promise<Ran> {
  return new Promise((resolve) => {
    const options = { cwd, env: { ...inherited, NO_COLOR: '1', ...env } }
    execFile(process.execPath, [...flags, ...argv], options, (error, stdout, stderr) => {
      resolve({ code: Number(error?.code ?? 0), stdout, stderr })
    })
  })
}

/** Starts a long-running `nodosum` command. */
export function startNodosum(
  argv: readonly string[],
  env: Record<string, string> = {},
): ChildProcess & { readonly text: () => string; readonly jsonLines: () => unknown[] } {
  const child = spawn(process.execPath, [...flags, ...argv], {
    env: { ...inherited, NO_COLOR: '1', ...env },
    stdio: ['pipe', 'pipe', 'pipe'],
  })
  let text = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk: Buffer) => {
      text += chunk.toString()
    })
  }
  // Without the notices on stderr, such as the one about a slow node, and without an unfinished line.
  const lines: string[] = []
  createInterface(child.stdout).on('line', (line) => lines.push(line))
  const jsonLines = () => lines.map((line) => JSON.parse(line))
  return Object.assign(child, { text: () => text, jsonLines })
}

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
