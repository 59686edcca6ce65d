import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../../tools/test-support/src/free-ports.ts'
import { Child, type ChildOptions, type Command } from './child.ts'
import { issueCredentials } from './issue-credentials.ts'
import type { NodeEndpoint } from './member-options.ts'

/** With these variables, a process does not strip the types of every source file again. Tests use the same cache. */
export const compileCache: Readonly<Record<string, string>> = {
  NODE_COMPILE_CACHE: join(import.meta.dirname, '../../.nodosum/compile-cache'),
}

interface SpawnOptions extends ChildOptions {
  /** The module to run instead of the harness's program. */
  readonly program?: string
}

/** An object is passed to the program as JSON. */
type Arguments = readonly (string | object)[]

/** The named processes of a run, and their directory. Disposal kills every process, also one that is still starting. */
export class ProcessHarness<Order extends Command> {
  readonly directory: string
  readonly #program: string
  readonly #named = new Map<string, Child<Order>>()
  readonly #living = new Set<Child<Order>>()
  readonly #cleanup = new AsyncDisposableStack()

  /**
   * @param program the path of a module that calls `answerParent`
   * @param directory stays after the run. By default, the harness makes a temporary one and removes it.
   */
  constructor(program: string, directory?: string) {
    this.#program = program
    this.directory = directory ?? mkdtempSync(join(tmpdir(), 'nodosum-chaos-'))
    if (directory === undefined)
      this.defer(() => rmSync(this.directory, { recursive: true, force: true }))
  }

  /** The latest process of each name, whether or not it still runs, in the order in which the names were first used. */
  get all(): Child<Order>[] {
    return [...this.#named.values()]
  }

  get(name: string): Child<Order> {
    const child = this.#named.get(name)
    if (child === undefined) throw new Error(`process ${name} was not started`)
    return child
  }

  /** Writes the credentials and the seed file that `memberOptions` refers to. */
  async provision(
    nodes: readonly NodeEndpoint[],
    seeds: readonly NodeEndpoint[] = nodes,
  ): Promise<void> {
    const ids = nodes.map(({ nodeId }) => nodeId)
    await issueCredentials(this.directory, ids)
    const lines = seeds.map(({ host, port }) => `${host}:${port}\n`)
    writeFileSync(join(this.directory, 'seeds'), lines.join(''))
  }

  /** Starts a process without waiting for it. It takes over the name from any earlier process. */
  spawn(name: string, args: Arguments, options: SpawnOptions = {}): Child<Order> {
    const words = args.map((each) => (typeof each === 'string' ? each : JSON.stringify(each)))
    const child = new Child<Order>(options.program ?? this.#program, words, options)
    this.#named.set(name, child)
    this.#living.add(child)
    void child.ended.then(() => this.#living.delete(child))
    return child
  }

  /** Resolves when the program is ready; kills the process if it fails to start. */
  async start(name: string, args: Arguments, options?: SpawnOptions): Promise<Child<Order>> {
    const child = this.spawn(name, args, options)
    try {
      await child.ready
      return child
    } catch (error) {
      await child.kill()
      throw error
    }
  }

  async ready(): Promise<void> {
    await Promise.all(this.all.map(({ ready }) => ready))
  }

  /** Rejects if a process has exited. */
  askAll(order: Order): Promise<unknown[]> {
    return Promise.all(this.all.map((child) => child.ask(order)))
  }

  /** Sends a final command to every process, and waits until all have exited. */
  async stopAll(last: Order, withinMs?: number): Promise<void> {
    await Promise.all(this.all.map((child) => child.stop(last, withinMs)))
  }

  /** Releases a resource, such as a network, after the processes have ended. The last one added goes first. */
  defer(release: () => void | Promise<void>): void {
    this.#cleanup.defer(release)
  }

  /** Runs the steps that start a cluster, and ends the harness if they fail. */
  async setUp<Result>(steps: () => Promise<Result>): Promise<Result> {
    try {
      return await steps()
    } catch (error) {
      await this.end()
      throw error
    }
  }

  async end(): Promise<void> {
    await Promise.all([...this.#living].map((child) => child.kill()))
    await this.#cleanup.disposeAsync()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.end()
  }
}

/** Gives each node a free port on loopback. A number stands for that many nodes, named from `n0`. */
export async function loopbackEndpoints(
  nodes: number | readonly string[],
): Promise<NodeEndpoint[]> {
  const ids = typeof nodes === 'number' ? Array.from({ length: nodes }, (_, at) => `n${at}`) : nodes
  const ports = await freePorts(ids.length)
  return ids.map((nodeId, at) => ({ nodeId, host: '127.0.0.1', port: ports[at] ?? 0 }))
}
