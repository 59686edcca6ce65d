import { Readable, Writable } from 'node:stream'
import { withInvocation } from '../src/invocation.ts'
import { run } from '../src/program.ts'
import type { Ran } from './executable.ts'

/**
 * Runs `nodosum` in this process, with only these variables. A command that starts a program, needs its own
 * working directory or runs until a signal needs executable.ts instead.
 *
 * @param typed makes stdin and stderr a terminal, on which the user types this
 */
export async function nodosum(
  argv: readonly string[],
  env: NodeJS.ProcessEnv = {},
  typed?: string,
): Promise<Ran> {
  const printed = { stdout: '', stderr: '' }
  const collect = (name: keyof typeof printed): Writable =>
    new Writable({
      write: (chunk, _encoding, done) => {
        printed[name] += chunk
        done()
      },
    })
  const terminal = { isTTY: typed !== undefined }
  const streams = {
    stdin: Object.assign(Readable.from(typed ?? []), terminal),
    stdout: collect('stdout'),
    stderr: Object.assign(collect('stderr'), terminal),
  }
  const code = await withInvocation({ env, ...streams }, () => run(argv))
  return { code, ...printed }
}
