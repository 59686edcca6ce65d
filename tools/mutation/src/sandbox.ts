import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { chmodSync, mkdirSync, mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'

/**
 * Runs a command, and ends its process group when descriptor 3 closes, which also happens if this process is
 * killed. SIGINT comes first, so that a PostgreSQL server can free its shared memory.
 */
const supervised = `(trap '' INT; read _ <&3; kill -INT 0; sleep 1; kill -KILL 0) & exec "$@" 3<&-`
const outputLengthMax = 4_000

/** A temporary folder in which commands run. Disposal removes it, after all their processes have ended. */
export class Sandbox {
  readonly #directory = realpathSync(mkdtempSync(join(tmpdir(), 'mutate-')))
  /** The working directory of the commands. */
  readonly root: string = join(this.#directory, 'tree')
  readonly #ended: Promise<unknown>[] = []

  constructor() {
    // As root, the tests run PostgreSQL as another user.
    chmodSync(this.#directory, 0o755)
    mkdirSync(this.root)
  }

  /** Resolves with null if the command succeeds, or else with the end of its output. Rejects on abort. */
  async failureOf(
    command: readonly string[],
    signal: AbortSignal,
    variables: NodeJS.ProcessEnv = {},
  ): Promise<string | null> {
    signal.throwIfAborted()
    const child = spawn('sh', ['-c', supervised, 'sh', ...command], {
      cwd: this.root,
      // A test that is stopped does not remove its temporary files.
      env: { ...process.env, TMPDIR: this.#directory, ...variables },
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    })
    const supervisor = (child.stdio[3] as Duplex).resume()
    this.#ended.push(once(supervisor, 'close'))
    let output = ''
    const record = (chunk: Buffer): void => {
      output = `${output}${chunk}`.slice(-outputLengthMax)
    }
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', record)
    try {
      const [code] = await once(child, 'exit', { signal })
      return code === 0 ? null : output
    } finally {
      supervisor.end()
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.#ended)
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 3 })
  }
}
