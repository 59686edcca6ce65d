/** `context.children`, as two steps. The first stores the children. The second postpones the job until they have ended. */
import {
  type AbortSignal,
  type ChildState,
  type MessageStore,
  NodosumError,
  type Scheduler,
  type SharedJobs,
} from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { childIdOf, withoutStack } from '@nodosum/kernel/internal'
import { checkFunction, described } from '@nodosum/kernel/options/internal'
import { type JobContext, type JobMethod, PermanentError } from '@nodosum/messaging'
import { checkMethod, invalid, isJob, unwrap, validate } from '@nodosum/messaging/internal'
import type { Producer } from '../enqueue/enqueue-calls.ts'
import { asPermanent, type Children, childJobs, childrenCall } from '../enqueue/enqueue-children.ts'
import type { CallJob } from '../enqueue/new-job.ts'
import { parseRecord } from '../json-checks.ts'
import { childSteps, familyKeyOf, parentOf } from '../records/families.ts'
import { decodeResult } from '../records/job-results.ts'
import type { EncodedStatus } from '../records/job-status.ts'
import { lastErrorOf } from '../records/last-error.ts'
import { requireShared } from '../store/require-shared.ts'
import { throughOutages } from './job-steps.ts'

/** A sleeping parent also looks by itself, in case a crash or an earlier release has lost its wake-up. */
const lookAgainMs = { min: 15_000, max: 900_000 }
const page = { jobs: 2_000, bytes: 4_194_304, letters: 500 }
const resultBytesMax = 67_108_864
const nameBytesMax = 180
/** The errors of further children have no stack, which would take most of their memory. */
const stacksMax = 100

/** The second step stores the index of each child's ending. */
const endings = ['completed', 'dead', 'cancelled', 'unknown'] as const

type Ending = (typeof endings)[number]

const failures = {
  dead: ['ERR_NODOSUM_JOB_FAILED', 'was dead-lettered'],
  cancelled: ['ERR_NODOSUM_JOB_CANCELLED', 'was cancelled'],
  unknown: ['ERR_NODOSUM_JOB_NOT_FOUND', 'has left no outcome'],
} as const

/** The attempt of a parent. */
export interface Parent {
  readonly id: string
  readonly store: MessageStore | null
  readonly codec: PayloadCodec
  readonly scheduler: Scheduler
  readonly signal: AbortSignal
  readonly step: JobContext['step']
  /** Like `postpone`. */
  sleep(delayMs: number): never
}

/** @param correlationId that of the parent */
export async function awaitChildren(
  parent: Parent,
  producer: Producer,
  correlationId: string,
  ...[name, method, payloads, given = {}]: Parameters<JobContext['children']>
): Promise<unknown[]> {
  try {
    checkCall(name, method, payloads, given)
  } catch (error) {
    throw asPermanent(error)
  }
  const { allSettled = false, ...own } = given
  const options = { ...own, correlationId: own.correlationId ?? correlationId }
  const call = new ChildrenCall(parent, { parent: parent.id, name, method, options })
  const { count, sinceMs } = await parent.step(childSteps.stored + name, async () =>
    call.store(producer, await payloads()),
  )
  // The step fixes the endings, so that every later run takes the same branch.
  const stored = await parent.step(childSteps.ended + name, () =>
    call.end(count, sinceMs, allSettled),
  )
  const all = Array.from({ length: count }, (_, at) => endings[stored?.[at] ?? 0] as Ending)
  const settled = await call.settle(all)
  return allSettled ? settled : settled.map((one) => (one as PromiseFulfilledResult<unknown>).value)
}

function checkCall(...[name, method, payloads, given]: Parameters<JobContext['children']>): void {
  if (typeof name !== 'string' || name === '' || Buffer.byteLength(name) > nameBytesMax)
    throw invalid(`${childrenCall}: name takes a string of 1 to ${nameBytesMax} bytes`)
  checkMethod(childrenCall, 'message', method)
  if (!isJob(method)) throw invalid(`${childrenCall}: declare the method with job()`)
  checkFunction(childrenCall, payloads, 'which returns the payloads')
  const allSettled = given?.allSettled ?? false
  if (typeof allSettled !== 'boolean')
    throw invalid(`${childrenCall}: allSettled takes true or false, not ${described(allSettled)}`)
}

/** One call of `context.children`, in one run of its handler. */
class ChildrenCall {
  readonly #parent: Parent
  readonly #children: Children
  readonly #method: JobMethod
  readonly #shared: SharedJobs
  readonly #key: string
  #hasJustStored = false
  /** Those that this run has read. A completed child without a result has an empty text. */
  #results: (string | undefined)[] | null = null

  constructor(parent: Parent, children: Children) {
    this.#parent = parent
    this.#children = children
    this.#method = children.method
    this.#shared = requireShared(parent.store, childrenCall)
    this.#key = familyKeyOf(parent.id, children.name)
  }

  /** If an earlier run has stored the children, its list stays. */
  async store(producer: Producer, payloads: unknown): Promise<{ count: number; sinceMs: number }> {
    try {
      const jobs = await childJobs(producer, this.#children, payloads)
      await this.#checkOrderingKeys(jobs)
      const stored =
        jobs.length === 0 ? [] : await this.#persist(() => producer.store(jobs, undefined))
      this.#hasJustStored = stored[0]?.status === 'added'
      const count = jobs.length === 0 ? await this.#storedCount() : stored.length
      return { count, sinceMs: Math.floor(this.#parent.scheduler.wallMs()) }
    } catch (error) {
      throw asPermanent(error)
    }
  }

  /** Returns nothing if all have completed. @throws while a child is pending */
  async end(count: number, sinceMs: number, allSettled: boolean): Promise<Uint8Array | undefined> {
    const nowMs = Math.floor(this.#parent.scheduler.wallMs())
    const sleep = (): never =>
      this.#parent.sleep(Math.min(lookAgainMs.max, Math.max(lookAgainMs.min, nowMs - sinceMs)))
    // If they have ended already, their wake-up has marked this job, and cancels the delay.
    if (this.#hasJustStored) sleep()
    const states = await this.#persist(() => this.#shared.families.states(this.#key, count, nowMs))
    if (!states.every(isEnding)) return sleep()
    const results = await this.#readResults(count)
    // Only the outcome itself shows a success.
    const all = states.map((state, at): Ending => {
      if (results[at] !== undefined) return 'completed'
      return state === 'completed' ? 'unknown' : state
    })
    const first = all.findIndex((one) => one !== 'completed')
    if (first < 0) return undefined
    if (allSettled) return Uint8Array.from(all, (one) => endings.indexOf(one))
    const cause = await this.#failureOf(first, all[first] as Ending, true)
    const failed = all.filter((one) => one !== 'completed').length
    const remedy = all.includes('dead') ? '. Retry the dead children, and then this job' : ''
    throw new PermanentError(`${failed} of ${count} children failed: ${cause.message}${remedy}`, {
      cause,
    })
  }

  async settle(all: readonly Ending[]): Promise<PromiseSettledResult<unknown>[]> {
    const settled: PromiseSettledResult<unknown>[] = []
    const failed = [...all.keys()].filter((at) => all[at] !== 'completed')
    for (let from = 0; from < failed.length; from += page.letters) {
      const some = failed.slice(from, from + page.letters).map(async (at, offset) => {
        const reason = await this.#failureOf(at, all[at] as Ending, from + offset < stacksMax)
        settled[at] = { status: 'rejected', reason }
      })
      await Promise.all(some)
    }
    const { result: schema } = this.#method
    const results = schema === undefined ? [] : await this.#readResults(all.length)
    for (const at of all.keys()) {
      if (settled[at] !== undefined) continue
      const value = schema && (await this.#parse(at, results[at]))
      settled[at] = { status: 'fulfilled', value }
    }
    return settled
  }

  async #parse(index: number, text: string | undefined): Promise<unknown> {
    if (!text) throw new PermanentError(`${this.#nameOf(index)} has left no result`)
    const [method, value] = [this.#method, decodeResult(this.#parent.codec, text)]
    return unwrap(method, 'result', await validate(method.result as never, value, 'result'))
  }

  async #readResults(count: number): Promise<(string | undefined)[]> {
    if (this.#results !== null) return this.#results
    const results: (string | undefined)[] = []
    for (let next = 0, bytes = 0; next < count;) {
      const last = Math.min(count, next + page.jobs) - 1
      const range = [childIdOf(this.#key, next), childIdOf(this.#key, last), page.bytes] as const
      const found = await this.#persist(() => this.#shared.families.outcomes(...range))
      next = last + 1
      for (const { id, value } of found) {
        const { state, result = '' } = JSON.parse(value) as EncodedStatus
        const index = Number(id.slice(this.#key.length + 1))
        if (state === 'completed') results[index] = this.#method.result ? result : ''
        bytes += 0.75 * (results[index]?.length ?? 0)
        next = index + 1
      }
      if (bytes > resultBytesMax) {
        const remedy = 'store the data elsewhere, and return its key'
        throw new PermanentError(
          `${childrenCall} has results of over ${resultBytesMax} bytes: ${remedy}`,
        )
      }
    }
    this.#results = results
    return results
  }

  /** The error of a dead child has its last failure as the cause, for as long as its dead letter exists. */
  async #failureOf(index: number, ending: Ending, hasStack: boolean): Promise<Error> {
    const messageId = childIdOf(this.#key, index)
    const [code, what] = failures[ending as Exclude<Ending, 'completed'>]
    const { job } = ending === 'dead' ? await this.#snapshot(messageId) : {}
    const last = job?.failures
      .slice(-1)
      .map(({ stack, ...rest }) => ({ ...rest, ...(hasStack && { stack }) }))
    const create = (): Error =>
      new NodosumError(code, `${this.#nameOf(index)} ${what}`, {
        ...(last?.length && { cause: lastErrorOf(last) }),
        details: { messageId, index },
      })
    return hasStack ? create() : withoutStack(create)
  }

  /** A sleeping job keeps its ordering key, so a descendant with that key could never start. */
  async #checkOrderingKeys(jobs: readonly CallJob[]): Promise<void> {
    const keys = new Set<unknown>(jobs.flatMap(({ call }) => call.orderingKey ?? []))
    for (let id: string | null = this.#parent.id; keys.size > 0 && id !== null;) {
      const { job } = await this.#snapshot(id)
      const call = parseRecord(job?.envelope ?? '')
      if (job?.application === this.#method.application && keys.has(call.orderingKey))
        throw invalid(
          `${childrenCall}: a child with the orderingKey of its ancestor could never start`,
        )
      id = parentOf(call)
    }
  }

  /** An empty list stores nothing, and must not hide the children of a run that was killed before its step ended. */
  async #storedCount(): Promise<number> {
    const { records } = this.#parent.store as MessageStore
    const [record] = await this.#persist(() => records.readAll(this.#key, 0))
    return record === undefined ? 0 : Number(parseRecord(record.value).count)
  }

  #nameOf(index: number): string {
    const { application, name } = this.#method
    return `child ${index} of ${application}.${name} (${childIdOf(this.#key, index)})`
  }

  #snapshot(messageId: string): ReturnType<SharedJobs['snapshot']> {
    const nowMs = Math.floor(this.#parent.scheduler.wallMs())
    return this.#persist(() => this.#shared.snapshot(messageId, nowMs))
  }

  #persist<Result>(run: () => Promise<Result>): Promise<Result> {
    return throughOutages(this.#parent, run)
  }
}

function isEnding(state: ChildState): state is Ending {
  return (endings as readonly string[]).includes(state)
}
