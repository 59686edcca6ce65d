/** The payload of everyday traffic, which every subject validates at both ends. */
import { z } from 'zod'

export type Invoice = {
  /** When the call was scheduled, on the machine's monotonic clock. */
  dueMs: number
  account: string
  isSettled: boolean
  lines: { code: string; text: string; units: number; rate: number; labels: string[] }[]
}

export const Invoice: z.ZodType<Invoice, Invoice> = z.object({
  dueMs: z.number(),
  account: z.string(),
  isSettled: z.boolean(),
  lines: z.array(
    z.object({
      code: z.string(),
      text: z.string(),
      units: z.number(),
      rate: z.number(),
      labels: z.array(z.string()),
    }),
  ),
})

const linesPerKilobyte = 8

export function invoiceOf(kilobytes: number): Invoice {
  const lines = Array.from({ length: kilobytes * linesPerKilobyte }, (_, at) => ({
    code: `vm-${7_000 + at}`,
    text: `Virtual server with backups, rack ${at}`,
    units: at + 1,
    rate: at + 12.35,
    labels: ['eu', 'monthly'],
  }))
  return { dueMs: 0, account: 'account-504417', isSettled: false, lines }
}
