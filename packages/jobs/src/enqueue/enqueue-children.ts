/** Stores the children of one call of `context.children`, all or none. */
import { isNodosumError } from '@nodosum/kernel'
import { childIdOf, keepMarks, sleep } from '@nodosum/kernel/internal'
import { type EnqueueManyOptions, type JobMethod, PermanentError } from '@nodosum/messaging'
import { invalid } from '@nodosum/messaging/internal'
import { childFamily, childKeepMs, familyKeyOf, withCause } from '../records/families.ts'
import type { JobFeatures } from '../records/stored-call.ts'
import { contractJob, type Producer } from './enqueue-calls.ts'
import { ownOptionsOf, splitOptions } from './enqueue-many.ts'
import { type CallJob, type CheckedOptions, checkedOptions } from './new-job.ts'

export const childrenCall = 'context.children(name, method, payloads, options)'

/** One statement stores them. */
const childrenMax = { jobs: 50_000, bytes: 33_554_432 }
const jobsPerTurn = 1_000
const refusedOptions = ['id', 'replace', 'idempotencyKey', 'transaction'] as const

/** Another attempt would only get the same error. */
const lastingCodes: readonly string[] = [
  'ERR_NODOSUM_PAYLOAD_INVALID',
  'ERR_NODOSUM_CONFIG_INVALID',
  'ERR_NODOSUM_MESSAGE_TOO_LARGE',
  'ERR_NODOSUM_ACL_DENIED',
]

export interface Children {
  /** The message id of their parent. */
  readonly parent: string
  readonly name: string
  readonly method: JobMethod
  readonly options: EnqueueManyOptions<unknown>
}

/** Validates the children, and runs the outgoing middleware around each. Its `next` resolves before anything is stored. */
export async function childJobs(
  producer: Producer,
  { parent, name, method, options }: Children,
  payloads: unknown,
): Promise<CallJob[]> {
  const { scheduler, outgoing } = producer
  const [key, family] = [familyKeyOf(parent, name), childFamily(parent, name, method)]
  const jobs: CallJob[] = []
  let bytes = 0
  const add = async (index: number, payload: unknown, checked: CheckedOptions): Promise<string> => {
    const encoded = await producer.encode(method, payload)
    const job = await contractJob(producer, childrenCall, method, encoded, checked)
    const features = withCause(job.call.features as JobFeatures, { parent }, childKeepMs)
    const id = childIdOf(key, index)
    jobs[index] = { ...job, id, family, call: { ...job.call, features } }
    bytes += job.payload.length
    return id
  }
  const { each, given } = splitOptions(childrenCall, options)
  const check = (own = {}): CheckedOptions => {
    const all = { ...given, ...own }
    const refused = refusedOptions.find((option) => Reflect.get(all, option) !== undefined)
    if (refused !== undefined) throw invalid(`${childrenCall} does not take ${refused}`)
    return checkedOptions(childrenCall, all, scheduler.wallMs())
  }
  const shared = check()
  if (!Array.isArray(payloads)) throw invalid(`${childrenCall}: payloads must return an array`)
  if (payloads.length > childrenMax.jobs)
    throw tooMany(`has ${payloads.length} payloads, over the limit of ${childrenMax.jobs}`)
  for (const [index, payload] of Array.from(payloads).entries()) {
    // A long array must not block the event loop.
    if (index % jobsPerTurn === jobsPerTurn - 1) await sleep(scheduler, 0)
    const checked = each ? check(ownOptionsOf(childrenCall, each, payload, index)) : shared
    const call = {
      kind: 'send',
      application: method.application,
      method: method.name,
      payload,
    } as const
    await (outgoing === null
      ? add(index, payload, checked)
      : outgoing.run(call, checked, (changed) => add(index, payload, changed))
    ).catch((error: unknown) => {
      throw asPermanent(error, `child ${index}: `)
    })
    if (jobs[index] === undefined)
      throw new PermanentError(`${childrenCall}: outgoingMiddleware has skipped child ${index}`)
    if (bytes > childrenMax.bytes) throw tooMany(`has payloads of over ${childrenMax.bytes} bytes`)
  }
  return jobs
}

export function asPermanent(error: unknown, prefix = ''): unknown {
  if (!isNodosumError(error) || !lastingCodes.includes(error.code)) return error
  return keepMarks(new PermanentError(prefix + keepMarks(error).message, { cause: error }))
}

function tooMany(problem: string): Error {
  return new PermanentError(
    `${childrenCall} ${problem}: give each child several parts, or children of its own`,
  )
}
