import { execFileSync } from 'node:child_process'
import { getHeapSpaceStatistics } from 'node:v8'
import { expect, it } from 'vitest'
import { packageFlags } from '../../../../tools/test-support/src/test-mode.ts'

const source = new URL('../../src/adapters/process-checks.ts', import.meta.url)

/** Leaks until the check warns, or until 160 MB are leaked, and prints the warning. */
const leak = `
const { heapCheck } = await import('${source}')
const leaked = []
let check
while (leaked.length < 20_000 && !([check] = heapCheck(), check)) leaked.push(new Array(1_000).fill(0.5))
console.log(check?.detail ?? 'no warning')
`

function run(flags: string[], program: string): string {
  const args = [...packageFlags, '--input-type=module', ...flags, '-e', program]
  return execFileSync(process.execPath, args, { encoding: 'utf8' })
}

it('warns before a leak kills a process with a small heap', () => {
  const flags = ['--max-old-space-size=128', '--max-semi-space-size=8']
  expect(run(flags, leak)).toMatch(/1[12]\d of 134 MB of heap used/)
})

it('ignores a limit that V8 has not applied', () => {
  const program = `process.env.NODE_OPTIONS = '--max-old-space-size=64';${leak}`
  expect(run([], program)).toBe('no warning\n')
})

it("finds V8's young generation by its name", () => {
  expect(getHeapSpaceStatistics().map(({ space_name }) => space_name)).toContain('new_space')
})
