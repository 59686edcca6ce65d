import { expect, test } from 'vitest'
import { nodeProblem } from '../src/node-version.ts'

test('rejects an old Node.js version with a clear message', () => {
  expect(nodeProblem('24.21.0')).toBe('nodosum needs Node 26 or newer; this is v24.21.0')
  expect(nodeProblem('25.9.0')).toContain('Node 26')
  for (const version of ['26.0.0', '27.1.0']) expect(nodeProblem(version)).toBeNull()
})
