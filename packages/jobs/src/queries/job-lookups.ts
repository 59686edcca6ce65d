/** The calls that address a job by its method and id. A node and a client of the database share them. */

import type { DatabaseClient } from '@nodosum/kernel'
import type { Job } from '@nodosum/kernel/internal'
import {
  type CallOptions,
  callFlag,
  callSignal,
  checkCallOptions,
  described,
} from '@nodosum/kernel/options/internal'
import type { Schema } from '@nodosum/messaging'
import {
  invalid,
  isEvent,
  ownIdOption,
  transactionOptions,
  unwrap,
  validate,
  withBoundTransaction,
} from '@nodosum/messaging/internal'
import { decodeResult } from '../records/job-results.ts'
import type { JobStatus } from '../records/job-status.ts'
import { decodeValue } from '../records/job-values.ts'
import { requireShared } from '../store/require-shared.ts'
import type { FoundJob, JobWaiters } from '../waiters/job-waiters.ts'
import type { FoundPayload } from './find-job.ts'
import { loggedName } from './job-access.ts'
import type { InTransaction, JobLookups, QueuedMethod } from './job-api.ts'
import { addressOf, checkMessageId, dueMsOf, isMethod, type JobAddress } from './job-arguments.ts'
import { decoded } from './list-jobs.ts'
import type { QueryContext } from './query-context.ts'
import type { JobQuery } from './query-table.ts'
import { readEvent } from './read-families.ts'
import { ResultWait } from './result-wait.ts'
import {
  StoredSchedules,
  type StoredSchedulesDependencies,
  scheduleNames,
} from './stored-schedules.ts'

const resultOptions: CallOptions = new Map([
  ['signal', callSignal],
  ['onProgress', { takes: 'a function', accepts: (value) => typeof value === 'function' }],
])

const getOptions: CallOptions = new Map([...transactionOptions, ['withPayload', callFlag]])

type Change =
  { readonly verb: 'cancel' } | { readonly verb: 'reschedule'; readonly dueMs: number | null }

export interface JobLookupsDependencies extends StoredSchedulesDependencies {
  readonly waiters: JobWaiters
  readonly hasUnreachableStore?: () => boolean
  /** Returns the answers of the stores that have the job. @param node likely to have it */
  ask(
    request: JobQuery & JobAddress,
    where?: {
      readonly transaction?: DatabaseClient | undefined
      readonly node?: string | undefined
    },
  ): Promise<unknown[]>
}

export function jobLookups(dependencies: JobLookupsDependencies): JobLookups {
  const { ask, authorize, codec, waiters, producer } = dependencies
  const readers = { ...dependencies, read, readProgress, find }
  const schedules = new StoredSchedules(dependencies)

  async function read(
    method: QueuedMethod,
    part: 'result' | 'progress',
    text?: string,
  ): Promise<unknown> {
    const decode = part === 'result' ? decodeResult : decodeValue
    if (text === undefined) return undefined
    const [schema, value] = [method[part] as Schema | undefined, decode(codec, text)]
    return schema && unwrap(method, part, await validate(schema, value, part))
  }

  /** Resolves with null for progress that no longer fits the schema, which must not hide the job. */
  function readProgress(method: QueuedMethod, text?: string): Promise<{ value: unknown } | null> {
    return read(method, 'progress', text).then(
      (value) => ({ value }),
      () => null,
    )
  }

  async function find(
    address: JobAddress,
    where?: Parameters<typeof ask>[1],
  ): Promise<FoundJob | null> {
    const all = (await ask({ verb: 'find', ...address }, where)) as FoundJob[]
    // After a handoff, two stores can have the job.
    return all.find(({ state }) => state === 'completed') ?? all[0] ?? null
  }

  async function findWithPayload(
    address: JobAddress,
    where: InTransaction | undefined,
    isRepeat = false,
  ): Promise<(FoundJob & { readonly payload?: unknown }) | null> {
    const found = await find(address, where)
    if (found === null) return null
    const query = { verb: 'payload', id: found.messageId, of: address.of } as const
    const [answer] = await ask(query, { transaction: where?.transaction, node: found.node })
    const { payload } = (answer ?? {}) as FoundPayload
    if (payload !== undefined) return { ...found, payload: decoded(payload, codec) }
    // An unfinished or dead job always has a payload, so this one has ended between the two reads.
    if (found.state === 'completed' || found.state === 'cancelled' || isRepeat) return found
    return await findWithPayload(address, where, true)
  }

  async function get(
    method: QueuedMethod | string,
    id?: string,
    options?: InTransaction & { readonly withPayload?: boolean | undefined },
  ): Promise<JobStatus | Job | null> {
    if (!isMethod(method)) {
      if (!checkMessageId('get', method)) return null
      const [found] = await ask({
        verb: 'getMessage',
        id: method,
      })
      return (found ?? null) as Job | null
    }
    const call = 'jobs.get(method, id, options)'
    checkCallOptions(call, options, getOptions)
    const address = addressOf(call, method, id)
    const found = await withBoundTransaction(producer.binder, options, (bound) =>
      (options?.withPayload ? findWithPayload : find)(address, bound),
    )
    if (found === null) return null
    const { isShared: _, progressOrder: _order, progress, result, ...status } = found
    return {
      ...status,
      progress: (await readProgress(method, progress))?.value,
      result: await read(method, 'result', result),
    }
  }

  async function change(
    name: string,
    terms: Change,
    method: QueuedMethod | string,
    id?: unknown,
    options?: InTransaction,
  ): Promise<boolean> {
    const call = `jobs.${name}(method, id, …)`
    if (isMethod(method)) checkCallOptions(call, options, transactionOptions)
    else if (!checkMessageId(name, method)) return false
    const request = isMethod(method)
      ? { ...terms, ...addressOf(call, method, id) }
      : ({ ...terms, verb: `${terms.verb}Message`, id: method } as const)
    authorize(`${terms.verb} ${loggedName(request)}`)
    const answers = await withBoundTransaction(
      producer.binder,
      isMethod(method) ? options : undefined,
      (bound) => ask(request, bound),
    )
    return answers.length > 0 && answers.every((answer) => answer === true)
  }

  async function result(
    ...[method, id, options]: Parameters<JobLookups['result']>
  ): Promise<unknown> {
    const call = 'jobs.result(method, id, options)'
    addressOf(call, method, id)
    checkCallOptions(call, options, resultOptions)
    const methodName = `${method.application}.${method.name}`
    if (!method.keepMs)
      throw invalid(
        `${call}: ${methodName} keeps nothing; declare it with job({ result }) or job({ keepMs })`,
      )
    return new ResultWait(readers, method, id, options).start(waiters)
  }

  const ofEvent: JobLookups['ofEvent'] = async (event, id) => {
    const call = 'jobs.ofEvent(event, id)'
    if (!isEvent(event))
      throw invalid(`${call} expects the result of event(), not ${described(event)}`)
    if (!ownIdOption.accepts(id)) throw invalid(`${call}: id takes ${ownIdOption.takes}`)
    const context = await dependencies.context()
    requireShared(context?.store, call)
    return await readEvent(event.name, id, context as QueryContext)
  }

  type Addressed = [method: QueuedMethod | string, id?: string, options?: InTransaction]
  return {
    get,
    result,
    ofEvent,
    cancel: (...job: Addressed) => change('cancel', { verb: 'cancel' }, ...job),
    runNow: (...job: Addressed) => change('runNow', { verb: 'reschedule', dueMs: null }, ...job),
    reschedule: async (
      method: QueuedMethod | string,
      id: unknown,
      notBefore?: Date,
      options?: InTransaction,
    ) => {
      const dueMs = isMethod(method)
        ? dueMsOf('jobs.reschedule(method, id, notBefore)', notBefore as Date)
        : dueMsOf('jobs.reschedule(messageId, notBefore)', id as Date)
      return await change('reschedule', { verb: 'reschedule', dueMs }, method, id, options)
    },
    setSchedule: (method, payload, options) =>
      withBoundTransaction(producer.binder, options, (bound) =>
        schedules.set(method, payload, bound),
      ),
    removeSchedule: (method, id, options) =>
      withBoundTransaction(producer.binder, options, async (bound) =>
        schedules.removeByName(scheduleNames('remove', method, id), bound),
      ),
    runSchedule: async (method, id) => schedules.runByName(scheduleNames('run', method, id)),
    pauseSchedule: async (method, id) => schedules.pauseByName(scheduleNames('pause', method, id)),
    resumeSchedule: async (method, id) =>
      schedules.resumeByName(scheduleNames('resume', method, id)),
    getSchedule: (...given) => schedules.get(...given),
    listSchedules: (page) => schedules.list(page),
  } as JobLookups
}
