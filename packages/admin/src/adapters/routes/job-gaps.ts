/** The fields by which a response says that it lacks jobs or processes. */

import { z } from 'zod'
import type { JobPage } from '../../core/job.ts'
import type { AdminService } from '../../driver/admin-service.ts'

export const outsiders: z.ZodOptional<z.ZodArray<z.ZodString>> = z
  .array(z.string())
  .optional()
  .describe('The processes that use the database of a node with `join.alone`, and were not asked')

/** A list that the access rules have filtered must not pass for a complete one. */
export function restriction({ node }: AdminService): Pick<JobPage, 'isRestricted'> {
  return node.jobInspector.isRestricted() ? { isRestricted: true } : {}
}

/** `node.jobs` covers only the live nodes, so a response names the stores that it leaves out. */
export function failedStores({ node }: AdminService): Pick<JobPage, 'missing'> {
  const nodes = node.jobInspector.unreachable()
  return nodes.length === 0 ? {} : { missing: nodes }
}

/** Returns the `outsiders` field of a response, which is absent if there are none. */
export function outsidersOf({ source }: AdminService): { outsiders?: readonly string[] } {
  const names = source.outsiders?.() ?? []
  return names.length === 0 ? {} : { outsiders: names }
}
