import { expect, it } from 'vitest'
import { answers, isDeadEnd } from '../../src/wire/answers.ts'

it('a way that broke or leads nowhere is a dead end, and a relay at a limit is none', () => {
  const deadEnds = Object.entries(answers).filter(([, { code }]) => isDeadEnd(code))
  expect(deadEnds.map(([name]) => name)).toEqual(['noRoute', 'off'])
  expect(isDeadEnd(0)).toBe(true)
})
