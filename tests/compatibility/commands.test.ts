/**
 * Commands of this repository that its pages name. What is documented keeps working: only add lines
 * here, never change or remove one.
 */
import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'

const commands = [
  'start',
  'test',
  'check',
  'simulate',
  'bench',
  'chaos',
  'fault-proxy',
  'readiness',
  'reference',
  'build',
  'vitest',
  'format',
]

it.each(commands)('npm run %s', (name) => {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8')
  const { scripts } = JSON.parse(manifest) as { scripts: Record<string, string> }
  expect(scripts[name]).toEqual(expect.any(String))
})
