// @module-tag ci
import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'
import { requirePrograms } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

test('topics work after their first use found no free file descriptor', async () => {
  requirePrograms('prlimit')
  const { stdout } = await promisify(execFile)('prlimit', [
    '--nofile=1024',
    process.execPath,
    ...packageFlags,
    join(import.meta.dirname, './topics-after-shortage.ts'),
  ])
  expect(stdout).toBe('EMFILE published')
})
