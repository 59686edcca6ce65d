/** Checks the arguments of `node.jobs`. Each function throws `CONFIG_INVALID`. */

import { isApplicationId, quoting } from '@nodosum/kernel/internal'
import {
  type CallOption,
  type CallOptions,
  callFilters,
  checkCallOptions,
  described,
} from '@nodosum/kernel/options/internal'
import { invalid, ownIdOption } from '@nodosum/messaging/internal'
import type { JobQueue, QueuedMethod } from './job-api.ts'

/** With a method, `id` may be the caller's own id, and jobs of other methods do not match. */
export interface JobAddress {
  readonly id: string
  readonly of?: { readonly application: string; readonly method: string } | undefined
  /** For `find`: also a failed job that has given way to its replacement. Only the admin API asks, because programs expect it to be gone. */
  readonly withReplaced?: boolean | undefined
  /** For `find`: a result that cannot be read must not hide its job from an operator. */
  readonly withoutResult?: boolean | undefined
  /** For `find` by a waiter: the `position` of the job that it last saw, or 0. */
  readonly fromPosition?: number | undefined
}

export const applicationOption: CallOption = {
  takes: 'an application id',
  accepts: (value) => typeof value === 'string' && isApplicationId(value),
}

export const queueOptions: CallOptions = new Map([
  ['application', applicationOption],
  [
    'method',
    {
      takes: 'the name of a method',
      accepts: (value) => typeof value === 'string' && /^[\w.-]{1,64}$/.test(value),
    },
  ],
])

const queueFilters = callFilters(queueOptions)

/** Whether a call has the form with a method, rather than the one with only a message id. */
export function isMethod(value: unknown): value is QueuedMethod {
  return typeof value === 'object' && value !== null && 'kind' in value
}

export function addressOf(
  call: string,
  method: QueuedMethod,
  id: unknown,
): JobAddress & { of: object } {
  if (method?.kind !== 'message' || typeof method.application !== 'string')
    throw invalid(
      quoting(
        `${call} expects a job method of a contract, such as reports.export, not `,
        described(method),
      ),
    )
  if (!ownIdOption.accepts(id))
    throw invalid(quoting(`${call}: id takes ${ownIdOption.takes}, not `, described(id)))
  return { id: id as string, of: { application: method.application, method: method.name } }
}

/** Returns false for a text that no message id can be. */
export function checkMessageId(call: string, id: unknown): boolean {
  if (typeof id !== 'string')
    throw invalid(`jobs.${call}(messageId) takes a string, not ${described(id)}`)
  return /^[!-~]{1,64}$/.test(id)
}

export function dueMsOf(call: string, notBefore: Date): number {
  const isDate = Object.prototype.toString.call(notBefore) === '[object Date]'
  if (isDate && !Number.isNaN(notBefore.getTime())) return notBefore.getTime()
  throw invalid(`${call} takes a valid Date, not ${described(notBefore)}`)
}

export interface QueueNames {
  readonly application: string
  readonly method: string | undefined
  /** False if the names come from a contract, and so cannot be misspelt. */
  readonly isText: boolean
}

export function queueOf(call: string, queue: JobQueue): QueueNames {
  if (typeof queue === 'object' && queue !== null) {
    if ('implement' in queue) return { application: queue.id, method: undefined, isText: false }
    if (isMethod(queue)) return { ...addressOf(call, queue, 'any').of, isText: false }
    checkCallOptions(call, queue, queueFilters)
    const { application, method } = queue
    if (application !== undefined) return { application, method, isText: true }
  }
  throw invalid(
    `${call} expects a contract, a job method or { application, method }, not ${described(queue)}`,
  )
}
