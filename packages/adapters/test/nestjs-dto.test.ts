// @module-tag ci
import { ValidationPipe } from '@nestjs/common'
import { Expose, Transform, Type } from 'class-transformer'
import { Allow, IsEmail, IsInt, Max } from 'class-validator'
import { contract, job, message, request, topic } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { dto } from '../src/nestjs.ts'
import { start, testing } from './nest-apps.ts'

it('validates a DTO, and gives the handler an instance', async () => {
  class Invite {
    email = ''
    domain() {
      return this.email.split('@')[1]
    }
  }
  IsEmail()(Invite.prototype, 'email')
  const users = contract('users', { invite: job({ payload: dto(Invite), result: z.unknown() }) })
  const node = await start(testing({}))
  node.implement(users.implement({ invite: (invite) => invite.domain() }))
  const { id } = await node.enqueue(users.invite, { email: 'ada@example.com' })
  expect(await node.jobs.result(users.invite, id)).toBe('example.com')
  await expect(node.enqueue(users.invite, { email: 'ada' })).rejects.toThrow(
    'payload.email: email must be an email',
  )
  await expect(node.enqueue(users.invite, [] as never)).rejects.toThrow('must be an object')
})

/** Returns a DTO class whose field `value` has these decorators. */
function classWith(...decorators: PropertyDecorator[]): new () => { value: unknown } {
  class Dto {
    value: unknown
  }
  for (const decorator of [Allow(), ...decorators]) decorator(Dto.prototype, 'value')
  return Dto
}

const piped = (metatype: new () => object, body: object): Promise<never> =>
  new ValidationPipe({ transform: true }).transform(body, {
    type: 'body',
    metatype,
  }) as Promise<never>

/** Resolves with the field that a job's handler gets. */
async function received(type: new () => { value: unknown }, payload: object, options = {}) {
  const work = contract('work', { run: job({ payload: dto(type, options), result: z.unknown() }) })
  const node = await start(testing({}))
  node.implement(work.implement({ run: ({ value }) => value }))
  return await node.jobs.result(work.run, (await node.enqueue(work.run, payload as never)).id)
}

const Cents = classWith(
  Transform(({ value }) => Math.round(Number(value) * 100)),
  IsInt(),
)

describe("an instance from a controller's pipe", () => {
  it.each([
    ['a conversion', Cents, { value: '19.99' }],
    ['a test of text', classWith(Transform(({ value }) => value === 'true')), { value: 'true' }],
    [
      'a transform that would throw',
      classWith(Transform(({ value }) => value.split(','))),
      { value: 'a,b' },
    ],
    [
      'a transform that would break a rule',
      classWith(
        Transform(({ value }) => value * 100),
        Max(500),
      ),
      { value: 2 },
    ],
    ['another name', classWith(Expose({ name: 'user_id' })), { user_id: 7 }],
    ['another name', classWith(Expose({ name: 'user_id' })), { user_id: null }],
    ['a nested conversion', classWith(Type(() => Cents)), { value: [{ value: '1' }] }],
  ])('with %s is rejected with the remedy', async (_, type, body) => {
    const options = { excludeExtraneousValues: _ === 'another name' }
    await expect(
      received(type, await piped(type, body), { transformOptions: options }),
    ).rejects.toMatchObject({
      code: 'ERR_NODOSUM_PAYLOAD_INVALID',
      message: expect.stringContaining('give dto() a class without them'),
    })
  })

  it.each([
    ['a trim', classWith(Transform(({ value }) => value.trim())), ' tea ', 'tea'],
    ['a date', classWith(Type(() => Date)), '2027-01-01', new Date('2027-01-01')],
    [
      'a URL',
      classWith(Transform(({ value }) => new URL(value))),
      'http://a.test',
      'http://a.test/',
    ],
    ['a nested class', classWith(Type(() => classWith())), [{ value: 1 }], [{ value: 1 }]],
  ])('with %s arrives with the same values', async (_, type, value, expected) => {
    const instance = await piped(type, { value, extra: 'removed by whitelist' })
    expect(await received(type, instance, { whitelist: true })).toEqual(expected)
  })

  it('is rejected by a subclass, and by another class with the same decorators', async () => {
    const Twin = classWith(Transform(({ value }) => value * 100))
    for (const type of [class extends Cents {}, Twin])
      await expect(received(type, await piped(Cents, { value: '5' }))).rejects.toThrow(
        'payload.value: @Transform',
      )
  })

  it('is accepted by a class without those decorators', async () => {
    expect(await received(classWith(IsInt()), await piped(Cents, { value: '5' }))).toBe(500)
  })

  it('is rejected inside a plain object too', async () => {
    const payload = { value: await piped(Cents, { value: '1' }) }
    await expect(received(classWith(Type(() => Cents)), payload)).rejects.toThrow(
      'payload.value.value: @Transform',
    )
  })

  it('is rejected by every kind of call, and as a reply or result', async () => {
    const [schema, instance] = [dto(Cents), await piped(Cents, { value: '1' })]
    const shop = contract('shop', {
      ask: request({ input: schema, output: schema }),
      tell: message({ payload: schema }),
      run: job({ payload: schema, result: schema }),
      news: topic({ key: [], payload: schema }),
    })
    const node = await start(testing({}))
    node.implement(shop.implement({ ask: (one) => one, tell: () => {}, run: (one) => one }))
    for (const call of [
      () => node.request(shop.ask, instance),
      () => node.send(shop.tell, instance),
      () => node.broadcast(shop.tell, instance),
      () => node.enqueueMany(shop.run, [instance]),
      () => node.publish(shop.news, {}, instance),
      () => node.request(shop.ask, { value: '1' }),
    ])
      await expect(call()).rejects.toThrow('@Transform or @Expose')
    const { id } = await node.enqueue(shop.run, { value: '1' })
    await expect(node.jobs.result(shop.run, id)).rejects.toThrow('dead-lettered')
    expect((await node.jobs.get(shop.run, id))?.failures[0]?.message).toContain('@Transform')
  })
})

describe('an instance that no pipe has seen', () => {
  const rule = (change: (value: never) => unknown) =>
    classWith(Transform(({ value }) => change(value as never)))
  const made = (type: new () => { value: unknown }, value: unknown) =>
    Object.assign(new type(), { value })
  const Email = rule((text: string) => text.trim().toLowerCase())
  const Language = rule((text?: string) => text || 'en')
  const [Day, Count] = [classWith(Type(() => Date)), classWith(Type(() => Number))]

  it.each([
    ['a trim and lower case', Email, ' Ada@Example.com ', 'ada@example.com'],
    ['upper case', rule((text: string) => text.toUpperCase()), 'straße', 'STRASSE'],
    ['a default', Language, undefined, 'en'],
    ['a default for null', Language, null, 'en'],
    ['a default for empty text', Language, '', 'en'],
    ['a list as its default', rule((tags?: string[]) => tags ?? ['new']), undefined, ['new']],
    ['a random default', rule((id?: number) => id ?? Math.random()), undefined, expect.any(Number)],
    ['a date', Day, '2027-01-01', new Date('2027-01-01')],
    ['a number', Count, '19.90', 19.9],
    ['a big integer', rule(BigInt), '9007199254740993', 9007199254740993n],
    ['a list of numbers', Count, ['1', 2], [1, 2]],
    [
      'nested classes',
      classWith(Type(() => Email)),
      [made(Email, 'A'), { value: ' b' }],
      [{ value: 'a' }, { value: 'b' }],
    ],
  ])('with %s arrives transformed', async (_, type, value, expected) => {
    expect(await received(type, made(type, value))).toEqual(expected)
  })

  it.each([
    ['a conversion', Cents, '19.99'],
    ['a rounded number', rule(Number.parseInt), '19.99'],
    ['a number that loses digits', Count, '9007199254740993'],
    ['a number for empty text', Count, ''],
    ['a number for null', rule(Number), null],
    ['a default that replaces zero', rule((count: number) => count || 10), 0],
    ['a date for a number', Day, 1_800_000_000],
    [
      'another date',
      rule((text: string) => new Date(new Date(text).setUTCHours(0))),
      '2027-01-01T10:00Z',
    ],
    ['padding', rule((text: string) => text.padStart(4)), 'a'],
    ['shortened text', rule((text: string) => text.slice(0, 2)), 'tea'],
    ['a shortened list', rule((tags: string[]) => [...new Set(tags)]), ['a', 'a']],
    ['a case that changes back', rule((text: string) => (text === 'a' ? 'A' : 'a')), 'a'],
    ['a default that changes again', rule((count?: number) => (count ?? 0) + 1), undefined],
    ['a rule that takes only text', rule((text: string) => Number(text.trim())), '1'],
  ])('with %s is rejected', async (_, type, value) => {
    await expect(received(type, made(type, value))).rejects.toThrow('payload.value: @Transform')
  })

  it("gets the default of a nested class's field", async () => {
    class Address {
      country = 'DE'
    }
    const Order = classWith(Type(() => Address))
    expect(await received(Order, made(Order, {}))).toEqual({ country: 'DE' })
  })

  it('names the harmful change beside a harmless one', async () => {
    class Order extends Email {
      isGift = true
    }
    Transform(({ value }) => value === 'true')(Order.prototype, 'isGift')
    await expect(received(Order, made(Order, 'A'))).rejects.toThrow('payload.isGift: @Transform')
  })

  it('is accepted by a subclass, and inside a plain object whose own fields are converted', async () => {
    expect(await received(class extends Email {}, made(Email, 'A'))).toBe('a')
    class Order extends Cents {}
    Type(() => Email)(Order.prototype, 'buyer')
    expect(await received(Order, { value: '1', buyer: made(Email, 'A') })).toBe(100)
  })
})

it('transforms a plain object, or an instance of another class, once', async () => {
  class Row {
    value = '2'
  }
  expect([
    await received(Cents, { value: '19.99' }),
    await received(Cents, new Row(), { whitelist: true, forbidNonWhitelisted: true }),
  ]).toEqual([1_999, 200])
})
