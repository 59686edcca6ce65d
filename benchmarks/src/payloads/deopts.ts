/** Counts how often V8 discards the optimised code of one function. A few times is normal; a loop never ends. */
import { execFile } from 'node:child_process'
import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Subject } from '../subject.ts'

/** Without the second, a busy machine would compile less often. */
const flags = ['--trace-deopt', '--no-concurrent-recompilation']

export const deopts: Subject = {
  serve: async () => ({ address: null, close: async () => undefined }),
  connect: async (directory) => ({
    async own(calls) {
      const program = join(import.meta.dirname, 'deopt-process.ts')
      const all = [
        ...process.execArgv,
        ...flags,
        program,
        mkdtempSync(join(directory, 'run-')),
        `${calls}`,
      ]
      const { stdout } = await promisify(execFile)(process.execPath, all, { maxBuffer: 1e8 })
      const found = stdout.matchAll(/deoptimizing \S+ <JSFunction (\S*) ?\(sfi = (\w+)\)/g)
      const groups = Map.groupBy(found, ([, name, address]) => name || address)
      const [[name, { length }] = ['', []]] = [...groups].sort((a, b) => b[1].length - a[1].length)
      return { value: length, more: length === 0 ? {} : { [`most: ${name}`]: length } }
    },
    close: async () => undefined,
  }),
}
