import { z } from 'zod'
import type { AdminService } from '../../driver/admin-service.ts'

export const outsiders: z.ZodOptional<z.ZodArray<z.ZodString>> = z
  .array(z.string())
  .optional()
  .describe('The processes that use the database of a node with `join.alone`, and were not asked')

/** Returns the `outsiders` field of a response, which is absent if there are none. */
export function outsidersOf({ source }: AdminService): { outsiders?: readonly string[] } {
  const names = source.outsiders?.() ?? []
  return names.length === 0 ? {} : { outsiders: names }
}
