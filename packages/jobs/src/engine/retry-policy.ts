import type { FailedDelivery, Random, Settlement, StoredMessage } from '@nodosum/kernel'
import { backoffMs } from '@nodosum/kernel/internal'
import type { DeliveryFailure, Envelope } from '../ports.ts'

export const unknownOutcome = 'ERR_NODOSUM_DELIVERY_UNKNOWN'

/** Maximum number of entries in a message's failure history. */
const failuresMax = 100
/** The characters of all stacks in one history. */
const stacksLengthMax = 32_768
const waitMinMsDefault = 100
/** Maximum backoff after a delivery that reached no handler. A receiver may appear at any time. */
const shortWaitMaxMs = 5_000
/** A job that ends this many workers in a row is dead-lettered, unless it has `crashesMax` or `deliveriesLimit` attempts. */
const crashesInARowMax = 10
const deliveriesLimit = 100

/**
 * Stored routes and failures can hold a job at this isolation level: workers of f2c4a8b8 rejected a fragile job, which
 * has not crashed and cannot afford to, beside a crashed one.
 */
export const fragileLevel = 5
const fragileRejection = 'the job cannot afford a crash, so it waits for jobs that were in one'

/** Failures that a retry would not fix. */
const permanentCodes: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED',
  'ERR_NODOSUM_ACL_DENIED',
])

type Limits = Pick<Envelope, 'deliveriesMax' | 'crashesMax'>

interface RetryPolicy extends Limits {
  readonly waitMinMs?: number | undefined
  readonly waitMaxMs: number
}

/**
 * Decides whether to retry or dead-letter a message after a failed delivery. The backoff doubles with each
 * attempt, and jitter adds up to as much again. Deliveries that reached no handler do not count as attempts.
 *
 * @param sinceMs the later of the first delivery and the start of this node
 */
export function afterFailure(
  message: Pick<StoredMessage, 'attempts' | 'failures' | 'expiresMs'>,
  { mayHaveRun, isExcused, isPermanent, retryAfterMs, ...failure }: DeliveryFailure,
  { waitMinMs = waitMinMsDefault, waitMaxMs, ...limits }: RetryPolicy,
  sinceMs: number,
  random: Random,
): Exclude<Settlement, { readonly kind: 'delivered' }> {
  const { atMs, code } = failure
  const countsAsAttempt = mayHaveRun && !isExcused
  // Collapse repeated failures to find a receiver into one entry.
  const isRepeat = !mayHaveRun && message.failures.at(-1)?.code === code
  const before = isRepeat ? message.failures.slice(0, -1) : message.failures
  const { deliveriesMax, crashesMax } = limits
  const crashes = crashesApart(message.failures, message.attempts - 1) + (failure.isCrash ? 1 : 0)
  const entry = crashesMax !== undefined && countsAsAttempt ? { ...failure, crashes } : failure
  const failures = withinStackLimit([...before, entry].slice(-failuresMax))
  const isPoison =
    crashesMax === undefined
      ? deliveriesMax < deliveriesLimit && crashesOf(failures, message.attempts) >= crashesInARowMax
      : crashes > crashesMax
  const isLast =
    attemptsLeft(failures, message.attempts, limits) <= 0 ||
    isPoison ||
    isPermanent ||
    permanentCodes.has(code)
  if (countsAsAttempt && isLast) return { kind: 'dead', diedMs: atMs, reason: code, failures }
  let waitMs = backoffMs(waitMinMs, waitMaxMs, message.attempts - 1)
  if (!countsAsAttempt)
    waitMs = Math.min(shortWaitMaxMs, Math.max(waitMinMsDefault, atMs - sinceMs))
  else if (failure.isCrash) waitMs = waitMinMsDefault * crashesOf(failures, message.attempts)
  const dueMs = Math.min(atMs + (retryAfterMs ?? waitMs * (1 + random.float())), message.expiresMs)
  const attempts = countsAsAttempt ? message.attempts : message.attempts - 1
  return { kind: 'postponed', dueMs, attempts, failures }
}

/** Drops the oldest stacks. */
function withinStackLimit(failures: readonly FailedDelivery[]): readonly FailedDelivery[] {
  let length = failures.reduce((sum, { stack = '' }) => sum + stack.length, 0)
  return failures.map((failure) => {
    if (length <= stacksLengthMax) return failure
    length -= failure.stack?.length ?? 0
    return withoutStack(failure)
  })
}

export function withoutStack({ stack: _, ...failure }: FailedDelivery): FailedDelivery {
  return failure
}

/** Counts the crashes since the handler last returned an error. A replay resets `attempts`, and so the count. */
export function crashesOf(failures: readonly FailedDelivery[], attempts: number): number {
  const recent = failures.slice(
    failures.findLastIndex(({ code }) => code === 'ERR_NODOSUM_REMOTE_ERROR') + 1,
  )
  return Math.min(attempts, recent.filter(({ isCrash }) => isCrash).length)
}

/** Like `crashesOf`, but up to four. Further crashes do not lengthen a job's isolation. */
export function crashLevelOf(failures: readonly FailedDelivery[], attempts: number): number {
  return attempts === 0 ? 0 : Math.min(fragileLevel - 1, crashesOf(failures, attempts))
}

/** Returns how many of a job's finished attempts have counted towards `crashesMax`. A replay resets the count. */
function crashesApart(failures: readonly FailedDelivery[], attempts: number): number {
  return attempts <= 0
    ? 0
    : (failures.findLast(({ crashes }) => crashes !== undefined)?.crashes ?? 0)
}

/**
 * Returns how many attempts may follow the finished ones. A crash that counts apart extends the limit instead of
 * taking its attempt back, because the number of an attempt identifies its claim.
 */
export function attemptsLeft(
  failures: readonly FailedDelivery[],
  attempts: number,
  { deliveriesMax, crashesMax }: Limits,
): number {
  return (
    deliveriesMax - attempts + (crashesMax === undefined ? 0 : crashesApart(failures, attempts))
  )
}

/** Whether a job is retried if the attempt after the finished ones ends in a crash. */
export function affordsCrash(
  failures: readonly FailedDelivery[],
  attempts: number,
  { deliveriesMax, crashesMax }: Limits,
): boolean {
  return crashesMax === undefined
    ? attempts + 1 < deliveriesMax
    : crashesApart(failures, attempts) < crashesMax
}

/**
 * Returns the isolation level of a job's next attempt: its `crashLevelOf`, `fragileLevel`, or `Infinity` for a
 * crashed job that cannot afford to crash again.
 */
export function isolationOf(
  failures: readonly FailedDelivery[],
  attempts: number,
  deliveriesMax: number,
  crashesMax?: number,
): number {
  const crashes = crashLevelOf(failures, attempts)
  if (crashes === 0) return isHeldBack(failures.at(-1)) ? fragileLevel : 0
  return affordsCrash(failures, attempts, { deliveriesMax, crashesMax })
    ? crashes
    : Number.POSITIVE_INFINITY
}

/** Whether a worker has sent a fragile job to the queue of that level. */
function isHeldBack(failure: FailedDelivery | undefined): boolean {
  return failure?.code === 'ERR_NODOSUM_OVERLOAD' && failure.message.includes(fragileRejection)
}

/** Whether a worker may still be running the job. */
export function isInDoubt(failures: readonly FailedDelivery[]): boolean {
  const last = failures.at(-1)
  return last?.code === unknownOutcome && last.isCrash !== true
}

export function withoutDoubt(failures: readonly FailedDelivery[]): readonly FailedDelivery[] {
  return isInDoubt(failures) ? failures.slice(0, -1) : failures
}

/** Records in a failure history that another node may hold or run the job. */
export function markInDoubt(
  failures: readonly FailedDelivery[],
  atMs: number,
  message = 'the job was offered to another node in a handoff',
): readonly FailedDelivery[] {
  return [...withoutDoubt(failures), { atMs, code: unknownOutcome, message }].slice(-failuresMax)
}

/** After this many rejections, the next one counts as an attempt. A longer list would not fit in a route. */
const rejectersMax = 40

/** Returns the workers that have rejected the job since its last rejection that counted. */
export function rejectersOf(failures: readonly FailedDelivery[]): readonly number[] | undefined {
  return failures.find(({ rejectedBy }) => Array.isArray(rejectedBy))?.rejectedBy
}

/**
 * During a deploy, workers have different schemas. A job uses an attempt only when all of them have rejected it.
 * Returns the job's new history, and whether the job goes to another worker. If not, the retry policy applies.
 *
 * @param worker see `processHash`
 */
export function afterRejection(
  failures: readonly FailedDelivery[],
  { atMs, code, message, privateRanges }: FailedDelivery,
  worker: number,
  hasWorkerExcept: (rejectedBy: readonly number[]) => boolean,
): { readonly failures: readonly FailedDelivery[]; readonly isPassedOn: boolean } {
  const before = rejectersOf(failures) ?? []
  const isNew = !before.includes(worker) && before.length < rejectersMax
  // Sorted, so that jobs with the same workers share a queue.
  const rejectedBy = [...before, worker].sort((one, other) => one - other)
  if (code === 'ERR_NODOSUM_NO_HANDLER' && before.length > 0 && isNew) {
    // A worker without the method must not keep the job waiting for its verdict.
    const marked = failures.map((one) => (one.rejectedBy ? { ...one, rejectedBy } : one))
    return { failures: marked, isPassedOn: true }
  }
  if (code !== 'ERR_NODOSUM_PAYLOAD_INVALID') return { failures, isPassedOn: false }
  const others = failures.filter((one) => one.rejectedBy === undefined)
  if (!isNew || !hasWorkerExcept(rejectedBy)) return { failures: others, isPassedOn: false }
  const rejection = { atMs, code, message, ...(privateRanges && { privateRanges }), rejectedBy }
  return { failures: [...others, rejection].slice(-failuresMax), isPassedOn: true }
}
