/** The operator's calls: pause and resume, stop, and changes to all jobs of a queue. */

import {
  type ApplicationId,
  type JobState,
  type NodeId,
  NodosumError,
  newBootId,
  type Scheduler,
} from '@nodosum/kernel'
import { type BulkOptions, type Job, listNames } from '@nodosum/kernel/internal'
import {
  callChoice,
  callFilter,
  callFilters,
  callFlag,
  checkCallOptions,
} from '@nodosum/kernel/options/internal'
import type { MessageMethod } from '@nodosum/messaging'
import { invalid, membersOf, ownIdOption } from '@nodosum/messaging/internal'
import type { Producer } from '../enqueue/enqueue-calls.ts'
import { requireShared } from '../store/require-shared.ts'
import type { BulkAnswer, BulkRequest } from './change-all.ts'
import { authorizeJob, loggedName, writeAudit } from './job-access.ts'
import type { JobQueue, Jobs, QueuedMethod } from './job-api.ts'
import { addressOf, checkMessageId, isMethod, type QueueNames, queueOf } from './job-arguments.ts'
import type { JobLookupsDependencies } from './job-lookups.ts'
import { selectionOf, selectionOptions } from './job-scan.ts'
import type { PurgeAnswer, PurgeRequest } from './kept-requests.ts'
import type { QueryContext } from './query-context.ts'
import { type CurrentOptions, currentOptionsOf } from './refresh-options.ts'
import { StoreFinder, type StoreFinderDependencies } from './store-finder.ts'

/** Each poll reads all pauses. */
const pausesMax = 1_000
const confirmTimeoutMs = 3_000
/** Further passes would only find the jobs that are being enqueued meanwhile. */
const laterPassesMax = 3

/** In this order, a job whose time comes during the call is not missed. */
const defaultStates = {
  retryAll: ['retrying', 'dead'],
  cancelAll: ['delayed', 'retrying', 'waiting'],
} as const

const purgeOptions = new Map([
  ...callFilters(selectionOptions),
  ['state', callFilter(callChoice('completed', 'cancelled', 'dead'))],
  ['dryRun', callFlag],
])

export type ControlRequest =
  /** Makes a node read the pauses. It replies whether it obeys those of this store. */
  | { readonly kind: 'pauses'; readonly sharedId: string | null }
  /** Answered once each job of the application that the node has claimed has started, or is back in its queue. */
  | { readonly kind: 'claims'; readonly application: string; readonly method?: string | undefined }
  /** Aborts a job's handler. The worker replies whether it was running. */
  | ({ readonly kind: 'stop' } & Pick<Job, 'messageId' | 'application' | 'method'>)

export interface QueueControlDependencies
  extends StoreFinderDependencies,
    Pick<JobLookupsDependencies, 'ask' | 'authorize' | 'context' | 'random'> {
  readonly producer: Pick<Producer, 'options'>
  readonly scheduler: Scheduler
  readonly timeoutMs: number
}

export class QueueControl {
  readonly #dependencies: QueueControlDependencies
  readonly #stores: StoreFinder

  constructor(dependencies: QueueControlDependencies) {
    this.#dependencies = dependencies
    this.#stores = new StoreFinder(dependencies)
  }

  async pause(queue: JobQueue): ReturnType<Jobs['pause']> {
    await this.#setPaused('pause', queue)
    return await this.#announcePauses()
  }

  async resume(queue: JobQueue): Promise<boolean> {
    const wasPaused = await this.#setPaused('resume', queue)
    await this.#announcePauses()
    return wasPaused
  }

  async paused(): ReturnType<Jobs['paused']> {
    const context = await this.#dependencies.context()
    const names = await requireShared(context?.store, 'jobs.paused()').pauses()
    return names
      .map((name) => name.split(' '))
      .map(([application = '', method]) => ({ application, ...(method && { method }) }))
  }

  async stop(method: QueuedMethod | string, id?: string): Promise<boolean> {
    const { ask, authorize } = this.#dependencies
    if (!isMethod(method) && !checkMessageId('stop', method)) return false
    const address = isMethod(method)
      ? addressOf('jobs.stop(method, id)', method, id)
      : { id: method }
    authorize(`stop ${loggedName(address)}`)
    const jobs = ((await ask({ verb: 'stop', ...address })) as Job[][]).flat()
    await Promise.all(jobs.map((job) => this.#abort(job)))
    return jobs.length > 0
  }

  async changeAll(
    verb: keyof typeof defaultStates,
    queue: JobQueue,
    options: BulkOptions<JobState> & { readonly refreshOptions?: boolean | undefined } = {},
  ): Promise<number> {
    const { authorize, scheduler } = this.#dependencies
    const call = `jobs.${verb}(queue, options)`
    const names = queueOf(call, queue)
    const { application, method } = names
    // Waiting jobs are due already, but may need new options, such as a higher limit for their group.
    const others = options?.refreshOptions ? ['delayed', 'waiting'] : ['delayed']
    const states = callChoice(...new Set([...defaultStates[verb], ...others]))
    checkCallOptions(
      call,
      options,
      new Map([
        ['state', callFilter(states)],
        ['group', callFilter(ownIdOption)],
        ['dryRun', callFlag],
        ...(verb === 'retryAll' ? [['refreshOptions', callFlag] as const] : []),
      ]),
    )
    const { dryRun = false } = options
    const group = options.group?.toWellFormed()
    const selection = group === undefined ? undefined : { group }
    if (!dryRun) authorize(`${verb} ${application}`)
    if (options.refreshOptions && names.isText)
      throw invalid(
        `${call}: refreshOptions requires a contract or one of its methods, not their names`,
      )
    const current = options.refreshOptions ? this.#currentOptions(queue) : undefined
    if (current && !dryRun) await this.#refreshSchedules(application, group, current)
    const startedMs = scheduler.nowMs()
    const wanted = options.state === undefined ? defaultStates[verb] : [options.state]
    const pass = (): Promise<number> =>
      this.#changePages(
        { verb, application, method, selection, dryRun, current },
        wanted,
        startedMs,
      )
    let total = await pass()
    // A pass misses the jobs that are claimed just then. Those of a paused queue come back instead of starting.
    let mayHaveMissed = verb === 'cancelAll' && !dryRun && (await this.#isPaused(names))
    for (let round = 0; mayHaveMissed && round < laterPassesMax; round++) {
      await this.#askAll(this.#stores.nodes(), { kind: 'claims', application, method })
      const count = await pass()
      total += count
      mayHaveMissed = count > 0
    }
    if (total === 0) await this.#checkName(call, names)
    return total
  }

  async purge(...[queue, options = {}]: Parameters<Jobs['purge']>): Promise<number> {
    const { authorize, scheduler } = this.#dependencies
    const call = 'jobs.purge(queue, options)'
    const names = queueOf(call, queue)
    checkCallOptions(call, options, purgeOptions)
    const [{ application, method }, { state, dryRun = false }] = [names, options]
    if (!dryRun) authorize(`purge ${application}`)
    const request = { application, method, dryRun, selection: selectionOf(options) }
    const total = await (state === 'dead'
      ? this.#changePages({ verb: 'purgeDead', ...request }, [state], scheduler.nowMs())
      : this.#purgePages({ verb: 'purge', state, ...request }))
    if (total === 0) await this.#checkName(call, names)
    return total
  }

  /** It goes back in time, so the jobs that finish meanwhile cannot keep it from ending. */
  async #purgePages(request: Omit<PurgeRequest, 'before'>): Promise<number> {
    const { timeoutMs } = this.#dependencies
    let total = 0
    for (const store of await this.#stores.all()) {
      let before: string | undefined
      do {
        const page: PurgeRequest = { ...request, before }
        const answer = (await this.#stores.ask(store, page, timeoutMs)) as PurgeAnswer | null
        total += answer?.count ?? 0
        before = answer?.last ?? undefined
      } while (before !== undefined)
    }
    return total
  }

  async #changePages(
    request: Omit<BulkRequest, 'state' | 'after' | 'elapsedMs'>,
    states: readonly JobState[],
    startedMs: number,
  ): Promise<number> {
    const { scheduler, timeoutMs } = this.#dependencies
    let total = 0
    for (const store of await this.#stores.all()) {
      for (const state of states) {
        for (let after: number | null = 0; after !== null;) {
          const elapsedMs = Math.floor(scheduler.nowMs() - startedMs)
          const page: BulkRequest = { ...request, state, after, elapsedMs }
          const answer = (await this.#stores.ask(store, page, timeoutMs)) as BulkAnswer | null
          total += answer?.count ?? 0
          after = answer?.last ?? null
        }
      }
    }
    return total
  }

  /** Whether the application or one of its methods is paused. A node without the store must assume so. */
  async #isPaused({ application }: QueueNames): Promise<boolean> {
    const store = (await this.#dependencies.context())?.store
    if (!store?.shared) return true
    return (await store.shared.pauses()).some((name) => name.split(' ')[0] === application)
  }

  /** Returns whether the queue was paused before. */
  async #setPaused(verb: 'pause' | 'resume', queue: JobQueue): Promise<boolean> {
    const call = `jobs.${verb}(queue)`
    const names = queueOf(call, queue)
    const { application, method = null } = names
    const found = await this.#dependencies.context()
    const shared = requireShared(found?.store, call)
    const context = found as QueryContext
    const name = method === null ? application : `${application} ${method}`
    const what = name.replace(' ', '.')
    this.#dependencies.authorize(`${verb} ${what}`)
    authorizeJob({ application, method }, context)
    const paused = await shared.pauses()
    if (verb === 'pause' && !paused.includes(name)) {
      await this.#checkName(call, names)
      if (paused.length >= pausesMax)
        throw new NodosumError(
          'ERR_NODOSUM_LIMIT_PENDING',
          `${pausesMax} queues are paused, which is the limit`,
        )
    }
    await writeAudit(`queue.${verb}`, what, context)
    await shared.setPaused(name, verb === 'pause')
    return paused.includes(name)
  }

  #currentOptions(queue: JobQueue): CurrentOptions[] {
    const members: unknown[] = 'implement' in queue ? Object.values(queue) : [queue]
    return members
      .filter(isMethod)
      .filter(({ kind }) => kind === 'message')
      .map((method) =>
        currentOptionsOf(method as MessageMethod, this.#dependencies.producer.options),
      )
  }

  async #refreshSchedules(
    application: string,
    group: string | undefined,
    methods: readonly CurrentOptions[],
  ): Promise<void> {
    const { random, timeoutMs } = this.#dependencies
    const request = {
      verb: 'refreshSchedules',
      application,
      group,
      revision: newBootId(random),
    } as const
    for (const store of await this.#stores.all())
      for (const current of methods)
        for (let from: unknown = ''; typeof from === 'string';)
          from = await this.#stores.ask(store, { ...request, current, from }, timeoutMs)
  }

  /** A call with a misspelt name would seem to work, and change nothing. */
  async #checkName(call: string, names: QueueNames): Promise<void> {
    if (!names.isText || (await this.#exists(names))) return
    const what = [names.application, names.method ?? []].flat().join('.')
    throw invalid(`${call}: no worker has ${what}; check the name`)
  }

  async #exists({ application, method }: QueueNames): Promise<boolean> {
    const workers = membersOf(this.#dependencies.directory, application)
    if (workers.length === 0) {
      const { store, nowMs = 0 } = (await this.#dependencies.context()) ?? {}
      const first = { after: 0, limit: 1 }
      if ((await store?.jobs({ application, nowMs }, first))?.length === 1) return true
      return (await store?.deadLetters({ application }, first))?.length === 1
    }
    if (method === undefined) return true
    const answers = await this.#askAll(workers, { kind: 'handles', application, method })
    return answers.some(({ answer }) => answer !== false)
  }

  async #announcePauses(): ReturnType<Jobs['pause']> {
    const request: ControlRequest = { kind: 'pauses', sharedId: this.#dependencies.sharedId() }
    const answers = await this.#askAll(this.#stores.nodes(), request)
    const nodesWith = (wanted: unknown): string[] =>
      answers.flatMap(({ node, answer }) => (answer === wanted ? node : [])).sort()
    return { ignoredBy: nodesWith(false), unconfirmed: nodesWith('silent') }
  }

  /** Tells all workers, because a job that was waiting may have been claimed just before it was deleted. */
  async #abort({ messageId, application, method, state, worker }: Job): Promise<void> {
    const request: ControlRequest = { kind: 'stop', messageId, application, method }
    const { directory } = this.#dependencies
    const failed = directory.unreachable?.(application as ApplicationId) ?? []
    const answers = [
      ...(await this.#askAll(membersOf(directory, application), request)),
      ...failed.map((node) => ({ node, answer: 'silent' })),
    ]
    if (state !== 'running' || answers.some(({ answer }) => answer === true)) return
    const unsure = answers.filter(
      ({ node, answer }) => answer !== false && node === (worker ?? node),
    )
    if (unsure.length === 0) return
    const nodes = unsure.map(({ node }) => `${node} (no response)`)
    const message = `job ${messageId} is deleted and will not be retried, but its handler may still be running on ${listNames(nodes)}`
    throw new NodosumError('ERR_NODOSUM_DELIVERY_UNKNOWN', message)
  }

  #askAll(nodes: readonly NodeId[], request: object): Promise<{ node: NodeId; answer: unknown }[]> {
    const ask = (node: NodeId): Promise<unknown> =>
      this.#dependencies.channel
        .request(node, request, { timeoutMs: confirmTimeoutMs })
        .catch(() => 'silent')
    return Promise.all(nodes.map(async (node) => ({ node, answer: await ask(node) })))
  }
}
