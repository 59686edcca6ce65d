import type { DatabaseClient } from '@nodosum/kernel'
import type { ExpectedRow, JobRow, NewJob } from '../enqueue/store-jobs.ts'
import type { CompleterDependencies } from './completer.ts'

type Engine = Pick<CompleterDependencies<never>, 'state' | 'lease' | 'poller'>

/** Claims a new job before it is written if it can start at once, and otherwise wakes its queue afterwards. */
export function expectRow(
  { state, lease, poller }: Engine,
  given: JobRow,
  { call, isAwaited, isOfEvent, family }: NewJob,
  transaction: DatabaseClient | undefined,
): ExpectedRow {
  const { application, payload, dueMs, placement } = given
  const { route, priority, orderingKey, groupLimit } = placement
  const claimer = poller.claimer(application)
  const isFragile = call.deliveriesMax === 1 || call.crashesMax === 0
  if (isFragile) claimer.forbidPrefetch(route)
  const isReady = dueMs === 0 && transaction === undefined
  const isUrgent = lease.isShared && isAwaited === true
  const isFree = orderingKey === undefined && groupLimit === undefined
  // An earlier run may have stored a child under the same id.
  const isChild = family !== undefined && !isOfEvent
  const mayStart = isReady && isFree && !isChild && (poller.hasPolled || isUrgent)
  const claim = mayStart ? claimer.tryClaimNew(route, payload.length, isUrgent) : null
  // A sender that exits right after the call must not cost a job its only attempt.
  const mayOffer = mayStart && claim === null && !isFragile && lease.isShared
  const offer = mayOffer && !isOfEvent ? claimer.offerClaim(route, payload) : undefined
  const row = { ...given, failures: [], position: 0 }
  if (claim !== null) {
    row.dueMs = lease.untilMs(row.acceptedMs)
    row.attempts = 1
    row.placement = { ...placement, isRunning: true }
  }
  // A local store runs statements in order, so the job can be claimed before its write has finished.
  const isCounted = isReady && !lease.isShared
  if (isCounted && claim === null) claimer.wake(route, 1, { priority })
  const { shortClaims } = claimer
  const dropped = (): void => {
    if (claim !== null) claimer.stored(row, claim, false)
    offer?.end(row)
  }
  return {
    row: offer ? { ...row, claimOffer: offer } : row,
    dropped,
    failed: (error) => {
      state.recordError(error)
      dropped()
    },
    stored: (position, status) => {
      row.position = position
      if (status !== 'kept') state.counters.accepted += 1
      state.writeSucceeded()
      if (claim !== null) claimer.stored(row, claim, true)
      else if (!offer?.end(row) && (!isCounted || claimer.shortClaims !== shortClaims)) {
        const placed = (stage?: 'open' | 'ended'): void =>
          poller.placed({ application, route, position }, dueMs, priority, stage)
        if (transaction === undefined) placed()
        else if (!afterTransaction(transaction, () => state.isClosed || placed('ended')))
          placed('open')
      }
      poller.pollWithin()
    },
  }
}

/** The members of `pg.Client` that reveal the end of a transaction. */
interface ObservableClient {
  getTransactionStatus(): string | null
  on(event: 'drain', listener: () => void): unknown
  off(event: 'drain', listener: () => void): unknown
}

/** Further jobs of one transaction are left to the regular polls. */
const callbacksMax = 1_024

const waiting = new WeakMap<object, (() => void)[]>()

/** Calls back when the client's transaction has committed or rolled back. Returns false if it cannot tell. */
export function afterTransaction(bound: DatabaseClient, callback: () => void): boolean {
  const transaction = 'callersClient' in bound ? (bound.callersClient as DatabaseClient) : bound
  if (!('getTransactionStatus' in transaction && 'on' in transaction)) return false
  const client = transaction as unknown as ObservableClient
  if (client.getTransactionStatus() !== 'T') return false
  const callbacks = waiting.get(client) ?? []
  if (callbacks.length < callbacksMax) callbacks.push(callback)
  if (waiting.has(client)) return true
  const onDrain = (): void => {
    if (client.getTransactionStatus() !== 'I') return
    client.off('drain', onDrain)
    waiting.delete(client)
    for (const one of callbacks) one()
  }
  waiting.set(client, callbacks)
  client.on('drain', onDrain)
  return true
}
