/** A subscriber: any instance writes the receipt of each order. */
import type { FastifyInstance } from 'fastify'
import { contract, job } from 'nodosum'
import { placed } from './events.ts'
import { loadReceipts, saveReceiptOnce } from './queries.ts'
import { User } from './schemas.ts'

export const receipts = contract('receipts', { write: job({ on: placed }) })

export const receiptWorker = receipts.implement({
  // A job can run again after a crash, with the same id.
  write: async ({ user, sku }, { messageId }) => {
    await saveReceiptOnce(messageId, user, sku)
  },
})

export function serveReceipts(app: FastifyInstance): void {
  app.get('/users/:user/receipts', ({ params }) => loadReceipts(User.parse(params).user))
}
