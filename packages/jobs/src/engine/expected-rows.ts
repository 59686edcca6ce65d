import type { DatabaseClient } from '@nodosum/kernel'
import type { ExpectedRow, JobRow, NewJob } from '../enqueue/store-jobs.ts'
import type { OutboxDependencies } from '../ports.ts'
import type { Lease } from './lease.ts'
import type { OutboxState } from './outbox-state.ts'
import type { Poller } from './poller.ts'
import { afterTransaction } from './transaction-end.ts'

interface Engine extends Pick<OutboxDependencies, 'store'> {
  readonly state: OutboxState
  readonly lease: Lease
  readonly poller: Poller
}

/** Claims a new job before it is written if it can start at once, and otherwise wakes its queue afterwards. */
export function expectRow(
  { state, lease, poller }: Engine,
  given: JobRow,
  { call, isAwaited, isOfEvent }: NewJob,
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
  const mayStart = isReady && isFree && (poller.hasPolled || isUrgent)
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
  return {
    row: offer ? { ...row, claimOffer: offer } : row,
    failed: (error) => {
      state.recordError(error)
      if (claim !== null) claimer.stored(row, claim, false)
      offer?.end(row)
    },
    stored: (position, status) => {
      row.position = position
      if (status !== 'kept') state.counters.accepted += 1
      state.writeSucceeded()
      if (claim !== null) claimer.stored(row, claim, true)
      else if (!offer?.end(row) && (!isCounted || claimer.shortClaims !== shortClaims)) {
        const placed = (isUncommitted = false): void =>
          poller.placed({ application, route }, dueMs, priority, isUncommitted)
        if (transaction === undefined) placed()
        else if (!afterTransaction(transaction, () => state.isClosed || placed())) placed(true)
      }
      poller.pollWithin()
    },
  }
}
