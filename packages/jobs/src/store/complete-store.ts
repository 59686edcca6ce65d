/** Fills in what a custom store, a local one or an older schema lacks. No other file tests for a store's methods. */
import type { JobQueues, MessageStore } from '@nodosum/kernel'
import type { JobRecords, SharedJobs } from '@nodosum/kernel/internal'
import { invalid } from '../job-errors.ts'
import {
  changeLocally,
  newestByListing,
  readInOrder,
  readSingly,
  trimByListing,
} from './fallbacks.ts'
import {
  noEventsError,
  noQueuesError,
  noSharedStoreError,
  noTransactionsError,
} from './features.ts'
import type { CompleteSharedJobs, JobStore } from './job-store.ts'

const nothing = (): undefined => undefined
const done = async (): Promise<undefined> => undefined
const none = async (): Promise<never[]> => []

const noRecords: JobRecords = {
  cluster: '',
  read: none,
  readAll: none,
  write: done,
  prune: done,
  lists: {
    names: none,
    entries: none,
    count: async () => 0,
    read: none,
    unlisted: none,
    hasOtherClusters: async () => false,
    enlist: done,
    remove: async () => 0,
  },
}

export function completeStore(given: MessageStore | JobStore): JobStore {
  if (isComplete(given)) return given
  const { queues, records, shared } = given
  const store: JobStore = {
    get figures() {
      return given.figures
    },
    leaseMs: given.leaseMs,
    isShared: given.leaseMs !== null,
    has: {
      queues: queues !== undefined,
      records: records !== undefined,
      sharedJobs: shared !== undefined,
      transactions: given.firstTime !== undefined,
      events: queues !== undefined && given.appendAll !== undefined,
      undo: given.undoMockedRecord !== undefined,
      bulkRenewal: queues?.renew !== undefined,
      keyWakeUps: queues?.watchKeys !== undefined,
      rewrites: given.rewrite !== undefined,
      sharedCounts: queues?.adoptCount !== undefined,
    },
    append: (message, transaction) => given.append(message, transaction),
    due: (wanted) => given.due(wanted),
    settle: (position, settlement) => given.settle(position, settlement),
    fingerprintOf: (...key) => given.fingerprintOf(...key),
    recordKey: (...key) => given.recordKey(...key),
    deadLetters: (...query) => given.deadLetters(...query),
    payloadOf: (...letter) => given.payloadOf(...letter),
    revive: (...letter) => given.revive(...letter),
    purge: (filter) => given.purge(filter),
    remove: (...letters) => given.remove(...letters),
    backUp: (path) => given.backUp(path),
    close: () => given.close(),
    ...methodsOf<JobStore, MessageStore>(given)({
      countTables: nothing,
      maintain: nothing,
      appendAll: () => Promise.reject(noEventsError()),
      jobs: none,
      tallyGroup: async () => null,
      bindTransaction: (client, call) => call(client),
      firstTime: () => Promise.reject(noTransactionsError('context.firstTime(transaction)')),
      undoMockedRecord: done,
      prune: done,
      forgetKeys: done,
      rewrite: cannotRefresh,
      trimDeadLetters: (keep, limit) => trimByListing(store, keep, limit),
    }),
    newest: given.newest ?? newestByListing(() => store),
    queues: completeQueues(queues),
    records: records ?? noRecords,
    shared: completeSharedJobs(shared, () => store),
    missing: (...feature) => missingFeature(given, ...feature),
  }
  return store
}

function isComplete(store: MessageStore | JobStore): store is JobStore {
  return 'has' in store && 'missing' in store
}

function completeQueues(queues: JobQueues | undefined): JobStore['queues'] {
  const unavailable = (): Promise<never> => Promise.reject(noQueuesError('node.jobs'))
  return {
    sharedId: queues?.sharedId ?? null,
    supportsOrdering: queues !== undefined && queues.supportsOrdering !== false,
    get supportsGroupLimits() {
      return queues?.supportsGroupLimits
    },
    takesClaimOffers: queues?.takesClaimOffers ?? false,
    get scannedBytes() {
      return queues?.scannedBytes ?? 0
    },
    get unclaimingIds() {
      return queues?.unclaimingIds ?? []
    },
    ...methodsOf<JobStore['queues'], JobQueues>(queues)({
      markWoken: done,
      priorityOf: async () => null,
      raisePriority: done,
      isWoken: () => false,
      limitRunning: nothing,
      poll: unavailable,
      cancel: unavailable,
      reschedule: unavailable,
      count: none,
      countWithKept: async (nowMs) => ({ stored: (await queues?.count(nowMs)) ?? [], kept: [] }),
      adoptCount: nothing,
      renew: none,
      abandoned: none,
      checkVacuum: async () => null,
      watchKeys: nothing,
      recoverKeys: done,
    }),
  }
}

function completeSharedJobs(
  shared: SharedJobs | undefined,
  store: () => JobStore,
): CompleteSharedJobs {
  // A public call checks first, so that its error names the call.
  const unavailable = (): Promise<never> =>
    Promise.reject(store().missing('sharedJobs', 'this call', false))
  return {
    change: (jobs, dueMs, transaction, deletion) => {
      const ids = jobs.map(({ id }) => id)
      if (shared !== undefined) return shared.change(ids, dueMs, transaction, deletion)
      if (transaction === undefined) return changeLocally(store(), jobs, dueMs, deletion)
      return Promise.reject(store().missing('sharedJobs', 'the option transaction', true))
    },
    ...methodsOf<CompleteSharedJobs, SharedJobs>(shared)({
      appendUnique: unavailable,
      latestOf: async () => null,
      snapshot: (id, nowMs) => readInOrder(store(), id, nowMs),
      ended: done,
      find: (id, nowMs) => store().jobs({ id, nowMs }, { after: 0, limit: 1 }),
      withPayloads: (ids) => readSingly(store(), ids),
      giveWay: async () => false,
      watchReplaced: nothing,
      beginStep: unavailable,
      begunSteps: unavailable,
      resumeStep: unavailable,
      finishStep: unavailable,
      finishedSteps: async () => ({ steps: [], next: null }),
      steps: none,
      pauses: none,
      setPaused: unavailable,
      setSchedule: unavailable,
      removeSchedule: unavailable,
      retimeSchedule: unavailable,
      pauseSchedule: unavailable,
      resumeSchedule: unavailable,
      rewriteSchedule: unavailable,
      schedules: none,
      claimSchedules: none,
      fire: unavailable,
      startRun: unavailable,
      endRun: done,
      lastRuns: async () => new Map(),
    }),
  }
}

/** Returns a function that takes a fallback for each of some methods, and uses those that the part has instead. */
function methodsOf<Whole, Part>(part: Part | undefined) {
  return <Name extends keyof Whole & keyof Part>(
    fallbacks: Pick<Whole, Name>,
  ): Pick<Whole, Name> => {
    const methods = { ...fallbacks }
    for (const name of Object.keys(fallbacks) as Name[]) {
      if (part?.[name] === undefined) continue
      const call = (...given: unknown[]): unknown =>
        Reflect.apply(part[name] as () => unknown, part, given)
      methods[name] = call as Whole[Name]
    }
    return methods
  }
}

function cannotRefresh(): Promise<never> {
  return Promise.reject(invalid('jobs.retryAll: this custom store does not support refreshOptions'))
}

function missingFeature(
  store: MessageStore,
  ...[feature, call, affectsHealth]: Parameters<JobStore['missing']>
): Error {
  // A store in the caller's database only lacks the tables.
  if ((feature === 'records' ? store.firstTime : store.bindTransaction) === undefined)
    return feature === 'records'
      ? invalid(`${call} requires dataDirectory or postgresStore(pool)`)
      : noSharedStoreError(call)
  const message =
    store.recordsObstacle === undefined
      ? `${call} requires the tables job_records and schedules: run postgres/schema.sql as the owner of the schema, let this role use them, and restart`
      : `${call} is unavailable, because ${store.recordsObstacle}`
  if (affectsHealth) store.reportMissingRecords?.(message)
  return invalid(message)
}
