import { expect, it } from 'vitest'
import { z } from 'zod'
import { defineOptions, duration, secretSource } from '../../src/options.ts'

it('outlines the keys, types and metadata of a table', () => {
  const schema = z.strictObject({
    retry: z
      .strictObject({ afterMs: duration({ default: 5, max: 9, description: 'A delay.' }) })
      .prefault({}),
    token: z.union([z.string(), secretSource]).optional(),
    tags: z.record(z.string(), z.boolean()),
    mode: z.enum(['a', 'b']),
  })
  expect(defineOptions({ name: 'shop', schema }).outline()).toMatchObject({
    type: 'object',
    properties: {
      retry: { properties: { afterMs: { type: 'number', 'x-nodosum-unit': 'ms' } } },
      token: { anyOf: [{ type: 'string' }, { 'x-nodosum-type': 'SecretSource' }] },
      tags: { type: 'object', additionalProperties: { type: 'boolean' } },
      mode: { type: 'string', enum: ['a', 'b'] },
    },
  })
})
