import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import { workingFiles } from './git.ts'
import type { Sandbox } from './sandbox.ts'
import type { SourceFile } from './stryker.ts'
import type { LoadTest } from './trials.ts'
import { root } from './workspace.ts'

const recorder = join(import.meta.dirname, 'record-reached.ts')

/**
 * Copies the working tree into the sandbox, with the instrumented files in place of their originals. They are
 * on disk, so it does not matter whether Vite, Node.js or a child process loads them.
 */
export async function instrumentedCopy(
  sandbox: Sandbox,
  files: readonly SourceFile[],
  signal: AbortSignal,
): Promise<LoadTest> {
  for (const file of workingFiles(root))
    cpSync(join(root, file), join(sandbox.root, file), { recursive: true, verbatimSymlinks: true })
  const failure = await sandbox.failureOf(['pnpm', 'install', '--frozen-lockfile'], signal)
  if (failure !== null) throw new Error(`Cannot install the copy of the workspace:\n${failure}`)
  for (const { name, content } of files) {
    const recording = `${content}\nimport '${relative(dirname(name), recorder)}'\n`
    writeFileSync(join(sandbox.root, relative(root, name)), recording)
  }

  const log = join(sandbox.root, 'reached.log')
  return async (file) => {
    const command = ['node_modules/.bin/vitest', 'run', '--bail=1', '--maxWorkers=1', file]
    const run = (until: AbortSignal, variables: NodeJS.ProcessEnv): Promise<string | null> =>
      // A build would have no mutants, and a skipped test would let them all survive.
      sandbox.failureOf(command, until, { TEST_BUILT: '0', NODOSUM_NO_SKIP: '1', ...variables })
    writeFileSync(log, '')
    const startMs = performance.now()
    const failure = await run(signal, { MUTATION_REACHED_LOG: log })
    if (failure !== null) {
      console.error(`${file} fails without a mutant, so it is left out:\n${failure}`)
      return null
    }
    const timeoutMs = Math.ceil(10_000 + 3 * (performance.now() - startMs))
    return {
      reached: new Set(readFileSync(log, 'utf8').split('\n')),
      async run(id) {
        const timeout = AbortSignal.timeout(timeoutMs)
        try {
          const until = AbortSignal.any([signal, timeout])
          const failure = await run(until, { __STRYKER_ACTIVE_MUTANT__: id })
          return failure === null ? 'passed' : 'failed'
        } catch (error) {
          if (timeout.aborted) return 'timed out'
          throw error
        }
      },
    }
  }
}
