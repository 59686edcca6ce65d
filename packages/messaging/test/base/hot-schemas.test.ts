import { execFileSync } from 'node:child_process'
import { createRequire } from 'node:module'
import * as v from 'valibot'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import * as mini from 'zod/mini'
import { fastestFormOf, usesBeforeCompiling } from '../../src/base/hot-schemas.ts'
import { type Schema, validate } from '../../src/base/standard-schema.ts'

function hot(schema: Schema): Schema {
  for (let use = 0; use < usesBeforeCompiling; use++) expect(fastestFormOf(schema)).toBe(schema)
  return fastestFormOf(schema)
}

const required = createRequire(import.meta.url)('zod').z as typeof z
const text = z.string()
const Tree: z.ZodType = z.object({ a: z.lazy(() => Tree.optional()) })
const fail = (): never => {
  throw new Error('no')
}

const inputs = [
  ...[
    undefined,
    null,
    '',
    ' tea ',
    'a@example.com',
    -0,
    1.5,
    Number.NaN,
    7n,
    new Date(0),
    [],
    ['a', 1],
  ],
  ...[{}, { a: undefined }, { a: null }, { a: 'x' }, { a: 1 }, { a: 'x', b: 2 }, { b: 2, a: '3' }],
  ...[{ a: { a: {} } }, { a: ['x', 2] }, { kind: 'b', a: 1 }, { a: Buffer.from('x') }],
]

it.each<[string, Schema, isCompiled?: boolean]>([
  ['an object', z.object({ a: text, b: z.number().optional() }), true],
  ['a required copy of Zod', required.object({ a: required.string() }), true],
  ['Zod Mini', mini.object({ a: mini.string() }), true],
  ['a strict object', z.strictObject({ a: text })],
  ['a loose object', z.looseObject({ a: z.unknown() })],
  ['defaults', z.object({ a: text.default('d'), b: z.number().catch(0) })],
  ['coercion', z.object({ a: z.coerce.number(), b: z.coerce.date().optional() })],
  [
    'formats',
    text
      .trim()
      .min(2)
      .pipe(z.email({ error: 'no address' })),
  ],
  ['a union', z.union([text, z.object({ a: z.array(text) }), z.tuple([text, z.int()])])],
  [
    'a tagged union',
    z.discriminatedUnion('kind', [z.object({ kind: z.literal('b'), a: z.int() })]),
  ],
  ['a record', z.record(text, z.number())],
  ['an instance', z.object({ a: z.instanceof(Uint8Array) })],
  ['a refinement', z.object({ a: text }).refine(({ a }) => a === 'x', { path: ['a'] })],
  ['a transform', z.object({ a: text }).transform(({ a }) => ({ renamed: a }))],
  ['a transform that throws', text.transform(fail)],
  ['a check that returns a promise', text.refine((one) => Promise.resolve(one === ''))],
  [
    'a transform that returns a promise',
    z.object({ a: text.transform((one) => Promise.resolve(one)) }),
  ],
  ['an async check', text.refine(async (one) => one === ''), false],
  ['recursion', Tree, false],
  ['Valibot', v.object({ a: v.string() }), false],
])('gives the same results and issues once it is hot: %s', async (_, schema, isCompiled) => {
  const outcomes = () =>
    Promise.all(
      inputs.map(async (input) => {
        const result = validate(schema, input, 'input')
        const { value, issues } = await result
        return { value, issues, keys: Object.keys(value ?? {}), isAsync: result instanceof Promise }
      }),
    )
  const cold = await outcomes()
  for (let use = 0; use < usesBeforeCompiling; use++) fastestFormOf(schema)
  if (isCompiled !== undefined) expect(fastestFormOf(schema) !== schema).toBe(isCompiled)
  expect(await outcomes()).toStrictEqual(cold)
})

it('leaves a schema of another version of Zod alone', () => {
  const schema = z.object({ a: text })
  Object.defineProperty(schema._zod, 'version', { value: { major: 4, minor: 0, patch: 0 } })
  expect(hot(schema)).toBe(schema)
})

it('compiles nothing if the app has set jitless', () => {
  z.config({ jitless: true })
  onTestFinished(() => void z.config({ jitless: false }))
  const schema = z.object({ a: text })
  expect(hot(schema)).toBe(schema)
})

it('keeps validating in a process that forbids eval', () => {
  const program = `import { z } from 'zod'
    import { validate } from './standard-schema.ts'
    const schema = z.object({ a: z.string() })
    for (let use = 0; use < ${2 * usesBeforeCompiling}; use++) validate(schema, { a: '' }, 'input')
    console.log(JSON.stringify([{ a: 'x', b: 1 }, {}].map((one) => validate(schema, one, 'input'))))`
  const flags = ['--disallow-code-generation-from-strings', '-C', 'nodosum-source', '-e', program]
  const output = execFileSync(process.execPath, flags, {
    cwd: new URL('../../src/base', import.meta.url),
  })
  expect(JSON.parse(String(output))).toEqual([
    { value: { a: 'x' }, issues: null },
    { issues: [expect.stringMatching(/^input\.a: /)] },
  ])
})
