// @module-tag isolated
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { integer } from '../../src/options/option-builders.ts'
import { defineOptions } from '../../src/options.ts'
import { errorOf, problemsOf } from './probe-options.ts'

describe('secrets in problems', () => {
  const short = z.string().min(1).max(4)
  const secrets = defineOptions({
    name: 'secrets',
    schema: z.strictObject({
      pin: short.meta({ writeOnly: true }).optional(),
      adminToken: short.optional(),
      gossipKeys: z.array(short).default([]),
      banner: short.optional(),
    }),
  })

  it('are counted, not printed', () => {
    const error = errorOf(() =>
      secrets.parse({
        pin: 'hunter2',
        adminToken: 'hunter2',
        gossipKeys: ['hunter2'],
        banner: 'hello',
      }),
    )
    expect(error.message).not.toContain('hunter2')
    expect(error.details.problems).toEqual([
      'pin: expected a string of 1 to 4 characters, got a string of 7 characters',
      'adminToken: expected a string of 1 to 4 characters, got a string of 7 characters',
      'gossipKeys[0]: expected a string of 1 to 4 characters, got a string of 7 characters',
      'banner: expected a string of 1 to 4 characters, got "hello"',
    ])
  })

  it('long strings are not echoed either', () => {
    const error = errorOf(() => secrets.parse({ banner: 'x'.repeat(10_000) }))
    expect(error.message).toContain('a string of 10,000 characters')
  })
})

describe('problems of less common schemas', () => {
  const table = defineOptions({
    name: 'rare',
    schema: z.strictObject({
      nothing: z.null().optional(),
      maybe: z.number().nullable().optional(),
      count: integer({ min: 1, max: 10, description: 'How many.' }).nullable().optional(),
      many: z.array(z.string()).min(2).optional(),
      few: z.array(z.string()).max(1).optional(),
      above: z.number().gt(0).optional(),
      below: z.number().lt(1_000).optional(),
      atLeast: z.number().min(-5).optional(),
      pair: z.tuple([z.string(), z.boolean()]).optional(),
      store: z
        .discriminatedUnion('kind', [
          z.strictObject({ kind: z.literal('file'), path: z.string() }),
          z.strictObject({ kind: z.literal('memory') }),
        ])
        .optional(),
      callback: z.custom<() => void>((value) => typeof value === 'function').optional(),
      empty: z.strictObject({}).optional(),
      address: z.union([z.string(), z.strictObject({ host: z.string() })]).optional(),
    }),
  })

  it.each([
    [{ nothing: 1 }, 'nothing: expected null, got 1'],
    [{ maybe: 'x' }, 'maybe: expected a number, or null, got "x"'],
    [{ count: 11 }, 'count: expected a whole number from 1 to 10, or null, got 11'],
    [
      { many: ['a'] },
      'many: expected an array of string, at least 2 items, got an array of length 1',
    ],
    [
      { few: ['a', 'b'] },
      'few: expected an array of string, at most 1 items, got an array of length 2',
    ],
    [{ above: 0 }, 'above: expected a number, above 0, got 0'],
    [{ below: 1_000 }, 'below: expected a number, below 1,000, got 1000'],
    [{ atLeast: -6 }, 'atLeast: expected a number, at least -5, got -6'],
    [{ atLeast: 5n }, 'atLeast: expected a number, at least -5, got 5n'],
    [{ pair: ['a', 1] }, 'pair[1]: expected true or false, got 1'],
    [{ store: { kind: 'file', path: 1 } }, 'store.path: expected a string, got 1'],
    [{ store: { kind: 'disk' } }, 'store.kind: expected "file", or "memory", got "disk"'],
    [{ callback: 1 }, 'callback: Invalid input (got 1)'],
    [{ empty: { a: 1 } }, 'empty.a: unknown key; no keys are allowed here'],
    [{ address: 5 }, 'address: expected a string, or an object, got 5'],
    [{ address: { host: 5 } }, 'address.host: expected a string, got 5'],
  ])('are reported: %o', (input, problem) => {
    expect(problemsOf(() => table.parse(input))).toEqual([problem])
  })
})

describe("the application's zod configuration", () => {
  const table = defineOptions({
    name: 'shared',
    schema: z.strictObject({
      token: z.string().refine((token) => token.length > 8),
      hook: z.instanceof(Map),
      when: z.date(),
    }),
  })
  const problems = (): unknown =>
    errorOf(() => table.parse({ token: 'hunter2', hook: 1, when: 2 })).details.problems

  it.each([
    ['a locale', z.locales.de()],
    ['an error map', { customError: ({ input }: { input?: unknown }) => `not ${String(input)}` }],
  ])('is left as it is, and %s in it does not change our messages', (_, config) => {
    const [expected, before] = [problems(), { customError: undefined, ...z.config() }]
    onTestFinished(() => void z.config(before))
    const ownMessage = (): unknown => z.string().safeParse(1).error?.issues[0]?.message
    z.config(config)
    const own = ownMessage()
    expect(problems()).toEqual(expected)
    expect(ownMessage()).toBe(own)
  })
})
