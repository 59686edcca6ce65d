import type { EncodedPayload } from '@nodosum/kernel/codec'
import { isTooLarge } from '../base/size-limit.ts'
import { isRule, keyOf, type Target } from '../base/target.ts'
import { canaryDraw, chooseByRule } from '../send/choose-node.ts'
import type { Fields } from '../send/keyed-sends.ts'
import type { MessageRouter } from '../send/message-router.ts'
import type { SendSettings } from '../send/peer-lane.ts'
import { asReceived } from '../wire/envelope.ts'
import { LocalWorker } from './local-worker.ts'

/** Makes one attempt of a job, which is never rerouted. If this node is the worker, nothing is framed. */
export function sendJob(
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
