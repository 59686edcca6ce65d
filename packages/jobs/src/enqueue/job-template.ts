/** A stored schedule keeps a template of its job, from which each tick makes one. */

import type { EnqueueOptions, MessageMethod } from '@nodosum/messaging'
import type { Envelope } from '../ports.ts'
import { bytesOf } from '../records/job-values.ts'
import type { JobFeatures } from '../records/stored-call.ts'
import type { JobTemplate } from '../records/stored-schedule.ts'
import { contractJob, type Producer } from './enqueue-calls.ts'
import { type CallJob, checkedOptions } from './new-job.ts'
import type { NewJob } from './store-jobs.ts'

/** Returns the job that `enqueue` would store. @throws `CONFIG_INVALID`, `PAYLOAD_INVALID` */
export async function jobOfSchedule(
  producer: Producer,
  call: string,
  method: MessageMethod,
  payload: unknown,
  given: EnqueueOptions,
): Promise<CallJob> {
  const options = checkedOptions(call, given, 0)
  const encoded = await producer.encode(method, payload)
  const job = await contractJob(producer, call, method, encoded, options)
  return { ...job, call: { ...job.call, sender: producer.sender } }
}

/** @param call the template's parsed envelope */
export function jobOfTick<Call extends Envelope>(
  application: string,
  { payload, expiresInMs }: JobTemplate,
  call: Call,
  schedule: JobFeatures['schedule'],
): NewJob<Call> {
  const features = { keepMs: 0, ...call.features, schedule }
  return { application, payload: bytesOf(payload), expiresInMs, call: { ...call, features } }
}
