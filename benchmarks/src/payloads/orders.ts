/** A nested payload as applications send it, and its schema in each library. */
import type { Schema } from 'nodosum'
import { z } from 'zod'

export interface Order {
  id: string
  customer: string
  paid: boolean
  items: { sku: string; title: string; count: number; price: number; tags: string[] }[]
}
export const Order: z.ZodType<Order, Order> = z.object({
  id: z.string(),
  customer: z.string(),
  paid: z.boolean(),
  items: z.array(
    z.object({
      sku: z.string(),
      title: z.string(),
      count: z.number(),
      price: z.number(),
      tags: z.array(z.string()),
    }),
  ),
})

export const itemsBySize: Readonly<Record<'64b' | '1kb' | '30kb', number>> = {
  '64b': 0,
  '1kb': 8,
  '30kb': 260,
}

/** @param hasExtra adds a field that no schema declares, to the order and to each item */
export function orderOf(items: number, hasExtra = false): Order {
  const itemOf = (_: unknown, at: number): Order['items'][number] => ({
    sku: `sku-${1_000 + at}`,
    title: `Black tea, whole leaves, box number ${at}`,
    count: at,
    price: at + 3.75,
    tags: ['tea', 'organic'],
  })
  const all = Array.from({ length: items }, itemOf)
  const order = { id: 'order-20270109-0815', customer: 'customer-40712', paid: true, items: all }
  if (hasExtra) for (const one of [order, ...all]) Object.assign(one, { updatedBy: 7 })
  return order
}

/** The same order as the body of an HTTP request, with the strings and shapes that `JSON.parse` makes. */
export function receivedOrderOf(items: number, hasExtra = false): Order {
  return JSON.parse(JSON.stringify(orderOf(items, hasExtra)))
}

export type Library = 'zod' | 'valibot' | 'arktype' | 'dto'

/** Each strips undeclared fields. */
export const orderSchemas: Readonly<Record<Library, () => Promise<Schema<Order>>>> = {
  zod: async () => Order,
  async valibot() {
    const { array, boolean, number, object, string } = await import('valibot')
    const item = { sku: string(), title: string(), count: number(), price: number() }
    const items = array(object({ ...item, tags: array(string()) }))
    return object({ id: string(), customer: string(), paid: boolean(), items })
  },
  async arktype() {
    const { type } = await import('arktype')
    const item = { sku: 'string', title: 'string', count: 'number', price: 'number' } as const
    const items = type({ '+': 'delete', ...item, tags: 'string[]' }).array()
    return type({ '+': 'delete', id: 'string', customer: 'string', paid: 'boolean', items })
  },
  async dto() {
    const { dto } = await import('@nodosum/adapters/nestjs')
    const { Type } = await import('class-transformer')
    const { IsBoolean, IsNumber, IsString, ValidateNested } = await import('class-validator')
    // Node.js strips types, but does not run decorators.
    const classWith = (fields: Record<string, PropertyDecorator[]>): (new () => Order) => {
      class Dto {}
      for (const [name, all] of Object.entries(fields))
        for (const one of all) one(Dto.prototype, name)
      return Dto as never
    }
    const [text, number] = [[IsString()], [IsNumber()]]
    const tags = [IsString({ each: true })]
    const Item = classWith({ sku: text, title: text, count: number, price: number, tags })
    const items = [ValidateNested(), Type(() => Item)]
    return dto(classWith({ id: text, customer: text, paid: [IsBoolean()], items }), {
      whitelist: true,
    })
  },
}

/** Validates as a careful user of another product does, at both ends. */
export function parsed<Value>(schema: Schema<Value>, value: unknown): Value {
  const result = schema['~standard'].validate(value)
  if (result instanceof Promise || result.issues !== undefined) throw new Error('invalid payload')
  return result.value
}
