/** `new Outbox({ classifyError })` is released. This turns its answers into endings. */

import type { DeliveryFailure } from '../ports.ts'
import type { Ending } from './ending.ts'
import { unknownOutcome } from './retry-policy.ts'

export interface ClassifiedError extends Omit<DeliveryFailure, 'atMs'> {
  /** The attempt did not fail: its handler has asked for a later one, or `jobs.stop` has deleted the job. */
  readonly interruption?: 'postponed' | 'stopped' | undefined
}

export function endingOfClassified(classified: ClassifiedError): Ending {
  const { mayHaveRun, isExcused, isPermanent, needsOtherNode, ...rest } = classified
  const { interruption, retryAfterMs, ...error } = rest
  if (interruption === 'stopped') return { kind: 'stopped', error }
  if (interruption === 'postponed')
    return { kind: 'postponed', why: 'key-busy', delayMs: retryAfterMs ?? 0, error }
  if (error.code === unknownOutcome) return { kind: 'unknown', isOrderly: isExcused, error }
  if (!mayHaveRun)
    return { kind: 'refused', isOrderly: isExcused, needsOtherNode, retryAfterMs, error }
  if (isExcused) return { kind: 'returned', why: 'key-moved', retryAfterMs, error }
  return { kind: 'failed', isPermanent, retryAfterMs, error }
}
