/** Tells which groups have jobs that their limit holds back, and why. */
import type { GroupHold } from '@nodosum/kernel/internal'
import { groupKeyOf } from '../records/group-limit.ts'
import { denialOf } from './job-access.ts'
import type { QueryContext } from './query-context.ts'

export interface HoldsRequest {
  readonly application?: string | undefined
  readonly group?: string | undefined
  readonly limit: number
}

const holdsMax = 200

export async function findHolds(
  request: HoldsRequest,
  context: QueryContext,
): Promise<GroupHold[]> {
  const { store, nowMs, parseEnvelope, self: node } = context
  const { shared } = store
  if (shared === null) return []
  const key = request.group === undefined ? undefined : groupKeyOf(request.group.toWellFormed())
  const limit = Math.min(holdsMax, request.limit)
  const held = await shared.queues.heldGroups(
    { application: request.application, key },
    nowMs,
    limit,
  )
  const holds = held.map(async ({ id, untilMs, isPaused }): Promise<GroupHold[]> => {
    // The job may have run meanwhile.
    const [job] = await shared.find(id, nowMs)
    if (job === undefined) return []
    const { application } = job
    const { method, group, groupConcurrencyMax, groupRate } = parseEnvelope(job.envelope) ?? {}
    if (denialOf({ application, method }, context) !== null) return []
    // Between two periods, the rate has room that the woken jobs are about to use.
    const isRate = untilMs !== null || (groupRate && !groupConcurrencyMax)
    const waitsFor = isPaused ? 'pause' : isRate ? 'rate' : 'concurrency'
    return [{ application, group, waitsFor, untilMs, groupConcurrencyMax, groupRate, node }]
  })
  return (await Promise.all(holds)).flat()
}
