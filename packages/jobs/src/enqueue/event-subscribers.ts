/** Decides which subscribers get an event from a client, whose own list may be older than that of the servers. */

import { type DatabaseClient, isNodosumError, type Logger, type SharedJobs } from '@nodosum/kernel'
import type { Enqueued, EventDefinition, JobMethod } from '@nodosum/messaging'
import type { Subscribers } from '@nodosum/messaging/internal'

export interface ClientEvent {
  readonly event: EventDefinition
  readonly subscribers: Subscribers
  readonly transaction: DatabaseClient | undefined
  readonly logger: Logger
  /** Stores the event's job for each method, all or none. `digest` is that of the servers, if their list applies. */
  store(methods: readonly JobMethod[], digest?: string): Promise<Enqueued[]>
}

/**
 * Stores an event for the client's own subscribers, and for those that the servers have added.
 *
 * A caller may send COMMIT right behind its call. So in a transaction, the jobs of the last known list are written at
 * once, and a new reading can only add to them. The transaction keeps the event whole.
 */
export async function storeClientEvent(
  emitted: ClientEvent,
  opening: SharedJobs | null | Promise<SharedJobs | null>,
): Promise<Enqueued[]> {
  const { event, subscribers, transaction, store } = emitted
  const own = subscribers.of(event)
  const shared = opening instanceof Promise ? await opening : opening
  if (shared === null) return await store(own)
  const reading = transaction === undefined ? shared.refreshSubscribers() : null
  if (reading !== null) await reading

  const known = subscribers.addedTo(own, event, shared.knownSubscribers())
  const methods = [...own, ...known.added]
  if (transaction === undefined) return await store(methods, known.digest)
  const stored = await (own.length > 0 ? store(methods, known.digest) : storeAdded(emitted, known))

  await shared.refreshSubscribers(transaction)
  const latest = subscribers.addedTo(methods, event, shared.knownSubscribers())
  return [...stored, ...(await storeAdded(emitted, latest))]
}

/** A caller that has not awaited its call has committed by now, so an error could not undo anything. */
async function storeAdded(
  { event, logger, store }: ClientEvent,
  { added, digest }: ReturnType<Subscribers['addedTo']>,
): Promise<Enqueued[]> {
  try {
    return await store(added, digest)
  } catch (error) {
    if (!isNodosumError(error) || error.details.transactionEnded !== true) throw error
    const names = added.map(({ application, name }) => `${application}.${name}`).join(', ')
    logger.warn(
      { event: 'job.subscriber_missed' },
      `${names} did not get the event ${event.name}, because its transaction had ended: await emit before you commit`,
    )
    return []
  }
}
