import { isNodosumError } from '@nodosum/kernel'
import { z } from 'zod'
import type { StoredSchedulePage } from '../../core/schedule.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { jsonDescription, toJson } from '../json-values.ts'
import { notFound, Problem } from '../problem.ts'
import { at } from '../report-schemas.ts'
import { restriction } from './job-gaps.ts'
import { isRestricted, jobStates, methodName, next } from './job-schemas.ts'

const path = '/api/v1/stored-schedules'
const storedPageMax = 100
const text = z.string().min(1).optional()

const storedPage: z.ZodType<StoredSchedulePage> = z.object({
  schedules: z.array(
    z.object({
      id: z.string(),
      application: z.string(),
      method: z.string(),
      cron: z.string().nullable(),
      timeZone: z.string().nullable(),
      everyMs: z.int().nullable(),
      nextMs: at.describe('The next tick; while paused, the one that would follow a resume'),
      isPaused: z.literal(true).optional(),
      payload: z.unknown().describe(jsonDescription),
      group: z.string().optional(),
      lastRun: z
        .object({
          messageId: z.string(),
          state: z.enum([...jobStates, 'completed', 'cancelled', 'unknown']),
          plannedMs: at,
          finishedMs: at.optional(),
          durationMs: z.number().optional(),
          errorCode: z.string().optional(),
          isKept: z.literal(true).optional().describe('The finished job is within its keepMs'),
        })
        .optional()
        .describe('Its newest job, if that was recorded'),
    }),
  ),
  next,
  isRestricted,
})

/** The id is in the body, because proxies log paths. */
const names = z.strictObject({
  application: z.string().min(1),
  method: methodName,
  id: z.string().min(1),
})

/** Routes for the schedules that `jobs.setSchedule` has stored in this node's database. */
export function storedScheduleRoutes(service: AdminService): readonly ApiRoute[] {
  const editor = () => service.node.jobInspector.schedules
  const change = (verb: 'pause' | 'resume' | 'remove', summary: string): ApiRoute =>
    apiRoute({
      method: 'post',
      path: `${path}/${verb}`,
      scope: 'jobs',
      summary,
      body: names,
      audited: ['application', 'method', 'id'],
      answer: {
        description: 'Done. The status is 404 for an unknown schedule.',
        schema: z.object({}),
      },
      run: async ({ body }) =>
        (await editor()[`${verb}ByName`](body))
          ? Response.json({})
          : unknownSchedule(body.application, body.method),
    })
  return [
    apiRoute({
      method: 'get',
      path,
      // The ids are application data too, and the cursor quotes one.
      scope: 'payloads',
      summary: "List the schedules that `jobs.setSchedule` has stored in this node's database.",
      query: z.object({
        application: text,
        method: text.describe('Requires `application`'),
        search: z
          .string()
          .trim()
          .max(200)
          .optional()
          .describe(
            'A part of the id or the method. Schedules with this very id come first, in addition to `limit`.',
          ),
        after: text.describe('The `next` cursor of the previous page'),
        limit: z.coerce.number().int().min(1).max(storedPageMax).default(storedPageMax),
      }),
      answer: { description: 'The schedules, by method and id', schema: storedPage },
      run: async ({ query: { search, ...page } }) => {
        const found = await (search
          ? editor().list(page, search)
          : service.node.jobs.listSchedules(page))
        return Response.json(toJson({ ...found, ...restriction(service) }))
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/edit`,
      scope: 'jobs',
      summary: 'Replace the timing of a stored schedule. It keeps its payload and options.',
      body: names.extend({
        cron: z.string().trim().optional(),
        timeZone: z.string().trim().optional().describe('Default: `UTC`'),
        everyMs: z.number().optional().describe('Instead of `cron`'),
        dryRun: z.boolean().default(false).describe('Only check the timing'),
      }),
      audited: ['dryRun', 'application', 'method', 'id', 'cron', 'timeZone', 'everyMs'],
      answer: {
        description: 'The next ticks. The status is 404 for an unknown schedule.',
        schema: z.object({ ticks: z.array(at) }),
      },
      run: async ({ body: { application, method, id, ...timing } }) => {
        const changed = await editor()
          .retime({ application, method, id }, timing)
          .catch(invalidSchedule)
        return Response.json(changed ?? unknownSchedule(application, method))
      },
    }),
    apiRoute({
      method: 'post',
      path: `${path}/run`,
      scope: 'jobs',
      summary: "Enqueue a stored schedule's job now. Its next tick stays.",
      body: names,
      audited: ['application', 'method', 'id'],
      answer: {
        description: 'The id of the job. The status is 404 for an unknown schedule.',
        schema: z.object({ messageId: z.string() }),
      },
      run: async ({ body }) => {
        const messageId = await editor().runByName(body)
        return messageId === null
          ? unknownSchedule(body.application, body.method)
          : Response.json({ messageId })
      },
    }),
    change('pause', 'Stop the ticks of a stored schedule, even if it is set again.'),
    change('resume', 'Continue a stored schedule from now, without the ticks of the pause.'),
    change('remove', 'Permanently delete a stored schedule. The jobs of its past ticks stay.'),
  ]
}

/** The usual title of this code would blame the node's configuration. */
function invalidSchedule(error: unknown): never {
  if (!isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID')) throw error
  throw new Problem(400, 'Invalid schedule', { code: error.code, detail: error.message })
}

function unknownSchedule(application: string, method: string): never {
  throw notFound(
    'ERR_NODOSUM_NO_TARGET',
    `${application}.${method} has no schedule with this id. It may have been removed.`,
  )
}
