import type { NodeId, Scheduler } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import type { JobTerms } from '@nodosum/kernel/internal'
import { type JobMethod, PermanentError, type Schema } from '@nodosum/messaging'
import { validateOutput } from '@nodosum/messaging/internal'
import { encodeResult, resultCodecOf } from '../records/job-results.ts'
import { encodeValue, progressBytesMax } from '../records/job-values.ts'
import { JobReporter } from '../waiters/job-reporter.ts'
import type { RecentResults } from '../waiters/recent-results.ts'
import type { JobChannel } from '../workers/job-channel.ts'

export interface OutputDependencies {
  readonly scheduler: Scheduler
  readonly codec: PayloadCodec
  readonly channel: JobChannel
  readonly results: RecentResults
}

interface Reporting {
  readonly id: string
  readonly application: string
  readonly method: string | null
  readonly terms: JobTerms | null
  readonly holder: { readonly peer: NodeId }
  readonly isAborted: boolean
}

/** Validates the progress and the result of one attempt, and reports them to the holder of its claim. */
export class AttemptOutputs {
  /** Both are encoded. */
  progress: string | undefined
  result: string | undefined
  readonly #attempt: Reporting
  readonly #method: JobMethod
  readonly #dependencies: OutputDependencies
  /** Null if the job was enqueued without keeping anything. */
  readonly #reporter: JobReporter | null
  /** The reports that an asynchronous schema is validating. It rejects if one was invalid. */
  #validating: Promise<void> | null = null

  constructor(attempt: Reporting, method: JobMethod, dependencies: OutputDependencies) {
    const { scheduler, channel } = dependencies
    this.#attempt = attempt
    this.#method = method
    this.#dependencies = dependencies
    this.#reporter = attempt.terms?.features?.isKept
      ? new JobReporter(attempt.id, { scheduler, channel, holder: () => attempt.holder.peer })
      : null
  }

  /** @throws `PAYLOAD_INVALID`, `MESSAGE_TOO_LARGE` */
  reportProgress(value: unknown): void {
    const { codec } = this.#dependencies
    const encode = (given: unknown): string =>
      encodeValue(codec, given, 'progress', progressBytesMax)
    const report = (text: string): void => {
      this.progress = text
      if (!this.#attempt.isAborted) this.#reporter?.progress(text)
    }
    const checked = this.#checked('progress', value, codec)
    const text = checked instanceof Promise ? checked.then(encode) : encode(checked)
    if (typeof text === 'string' && this.#validating === null) return report(text)
    this.#validating = Promise.all([text, this.#validating]).then(([later]) => report(later))
    // The end of the attempt reports the error.
    this.#validating.catch(() => undefined)
  }

  /** @throws `PermanentError` if the result, or a progress before it, is invalid */
  async keepResult(value: unknown): Promise<void> {
    const { codec, results } = this.#dependencies
    const { id, application, method } = this.#attempt
    try {
      await this.#validating
      if (this.#method.result === undefined) return
      const checked = this.#checked('result', value, resultCodecOf(codec))
      this.result = encodeResult(codec, checked instanceof Promise ? await checked : checked)
      results.add(id, { application, method, result: this.result })
    } catch (cause) {
      // The work is done. A retry would repeat it, and fail again.
      throw new PermanentError((cause as Error).message, { cause })
    }
  }

  /** Resolves when the holder has the last progress and the result. */
  async finish(): Promise<void> {
    await this.#reporter?.finish(this.result)
  }

  #checked(part: 'progress' | 'result', value: unknown, codec: PayloadCodec): unknown {
    return validateOutput(this.#method[part] as Schema, value, part, this.#method, codec)
  }
}
