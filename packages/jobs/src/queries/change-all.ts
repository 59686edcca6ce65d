/** Retries, cancels or purges the matching jobs of this node's store, one page per request. */
import type { DeadLetter, JobState, StoredJob } from '@nodosum/kernel'
import { withoutSuperseded } from '../engine/own-ids.ts'
import { batchesOf, reviveLetters } from '../records/revive-letters.ts'
import { withoutUndone } from '../records/undone-job.ts'
import { removeDeadLetters } from '../store/any-store.ts'
import { changeJobs } from './change-job.ts'
import { locateInDoubt, shownJob } from './find-job.ts'
import { type Approval, authorizeJob } from './job-access.ts'
import { isMatch, readRows, type Scan, scanPageSize } from './job-scan.ts'
import type { QueryContext } from './query-context.ts'
import { type CurrentOptions, refreshJob } from './refresh-options.ts'

export interface BulkRequest extends Scan {
  readonly verb: 'retryAll' | 'cancelAll' | 'purgeDead'
  readonly application: string
  readonly state: JobState
  readonly dryRun: boolean
  /** Jobs that were enqueued since the call began are left alone. A duration, because clocks differ. */
  readonly elapsedMs: number
  /** For `refreshOptions`. */
  readonly current?: readonly CurrentOptions[] | undefined
}

/** `last` is the position to continue after, or null at the end. */
export interface BulkAnswer {
  readonly count: number
  readonly last: number | null
}

export async function changeAll(
  request: BulkRequest,
  context: QueryContext,
  approval: Approval,
): Promise<BulkAnswer> {
  const { store, nowMs } = context
  const { verb, application, method, state, after, dryRun } = request
  await context.handoffInFlight()
  const all = await readRows(request, context)
  const older =
    after === 0 ? all : all.filter(({ acceptedMs }) => acceptedMs <= nowMs - request.elapsedMs)
  const last = older.length === 0 ? null : (all[scanPageSize - 1]?.position ?? null)
  const selected = older.filter((one) => isMatch(one, request, context))
  const isReplay = state === 'dead' && verb !== 'purgeDead'
  const latest = isReplay ? await withoutSuperseded(store, selected) : selected
  if (context.access !== null)
    for (const one of latest) authorizeJob(shownJob(one, context), context)
  const logger = dryRun ? null : context.logger
  const matches = isReplay ? await withoutUndone(store, latest, logger) : latest
  if (dryRun || matches.length === 0) return { count: matches.length, last }
  // The group's name is left out, because a denial is logged.
  const isOneGroup = request.selection?.group === undefined ? undefined : true
  const what = JSON.stringify({ application, method, state, isOneGroup, count: matches.length })
  approval.authorize(`${verb} ${what}`)
  await approval.audit(what)
  if (verb === 'purgeDead')
    return { count: await removeDeadLetters(store, matches as DeadLetter[]), last }
  const ordered = isReplay && isOneGroup ? byDeath(matches as DeadLetter[]) : matches
  if (request.current)
    return { count: await retryRefreshed(ordered, request.current, context), last }
  const count = await (state === 'dead'
    ? reviveLetters(
        store,
        ordered as DeadLetter[],
        nowMs,
        () => context.expiresInMs,
        context.queueOf,
      )
    : changePending(matches as StoredJob[], verb === 'retryAll' ? nowMs : null, context))
  return { count, last }
}

/** A job that has died of another's death would die again if it were retried first. */
function byDeath(letters: readonly DeadLetter[]): DeadLetter[] {
  return letters.toSorted((one, other) => one.diedMs - other.diedMs)
}

async function retryRefreshed(
  jobs: readonly (StoredJob | DeadLetter)[],
  current: readonly CurrentOptions[],
  context: QueryContext,
): Promise<number> {
  const { store, nowMs, expiresInMs } = context
  let count = 0
  for (const batch of batchesOf(jobs)) {
    const options = new Map(
      await Promise.all(
        batch.map(async (job) => [job, await refreshJob(job, current, context)] as const),
      ),
    )
    const letters: DeadLetter[] = []
    const notDue: StoredJob[] = []
    for (const job of batch) {
      if (options.get(job) === null) continue
      if ('diedMs' in job)
        letters.push({ ...job, envelope: options.get(job)?.envelope ?? job.envelope })
      // A waiting job is due already. Rescheduling would take it out of its order until the next poll.
      else if (job.state === 'waiting') count += 1
      else notDue.push(job)
    }
    const expiries = new Map([...options].map(([{ id }, changed]) => [id, changed?.expiresInMs]))
    const expiryOf = ({ id }: DeadLetter): number => expiries.get(id) ?? expiresInMs
    count += await reviveLetters(store, letters, nowMs, expiryOf, context.queueOf)
    if (notDue.length > 0) count += await changePending(notDue, nowMs, context)
  }
  return count
}

async function changePending(
  jobs: readonly StoredJob[],
  dueMs: number | null,
  context: QueryContext,
): Promise<number> {
  const located = await Promise.all(jobs.map((job) => locateInDoubt(job, 'change', context)))
  const idle = jobs.filter((_, index) => located[index] === 'gone')
  return (await changeJobs(idle, dueMs ?? 'cancel', context)).length
}
