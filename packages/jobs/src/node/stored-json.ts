/**
 * Parses the JSON of jobs, which comes from a database or another node. Only types are checked,
 * because a stored job may have more fields, or exceed today's limits.
 */

import { type Check, isRecord, isText, isTextMap, parseRecord } from '../json-checks.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { upgradedWorker } from '../workers/worker-route.ts'

const isNumber: Check = (value) =>
  typeof value === 'number' && Math.abs(value) <= Number.MAX_SAFE_INTEGER

function isAbsentOr(check: Check, ...values: unknown[]): boolean {
  return values.every((value) => value === undefined || value === null || check(value))
}

/** Returns null for a malformed envelope. */
export function parseStoredCall(envelope: string): StoredCall | null {
  const call = parseRecord(envelope)
  if (call.to === upgradedWorker) call.to = call.target
  const { method, correlationId, idempotencyKey, orderingKey } = call
  const { notBeforeMs, redeliveryMinMs, redeliveryMaxMs, handlerTimeoutMs } = call
  const isValid =
    isTarget(call.to) &&
    isText(call.lane) &&
    isNumber(call.deliveriesMax) &&
    isAbsentOr(
      isText,
      call.class,
      method,
      correlationId,
      idempotencyKey,
      orderingKey,
      call.group,
      call.subscribers,
    ) &&
    isAbsentOr(isNumber, notBeforeMs, redeliveryMinMs, redeliveryMaxMs, handlerTimeoutMs) &&
    isAbsentOr(Number.isSafeInteger, call.priority, call.crashesMax, call.groupConcurrencyMax) &&
    isAbsentOr(isNumber, call.deadLettersKeptMs) &&
    isAbsentOr(isRate, call.groupRate) &&
    isAbsentOr(isTextMap, call.headers) &&
    isAbsentOr(isFeatures, call.features) &&
    isAbsentOr(isSender, call.sender)
  return isValid ? (call as unknown as StoredCall) : null
}

/** In the stored format, a job with features names `upgradedWorker`, and has its real target in `target`. */
export function formatStoredCall(
  call: Pick<StoredCall, 'features'> & { readonly to?: unknown },
): string {
  return JSON.stringify(call.features ? { ...call, to: upgradedWorker, target: call.to } : call)
}

function isFeatures(features: unknown): boolean {
  const isTick: Check = (tick) =>
    isRecord(tick) && isText(tick.id) && Number.isSafeInteger(tick.plannedMs)
  const isCause: Check = (cause) =>
    isRecord(cause) && isText(cause.event ?? cause.parent) && isAbsentOr(isText, cause.id)
  return (
    isRecord(features) &&
    isNumber(features.keepMs) &&
    isAbsentOr(isText, features.id) &&
    isAbsentOr(isCause, features.cause) &&
    isAbsentOr(isNumber, features.ownKeepMs, features.familyKeepMs) &&
    isAbsentOr(isTick, features.schedule)
  )
}

function isRate(rate: unknown): boolean {
  return isRecord(rate) && Number.isSafeInteger(rate.max) && isNumber(rate.perMs)
}

function isSender(sender: unknown): boolean {
  return isRecord(sender) && isText(sender.from) && isAbsentOr(isText, sender.identity)
}

function isTarget(to: unknown): boolean {
  if (!isRecord(to)) return [to].flat().every(isText)
  const { kind, key, tags, canary } = to
  if (!isText(kind) || !isAbsentOr(isText, key) || !isAbsentOr(isTextMap, tags)) return false
  if (!isRecord(canary)) return canary === undefined
  return isTextMap(canary.tags) && isNumber(canary.share) && isAbsentOr(isText, canary.key)
}
