import { type DatabaseClient, type MessageStore, NodosumError } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { checkCallOptions, checkFunction, described } from '@nodosum/kernel/options'
import { invalid, PermanentError } from '../job-errors.ts'
import { transactionOptions } from '../job-options.ts'
import { ownIdOption } from '../records/job-ids.ts'
import { recordGraceMs } from '../records/job-status.ts'
import { decodeValue, encodeValue } from '../records/job-values.ts'
import { checkTransaction, requireShared } from '../records/store-support.ts'

const call = 'context.step(name, run, options)'
const stepsMax = 10_000

interface JobStepsDependencies {
  readonly store: MessageStore | null
  readonly codec: PayloadCodec
  wallMs(): number
  /** Throws if the attempt should not start another step. */
  checkpoint(): void
}

/** The steps of one attempt. A step that an earlier attempt has finished returns its stored result. */
export class JobSteps {
  readonly #id: string
  readonly #dependencies: JobStepsDependencies
  readonly #steps = new Map<string, Promise<string> | 'finished'>()

  constructor(messageId: string, dependencies: JobStepsDependencies) {
    this.#id = messageId
    this.#dependencies = dependencies
  }

  async run(
    name: string,
    run: () => unknown,
    options?: { readonly transaction?: DatabaseClient | undefined },
  ): Promise<unknown> {
    if (!ownIdOption.accepts(name))
      throw invalid(`${call}: name takes ${ownIdOption.takes}, not ${described(name)}`)
    checkFunction(call, run, 'which does the work of the step')
    checkCallOptions(call, options, transactionOptions)
    const before = this.#steps.get(name)
    if (before instanceof Promise) throw repeated(name)
    if (before === undefined && this.#steps.size === stepsMax)
      throw new PermanentError(
        `a job may have ${stepsMax} steps: do more work in each, or split the job`,
      )
    const running = this.#runOnce(name, run, options?.transaction, before === 'finished')
    this.#steps.set(name, running)
    try {
      const value = await running
      this.#steps.set(name, 'finished')
      // The first attempt gets what a later one would get.
      return decodeValue(this.#dependencies.codec, value)
    } catch (error) {
      this.#steps.delete(name)
      throw error
    }
  }

  /** Resolves when the running steps have ended. */
  async idle(): Promise<void> {
    await Promise.allSettled(this.#steps.values())
  }

  /** @param isRepeat this attempt has run the step before, which is right only if that was rolled back */
  async #runOnce(
    name: string,
    run: () => unknown,
    transaction: DatabaseClient | undefined,
    isRepeat: boolean,
  ): Promise<string> {
    const { store, codec, wallMs, checkpoint } = this.#dependencies
    const shared = requireShared(store, call)
    checkTransaction(store, transaction, 'context.step(…, { transaction })')
    const step = {
      id: this.#id,
      name: `step ${encodeURIComponent(name.toWellFormed())}`,
      expiresMs: Math.ceil(wallMs()) + recordGraceMs,
    }
    const known = await shared.beginStep(step, transaction)
    if (known === null) {
      const message = `cannot run the step ${name}: the job was stopped, has finished elsewhere, or is not in this node's store`
      throw new NodosumError('ERR_NODOSUM_JOB_CANCELLED', message)
    }
    if (known !== '' && isRepeat) throw repeated(name)
    if (known !== '') return known
    if (transaction !== undefined && (await store?.isTransaction?.(transaction, true)) === false)
      throw invalid(
        `${call} was given a pool or a client outside a transaction: pass the client of your open transaction`,
      )
    checkpoint()
    const result = await run()
    let value: string
    try {
      value = encodeValue(codec, result, `the result of step ${name}`)
    } catch (cause) {
      // A retry would repeat the step's effect, and fail again.
      throw new PermanentError((cause as Error).message, { cause })
    }
    await store?.records?.write({ ...step, value }, true, transaction)
    return value
  }
}

function repeated(name: string): Error {
  return new PermanentError(
    `${call}: the job has two steps named ${described(name)}; give each its own name`,
  )
}
