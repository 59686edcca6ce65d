import { type ChildProcess, spawn } from 'node:child_process'
import { flushCompileCache } from 'node:module'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

/** A command for a child process; each program defines its own. */
export interface Command {
  readonly order: string
}

interface Reply {
  readonly number: number
  readonly answer?: unknown
  readonly problem?: string
}

/** Spawn options. */
export interface ChildOptions {
  /** Node.js flags. Default: `packageFlags`. */
  readonly flags?: readonly string[]
  /** Wrapper command, such as `ip netns exec NAME`. */
  readonly wrapper?: readonly string[]
  readonly env?: Readonly<Record<string, string>>
}

const readyWithinMs = 60_000
const stopWithinMs = 10_000

/** A child process that runs a program of this package and handles commands; see `answerParent`. `ProcessHarness` starts it. */
export class Child<Order extends Command> {
  /** Resolves with the value passed to `answerParent`; rejects if the process exits first. */
  readonly ready: Promise<unknown>
  /** Resolves when the process has exited. */
  readonly ended: Promise<void>
  readonly #process: ChildProcess
  readonly #replies = new Map<number, (reply: Omit<Reply, 'number'>) => void>()
  #number = 0

  /** @param program path of a module; `args` are its arguments */
  constructor(program: string, args: readonly string[], options: ChildOptions = {}) {
    const { flags = packageFlags, wrapper = [], env = {} } = options
    const [command = '', ...rest] = [...wrapper, process.execPath, ...flags, program, ...args]
    const child = spawn(command, rest, {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
      // A node that reads its environment would reject the test runner's variable as an unknown option.
      env: { ...process.env, NODOSUM_NO_SKIP: undefined, ...env },
    })
    this.#process = child
    this.ready = this.#reply(0, program)
    const timer = setTimeout(
      () => this.#settle(0, 'the process did not become ready in time'),
      readyWithinMs,
    )
    this.ready.finally(() => clearTimeout(timer)).catch(() => undefined)
    child.on('message', ({ number, ...reply }: Reply) => {
      this.#replies.get(number)?.(reply)
      this.#replies.delete(number)
    })
    const { promise, resolve } = Promise.withResolvers<void>()
    this.ended = promise
    const end = (problem: string): void => {
      for (const number of this.#replies.keys()) this.#settle(number, problem)
      resolve()
    }
    child.on('exit', (code, signal) => end(`the process ended with ${signal ?? code}`))
    child.on('error', (error) => {
      if (child.pid === undefined) end(String(error))
    })
  }

  get pid(): number {
    return this.#process.pid ?? 0
  }

  /** Sends a command. Rejects if the command fails or the process exits. */
  ask(order: Order): Promise<unknown> {
    const number = ++this.#number
    const answered = this.#reply(number, order.order)
    this.#process.send({ ...order, number }, (error) => {
      if (error !== null) this.#settle(number, error.message)
    })
    return answered
  }

  signal(name: NodeJS.Signals): void {
    this.#process.kill(name)
  }

  async kill(): Promise<void> {
    this.signal('SIGKILL')
    await this.ended
  }

  /** Sends a final command, such as close, and stops the process. Rejects on timeout. */
  async stop(last: Order, withinMs: number = stopWithinMs): Promise<void> {
    const timer = setTimeout(() => this.signal('SIGKILL'), withinMs)
    try {
      await this.ask(last)
      this.#process.disconnect()
      await this.ended
    } finally {
      clearTimeout(timer)
    }
  }

  #reply(number: number, what: string): Promise<unknown> {
    const answered = new Promise((resolve, reject) => {
      this.#replies.set(number, ({ answer, problem }) => {
        if (problem === undefined) resolve(answer)
        else reject(new Error(`${what}: ${problem}`))
      })
    })
    // When several calls fail at once, only the first one is awaited.
    answered.catch(() => undefined)
    return answered
  }

  #settle(number: number, problem: string): void {
    this.#replies.get(number)?.({ problem })
    this.#replies.delete(number)
  }
}

/**
 * Called in the child: reports readiness and handles the parent's commands. The process exits with its
 * parent.
 *
 * @param ready the value that `Child.ready` resolves with
 */
export function answerParent<Order extends Command>(
  handleCommand: (order: Order) => Promise<unknown>,
  ready: unknown = null,
): void {
  const reply = (message: Reply): void => {
    if (process.connected) process.send?.(message)
  }
  process.on('message', (order: Order & { readonly number: number }) => {
    const { number } = order
    handleCommand(order).then(
      (answer) => reply({ number, answer }),
      (error: unknown) => reply({ number, problem: String(error) }),
    )
  })
  process.on('disconnect', () => process.exit())
  // The parent may have exited during startup.
  if (process.connected === false) process.exit()
  // Node.js writes the cache on exit, but most of these processes are killed.
  flushCompileCache()
  reply({ number: 0, answer: ready })
}
