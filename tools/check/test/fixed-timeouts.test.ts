import { expect, it } from 'vitest'
import { fixedTimeouts } from '../src/fixed-timeouts.ts'
import { fixtureTree } from './fixture-tree.ts'

function sectionOf(source: string): string {
  const { root } = fixtureTree({
    'tools/check/src/fixed-timeouts.yaml': 'jobs:\n  - A ping | It is repeated | ping timeoutMs',
    'packages/jobs/src/ping.ts': source,
  })
  return fixedTimeouts(root)
}

it('shows the value that a listed timeout has in the source', () => {
  expect(sectionOf('const timeoutMs = 2_000\nconst defaultTimeoutMs = 5')).toContain(
    '| A ping | [2,000](../packages/jobs/src/ping.ts) | It is repeated |',
  )
})

it('rejects a timeout without a reason, and a reason without a timeout', () => {
  expect(() => sectionOf('const timeoutMs = 1\nconst closeTimeoutMs = 2')).toThrow(
    'closeTimeoutMs in packages/jobs/src/ping.ts',
  )
  expect(() => sectionOf('')).toThrow('no ping.ts in jobs has the constant timeoutMs')
})
