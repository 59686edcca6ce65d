import { type ChildProcess, fork } from 'node:child_process'
import { join } from 'node:path'

/** A longer step means a hang, or a lost message or reply. */
const stepTimeoutMs = 90_000
const closeTimeoutMs = 10_000

/** Saves each process the stripping of types, which takes longer than a round. */
export const compileCache: Readonly<Record<string, string>> = {
  NODE_COMPILE_CACHE: join(import.meta.dirname, '../../.nodosum/compile-cache'),
}

/** The error response to any command. */
interface Failure {
  readonly reply: 'failed'
  readonly message: string
}

interface ChildOptions {
  /** Loads the built packages, as users do, instead of their sources. Call `buildPackages()` first. */
  readonly isBuilt: boolean
  /** A command that runs Node.js in its place, such as `ip netns exec NAME`. */
  readonly prefix?: readonly string[] | undefined
  /** Further options of Node.js or V8. */
  readonly flags?: readonly string[]
  /** Variables in addition to the inherited ones. */
  readonly env?: Readonly<Record<string, string>>
}

/** A benchmark child process, which receives commands and responds to them. */
export class Child<
  Command extends { readonly command: string },
  Reply extends { readonly reply: string },
> {
  readonly #name: string
  readonly #process: ChildProcess

  /** @param script a path relative to this folder */
  constructor(
    name: string,
    script: string,
    args: readonly string[],
    { isBuilt, prefix = [], flags = [], env }: ChildOptions,
  ) {
    this.#name = name
    const conditions = isBuilt ? [] : ['-C', 'nodosum-source']
    const [execPath, ...execArgv] = [...prefix, process.execPath, ...conditions, ...flags]
    this.#process = fork(join(import.meta.dirname, script), args, {
      execPath,
      execArgv,
      env: { ...process.env, ...env },
      // Timestamps are bigints.
      serialization: 'advanced',
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    })
    // There is one listener per pending response.
    this.#process.setMaxListeners(0)
  }

  get pid(): number {
    return this.#process.pid ?? Number.NaN
  }

  /** @param longerMs the expected duration of this command, added to the timeout */
  request<Kind extends Reply['reply']>(
    command: Command,
    kind: Kind,
    longerMs = 0,
  ): Promise<Extract<Reply, { reply: Kind }>> {
    const reply = this.reply(kind, stepTimeoutMs + longerMs)
    this.#process.send(command)
    return reply
  }

  /** Waits for the next response of this kind. Rejects if the process fails or exits. */
  reply<Kind extends Reply['reply']>(
    kind: Kind,
    timeoutMs: number = stepTimeoutMs,
  ): Promise<Extract<Reply, { reply: Kind }>> {
    const child = this.#process
    return new Promise((resolve, reject) => {
      const end = (finish: () => void): void => {
        clearTimeout(timer)
        child.off('message', onMessage)
        child.off('exit', onExit)
        finish()
      }
      const fail = (why: string): void =>
        end(() => reject(new Error(`${this.#name}: no "${kind}": ${why}`)))
      const onMessage = (message: Reply | Failure): void => {
        if (message.reply === 'failed') fail((message as Failure).message)
        else if (message.reply === kind) end(() => resolve(message as never))
      }
      const onExit = (code: number | null): void => fail(`the process exited with ${code}`)
      const timer = setTimeout(() => fail(`no response within ${timeoutMs} ms`), timeoutMs)
      child.on('message', onMessage)
      child.on('exit', onExit)
    })
  }

  /** Calls the listener for every response of this kind. */
  on<Kind extends Reply['reply']>(
    kind: Kind,
    listener: (reply: Extract<Reply, { reply: Kind }>) => void,
  ): void {
    this.#process.on('message', (message: Reply) => {
      if (message.reply === kind) listener(message as Extract<Reply, { reply: Kind }>)
    })
  }

  async close(command: Command): Promise<void> {
    const child = this.#process
    if (child.exitCode !== null || child.signalCode !== null) return
    const timer = setTimeout(() => child.kill('SIGKILL'), closeTimeoutMs)
    const ended = new Promise((resolve) => child.once('exit', resolve))
    if (child.connected) child.send(command)
    await ended
    clearTimeout(timer)
  }
}

/** Runs in the child: handles commands until the parent disconnects. */
export function handleCommands<Command, Reply>(
  handle: (command: Command) => Promise<Reply | null>,
): void {
  process.on('message', (command: Command) => {
    handle(command).then(
      (reply) => reply !== null && process.send?.(reply),
      (error) =>
        process.send?.({
          reply: 'failed',
          message: error instanceof Error ? `${error.stack}` : `${error}`,
        } satisfies Failure),
    )
  })
  process.on('disconnect', () => process.exit())
}
