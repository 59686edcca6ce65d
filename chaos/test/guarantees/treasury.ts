/** With access rules, every current node implements this application, but only the sender may serve it. */
import { contract, job, request } from 'nodosum'
import { z } from 'zod'

export const treasury = contract('treasury', {
  ask: request({ input: z.null(), output: z.string() }),
  book: job({ payload: z.null(), result: z.string() }),
})

export const treasuryRule = { application: 'treasury', from: ['node-*'], servedBy: ['node-1*'] }

export function implementTreasury(name: string) {
  return treasury.implement({ ask: () => name, book: () => name })
}
