import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { expect, it } from 'vitest'
import { packageFlags } from '../../../../tools/test-support/src/test-mode.ts'

it('receiving data does not trigger major GCs', async () => {
  const program = join(import.meta.dirname, 'major-collections.ts')
  const flags = ['--expose-gc', ...packageFlags]
  const { stdout } = await promisify(execFile)(process.execPath, [...flags, program, '400'])
  // Without pacing there are more than ten.
  expect(Number(stdout)).toBeLessThanOrEqual(3)
})
