import { expect, it } from 'vitest'
import { z } from 'zod'
import { declaredPaths } from '../../src/base/declared-path.ts'
import { validate } from '../../src/base/standard-schema.ts'

it('names the invalid fields of a schema, but not the keys of a record', async () => {
  const scores = z.record(z.string(), z.object({ at: z.date() }))
  const schema = z.object({ scores, lines: z.array(z.object({ sku: z.string() })) })
  const payload = { scores: { ann: {}, 'bob@example.org': {}, 4711: {} }, lines: [{ sku: 1 }] }
  const { issues } = await validate(schema, payload, 'payload')
  expect(declaredPaths(issues ?? [], schema)).toEqual(['payload.scores', 'payload.lines[0].sku'])
  expect(declaredPaths(issues ?? [], undefined)).toEqual(['payload'])
})
