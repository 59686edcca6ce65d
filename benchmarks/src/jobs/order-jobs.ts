/** Gives the jobs of a queue an order of 1 KB. */
import { z } from 'zod'
import { itemsBySize, Order, parsed, receivedOrderOf } from '../payloads/orders.ts'
import type { Job, JobQueue } from './job-queue.ts'

export const orderJob: z.ZodType<Job, Job> = z.object({
  id: z.number(),
  text: z.string(),
  order: Order,
})

/** @param validates true for a product that validates nothing by itself */
export function withOrders(queue: JobQueue, validates: boolean): JobQueue {
  const order = receivedOrderOf(itemsBySize['1kb'])
  const checked = (job: Job): Job => (validates ? parsed(orderJob, job) : job)
  return {
    async startProducer(settings) {
      const { enqueue } = await queue.startProducer({ ...settings, writesRow: true })
      return { enqueue: (job) => enqueue(checked({ ...job, order })) }
    },
    startWorker: (settings, handle) => queue.startWorker(settings, (job) => handle(checked(job))),
  }
}
