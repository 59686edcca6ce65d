/** A cluster with injectable faults, and helpers that run the runbook commands against it. */
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode, type Node, type NodeOptions } from 'nodosum'
import { expect, vi } from 'vitest'
import { startNodosum } from '../../apps/cli/test/executable.ts'
import { Child } from '../../chaos/src/child.ts'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { issueKeys, type Output, output } from './nodosum-command.ts'
import type { PageCommand } from './runbook-pages.ts'
import { optionsOf, stock, tokens } from './stock.ts'
import type { Trouble, TroubleOrder } from './troubled-shop.ts'

const quiet = { debug() {}, info() {}, warn() {}, error() {}, child: () => quiet }
const startedIn = process.cwd()

/** `shop-2` runs in a child process and has the faults. The other nodes run in the test process. */
export class RunbookCluster {
  readonly #folder = mkdtempSync(join(tmpdir(), 'nodosum-runbooks-'))
  readonly #nodes = new Map<string, Node>()
  #ports: readonly number[] = []
  #troubled: Child<TroubleOrder> | null = null

  async start(): Promise<void> {
    // The runbooks use paths relative to the user's working directory.
    process.chdir(this.#folder)
    vi.stubEnv('NODOSUM_TOKEN', tokens.operate)
    this.#ports = await freePorts(4)
    await issueKeys()
    await Promise.all([
      this.#startTroubled(),
      this.startNode('shop-1', {
        join: { alone: true },
        dataDirectory: join(this.#folder, 'data'),
      }),
      this.startNode('shop-3'),
    ])
    vi.stubEnv('NODOSUM_URL', this.node('shop-1').adminUrl ?? '')
    await vi.waitUntil(
      () => this.node('shop-1').application('stock').nodes().length === 1,
      patienceMs,
    )
  }

  async close(): Promise<void> {
    const closing = [...this.#nodes.values()].map((node) => node.close())
    await Promise.all([this.#troubled?.kill(), ...closing])
    process.chdir(startedIn)
    vi.unstubAllEnvs()
    rmSync(this.#folder, { recursive: true, force: true })
  }

  node(nodeId: string): Node {
    const node = this.#nodes.get(nodeId)
    if (node === undefined) throw new Error(`${nodeId} does not run in this process`)
    return node
  }

  /** Restarts the node if it is running in this process. */
  async startNode(nodeId: string, options: Partial<NodeOptions> = {}): Promise<Node> {
    await this.#nodes.get(nodeId)?.close()
    const node = await createNode({
      ...optionsOf(nodeId, this.#ports),
      // A fallback to QUIC would end the fault that resets TCP connections.
      transport: 'h2',
      logger: quiet,
      ...options,
    })
    this.#nodes.set(nodeId, node)
    return node
  }

  async #startTroubled(): Promise<void> {
    const program = join(import.meta.dirname, 'troubled-shop.ts')
    this.#troubled = new Child(program, [JSON.stringify(this.#ports)])
    await this.#troubled.ready
  }

  async trouble(trouble: Trouble): Promise<void> {
    await this.#troubled?.ask({ order: 'trouble', trouble })
  }

  async kill(): Promise<void> {
    await this.#troubled?.kill()
  }

  /** Sends requests to `shop-2` continuously, with the given concurrency. */
  ask(atOnce: number, timeoutMs = 5_000): AsyncDisposable {
    return repeat(atOnce, () =>
      this.node('shop-1').request(stock.count, 'tea', { to: 'shop-2', timeoutMs }),
    )
  }

  /** Waits until a command prints everything that its runbook claims. */
  async expectClaims({ words, says }: PageCommand): Promise<void> {
    const here = words.replace(/http:\/\/10\.0\.0\.(\d):6970/, (_, number) =>
      String(this.node(`shop-${number}`).adminUrl),
    )
    const claims = { words, missing: [], isDone: true }
    const check = async (): Promise<void> => {
      const { isDone, text } = await (words.startsWith('tap ') ? readLiveOutput : output)(here)
      const missing = says.filter((claim) => !text.includes(claim))
      expect({ words, missing, isDone }, text).toEqual(claims)
    }
    // `check` warns for a minute after any pause of the event loop, which a loaded machine can cause.
    await vi.waitFor(check, { timeout: 90_000, interval: 100 })
  }
}

/** Runs an action in a loop, ignoring failures. */
export function repeat(atOnce: number, does: () => Promise<unknown>): AsyncDisposable {
  let isOver = false
  const all = Array.from({ length: atOnce }, async () => {
    // Pause after a failure, so that fast failures do not starve the event loop.
    while (!isOver) await does().catch(() => new Promise((resolve) => setTimeout(resolve, 10)))
  })
  return {
    async [Symbol.asyncDispose]() {
      isOver = true
      await Promise.all(all)
    },
  }
}

/** Returns the first lines of a command that runs until Ctrl-C. */
async function readLiveOutput(words: string): Promise<Output> {
  const child = startNodosum(words.split(' '), {
    NODOSUM_URL: String(process.env.NODOSUM_URL),
    NODOSUM_TOKEN: tokens.operate,
  })
  const ended = once(child, 'exit')
  try {
    await vi.waitUntil(() => child.text().split('\n').length > 5, patienceMs)
    return { isDone: true, text: child.text() }
  } finally {
    child.kill()
    await ended
  }
}
