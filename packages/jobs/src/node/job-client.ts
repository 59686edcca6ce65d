/** Enqueues and looks up jobs through the database alone. It runs no engine, so nothing happens between calls. */

import {
  type DatabaseClient,
  type MessageStore,
  type NodeId,
  newBootId,
  type SqlClient,
} from '@nodosum/kernel'
import { silentAudit } from '@nodosum/kernel/internal'
import type { TransactionBinder } from '@nodosum/messaging/internal'
import { appendWithOwnId, withOwnId } from '../engine/own-ids.ts'
import type { JobLookups, JobOverview } from '../queries/job-api.ts'
import { JobLists } from '../queries/job-lists.ts'
import { jobLookups } from '../queries/job-lookups.ts'
import type { ParseEnvelope } from '../queries/ports.ts'
import type { QueryContext } from '../queries/query-context.ts'
import { answerQuery } from '../queries/query-table.ts'
import type { FoundStore } from '../queries/store-finder.ts'
import { groupLimitOf } from '../records/group-limit.ts'
import { resultBytesMaxOf } from '../records/job-results.ts'
import { checkTransaction, requireEvents, requireGroupLimits } from '../store/features.ts'
import { JobWaiters } from '../waiters/job-waiters.ts'
import { formatRoute } from '../workers/worker-route.ts'
import { clientStore } from './client-store.ts'
import type { JobCall, JobHost, NewJob } from './ports.ts'

interface ClientJobsDependencies
  extends Pick<JobHost, 'scheduler' | 'random' | 'logger' | 'codec' | 'schemas'> {
  readonly sender: { readonly from: NodeId; readonly identity: string }
  readonly expiresInMs: number
  readonly binder: TransactionBinder | null
  readonly parseEnvelope: ParseEnvelope
  openStore(transaction?: DatabaseClient): Promise<MessageStore>
}

export interface ClientJobs {
  readonly jobs: JobLookups & JobOverview
  /**
   * Resolves with the message id. It awaits nothing that is ready, so that a job reaches a transaction before the
   * caller's COMMIT.
   *
   * @param hasTarget only a member knows the workers of a target
   */
  append(
    call: string,
    job: NewJob<JobCall> & { readonly expiresInMs: number },
    hasTarget: boolean,
  ): Promise<string>
}

export function clientJobs(dependencies: ClientJobsDependencies): ClientJobs {
  const { sender, scheduler, random, logger, codec, schemas, binder } = dependencies
  const { expiresInMs, parseEnvelope } = dependencies
  const open = clientStore(dependencies.openStore)

  async function context(transaction?: DatabaseClient): Promise<QueryContext> {
    return {
      store: await open(transaction),
      self: sender.from,
      caller: sender,
      access: null,
      control: undefined,
      audit: silentAudit,
      ...{ nowMs: Date.now(), expiresInMs, parseEnvelope, logger },
      resultBytesMax: resultBytesMaxOf(codec),
      locate: async () => 'gone',
      queueOf: () => undefined,
      handoffInFlight: () => null,
      betweenHandoffs: (write) => write(),
      attemptOf: () => ({}),
    }
  }

  const append: ClientJobs['append'] = async (name, given, hasTarget) => {
    const { application, payload, ownId, transaction, batch } = given
    const opening = open(transaction)
    const [store, nowMs] = [opening instanceof Promise ? await opening : opening, Date.now()]
    checkTransaction(store, transaction, `${name} with a transaction`)
    // Each id is random, because a platform may restore many processes from one snapshot.
    const { id, call } = withOwnId(application, `${newBootId(random)}.1`, given.call)
    const { priority = 0, orderingKey, notBeforeMs = 0, features } = call
    const route = hasTarget ? 'unrouted' : formatRoute(features ? { upgraded: true } : {})
    const groupLimit = groupLimitOf(call)
    if (groupLimit) requireGroupLimits(store)
    if (batch) requireEvents(store)
    const job = {
      id,
      application,
      payload,
      envelope: schemas.formatEnvelope(call),
      attempts: 0,
      acceptedMs: nowMs,
      dueMs: notBeforeMs > nowMs ? notBeforeMs : 0,
      expiresMs: Math.max(nowMs, notBeforeMs) + given.expiresInMs,
      placement: { route, priority, orderingKey, groupLimit, isRunning: false },
    }
    if (ownId !== undefined) return await appendWithOwnId(store, job, ownId, transaction)
    const client = transaction as SqlClient | undefined
    await (batch?.add(job, (all) => store.appendAll(all, client)) ?? store.append(job, client))
    return id
  }

  const jobs = jobLookups({
    ...{ ...schemas, codec, random, context },
    binder: () => binder,
    waiters: new JobWaiters({
      scheduler,
      self: sender.from,
      ended: async (ids) => await (await open()).shared.ended(ids),
    }),
    // The credentials of the database are its authority.
    authorize: () => undefined,
    ask: async (query, { transaction } = {}) => {
      const answer = await answerQuery(query, { ...(await context(transaction)), transaction })
      return answer === null ? [] : [answer]
    },
  })
  const stores = async (): Promise<FoundStore[]> => [
    { id: String((await open()).queues.sharedId), nodes: [sender.from], error: null },
  ]
  // The store has a timeout of its own.
  const lists = new JobLists(
    { codec, timeoutMs: 0 },
    {
      all: stores,
      ask: async (_, query) => answerQuery(query, await context()),
    },
  )
  const overview = { list: lists.list.bind(lists), count: lists.count.bind(lists) } as JobOverview
  return { jobs: { ...jobs, ...overview }, append }
}
