import {
  newBootId,
  type Random,
  type ScheduleRow,
  type SharedJobs,
  type StoredRun,
} from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { asciiJson, type StoredSchedule } from '@nodosum/kernel/internal'
import { type CallOptions, checkCallOptions } from '@nodosum/kernel/options/internal'
import type { MessageMethod } from '@nodosum/messaging'
import {
  checkJobOptions,
  integer,
  invalid,
  ownIdOption,
  transactionOptions,
} from '@nodosum/messaging/internal'
import type { Producer } from '../enqueue/enqueue-calls.ts'
import { jobOfSchedule, jobOfTick } from '../enqueue/job-template.ts'
import { type JobRow, storeJobs } from '../enqueue/store-jobs.ts'
import { requireGroupLimits } from '../records/group-limit.ts'
import type { EncodedStatus } from '../records/job-status.ts'
import { decodeValue, encodeValue } from '../records/job-values.ts'
import type { StoredCall } from '../records/stored-call.ts'
import {
  type JobTemplate,
  keyPatternsOf,
  namesOf,
  scheduleKeyOf,
} from '../records/stored-schedule.ts'
import { parseTiming, timingOptions } from '../schedules/definition.ts'
import { ticksFrom, ticksOf } from '../schedules/timing.ts'
import { requireShared } from '../store/require-shared.ts'
import { authorizeJob, authorizeSend, denialOf, writeAudit } from './job-access.ts'
import type { InTransaction, JobLookups, QueuedMethod, StoredScheduleOptions } from './job-api.ts'
import { addressOf, queueOptions } from './job-arguments.ts'
import type { QueryContext } from './query-context.ts'

const yearMs = 31_536_000_000
/** Sorts after every character of a key. */
const keyEnd = '\x7f'
/** Ends a cursor that skips a method, whose ids the caller may not see. */
const afterMethod = '//'

const checkedByTemplate = { takes: 'what enqueue takes', accepts: () => true }
const setOptions: CallOptions = new Map([
  ['id', ownIdOption],
  ...timingOptions,
  ['everyMs', integer(1_000, yearMs)],
  ['orderingKey', checkedByTemplate],
  ['group', checkedByTemplate],
  ['headers', checkedByTemplate],
  ...transactionOptions,
])
const pageOptions: CallOptions = new Map([
  ...queueOptions,
  ['limit', integer(1, 1_000)],
  [
    'after',
    {
      takes: 'the `next` of a page',
      accepts: (value) => typeof value === 'string' && /^[!-~]+$/.test(value),
    },
  ],
])

const scheduleCalls = {
  run: 'jobs.runSchedule(method, id)',
  pause: 'jobs.pauseSchedule(method, id)',
  resume: 'jobs.resumeSchedule(method, id)',
  remove: 'jobs.removeSchedule(method, id, options)',
}

type Verb = keyof typeof scheduleCalls
type Opened = { key: string; shared: SharedJobs; context: QueryContext }
type ScheduleNames = Pick<StoredSchedule, 'application' | 'method' | 'id'>

export interface StoredSchedulesDependencies {
  readonly codec: PayloadCodec
  readonly random: Random
  /** Resolves with null if this process has no open store. */
  context(transaction?: InTransaction['transaction']): Promise<QueryContext | null>
  /** @throws `ACL_DENIED` unless this process may change jobs */
  authorize(what: string): void
  readonly producer: Producer
}

type LastRun = StoredSchedule['lastRun']

/** Reads and writes the rows of stored schedules. The engine's `Ticker` runs them. */
export class StoredSchedules {
  readonly #dependencies: StoredSchedulesDependencies

  constructor(dependencies: StoredSchedulesDependencies) {
    this.#dependencies = dependencies
  }

  async set(method: QueuedMethod, payload: unknown, options: StoredScheduleOptions): Promise<void> {
    const call = 'jobs.setSchedule(method, payload, options)'
    const { producer, codec, random, authorize } = this.#dependencies
    checkJobOptions(call, options ?? null, setOptions)
    const { id, group, headers, orderingKey, transaction, ...given } = options
    const { of } = addressOf(call, method, id)
    const terms = { group, headers, orderingKey }
    const job = await jobOfSchedule(producer, call, method as MessageMethod, payload, terms)
    const { key, shared, context } = await this.#open(call, { id, of }, { transaction })
    const template: JobTemplate = {
      envelope: context.writer.formatEnvelope(job.call),
      payload: encodeValue(codec, codec.decode(job.payload, job.call.cbor), "a schedule's payload"),
      expiresInMs: job.expiresInMs,
    }
    producer.check(job)
    await requireGroupLimits(context.store, job.call, transaction)
    const value = asciiJson(JSON.stringify(template))
    const timing = parseTiming(given, context.nowMs, call)
    // The id is left out of the log, because it may name a customer.
    const name = `${of.application}.${of.method}`
    authorizeSend(of, context)
    authorize(`set a schedule of ${name}`)
    await writeAudit('schedule.set', key, context)
    const times = {
      timing: asciiJson(JSON.stringify(timing)),
      tickMs: ticksOf(timing)(context.nowMs),
    }
    await shared.setSchedule(
      { key, value, revision: newBootId(random), ...times },
      context.nowMs,
      transaction,
    )
  }

  /**
   * Changes only the timing, so it needs no contract, and cannot undo a concurrent removal or change of the payload.
   * Resolves with the next ticks, or with null if the schedule is unknown.
   */
  async retime(
    { id, ...of }: ScheduleNames,
    {
      dryRun,
      ...given
    }: Pick<StoredScheduleOptions, 'cron' | 'timeZone' | 'everyMs'> & { readonly dryRun: boolean },
  ): Promise<{ ticks: number[] } | null> {
    const call = 'A stored schedule'
    const { random, authorize } = this.#dependencies
    checkCallOptions(call, given, setOptions)
    const { key, shared, context } = await this.#open(call, { id, of })
    const timing = parseTiming(given, context.nowMs, call)
    const next = ticksOf(timing)
    let tickMs: number | null = next(context.nowMs)
    if (!dryRun) {
      authorize(`set a schedule of ${of.application}.${of.method}`)
      await writeAudit('schedule.set', key, context)
      const row = {
        key,
        tickMs,
        timing: asciiJson(JSON.stringify(timing)),
        revision: newBootId(random),
      }
      tickMs = await shared.retimeSchedule(row, context.nowMs)
    }
    if (tickMs === null) return null
    return { ticks: ticksFrom(next, tickMs === 0 ? next(context.nowMs) : tickMs) }
  }

  async removeByName(names: ScheduleNames, options?: InTransaction): Promise<boolean> {
    const { key, shared } = await this.#approve('remove', names, options)
    return await shared.removeSchedule(key, options?.transaction)
  }

  async pauseByName(names: ScheduleNames): Promise<boolean> {
    const { key, shared } = await this.#approve('pause', names)
    return await shared.pauseSchedule(key)
  }

  async resumeByName(names: ScheduleNames): Promise<boolean> {
    const { key, shared, context } = await this.#approve('resume', names)
    // The write fails only if another call has changed the row since the read.
    for (;;) {
      const [row] = await shared.schedules(key, key, 1)
      if (row === undefined) return false
      if (row.tickMs !== 0) return true
      const tickMs = nextTickOf(row, context.nowMs)
      if (await shared.resumeSchedule({ key, timing: row.timing, tickMs })) return true
    }
  }

  async runByName({ id, ...of }: ScheduleNames): Promise<string | null> {
    const { key, shared, context } = await this.#approve('run', { id, ...of })
    const [row] = await shared.schedules(key, key, 1)
    if (row === undefined) return null
    const template = JSON.parse(row.value) as JobTemplate
    const call = context.parseEnvelope(template.envelope) as StoredCall
    const job = jobOfTick(of.application, template, call, { id, plannedMs: context.nowMs })
    let messageId: string | null = null
    const write = async (rows: readonly JobRow[]): Promise<void> => {
      for (const one of rows) if (await shared.startRun(key, one)) messageId = one.id
    }
    await storeJobs(context.writer, [job], { write })
    return messageId
  }

  async get(method: QueuedMethod, id: string): Promise<StoredSchedule | null> {
    const call = 'jobs.getSchedule(method, id)'
    const { key, shared, context } = await this.#open(call, addressOf(call, method, id))
    return (await this.#describe(await shared.schedules(key, key, 1), context))[0] ?? null
  }

  /** @param search a part of the id or the names. The first page also has the schedules with this very id, at its top. */
  async list(
    page: Parameters<JobLookups['listSchedules']>[0] = {},
    search?: string,
  ): ReturnType<JobLookups['listSchedules']> {
    const call = 'jobs.listSchedules(page)'
    checkCallOptions(call, page, pageOptions)
    const { application, method, limit = 100, after = '' } = page
    if (application === undefined && method !== undefined)
      throw invalid(`${call} takes method only with application`)
    const context = await this.#dependencies.context()
    const prefix = [application, method]
      .map((name) => (name === undefined ? '' : `${name}/`))
      .join('')
    const shared = requireShared(context?.store, call)
    const { whole, part } = search === undefined ? {} : keyPatternsOf(search)
    const from = after.startsWith(prefix) ? after.replace(afterMethod, `/${keyEnd}`) : prefix
    const to = prefix + keyEnd
    const exact = whole === undefined ? [] : await shared.schedules(prefix, to, limit, whole)
    const rows = await shared.schedules(from, to, limit + 1, part)
    const others = rows.slice(0, limit).filter(({ key }) => !exact.some((row) => row.key === key))
    const isReadable = (row: ScheduleRow): boolean =>
      denialOf(namesOf(row), context as QueryContext) === null
    const found = after === '' ? [...exact, ...others] : others
    const shown = found.filter(isReadable)
    const following = rows[limit]
    const next =
      following &&
      (isReadable(following) ? following.key : following.key.replace(/\/[^/]*$/, afterMethod))
    // The cursor skips a hidden method, so the next page would not notice it.
    const isRestricted = shown.length < found.length || !rows.every(isReadable)
    return {
      schedules: await this.#describe(shown, context as QueryContext),
      next: next ?? null,
      ...(isRestricted && { isRestricted }),
    }
  }

  /** Opens a schedule for a change, which it authorizes and audits. */
  async #approve(
    verb: Verb,
    { id, ...of }: ScheduleNames,
    options?: InTransaction,
  ): Promise<Opened> {
    const opened = await this.#open(scheduleCalls[verb], { id, of }, options)
    this.#dependencies.authorize(`${verb} a schedule of ${of.application}.${of.method}`)
    await writeAudit(`schedule.${verb === 'run' ? 'trigger' : verb}`, opened.key, opened.context)
    return opened
  }

  async #open(
    call: string,
    { id, of }: ReturnType<typeof addressOf>,
    options?: InTransaction,
  ): Promise<Opened> {
    checkCallOptions(call, options, transactionOptions)
    const found = await this.#dependencies.context(options?.transaction)
    const shared = requireShared(found?.store, call)
    const context = found as QueryContext
    authorizeJob(of, context)
    return { key: scheduleKeyOf(of.application, of.method, id), shared, context }
  }

  async #describe(rows: readonly ScheduleRow[], context: QueryContext): Promise<StoredSchedule[]> {
    const lastRuns = await lastRunsOf(rows, context)
    return rows.map((row, index) => {
      const template = JSON.parse(row.value) as JobTemplate
      const { group, features } = context.parseEnvelope(template.envelope) ?? {}
      const run = lastRuns[index]
      const keptUntilMs = (run?.finishedMs ?? 0) + (features?.keepMs ?? 0)
      const isKept = features?.keepMs && run?.state !== 'dead' && keptUntilMs > context.nowMs
      const lastRun = run && { ...run, ...(isKept && { isKept }) }
      return {
        ...namesOf(row),
        ...{ cron: null, timeZone: null, everyMs: null, ...JSON.parse(row.timing) },
        nextMs: nextTickOf(row, context.nowMs),
        ...(row.tickMs === 0 && { isPaused: true }),
        payload: decodeValue(this.#dependencies.codec, template.payload),
        ...(group !== undefined && { group }),
        ...(lastRun && { lastRun }),
      }
    })
  }
}

/** @throws `CONFIG_INVALID` */
export function scheduleNames(verb: Verb, method: QueuedMethod, id: string): ScheduleNames {
  return { ...addressOf(scheduleCalls[verb], method, id).of, id }
}

/** A paused schedule would continue from now. */
function nextTickOf({ tickMs, timing }: ScheduleRow, nowMs: number): number {
  if (tickMs !== 0) return tickMs
  return Math.min(Number.MAX_SAFE_INTEGER, ticksOf(JSON.parse(timing))(nowMs))
}

/** Reads what became of the last job of each row. */
async function lastRunsOf(rows: readonly ScheduleRow[], context: QueryContext): Promise<LastRun[]> {
  if (rows.length === 0) return []
  const keys = rows.map(({ key }) => key)
  const runs = await context.store.shared?.lastRuns(keys, context.nowMs)
  return await Promise.all(rows.map((row) => lastRunOf(row, runs?.get(row.key), context)))
}

async function lastRunOf(
  row: ScheduleRow,
  stored: StoredRun | undefined,
  { store }: QueryContext,
): Promise<LastRun> {
  if (stored === undefined) return undefined
  const { timing, nextMs, state = 'unknown', ...run } = stored
  // The stored record is stale: a release that recorded no runs has enqueued a later tick.
  if (timing === row.timing && nextMs < row.tickMs) return undefined
  // Such a release has stored the end of a job only if its method keeps it. The store batches these reads.
  const records =
    state === 'unknown' || state === 'dead'
      ? await store.records.read(run.messageId).catch(() => [])
      : []
  const outcome = records.find(({ name }) => name === 'outcome')
  if (outcome === undefined) return { ...run, state }
  const kept = JSON.parse(outcome.value) as EncodedStatus
  const [finishedMs, startedMs] = [Number(kept.finishedMs), kept.firstStartedMs ?? kept.startedMs]
  return {
    messageId: run.messageId,
    plannedMs: run.plannedMs,
    state: kept.state,
    finishedMs,
    ...(startedMs !== undefined && { durationMs: finishedMs - startedMs }),
  }
}
