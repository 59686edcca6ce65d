import { spawnSync } from 'node:child_process'
import { type Counts, run } from './stage.ts'

/** A program that waits for idle cores may take as long as the tests beside it, and then its own time. */
export const backgroundTimeoutMs = 4_000_000

/** Linux runs a process of this scheduling class only on a core that would otherwise be idle. */
const idleClass = ['--idle', '0']

/**
 * A stage's program that can start early, beside tests that mostly wait for timers and sockets. It must not
 * depend on timing, or write files that those tests read.
 */
export class BackgroundProgram {
  readonly #command: string
  readonly #args: readonly string[]
  #result: ReturnType<typeof run> | undefined

  constructor(command: string, args: readonly string[]) {
    this.#command = command
    this.#args = args
  }

  /** Does nothing on a system without the idle class, where the program would slow down the tests. */
  start(): void {
    if (spawnSync('chrt', [...idleClass, 'true']).status !== 0) return
    this.#result = run('chrt', [...idleClass, this.#command, ...this.#args], {
      quiet: true,
      timeoutMs: backgroundTimeoutMs,
    })
  }

  /** Waits for the program and prints its output. Runs it now if it has not been started. */
  async finish(): Promise<Counts> {
    const { code, output } = await (this.#result ?? run(this.#command, this.#args))
    if (this.#result !== undefined) process.stdout.write(output)
    return code === 0 ? { passed: 1, failed: 0 } : { passed: 0, failed: 1 }
  }
}
