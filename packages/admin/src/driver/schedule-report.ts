import { isNodosumError } from '@nodosum/kernel'
import { within } from '@nodosum/kernel/internal'
import { redactSchedule } from '../core/redaction.ts'
import type { ScheduleReport } from '../core/schedule.ts'
import type { Scope } from '../options.ts'
import type { AdminNode } from '../ports.ts'
import { type AdminService, runningApplications } from './admin-service.ts'
import type { Deadline } from './deadline.ts'
import { redactJobs } from './job-redaction.ts'

const applicationPrefix = 'schedule.'

/** Each lookup may ask the store of every node. */
const lookupsMax = 20

/** Lists the schedules with their current jobs, because a tick that keeps failing has no result yet. */
export async function readSchedules(
  service: AdminService,
  scopes: readonly Scope[],
  deadline: Deadline,
): Promise<ScheduleReport> {
  const { node, scheduler } = service
  const atMs = Math.floor(scheduler.wallMs())
  if (node.schedules === undefined) return { atMs, schedules: [], unknown: declaredNames(node) }
  const all = await node.schedules.list()
  const findJob = async (id: string) => {
    const stored = await node.jobs.get(id)
    const [job] = await redactJobs(service, stored ? [stored] : [], scopes, deadline)
    if (job === undefined) return null
    const { state, attempts, acceptedMs, runAtMs, failures } = job
    return { state, attempts, acceptedMs, runAtMs, failures: failures.slice(-1) }
  }
  // A job id starts with its planned time, so the ticks that are most overdue come first.
  const ids = all.flatMap(({ unfinished }) => unfinished[0] ?? []).sort()
  const jobs = new Map<string, Awaited<ReturnType<typeof findJob>>>()
  const lookUp = async (id: string) => jobs.set(id, await findJob(id))
  await Promise.allSettled(
    ids.slice(0, lookupsMax).map((id) => within(scheduler, deadline(), lookUp(id))),
  )
  const schedules = all.map((schedule) => ({
    ...(scopes.includes('payloads') ? schedule : redactSchedule(schedule)),
    current: jobs.get(schedule.unfinished[0] ?? '') ?? null,
  }))
  const unchecked = all
    .filter(({ unfinished: [id] }) => id !== undefined && !jobs.has(id))
    .map(({ name }) => name)
  return { atMs, schedules, unknown: [], unchecked }
}

/** Reads one row, because counting all of them would be too costly for a page that polls. */
export async function hasStoredSchedules(
  { node, scheduler }: AdminService,
  deadline: Deadline,
): Promise<boolean | undefined> {
  try {
    const page = await within(scheduler, deadline(), node.jobs.listSchedules({ limit: 1 }))
    if (page?.schedules.length) return true
    return page && !page.isRestricted ? false : undefined
  } catch (error) {
    // This code means that the store cannot hold schedules.
    return isNodosumError(error, 'ERR_NODOSUM_CONFIG_INVALID') ? false : undefined
  }
}

export function declaredNames(node: AdminNode): string[] {
  return [...new Set(runningApplications(node))]
    .filter((application) => application.startsWith(applicationPrefix))
    .map((application) => application.slice(applicationPrefix.length))
    .sort()
}
