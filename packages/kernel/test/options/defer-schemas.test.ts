import { expect, it } from 'vitest'
import { z } from 'zod'
import { deferSchemas, lazyZod } from '../../src/options.ts'

it('builds deferred schemas once, when they are first used', () => {
  let builds = 0
  const schema = deferSchemas((zod) => {
    builds += 1
    return zod.string()
  })
  expect(builds).toBe(0)
  expect(schema().parse('tea')).toBe('tea')
  expect(schema()).toBe(schema())
  expect(builds).toBe(1)
})

it('exports zod under the deprecated name lazyZod', () => {
  expect(lazyZod).toBe(z)
})
