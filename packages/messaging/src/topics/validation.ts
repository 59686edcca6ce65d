import { type ValidationResult, validate } from '../base/standard-schema.ts'
import type { Waits } from '../base/waits.ts'
import type { TopicMethod } from '../contracts/method.ts'
import type { Topic } from './topic-table.ts'

/** Validates a payload. An async schema gets a deadline, because later messages wait for it. Never rejects. */
export function validatePayload(
  method: TopicMethod,
  payload: unknown,
  topic: Topic,
  waits: Waits,
  original?: unknown,
): ValidationResult | Promise<ValidationResult> {
  const validation = validate(method.payload, payload, 'payload', original)
  if ('issues' in validation) return validation
  const { sendTimeoutMs } = topic.handlers.policy.settings
  const issues = [`payload: validation timed out after ${sendTimeoutMs} ms`]
  return waits
    .during(validation, sendTimeoutMs, undefined)
    .catch(() => ({ value: undefined, issues }))
}
