// @module-tag ci
import { Inject, Logger, Module, Scope, type Type, ValidationPipe } from '@nestjs/common'
import { Test } from '@nestjs/testing'
import { Transform } from 'class-transformer'
import { IsInt, IsString } from 'class-validator'
import { contract, event, type JobContext, job } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { dto, NodosumModule, NodosumNode, Process, Processor, Subscribe } from '../src/nestjs.ts'
import { method, realNode, start, testing } from './nest-apps.ts'

class Order {
  sku = ''
  label(): string {
    return `order of ${this.sku}`
  }
}
IsString()(Order.prototype, 'sku')

const placed = event('orders.placed', { payload: dto(Order) })
const billing = contract('billing', { react: job({ on: placed }) })
const search = contract('search', { react: job({ on: placed }) })
const subscribers = [billing, search]

class Orders {
  readonly node: NodosumNode
  constructor(node: NodosumNode) {
    this.node = node
  }
}
Inject(NodosumNode)(Orders, undefined, 0)

function processorOf(subscriber: typeof billing, seen: string[], scope = Scope.DEFAULT): Type {
  class Subscriber {
    react(order: Order): void {
      seen.push(`${subscriber.id}: ${order.label()}`)
    }
  }
  Process(subscriber.react)(...method(Subscriber, 'react'))
  Processor(subscriber, { scope })(Subscriber)
  return Subscriber
}

class Settings {}
Module({ providers: [{ provide: 'list', useValue: subscribers }], exports: ['list'] })(Settings)

it.each([
  ['forRoot', () => [NodosumModule.forRoot({ ...realNode(), subscribers })]],
  [
    'forRootAsync',
    () => [
      NodosumModule.forRootAsync({
        imports: [Settings],
        inject: ['list'],
        useFactory: async (list: typeof subscribers) => ({ ...realNode(), subscribers: list }),
      }),
    ],
  ],
  ['forTesting', () => [NodosumModule.forTesting({ subscribers })]],
  [
    'a forRoot that forTesting replaces',
    () => [NodosumModule.forRoot({ subscribers }), NodosumModule.forTesting()],
  ],
])(
  'each subscriber in %s gets an instance of the DTO that a provider emits',
  async (_, imports) => {
    const seen: string[] = []
    const emitter = {
      provide: 'emitter',
      inject: [Orders],
      useFactory: ({ node }: Orders) => ({ onModuleInit: () => node.emit(placed, { sku: 'tea' }) }),
    }
    const processors = [processorOf(billing, seen), processorOf(search, seen, Scope.REQUEST)]
    const providers = [Orders, emitter, ...processors]
    await start(Test.createTestingModule({ imports: imports(), providers }))
    await vi.waitFor(
      () => expect(seen.toSorted()).toEqual(['billing: order of tea', 'search: order of tea']),
      10_000,
    )
  },
)

it('lets a handler pass its DTO on as an event, and closes without a warning', async () => {
  const shop = contract('shop', { ship: job({ payload: dto(Order), keepMs: 60_000 }) })
  class Shipping extends Orders {
    async ship(order: Order): Promise<void> {
      await this.node.emit(placed, order)
    }
  }
  Process(shop.ship)(...method(Shipping, 'ship'))
  Processor(shop)(Shipping)
  const seen: string[] = []
  const warn = vi.spyOn(Logger.prototype, 'warn')
  onTestFinished(() => warn.mockRestore())
  const app = await testing({
    imports: [NodosumModule.forRoot({ subscribers: [billing] })],
    providers: [Shipping, processorOf(billing, seen)],
  }).compile()
  const node = (await app.init()).get(NodosumNode)
  await node.jobs.result(shop.ship, (await node.enqueue(shop.ship, { sku: 'tea' })).id)
  await app.close()
  expect(seen).toEqual(['billing: order of tea'])
  expect(warn).not.toHaveBeenCalled()
})

it('lets a subscriber await children with DTOs, once for an event with an id', async () => {
  const shop = contract('shop', {
    react: job({ on: placed }),
    pack: job({ payload: dto(Order), result: dto(Order) }),
  })
  const seen: string[] = []
  class Packing {
    async react(order: Order, { children }: JobContext): Promise<void> {
      for (const packed of await children('pack', shop.pack, () => [order]))
        seen.push(packed.label())
    }
    pack({ sku }: Order) {
      return { sku: `packed ${sku}` }
    }
  }
  Process(shop.react)(...method(Packing, 'react'))
  Process(shop.pack)(...method(Packing, 'pack'))
  Processor(shop, { scope: Scope.REQUEST })(Packing)
  const imports = [NodosumModule.forTesting({ subscribers: [shop] })]
  const node = await start(Test.createTestingModule({ imports, providers: [Packing] }))
  for (const sku of ['tea', 'repeat']) await node.emit(placed, { sku }, { id: '4711' })
  await expect
    .poll(() => node.jobs.ofEvent(placed, '4711'))
    .toMatchObject({ jobs: [{ state: 'completed' }] })
  expect(seen).toEqual(['order of packed tea'])
})

it('rejects an invalid DTO, and an instance that its class would convert again', async () => {
  class Price {
    cents = 0
  }
  Transform(({ value }) => value * 100)(Price.prototype, 'cents')
  IsInt()(Price.prototype, 'cents')
  const priced = event('prices.set', { payload: dto(Price) })
  const shop = contract('shop', { react: job({ on: priced }) })
  const node = await start(testing({ imports: [NodosumModule.forRoot({ subscribers: [shop] })] }))
  await expect(node.emit(placed, { sku: 7 as never })).rejects.toThrow('sku must be a string')
  const pipe = new ValidationPipe({ transform: true })
  const piped: Price = await pipe.transform({ cents: 2 }, { type: 'body', metatype: Price })
  await expect(node.emit(priced, piped)).rejects.toThrow('give dto() a class without them')
})

it('does not start with a processor whose contract is missing from subscribers', async () => {
  const imports = [NodosumModule.forRoot({ subscribers: [search] })]
  const app = await testing({ imports, providers: [processorOf(billing, [])] }).compile()
  await expect(app.init()).rejects.toMatchObject({
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringMatching(/billing.*subscribers/),
  })
})

it('says how to subscribe when a decorator gets the event itself', () => {
  expect(() => Process(placed as never)).toThrow('orders.placed: add job({ on')
  expect(() => Subscribe(placed as never)).toThrow('orders.placed: add job({ on')
})
