import { contract, job, message, request, streaming, topic } from 'nodosum'
import { z } from 'zod'
import { callKinds } from './records.ts'

const task = z.object({
  id: z.string(),
  key: z.string(),
  workMs: z.number(),
  /** The call that the handler makes after its work. */
  nested: z.enum(callKinds).optional(),
})
export type Task = z.infer<typeof task>

export const orders = contract('orders', {
  place: request({ input: task, output: z.string() }),
  look: request({ input: task, output: z.string(), idempotent: true }),
  note: message({ payload: task }),
  rows: streaming({ input: task, item: z.number() }),
})
export const prices = contract('prices', { changed: message({ payload: task }) })
export const chat = contract('chat', { said: topic({ key: ['room'], payload: task }) })
export const carts = contract('carts', {
  add: request({ input: task, output: z.string() }),
  touch: message({ payload: task }),
})
export const shipping = contract('shipping', {
  mail: job({ payload: task }),
  fulfil: job({ payload: task }),
})
