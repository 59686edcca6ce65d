import type { Schedules } from '@nodosum/kernel/internal'
import { z } from 'zod'
import type { ScheduleReport } from '../../core/schedule.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { pausedQueues } from '../../driver/paused-queues.ts'
import { declaredNames, hasStoredSchedules, readSchedules } from '../../driver/schedule-report.ts'
import { type ApiRoute, apiRoute } from '../api-route.ts'
import { notFound, unavailable } from '../problem.ts'
import { at } from '../report-schemas.ts'
import { outsiders, outsidersOf } from './job-gaps.ts'
import { failure, paused, state } from './job-schemas.ts'
import { storedScheduleRoutes } from './stored-schedule-routes.ts'

const path = '/api/v1/schedules'

const schedule: z.ZodType<ScheduleReport['schedules'][number]> = z.object({
  name: z.string(),
  cron: z.string().nullable(),
  timeZone: z.string().nullable(),
  everyMs: z.int().nullable(),
  isPaused: z.boolean(),
  nextMs: at.nullable().describe('The next tick; in the past if the schedule is behind'),
  unfinished: z.array(z.string()).describe('The job ids of the unfinished ticks'),
  last: z
    .object({
      plannedMs: at,
      finishedMs: at,
      outcome: z.enum(['succeeded', 'failed', 'cancelled']),
      error: z.string().nullable(),
    })
    .nullable(),
  current: z
    .object({
      state,
      attempts: z.int(),
      acceptedMs: at,
      runAtMs: at.nullable(),
      failures: z.array(failure),
    })
    .nullable()
    .describe('The job of the oldest unfinished tick with its last failure, if it was found'),
  nodes: z.array(z.string()).describe('The live nodes that declare the schedule'),
})

/** Routes for the schedules of the whole cluster. */
export function scheduleRoutes(service: AdminService): readonly ApiRoute[] {
  const toggle = (verb: 'pause' | 'resume', summary: string): ApiRoute =>
    apiRoute({
      method: 'post',
      path: `${path}/{schedule}/${verb}`,
      scope: 'operate',
      summary,
      answer: {
        description: 'Done. The status is 404 for an unknown schedule.',
        schema: z.object({ name: z.string() }),
      },
      run: async ({ path: { schedule: name = '' } }) => {
        await (await requireSchedule(service, name))[verb](name)
        return Response.json({ name })
      },
    })
  return [
    apiRoute({
      method: 'get',
      path,
      scope: 'read',
      summary: 'List the schedules that live nodes declare.',
      answer: {
        description: 'The schedules, by name',
        schema: z.object({
          atMs: at,
          schedules: z.array(schedule),
          unknown: z.array(z.string()).describe('The schedules that this node cannot read'),
          unchecked: z
            .array(z.string())
            .optional()
            .describe('The schedules whose current job could not be looked up'),
          hasStoredSchedules: z.boolean().optional().describe('Absent if that is unknown'),
          paused,
          outsiders,
        }),
      },
      timeoutMs: 2_000,
      run: async ({ deadline, scopes }) => {
        const [report, hasStored, pauses] = await Promise.all([
          readSchedules(service, scopes, deadline),
          hasStoredSchedules(service, deadline),
          pausedQueues(service, deadline),
        ])
        return Response.json({
          ...report,
          hasStoredSchedules: hasStored,
          ...pauses,
          ...outsidersOf(service),
        })
      },
    }),
    ...storedScheduleRoutes(service),
    apiRoute({
      method: 'post',
      path: `${path}/{schedule}/trigger`,
      scope: 'operate',
      summary: 'Add a tick now, even if the schedule is paused.',
      answer: {
        description: "The id of the tick's job. The status is 404 for an unknown schedule.",
        schema: z.object({ messageId: z.string() }),
      },
      run: async ({ path: { schedule: name = '' } }) =>
        Response.json({ messageId: await (await requireSchedule(service, name)).trigger(name) }),
    }),
    toggle('pause', 'Stop new ticks on all nodes. Unfinished ticks continue.'),
    toggle('resume', 'Continue from now, without the ticks of the pause.'),
  ]
}

async function requireSchedule({ node }: AdminService, name: string): Promise<Schedules> {
  const { schedules } = node
  if (schedules === undefined && declaredNames(node).includes(name)) {
    const detail = `This node has neither voters nor a database, so it cannot change the schedule ${name}. Use a node that declares it.`
    throw unavailable('ERR_NODOSUM_NO_HANDLER', detail)
  }
  if (schedules !== undefined && (await schedules.list()).some((one) => one.name === name))
    return schedules
  throw notFound('ERR_NODOSUM_NO_TARGET', `No live node declares the schedule ${name}.`)
}
