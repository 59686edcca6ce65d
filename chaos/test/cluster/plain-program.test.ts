import { existsSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, it } from 'vitest'
import { plainProgram } from '../../src/cluster/plain-program.ts'

it('writes every module that the member process imports', () => {
  const files = new Set([plainProgram()])
  for (const file of files) {
    expect(existsSync(file), file).toBe(true)
    for (const [, path = ''] of readFileSync(file, 'utf8').matchAll(/from '(\.[^']+)'/g))
      files.add(join(dirname(file), path))
  }
  expect(files.size).toBeGreaterThan(1)
})
