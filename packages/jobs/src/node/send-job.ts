import type { StoredMessage } from '@nodosum/kernel'
import type { EncodedPayload } from '@nodosum/kernel/codec'
import type { JobTerms } from '@nodosum/kernel/internal'
import type { Lane, Target } from '@nodosum/messaging'
import {
  asReceived,
  canaryDraw,
  chooseByRule,
  type Envelope,
  type EnvelopeFields,
  envelopeBit,
  type Fields,
  isRule,
  isTooLarge,
  keyOf,
  type MessageRouter,
  type SendSettings,
} from '@nodosum/messaging/internal'
import { isRedelivered } from '../attempts/job-frames.ts'
import type { StoredCall } from '../records/stored-call.ts'
import { ownerGroupOf } from './job-route.ts'
import { LocalWorker } from './local-worker.ts'

/**
 * Makes one delivery attempt for a job. Resolves when its handler has finished.
 *
 * @throws the errors of `send` with `confirm: 'handled'`, synchronously or as a rejection
 */
export function deliverJob(
  { router, durable }: Lane,
  message: StoredMessage,
  call: StoredCall,
  job?: JobTerms,
  worker?: string,
): Promise<unknown> {
  const { environment, handlers } = router.routes
  // A rule with a key resolves to the same worker, and adds the headers for its ownership check.
  const to = worker === undefined || keyOf(call.to) !== null ? call.to : worker
  const { directory, self } = environment
  const group = to === self ? ownerGroupOf(call, directory.tags(self)) : null
  const delivery = sendJob(
    router,
    to,
    { bytes: message.payload, cbor: call.cbor },
    attemptEnvelope(message, call, job, group),
    {
      confirm: 'handled',
      timeoutMs: handlers.policy.settings.sendTimeoutMs,
      isDurable: true,
      signal: undefined,
      marks: call.isBroadcast ? envelopeBit.broadcast : 0,
    },
  )
  handlers.traffic.countJobAttempt(message, delivery)
  if (call.isBroadcast) durable.observe(message.id, delivery)
  return delivery
}

/** Sends an attempt, which is never rerouted. If this node is the worker, nothing is framed. */
function sendJob(
  router: MessageRouter,
  to: Target,
  encoded: EncodedPayload,
  fields: Fields,
  settings: SendSettings,
): Promise<unknown> {
  const { environment, handlers, loadOf, laneTo } = router.routes
  const { self, directory, random, messageBytesMax, memberFeatures } = environment
  if (isRule(to)) {
    const { application, policy } = handlers
    const [view, draw] = [{ directory, random, memberFeatures }, canaryDraw(to, environment)]
    const { node, group } = chooseByRule(to, application, view, policy.avoided, draw, loadOf)
    return sendJob(router, node, encoded, { key: keyOf(to), group, ...fields }, settings)
  }
  // The lane rejects an oversized job, which a node with a higher limit may have stored.
  const isLocal = to === self && fields.job && !isTooLarge(encoded.bytes.length, 0, messageBytesMax)
  const worker = isLocal ? laneTo(self).localLane(LocalWorker) : null
  return (
    worker?.run(encoded, asReceived(fields), settings.marks) ??
    router.send(to, encoded, fields, settings)
  )
}

function attemptEnvelope(
  message: StoredMessage,
  call: StoredCall,
  job: JobTerms | undefined,
  group: Envelope['group'],
): EnvelopeFields {
  const { method, headers, correlationId, idempotencyKey } = call
  const redelivered = isRedelivered(message)
  const attempt = redelivered ? Math.max(job ? 1 : 2, message.attempts) : 1
  const storedId = message.id
  return {
    method,
    headers,
    attempt,
    redelivered,
    correlationId,
    idempotencyKey,
    storedId,
    job,
    ...(group && { group }),
  }
}
