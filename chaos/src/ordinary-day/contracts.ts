import { contract, job, message, request, streaming, topic } from 'nodosum'
import { z } from 'zod'
import { callKinds } from './records.ts'

const task = z.object({
  id: z.string(),
  key: z.string(),
  workMs: z.number(),
  /** The call that the handler makes after its work. */
  nested: z.enum(callKinds).optional(),
  isDraft: z.boolean().optional(),
})
export type Task = z.infer<typeof task>

const orderMethods = {
  place: request({ input: task, output: z.string() }),
  look: request({ input: task, output: z.string(), idempotent: true }),
  note: message({ payload: task }),
  rows: streaming({ input: task, item: z.number() }),
}
export const orders = contract('orders', orderMethods)

/** Each version of the app adds a copy of every method of `orders`, such as `place2`. */
export function withAdded<Methods extends object>(methods: Methods, version: number): Methods {
  if (version === 0) return methods
  const added = Object.entries(methods).map(([name, method]) => [`${name}${version}`, method])
  return { ...withAdded(methods, version - 1), ...Object.fromEntries(added) }
}

export function ordersOf(version: number): typeof orders {
  return contract('orders', withAdded(orderMethods, version))
}

export const prices = contract('prices', { changed: message({ payload: task }) })
export const chat = contract('chat', { said: topic({ key: ['room'], payload: task }) })
export const carts = contract('carts', {
  add: request({ input: task, output: z.string() }),
  touch: message({ payload: task }),
})
export const reports = contract('reports', {
  compile: job({ payload: task, result: z.array(z.string()) }),
})
export const payments = contract('payments', { charge: job({ payload: task }) })
export const news = contract('news', { said: message({ payload: task }) })
export const shipping = contract('shipping', {
  mail: job({ payload: task }),
  fulfil: job({ payload: task }),
})
