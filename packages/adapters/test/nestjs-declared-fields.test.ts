// @module-tag ci
import { randomUUID } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { Test } from '@nestjs/testing'
import { Exclude, Expose, Transform, Type } from 'class-transformer'
import { Allow, IsString, ValidateNested } from 'class-validator'
import { contract, job, request, type Schema } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { dto, NodosumModule } from '../src/nestjs.ts'
import { realNode, start, testing } from './nest-apps.ts'

/** Returns a class as TypeScript compiles it. Below ES2022, only decorators show its fields. */
function classOf(
  fields: Record<string, PropertyDecorator[]>,
  Base: new () => object = class {},
  target: 'ES2021' | 'ES2022' = 'ES2022',
): new () => object {
  class Dto extends Base {
    constructor() {
      super()
      if (target === 'ES2021') return
      for (const name of Object.keys(fields)) Reflect.set(this, name, undefined)
    }
  }
  for (const [name, decorators] of Object.entries(fields))
    for (const decorate of decorators) decorate(Dto.prototype, name)
  return Dto
}

const Card = classOf({ last: [Allow()] })
const User = classOf({ name: [IsString()], cards: [ValidateNested(), Type(() => Card)] })
const OldUser = classOf({ name: [IsString()] }, undefined, 'ES2021')
const shopWith = (schema: Schema) =>
  contract('shop', {
    ask: request({ input: schema, output: z.unknown() }),
    load: request({ input: z.null(), output: schema }),
    work: job({ payload: schema, result: schema, keepMs: 60_000 }),
  })
/** Shows what has arrived, because it strips nothing. */
const open = shopWith(z.unknown())

it("keeps an entity's undeclared fields out of replies and the job table", async () => {
  class Entity {
    name = 'Ada Lovelace'
    passwordHash = 'top-secret'
    cards = [{ last: 4, number: 'top-secret' }]
  }
  const options = realNode()
  const node = await start(Test.createTestingModule({ imports: [NodosumModule.forRoot(options)] }))
  const shop = shopWith(dto(User))
  node.implement(
    shop.implement({ ask: () => null, load: () => new Entity(), work: () => new Entity() }),
  )
  const declared = { name: 'Ada Lovelace', cards: [{ last: 4 }] }
  expect(await node.request(open.load, null)).toEqual(declared)
  const { id } = await node.enqueue(shop.work, new Entity())
  expect(await node.jobs.result(open.work, id)).toEqual(declared)
  await node.close()
  const stored = readdirSync(options.dataDirectory as string, {
    recursive: true,
    withFileTypes: true,
  })
    .filter((file) => file.isFile())
    .map(({ parentPath, name }) => readFileSync(join(parentPath, name), 'latin1'))
    .join()
  expect([stored.includes('Ada Lovelace'), stored.includes('top-secret')]).toEqual([true, false])
})

class Fields {
  note: string | undefined
  hash: string | undefined
}
Exclude()(Fields.prototype, 'hash')

class Money {
  #cents = 0
  get cents(): number {
    return this.#cents
  }
  set cents(cents: number) {
    this.#cents = cents
  }
}

/** What TypeScript emits for a field with any decorator. */
const typed = Reflect.metadata('design:type', String)
const discriminator = { property: 'kind', subTypes: [{ name: 'card', value: Card }] }
const from = (read: (object: Record<string, unknown>) => unknown) => [
  Allow(),
  Expose(),
  Transform(({ obj }) => read(obj)),
]

it.each<[string, new () => object, object, object?]>([
  ['a field without a decorator, beside an excluded one', Fields, { note: 'a' }],
  ['an inherited field', classOf({ age: [Allow()] }, User), { name: 'a', age: 1 }],
  ['a field with a foreign decorator', classOf({ note: [typed] }), { note: 'a' }],
  ['a setter', classOf({ id: [Allow()] }, Money), { id: 1, cents: 250 }],
  ['a free-form object', classOf({ tags: [Allow()] }), { tags: { any: { depth: 1 } } }],
  ['a renamed field', classOf({ id: [Allow(), Expose({ name: 'user_id' })] }), { user_id: 7 }],
  ['a field that a transform reads', classOf({ id: from(({ key }) => key) }), { key: 7 }],
  [
    'a field beside a random default',
    classOf({ id: from(() => randomUUID()) }, User),
    { name: 'a' },
  ],
  [
    'a discriminator',
    classOf({ means: [Allow(), Type(() => Object, { discriminator })] }),
    { means: { kind: 'card', last: 4 } },
  ],
  [
    'the parts of an instance that a transform makes',
    classOf({ price: [Allow(), Transform(({ value }) => Object.assign(new Money(), value))] }),
    { price: { cents: 250 } },
  ],
  ['what whitelist keeps', classOf({ id: [Allow()] }, Fields), { id: 1 }, { whitelist: true }],
  ['what whitelist keeps below ES2022', OldUser, { name: 'a' }, { whitelist: true }],
  [
    'an exposed field',
    classOf({ id: [Expose(), typed] }),
    { id: 1 },
    { transformOptions: { excludeExtraneousValues: true } },
  ],
  [
    'an exposed field below ES2022',
    classOf({ id: [Expose()] }, undefined, 'ES2021'),
    { id: 1 },
    { transformOptions: { excludeExtraneousValues: true } },
  ],
])('sends %s, and nothing else', async (_, type, declared, options) => {
  const node = await start(testing({}))
  node.implement(open.implement({ ask: (given) => given, load: () => null, work: () => null }))
  const given = { ...structuredClone(declared), hash: 'secret' }
  expect(await node.request(shopWith(dto(type, options)).ask, given)).toEqual(declared)
  expect(given).toEqual({ ...declared, hash: 'secret' })
})

it.each<[string, new () => object, object?]>([
  ['with whitelist: false', User, { whitelist: false }],
  ['of a mapped type, with whitelist: false', OldUser, { whitelist: false }],
  ['whose transform reads every field', classOf({ all: from((all) => Object.keys(all)) })],
])('sends a value whole %s', async (_, type, options) => {
  const node = await start(testing({}))
  node.implement(open.implement({ ask: (given) => given, load: () => null, work: () => null }))
  const given = { name: 'Ada', more: 1 }
  expect(await node.request(shopWith(dto(type, options)).ask, given)).toEqual(given)
})

it.each<[string, new () => object]>([
  ['shows no field', classOf({})],
  ['may have a field without a validator, below ES2022', OldUser],
  ['extends a mapped type', classOf({ id: [Allow()] }, OldUser)],
])('refuses a field at the sender if the class %s', async (_, type) => {
  const node = await start(testing({}))
  const shop = shopWith(dto(type))
  const given = { name: 'Ada', more: 1 }
  node.implement(shop.implement({ ask: (got) => got, load: () => given, work: () => null }))
  const refusal = {
    code: 'ERR_NODOSUM_PAYLOAD_INVALID',
    message: expect.stringMatching(/\.more: .*whitelist: true.*whitelist: false to send them/),
  }
  await expect(node.request(shop.ask, given)).rejects.toMatchObject(refusal)
  await expect(node.enqueue(shop.work, given)).rejects.toMatchObject(refusal)
  await expect(node.request(open.load, null)).rejects.toHaveProperty(
    'details.remoteCode',
    refusal.code,
  )
  // An older sender has no such check.
  expect(await node.request(open.ask, given)).toEqual(given)
})

it('sends a mapped type that has only the fields that it shows', async () => {
  const node = await start(testing({}))
  node.implement(open.implement({ ask: (given) => given, load: () => null, work: () => null }))
  expect(await node.request(shopWith(dto(OldUser)).ask, { name: 'Ada' })).toEqual({ name: 'Ada' })
})

it('refuses a field of a nested class that whitelist does not reach', async () => {
  const node = await start(testing({}))
  const Team = classOf({ lead: [Allow(), Type(() => OldUser)] })
  const { work } = shopWith(dto(Team, { whitelist: true }))
  await expect(node.enqueue(work, { lead: { name: 'Ada', hash: 'secret' } })).rejects.toThrow(
    /payload\.lead\.hash: .*@ValidateNested/,
  )
})

it('hides from the handler the undeclared fields of an older sender', async () => {
  const node = await start(testing({}))
  const shop = shopWith(dto(User))
  node.implement(shop.implement({ ask: (user) => user, load: () => null, work: () => null }))
  expect(await node.request(open.ask, { name: 'Ada', hash: 'secret' })).toEqual({ name: 'Ada' })
})

it('sends what the caller passed, although it reuses the object', async () => {
  const node = await start(testing({}))
  node.implement(open.implement({ ask: (given) => given, load: () => null, work: () => null }))
  const given: Record<string, unknown> = { name: 'Ada', cards: [{ last: 4 }], hash: 'secret' }
  const reply = node.request(shopWith(dto(User)).ask, given)
  delete given.cards
  delete given.hash
  expect(await reply).toEqual({ name: 'Ada', cards: [{ last: 4 }] })
})
