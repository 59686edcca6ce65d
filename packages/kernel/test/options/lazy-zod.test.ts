import fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { LazySchema, rejected } from '../../src/options/lazy-schema.ts'
import { defineOptions, duration, lazyZod } from '../../src/options.ts'

const isFunction = (value: unknown): boolean => typeof value === 'function'

/** Each is built twice: with `lazyZod` and with zod. */
const schemas: Readonly<Record<string, (zod: typeof lazyZod) => z.ZodType>> = {
  'a string with limits': (zod) => zod.string().min(2).max(3),
  'a pattern': (zod) => zod.string().regex(/^a/),
  'an integer': (zod) => zod.number().int().min(0).max(2).describe('A count.').default(1),
  'a number': (zod) => zod.number().meta({ 'x-unit': 'ms' }).optional(),
  'an optional default': (zod) => zod.boolean().default(true).optional(),
  'an enum': (zod) => zod.enum(['a', 'ab']),
  'a URL': (zod) => zod.url({ protocol: /^https$/ }).default('https://a'),
  'a required unknown value': (zod) => zod.unknown(),
  'a list': (zod) => zod.array(zod.string().optional()).min(1).max(2).default(['a']),
  'a record': (zod) => zod.record(zod.string().min(2), zod.number()).default({}),
  'a union': (zod) => zod.union([zod.literal('a'), zod.number(), zod.custom(isFunction)]),
  'a refinement': (zod) => zod.string().refine((text) => text !== 'a', 'is a'),
  'a refined default': (zod) =>
    zod
      .array(zod.number())
      .default([])
      .superRefine((list, context) => {
        if (list.length === 0) context.addIssue({ code: 'custom', message: 'is empty' })
      }),
  'a nested object': (zod) =>
    zod.strictObject({ a: zod.number().default(1), ab: zod.string().optional() }).prefault({}),
  'a loose object': (zod) => zod.looseObject({ a: zod.number().optional() }),
  'a transform': (zod) =>
    zod
      .string()
      .default('a')
      .transform((text) => text.length),
  'a child that zod built': (zod) => zod.array(z.coerce.string()),
}

const scalar = fc.constantFrom<unknown>(
  ...[undefined, null, true, 0, 1, 2, 3, -1, 0.5, Number.NaN, Number.POSITIVE_INFINITY, isFunction],
  ...['', 'a', 'ab', 'abcd', '😀', '😀😀😀', 'https://b', 'http://b'],
)
const value = fc.oneof(
  scalar,
  fc.array(scalar, { maxLength: 3 }),
  fc.dictionary(fc.constantFrom('a', 'ab', 'abc'), scalar, { maxKeys: 2 }),
)

describe.each(Object.entries(schemas))('%s', (_, build) => {
  const objectOf = (zod: typeof lazyZod): z.ZodType => zod.strictObject({ field: build(zod) })
  const real = objectOf(z)

  it('parses as zod does', () => {
    const { parse } = LazySchema.recipeOf(objectOf(lazyZod))
    const inputs = fc.record({ field: value }, { requiredKeys: [] })
    fc.assert(
      fc.property(inputs, (input) => {
        const result = real.safeParse(input)
        expect(parse(input)).toStrictEqual(result.success ? result.data : rejected)
      }),
      { numRuns: 500 },
    )
  })

  it('has the JSON Schema of zod', () => {
    const rules = { io: 'input', unrepresentable: 'any' } as const
    expect(z.toJSONSchema(objectOf(lazyZod), rules)).toEqual(z.toJSONSchema(real, rules))
  })
})

it('leaves unusual records to zod', () => {
  const tags = lazyZod.record(lazyZod.string(), lazyZod.string())
  const table = defineOptions({ name: 'tags', schema: lazyZod.strictObject({ tags }) })
  const given = JSON.parse('{ "tags": { "constructor": "a", "__proto__": "b" } }')
  expect(Object.entries(table.parse(given).tags)).toEqual([['constructor', 'a']])
  expect(() => table.parse({ tags: new Map() })).toThrow('tags: expected')
})

it('rejects a nested object that drops unknown keys', () => {
  expect(() => lazyZod.strictObject({ inner: z.object({}) })).toThrow('use z.strictObject')
})

it('works as a zod schema in other code', () => {
  const timeout = () => duration({ default: 5, max: 10, description: 'A timeout.' })
  expect('_zod' in timeout() && '~standard' in timeout()).toBe(true)
  expect(timeout()).toBeInstanceOf(z.ZodDefault)
  expect(timeout().description).toBe('A timeout.')
  expect(timeout().meta()).toMatchObject({ 'x-nodosum-unit': 'ms' })
  expect(timeout().unwrap().maxValue).toBe(10)
  expect(timeout().nullable().parse(null)).toBeNull()
  expect(timeout()['~standard'].validate(undefined)).toEqual({ value: 5 })
  expect(z.object({ timeout: timeout() }).safeParse({ timeout: 11 }).error).toBeInstanceOf(
    z.ZodError,
  )
})
