import { randomBytes } from 'node:crypto'
import {
  type AbortSignal,
  type DatabaseClient,
  isNodosumError,
  type JobRecord,
  type JobRecords,
  type MessageStore,
  NodosumError,
  type Scheduler,
  type SharedJobs,
} from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { hashText, keepMarks, quoting, sleep, within } from '@nodosum/kernel/internal'
import { checkCallOptions, checkFunction, described } from '@nodosum/kernel/options/internal'
import { PermanentError } from '@nodosum/messaging'
import {
  invalid,
  ownIdOption,
  transactionOptions,
  withBoundTransaction,
} from '@nodosum/messaging/internal'
import { stepNameOf, stepRecordOf } from '../records/job-ids.ts'
import { recordGraceMs } from '../records/job-status.ts'
import { decodeValue, encodeValue, unstorable } from '../records/job-values.ts'
import { decodeErrors, describeError, encodeErrors, restoreError } from '../records/step-error.ts'
import { undoneRecord } from '../records/undone-job.ts'
import { requireShared } from '../store/require-shared.ts'
import { departureError, EarlierPath } from './earlier-path.ts'
import { StepFailures } from './step-failures.ts'

const call = 'context.step(name, run, options)'
const resultOf = 'the result of step '
const retryDelayMs = 500
const stepsMax = 10_000
/** How long a handler's other branches may do without a step, while a new step waits for them to reach the run's goal. */
const branchWaitMs = 5_000
/** Ends the record of a step that was released, because the record of its failure is not read once it has finished. */
const retriedMark = 'retried'

interface StepOptions {
  readonly transaction?: DatabaseClient | undefined
}

/** What the handler knew when it called a step. */
interface Place {
  /** The failed steps that it has gone on from. */
  readonly failures: readonly string[]
  readonly mayUndo: boolean
  /** The number of the call in this run. */
  readonly call: number
}

interface JobStepsDependencies {
  /** Null until the node's store is open. */
  readonly store: MessageStore | null
  readonly codec: PayloadCodec
  readonly scheduler: Scheduler
  /** Aborts when the attempt no longer belongs to this worker. */
  readonly signal: AbortSignal
  /** Throws if the attempt should not start another step. */
  checkpoint(): void
  readonly attempt: number
  /** Whether a step has thrown because its attempt was interrupted. That is not an outcome of the step. */
  isInterruption(error: unknown): boolean
}

/** The steps of one attempt. A step that an earlier attempt has finished returns its stored result. */
export class JobSteps {
  readonly failures: StepFailures
  /** A hash of the names of the steps that have returned, in any order. */
  finishedHash: number | undefined
  /** When the handler has last read `isLastAttempt` as true, relative to its first step. */
  learntOfEnd: 'never' | 'before' | 'after' = 'never'
  /** Set once this run has left the path of the earlier ones. The job ends with it, whatever the handler does. */
  departure: PermanentError | null = null
  readonly #id: string
  readonly #dependencies: JobStepsDependencies
  /** Marks this attempt's records. It may run a step again after a rollback, but not after a commit. */
  readonly #mark = randomBytes(6).toString('hex')
  readonly #running = new Map<string, Promise<string>>()
  readonly #replayed = new Set<string>()
  readonly #interrupts = new Set<(reason: unknown) => void>()
  readonly #path = new EarlierPath()
  #pathRead: Promise<void> | null = null
  /** Wakes each step that waits for the run to reach its goal. */
  readonly #held = new Set<() => void>()
  /** Null until a step turns out to have finished in an earlier run, so that a first run reads no page. */
  #finished: FinishedSteps | null = null
  #calls = 0
  /** Whether this run has started the work of a step. */
  #hasWorked = false
  #isMarkedUndone = false
  /** Whether the handler has waited for nothing since its last step. Only kept for `stuckAt`. */
  #isJustBack = false
  #isClosed = false

  constructor(messageId: string, dependencies: JobStepsDependencies) {
    this.#id = messageId
    this.#dependencies = dependencies
    this.failures = new StepFailures(dependencies.attempt, (name, value) =>
      this.#writeFailures(name, value),
    )
  }

  run(name: string, run: () => unknown, options?: StepOptions): Promise<unknown> {
    const result = this.#run(name, run, options)
    // If its caller rolled back early, the rest of a step's writes would run outside the transaction.
    if (options?.transaction !== undefined) return result
    const { promise, resolve, reject } = Promise.withResolvers()
    const interrupt = (reason: unknown): void => {
      promise.catch(() => undefined)
      reject(reason)
    }
    this.#interrupts.add(interrupt)
    void result.then(resolve, reject).then(() => this.#interrupts.delete(interrupt))
    return promise
  }

  /** Rejects the calls of the running steps. Their work goes on, and its result is still stored. */
  interrupt(reason: unknown): void {
    for (const interrupt of this.#interrupts) interrupt(reason)
    this.#wakeHeld()
  }

  async #run(name: string, run: () => unknown, options: StepOptions | undefined): Promise<unknown> {
    if (!ownIdOption.accepts(name))
      throw invalid(quoting(`${call}: name takes ${ownIdOption.takes}, not `, described(name)))
    checkFunction(call, run, 'which does the work of the step')
    checkCallOptions(call, options, transactionOptions)
    if (this.#running.has(name) || this.#replayed.has(name)) throw repeated(name)
    if (++this.#calls > stepsMax)
      throw new PermanentError(
        `a job may have ${stepsMax} steps: do more work in each, or split the job`,
      )
    const place = {
      call: this.#path.called(name),
      failures: this.failures.before(name),
      mayUndo:
        this.learntOfEnd === 'after' || (this.learntOfEnd === 'before' && this.failures.hasAny),
    }
    this.#wakeHeld()
    const running = withBoundTransaction(
      this.#dependencies.store?.transactions ?? null,
      options,
      (bound) => this.#runOnce(name, run, bound?.transaction, place),
    )
    this.#running.set(name, running)
    try {
      const value = await running
      this.finishedHash = ((this.finishedHash ?? 0) + hashText(name)) >>> 0
      // The first attempt gets what a later one would get.
      return decodeValue(this.#dependencies.codec, value)
    } finally {
      this.#running.delete(name)
      this.#path.ended(name)
      this.#wakeHeld()
      if (this.#startsStuckWatch) {
        this.#isJustBack = true
        this.#dependencies.scheduler.immediate(() => {
          this.#isJustBack = false
        })
      }
    }
  }

  get #startsStuckWatch(): boolean {
    return this.failures.replayed !== null && !this.#hasWorked && !this.#isJustBack
  }

  /** Refuses further steps, which the next attempt would run at the same time. */
  close(): void {
    this.#isClosed = true
    this.#wakeHeld()
  }

  /** Resolves when the running steps have ended. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#running.values())
  }

  /** The failed step to which every later run would also come back, because this one has neither run nor looked up anything. */
  get stuckAt(): string | null {
    return this.#isJustBack && !this.#hasWorked ? this.failures.replayed : null
  }

  /** Whether `handlerReturned` has anything to check. */
  get mayHaveDeparted(): boolean {
    return this.departure !== null || this.#path.hasGoal
  }

  /** @throws `PermanentError` if the run has left the path of the earlier ones */
  async handlerReturned(): Promise<void> {
    if (this.departure === null) await this.#settle()
    this.departure ??= this.#path.departure
    if (this.departure !== null) throw this.departure
  }

  /**
   * Call when the handler has ended with an error. The steps that are behind it will run again.
   *
   * @returns `copy` if one of them has not run in this run; an error if the job must not go on
   */
  async handlerThrew(error: unknown): Promise<'copy' | 'failure' | PermanentError> {
    const failed = this.failures.behind(error)
    // The handler may have caught an error from outside its steps, and its last step may have been the reaction.
    if (failed.length === 0 && this.learntOfEnd === 'before' && this.#hasWorked)
      await this.#markUndone(undefined).catch(() => undefined)
    const standing = failed.find(({ isCopy, step }) => isCopy && step.stands)?.step
    const skipped = standing && (await this.#unreached())
    if (standing && skipped !== undefined)
      return departureError(standing.name, skipped, 'has thrown it instead', { cause: error })
    this.failures.release(failed)
    return failed.some(({ isCopy }) => isCopy) ? 'copy' : 'failure'
  }

  /** Returns a step that an earlier run has begun, and that this one has not called. */
  async #unreached(): Promise<string | undefined> {
    await this.#settle()
    return (await this.#begun(undefined)).find((name) => !this.#path.hasCalled(name))
  }

  /** Waits for the handler's other branches, which are still on their way. */
  async #settle(): Promise<void> {
    const { scheduler } = this.#dependencies
    do {
      await this.idle()
      await new Promise<void>((resolve) => scheduler.immediate(resolve))
    } while (this.#running.size > 0)
  }

  async #begun(transaction: DatabaseClient | undefined): Promise<string[]> {
    const read = (): Promise<readonly string[]> => this.#shared.begunSteps(this.#id, transaction)
    const records = await this.#persist(read, transaction)
    return records.map(stepNameOf)
  }

  async #loadPath(transaction: DatabaseClient | undefined): Promise<void> {
    const load = async (): Promise<void> => this.#path.load(await this.#begun(transaction))
    // A transaction may hold the pool's last connection, so it cannot wait for another step's read.
    if (transaction !== undefined) return await load()
    this.#pathRead ??= load().finally(() => {
      this.#pathRead = null
    })
    await this.#pathRead
  }

  /**
   * Holds a new step until the run has reached its goal. Nothing tells whether the handler has another branch that will
   * get there, so only time can. The step is not begun meanwhile, or a replay would take it for the earlier path.
   */
  async #awaitGoal(name: string): Promise<void> {
    const { scheduler, checkpoint } = this.#dependencies
    let isQuiet = false
    while (this.departure === null && this.#path.holds(name)) {
      if (this.#isClosed) throw refused(name, 'its attempt has failed')
      checkpoint()
      if (isQuiet) {
        this.departure = this.#path.departure
        break
      }
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#held.add(resolve)
      await within(scheduler, branchWaitMs, promise)
      isQuiet = this.#held.has(resolve) && this.#held.size === this.#running.size
      this.#held.delete(resolve)
    }
    if (this.departure !== null) throw this.departure
  }

  #wakeHeld(): void {
    if (this.#held.size === 0) return
    for (const wake of this.#held) wake()
    this.#held.clear()
  }

  #retried(name: string): void {
    this.#path.retried(name)
    this.#wakeHeld()
  }

  async #markUndone(transaction: DatabaseClient | undefined): Promise<void> {
    if (this.#isMarkedUndone) return
    const record = { ...this.#recordOf(''), name: undoneRecord, value: '' }
    const mark = (client?: DatabaseClient): Promise<void> =>
      this.#persist(() => this.#records.write(record, false, client), client)
    await mark(transaction)
    this.#isMarkedUndone = true
    // The transaction may roll back. No step can wait for this write, because that transaction locks the record.
    if (transaction !== undefined) mark().catch(() => undefined)
  }

  /** @throws `CONFIG_INVALID` unless the store can keep steps */
  get #shared(): SharedJobs {
    return requireShared(this.#dependencies.store, call)
  }

  /** Only a step writes to them, so there is a store. */
  get #records(): JobRecords {
    return (this.#dependencies.store as MessageStore).records
  }

  async #runOnce(
    name: string,
    run: () => unknown,
    transaction: DatabaseClient | undefined,
    place: Place,
  ): Promise<string> {
    const { codec, signal, checkpoint, isInterruption } = this.#dependencies
    const shared = this.#shared
    const step = this.#recordOf(name)
    if (this.departure !== null || this.#path.holds(name)) await this.#awaitGoal(name)
    // A transaction locks its step, so no other attempt can run it meanwhile.
    const isLate = this.#isClosed && transaction === undefined
    // Only the store can refuse the steps of a job that has ended. And `stuckAt` must start from the store's answer:
    // from elsewhere in the event loop, the handler could finish a lookup within the same turn.
    const asksStore =
      transaction !== undefined || this.#isClosed || signal.aborted || this.#startsStuckWatch
    const ahead = asksStore ? undefined : this.#finished && (await this.#finished.take(step.name))
    const known = ahead
      ? { value: ahead, failed: '' }
      : await this.#persist(() => shared.resumeStep(step, transaction), transaction)
    if (known === null)
      throw refused(
        name,
        "the job was stopped, is dead, has finished elsewhere, or is not in this node's store",
      )
    const [stored, mark, suffix] = known.value.split(' ')
    if (mark === this.#mark) throw repeated(name)
    if (stored && transaction === undefined) {
      this.#replayed.add(name)
      this.#finished ??= new FinishedSteps((offset) =>
        this.#persist(() => shared.finishedSteps(this.#id, offset), undefined),
      )
    }
    if (suffix === retriedMark) this.#retried(name)
    if (stored) return storedResult(known.value)
    // A rollback must not erase which branch followed a failure. No step can wait for this write, because its transaction locks the record.
    if (transaction !== undefined && place.failures.length > 0)
      shared.beginStep(step).catch(() => undefined)
    if (isLate) throw refused(name, 'its attempt has failed')
    checkpoint()
    if (known.failed) this.failures.inherit(name, known.failed)
    const inexact = this.failures.inexact(name)
    if (inexact !== null) {
      if (!this.#path.isLoaded) await this.#loadPath(transaction)
      this.#path.copied(name, place.call, inexact.stands)
    }
    this.failures.replay(name)
    const wasReleased = this.failures.wasReleased(name)
    if (wasReleased) this.#retried(name)
    if (place.failures.length > 0)
      await this.failures.stand(
        place.failures,
        transaction ? (...record) => this.#writeFailures(...record, transaction) : null,
      )
    if (place.mayUndo) await this.#markUndone(transaction)
    this.#hasWorked = true
    let result: unknown
    try {
      result = await run()
    } catch (error) {
      if (!isInterruption(error)) this.failures.add(name, error)
      throw error
    }
    // The caller can still roll back the step of a job that was stopped.
    if (transaction !== undefined) signal.throwIfAborted()
    let value: string
    let failure: Error | undefined
    try {
      value = `${encodeValue(codec, result, resultOf + name)} ${this.#mark}`
      if (wasReleased) value += ` ${retriedMark}`
    } catch (cause) {
      // The name is marked only now, so that successful steps do not fill the table of marks.
      quoting(resultOf, name)
      const message = `${keepMarks(cause as Error).message}. If the job does not need the result, return nothing`
      failure = new PermanentError(message, { cause })
      value = `${unstorable} ${this.#mark} ${encodeErrors([describeError(cause)])}`
    }
    const first = await this.#persist(
      () => shared.finishStep({ ...step, value }, transaction),
      transaction,
    )
    if (first === value && failure) throw failure
    return storedResult(first)
  }

  #recordOf(name: string): Omit<JobRecord, 'value'> {
    return {
      id: this.#id,
      name: stepRecordOf(name),
      expiresMs: Math.ceil(this.#dependencies.scheduler.wallMs()) + recordGraceMs,
    }
  }

  #writeFailures(name: string, value: string, transaction?: DatabaseClient): Promise<void> {
    const [shared, step] = [this.#shared, this.#recordOf(name)]
    return this.#persist(async () => {
      await Promise.all([
        this.#records.write({ ...step, name: `failed ${step.name}`, value }, true, transaction),
        // Only a step that was begun is checked for failures, and a rollback may have undone that.
        value === '' ? undefined : shared.beginStep(step, transaction),
      ])
    }, transaction)
  }

  /** Only its owner can retry a transaction. */
  #persist<Result>(write: () => Promise<Result>, transaction: unknown): Promise<Result> {
    return transaction === undefined ? throughOutages(this.#dependencies, write) : write()
  }
}

/** An outage of the store must not fail the attempt, or repeat a step that has run. */
export async function throughOutages<Result>(
  { scheduler, signal }: Pick<JobStepsDependencies, 'scheduler' | 'signal'>,
  run: () => Promise<Result>,
): Promise<Result> {
  for (;;) {
    try {
      return await run()
    } catch (error) {
      const isOutage =
        isNodosumError(error, 'ERR_NODOSUM_STORE_FAILED') && error.class !== 'permanent'
      if (!isOutage || signal.aborted) throw error
    }
    await sleep(scheduler, retryDelayMs, signal)
  }
}

function storedResult(record: string): string {
  const [result = '', , errors = ''] = record.split(' ')
  if (result !== unstorable) return result
  const [cause] = decodeErrors(errors).map(restoreError)
  const remedy =
    'The step has already run: remove it from the handler, or rename it to run it again'
  throw new PermanentError(`${cause?.message}. ${remedy}`, { cause })
}

function refused(name: string, reason: string): Error {
  return new NodosumError(
    'ERR_NODOSUM_JOB_CANCELLED',
    quoting('cannot run the step ', name, `: ${reason}`),
  )
}

function repeated(name: string): Error {
  const problem = quoting(
    'the job has two steps named ',
    described(name),
    '; give each its own name',
  )
  return keepMarks(new PermanentError(`${call}: ${problem}`))
}

type Page = Awaited<ReturnType<SharedJobs['finishedSteps']>>

/** No further page is read while this many bytes wait for their steps. */
const heldBytesMax = 8 * 1_048_576

/**
 * Reads ahead the results that a resumed job will ask for. A stored result never changes, so none can be stale. A step
 * that is missing here may still have finished: only the store can say that it has not.
 */
class FinishedSteps {
  readonly #read: (offset: number) => Promise<Page>
  readonly #values = new Map<string, string>()
  #heldBytes = 0
  #next: number | null = 0
  #reading: Promise<void> | null = null

  constructor(read: (offset: number) => Promise<Page>) {
    this.#read = read
  }

  /** Returns the value of a step's record, and forgets it. */
  async take(name: string): Promise<string | undefined> {
    while (!this.#values.has(name) && this.#next !== null && this.#heldBytes < heldBytesMax) {
      this.#reading ??= this.#readPage(this.#next).finally(() => {
        this.#reading = null
      })
      await this.#reading
    }
    const value = this.#values.get(name)
    this.#values.delete(name)
    this.#heldBytes -= value?.length ?? 0
    return value
  }

  async #readPage(offset: number): Promise<void> {
    const { steps, next } = await this.#read(offset)
    for (const { name, value } of steps) {
      if (!this.#values.has(name)) this.#heldBytes += value.length
      this.#values.set(name, value)
    }
    this.#next = next
  }
}
