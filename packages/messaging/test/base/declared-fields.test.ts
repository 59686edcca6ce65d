/// <reference lib="esnext.temporal" />
/// <reference lib="esnext.date" />
import { randomUUID } from 'node:crypto'
import { inspect } from 'node:util'
import * as fc from 'fast-check'
import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { declaredLater, declaredNow } from '../../src/base/declared-fields.ts'
import { fastestFormOf, usesBeforeCompiling } from '../../src/base/hot-schemas.ts'
import { type Schema, type ValidationResult, validate } from '../../src/base/standard-schema.ts'

class Hidden {
  readonly #data: unknown
  constructor(data: unknown) {
    this.#data = data
  }
  open(): unknown {
    return this.#data
  }
}

function parse(schema: Schema, data: unknown): unknown {
  const { value, issues } = validate(schema, data, 'value') as ValidationResult
  expect(issues).toBeNull()
  return value
}

const sentOnce = (schema: Schema, data: unknown): unknown =>
  declaredNow(schema, data, parse(schema, data))

/** A stored fingerprint must not depend on whether its schema was compiled yet. */
function sent(schema: Schema, data: unknown): unknown {
  const cold = sentOnce(schema, data)
  for (let use = 0; use < usesBeforeCompiling; use++) fastestFormOf(schema)
  const hot = sentOnce(schema, data)
  expect([inspect(hot, { depth: 20 }), hot === data]).toEqual([
    inspect(cold, { depth: 20 }),
    cold === data,
  ])
  return hot
}

/** Returns all that a handler can learn from an output, except random ids. */
function shown(output: unknown): unknown {
  if (output instanceof Hidden) return { hidden: shown(output.open()) }
  if (typeof output === 'function') return { closed: shown(output()) }
  if (typeof output === 'string') return output.startsWith('random-') ? 'random' : output
  if (Array.isArray(output)) return output.map(shown)
  if (typeof output !== 'object' || output === null) return output
  if (Object.getPrototypeOf(output) !== Object.prototype) return String(output)
  return Object.fromEntries(Object.entries(output).map(([name, field]) => [name, shown(field)]))
}

const instant = z.date().transform((date) => date.toTemporalInstant())
const hidden = z.string().transform((text) => new Hidden(text))
const randomId = z.string().default(() => `random-${randomUUID()}`)

describe('generated schemas', () => {
  interface Sample {
    readonly text: string
    readonly schema: z.ZodType
    /** Builds an input whose unread fields have this value. */
    input(unread: string): unknown
    /** Whether the output has an instance or a closure. */
    readonly isOpaque: boolean
  }
  type Row = Record<string, unknown>

  const leaf = (text: string, schema: z.ZodType, value: unknown, isOpaque = false): Sample => ({
    text,
    schema,
    input: () => value,
    isOpaque,
  })
  const leaves = fc.constantFrom(
    leaf('text', z.string().optional(), 'tea'),
    leaf(
      'length',
      z
        .string()
        .transform((text) => text.length)
        .optional(),
      'tea',
    ),
    leaf('instant', instant.optional(), new Date(7)),
    leaf('random', randomId, undefined),
    leaf('unknown', z.unknown(), { any: { depth: 1 } }),
    leaf('loose', z.looseObject({}), { any: 1 }),
    leaf('instance', hidden.optional(), 'tea', true),
    leaf(
      'closure',
      z.string().transform((text) => () => text),
      'tea',
      true,
    ),
    leaf(
      'wrapper',
      z
        .custom<Row>((event) => (event as Row)?.id === 1)
        .transform((event) => ({
          id: event.id,
          body: new Hidden(event),
        })),
      { id: 1, later: 2 },
      true,
    ),
  )

  /** Where an instance may hold an object, the manual says that it travels whole. */
  const reshaped = (sample: Sample, isOpaque: boolean): Sample => ({
    ...sample,
    isOpaque,
    input: (unread) => sample.input(isOpaque ? 'may travel' : unread),
  })

  function objectOf(kind: string, a: Sample, b: Sample, hasUnread: boolean): Sample {
    const schema = z.object({ a: a.schema, b: b.schema })
    const isOpaque = a.isOpaque || b.isOpaque
    const plain: Sample = {
      text: `${kind}(${a.text}, ${b.text})`,
      schema,
      isOpaque,
      input: (unread) => ({
        a: a.input(unread),
        ...(hasUnread && { hash: unread, owner: { hash: unread } }),
        b: b.input(unread),
      }),
    }
    const to = (change: (row: Row) => unknown): Sample => ({
      ...plain,
      schema: schema.transform(change),
    })
    if (kind === 'renamed')
      return reshaped(
        to((row) => ({ a: row.a, c: row.b })),
        isOpaque,
      )
    if (kind === 'pair')
      return reshaped(
        to((row) => [row.a, row.b]),
        isOpaque,
      )
    if (kind === 'class')
      return reshaped(
        to((row) => new Hidden(row)),
        true,
      )
    if (kind === 'extended') return to((row) => ({ ...row, version: 2 }))
    if (kind === 'union')
      return { ...plain, schema: z.union([z.object({ other: z.number() }), schema]) }
    return plain
  }

  function listOf(kind: string, item: Sample): Sample {
    const schema = z.array(item.schema)
    const plain: Sample = {
      text: `${kind}(${item.text})`,
      schema,
      isOpaque: item.isOpaque,
      input: (unread) => [item.input(unread), item.input(unread)],
    }
    if (kind === 'filtered')
      return reshaped({ ...plain, schema: schema.transform((all) => all.slice(1)) }, item.isOpaque)
    if (kind === 'list') return plain
    return {
      ...plain,
      schema: z.record(z.string(), item.schema),
      input: (unread) => ({ key: item.input(unread) }),
    }
  }

  const objectKinds = fc.constantFrom('object', 'extended', 'union', 'renamed', 'pair', 'class')
  const listKinds = fc.constantFrom('list', 'filtered', 'record')
  function samples(depth: number): fc.Arbitrary<Sample> {
    const inner = depth === 1 ? leaves : fc.oneof(leaves, samples(depth - 1))
    const objects = fc.tuple(objectKinds, inner, inner, fc.boolean())
    return fc.oneof(
      { weight: 3, arbitrary: objects.map((parts) => objectOf(...parts)) },
      { weight: 1, arbitrary: fc.tuple(listKinds, inner).map((parts) => listOf(...parts)) },
    )
  }

  it('give the receiver the same value, and no unread field travels', async () => {
    const property = fc.asyncProperty(samples(3), async ({ text, schema, input }) => {
      const data = input('secret')
      const declared = sent(schema, data)
      expect(shown(parse(schema, declared)), text).toEqual(shown(parse(schema, data)))
      expect(JSON.stringify(declared), text).not.toContain('secret')
      expect(data, text).toEqual(input('secret'))
      const later = await declaredLater(
        schema.refine(async () => true),
        data,
      )
      expect(later, text).toEqual(declared)
    })
    await fc.assert(property, { seed: 142, numRuns: 500 })
  })
})

const user = z.object({ email: z.string() })
const email = 'ada@example.com'
const at = new Date(7)

it.each<[string, Schema, object]>([
  [
    'a transform of Valibot',
    v.object({
      at: v.pipe(
        v.date(),
        v.transform((date) => new Hidden(date)),
      ),
    }),
    { at },
  ],
  ['a copy of the input', z.preprocess((given: object) => ({ ...given }), user), { email }],
  ['a clone of the input', z.preprocess((given) => structuredClone(given), user), { email }],
  [
    'a copy and a Temporal object',
    z.preprocess((given: object) => ({ ...given }), z.object({ at: instant })),
    { at },
  ],
  [
    'a branch that reads the field and fails',
    z.union([z.object({ hash: z.number() }), user]),
    { email },
  ],
  [
    'a transform that drops the field',
    user.extend({ hash: z.string().optional() }).transform(({ hash: _, ...rest }) => rest),
    { email },
  ],
  [
    'a transform that throws without its field',
    z.preprocess((given: { inner: object }) => ({ email: String(Object.keys(given.inner)) }), user),
    { inner: { a: 1 } },
  ],
  [
    'an output with links to parents',
    user.transform((row) => {
      const root = { ...row, children: [] as object[] }
      root.children.push({ parent: root }, { parent: root })
      return root
    }),
    { email },
  ],
])('a field stays in the process despite %s', (_, schema, declared) => {
  expect(sent(schema, { ...declared, hash: 'secret' })).toEqual(declared)
})

it('strips a nested object beside a field that becomes an instance under a new name', () => {
  const schema = z
    .object({ user, amount: z.string() })
    .transform(({ amount, ...rest }) => ({ ...rest, price: new Hidden(amount) }))
  const declared = { user: { email }, amount: '4.50' }
  expect(sent(schema, { ...declared, user: { email, hash: 'secret' } })).toEqual(declared)
})

const event = z.custom<{ id: unknown }>((given) => (given as { id: unknown }).id !== undefined)

it.each<[string, Schema, object]>([
  [
    'an instance keeps its parent',
    event.transform((given) => ({ id: { n: (given.id as { n: 1 }).n }, all: new Hidden(given) })),
    { id: { n: 1, later: 2 } },
  ],
  [
    'a public field of an instance keeps it',
    event.transform((given) => ({ id: Object.assign(new Hidden(null), { given }) })),
    { id: 1, later: 2 },
  ],
  [
    'an instance under another name keeps it',
    z.object({ name: z.string(), event }).transform((row) => ({ name: new Hidden(row.event) })),
    { name: 'a', event: { id: 1, later: 2 } },
  ],
  [
    'only a Temporal object shows that it was used',
    z.preprocess(
      (given: object) => ({ ...given }),
      z
        .object({ ms: z.number().default(0) })
        .transform(({ ms }) => ({ at: instant.parse(new Date(ms)) })),
    ),
    { ms: 7 },
  ],
])('an object travels whole if %s', (_, schema, data) => {
  expect(sent(schema, data)).toBe(data)
})

it('strips the items of maps and sets, beside a cycle that is not read', () => {
  const owner: Record<string, unknown> = {}
  Object.assign(owner, { left: owner, right: owner })
  const row = z.object({ at: hidden })
  const schema = z.object({ map: z.map(z.string(), row), set: z.set(row) })
  const stateOf = (item: object) => ({ map: new Map([['a', item]]), set: new Set([item]) })
  expect(sent(schema, stateOf({ at: 'a', owner }))).toEqual(stateOf({ at: 'a' }))
})

it('keeps the free-form field of an item that only the sender filters out', () => {
  const offer = z.object({ startsAt: z.number(), terms: z.unknown() })
  const schema = z
    .array(offer)
    .transform((all) => all.filter(({ startsAt }) => startsAt < Date.now()))
  const later = { startsAt: Number.MAX_SAFE_INTEGER, terms: { percent: 10 } }
  expect(sent(schema, [{ ...later, hash: 'secret' }])).toEqual([later])
})

it('keeps the order of the remaining fields', () => {
  const schema = z.object({ a: hidden, b: z.number() })
  expect(JSON.stringify(sent(schema, { b: 1, hash: 'secret', a: 'a' }))).toBe('{"b":1,"a":"a"}')
})

it.each<[string, z.ZodType, object, number]>([
  ['transforms of fields', z.object({ at: instant, a: hidden, id: randomId }), { at, a: 'a' }, 1],
  ['a row that becomes an instance', user.transform((row) => new Hidden(row)), { email }, 1],
  ['a filtered list of texts', z.array(z.string()).transform((all) => all.slice(1)), ['a'], 1],
  ['a rename', user.transform((row) => ({ to: row.email })), { email }, 2],
])('counts the parses of a payload without undeclared fields: %s', (_, inner, data, expected) => {
  let parses = 0
  const schema = z.preprocess((given) => {
    parses += 1
    return given
  }, inner)
  expect(sentOnce(schema, data)).toBe(data)
  expect(parses).toBe(expected)
})

it.each<[string, (note: unknown) => unknown]>([
  ['under a symbol', (note) => ({ [Symbol.for('note')]: note })],
  ['on an array', (note) => Object.assign([], { note })],
  ['in a date', (note) => new Date(Number(note ?? 0))],
])('keeps a field that the output has only %s', (_, hide) => {
  const row = z.object({ id: z.number(), note: z.number().optional() })
  const schema = row.transform(({ note }) => ({ id: hide(note) }))
  expect(sent(schema, { id: 1, note: 5, hash: 'secret' })).toEqual({ id: 1, note: 5 })
})
