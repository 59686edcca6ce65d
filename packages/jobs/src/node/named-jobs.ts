import type { PayloadCodec } from '@nodosum/kernel/codec'
import { type CallOptions, checkCallOptions } from '@nodosum/kernel/options/internal'
import type { JobOptions, MessageContext } from '@nodosum/messaging'
import { callHandler, checkBackoff, jobOptions } from '@nodosum/messaging/internal'
import { newJob } from '../enqueue/new-job.ts'
import { AttemptContext } from './job-contexts.ts'
import type { NodeProducer } from './node-producer.ts'

const unsupported = [
  'priority',
  'crashesMax',
  'groupConcurrencyMax',
  'groupRate',
  'deadLettersKeptMs',
]

/** Jobs whose ids a layer above chooses. The store does not deduplicate them. */
export interface NamedJobs {
  /** @throws `CONFIG_INVALID` unless each option is a valid retry option or is accepted by `others` */
  checkOptions(call: string, options: unknown, others: CallOptions): void
  /** Stores a job for any worker of the application. */
  enqueue(
    application: string,
    id: string,
    payload: unknown,
    options: JobOptions & { readonly deliveriesMax: number },
  ): Promise<string>
  /** Runs a schedule's handler inside the middleware. */
  runHandler(job: MessageContext, payload: unknown, handler: () => unknown): unknown
  /** Calls the listener if `jobs.stop` ends this attempt. */
  onStop?(job: MessageContext, listener: () => void): void
}

export function namedJobs(producer: NodeProducer, codec: PayloadCodec): NamedJobs {
  return {
    checkOptions: (call, options, others) => {
      const retryOptions = [...jobOptions].filter(([name]) => !unsupported.includes(name))
      checkCallOptions(call, options, new Map([...others, ...retryOptions]))
      checkBackoff(call, options as JobOptions)
    },
    runHandler: (job, payload, handler) => callHandler('schedule', handler, payload, job),
    onStop: (job, onStop) => {
      AttemptContext.attemptOf(job as AttemptContext).onStop = onStop
    },
    enqueue: async (application, id, value, options) => {
      const [payload, lane] = [codec.encode(value), producer.laneOf(application, undefined)]
      const subject = {
        call: 'a tick',
        application,
        method: null,
        declared: undefined,
        payload,
        lane,
      }
      await producer.storeUntraced([{ ...newJob(subject, options, producer.options), id }])
      return id
    },
  }
}
