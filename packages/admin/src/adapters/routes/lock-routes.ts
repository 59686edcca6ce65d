import { z } from 'zod'
import { type LockReport, locksMax } from '../../core/lock-report.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { readClusterLocks, revokeLock } from '../../driver/cluster-locks.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { Problem } from '../problem.ts'
import { at } from '../report-schemas.ts'

const node = z.string()
const problem = z.string().nullable()
const reasons = z.array(z.object({ node, reason: z.string() }))

const lockReport: z.ZodType<LockReport> = z.object({
  atMs: at,
  backend: z
    .object({
      by: node.describe('The node that ran the check'),
      store: z.string().nullable().describe('Null if the voters hold the locks'),
      voters: z.array(z.object({ node, state: z.enum(['voting', 'waiting', 'unreachable']) })),
      problem,
    })
    .nullable()
    .describe('Null if no node could check the voters or the database'),
  locks: z.array(
    z.object({
      name: z.string(),
      holder: z
        .object({ node, token: z.number().nullable(), sinceMs: at.nullable() })
        .nullable()
        .describe('Has no token and time if only a waiter has reported it'),
      waiters: z.int(),
      waitingNodes: z.array(node),
      waitingSinceMs: at.nullable(),
      problem,
    }),
  ),
  held: z.int().describe('Includes the locks that are not listed'),
  isTruncated: z.boolean(),
  unknown: reasons.describe('The nodes whose locks or waiters may be missing'),
  failing: reasons.describe('The nodes that have recently failed to use the database'),
})

/** Routes for the locks and singletons of the whole cluster. */
export function lockRoutes(service: AdminService): readonly ApiRoute[] {
  return [
    apiRoute({
      method: 'get',
      path: '/api/v1/cluster/locks',
      scope: 'read',
      summary: 'List locks and singletons, and check the voters or the database.',
      query: z.object({ search: z.string().max(256).default('').describe('A part of the name') }),
      answer: {
        description: `Up to ${locksMax} locks: failing ones first, then contended ones, then the longest held`,
        schema: lockReport,
      },
      timeoutMs: 4_000,
      run: async ({ deadline, query: { search } }) => {
        const report = await readClusterLocks(service.node, service.scheduler, search, deadline)
        const outside = (service.source.outsiders?.() ?? []).map((name) => ({
          node: name,
          reason: 'outside the cluster, because this node has join.alone',
        }))
        return Response.json({ ...report, unknown: [...report.unknown, ...outside] })
      },
    }),
    apiRoute({
      method: 'post',
      path: '/api/v1/cluster/locks/revoke',
      scope: 'operate',
      summary: "Revoke a lock: its holder's signal aborts, and it passes on at release or expiry.",
      body: z
        .strictObject({
          name: z.string().min(1).max(256).describe("A singleton's lock is `singleton/<name>`"),
          holder: node.min(1).max(256).optional().describe('Only if this node holds it'),
          token: z.int().optional().describe('Not if `holder` reports another fencing token'),
        })
        .refine(
          ({ holder, token }) => token === undefined || holder !== undefined,
          'token requires holder',
        ),
      audited: ['name', 'holder', 'token'],
      answer: {
        description:
          'The lease can no longer be renewed. The status is 409 if it does not hold the lock.',
        schema: z.object({ name: z.string(), holder: node }),
      },
      run: async ({ deadline, body }) => {
        const holder = await revokeLock(service.node, body, deadline)
        if (holder !== null) return Response.json({ name: body.name, holder })
        const state = body.holder === undefined ? 'is not held' : 'is free or has changed hands'
        const detail = `Lock ${body.name} ${state}, so nothing was revoked.`
        throw new Problem(409, 'Conflict', { code: 'ERR_NODOSUM_LOCK_LOST', detail })
      },
    }),
  ]
}
