/**
 * What a command takes from its process. Tests supply their own, and so run many commands in one process.
 * Code that starts programs, handles signals or controls the terminal uses `process` itself.
 */
import { AsyncLocalStorage } from 'node:async_hooks'
import type { Readable, Writable } from 'node:stream'

export interface Invocation {
  readonly env: NodeJS.ProcessEnv
  readonly stdin: Readable & { readonly isTTY?: boolean }
  readonly stdout: Writable & { readonly isTTY?: boolean }
  readonly stderr: Writable & { readonly isTTY?: boolean }
  exitCode?: typeof process.exitCode
}

const current = new AsyncLocalStorage<Invocation>()

/** Returns the environment, streams and exit code of the running command. */
export function invocation(): Invocation {
  return current.getStore() ?? process
}

/** Runs `work`, and everything that it starts, with `given` in place of the process. */
export function withInvocation<Result>(given: Invocation, work: () => Result): Result {
  return current.run(given, work)
}
