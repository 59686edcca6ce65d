/**
 * `npm run check`: all static checks. `--quick` runs only types, lint and the cheap checks, and `--rest` only
 * the others. `--verbose` also lists the checks that pass.
 */
import { availableParallelism } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type Check, quickChecks, remainingChecks } from './checks.ts'
import { SourceTree } from './source-tree.ts'
import { run } from './stage.ts'

const root = join(import.meta.dirname, '../../..')
/** It only ends a program that hangs. */
const timeoutMs = 900_000

const flag = { type: 'boolean', default: false } as const
const { quick, rest, verbose } = parseArgs({
  options: { quick: flag, rest: flag, verbose: flag },
}).values

async function passes({ name, command, env = {} }: Check): Promise<boolean> {
  const [program = '', ...args] = command
  const startedMs = performance.now()
  const { code, output } = await run(program, args, { cwd: root, env, quiet: true, timeoutMs })
  const title = `${name} (${((performance.now() - startedMs) / 1_000).toFixed(1)} s)`
  if (code !== 0) {
    process.stdout.write(`FAIL ${title}\n${output.trimEnd()}\n`)
    return false
  }
  if (verbose) process.stdout.write(`ok   ${title}\n`)
  for (const [warning] of output.matchAll(/^warning: .*\n/gm)) process.stdout.write(warning)
  return true
}

const waiting = [
  ...(quick || !rest ? quickChecks(new SourceTree(root).files) : []),
  ...(rest || !quick ? remainingChecks : []),
]
let failures = 0
await Promise.all(
  Array.from({ length: availableParallelism() }, async () => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      if (!(await passes(next))) failures += 1
    }
  }),
)
process.stdout.write(failures === 0 ? 'check: passed\n' : `check: ${failures} failed\n`)
process.exitCode = failures === 0 ? 0 : 1
