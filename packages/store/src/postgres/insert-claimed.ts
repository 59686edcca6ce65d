import { isNodosumError, type MessageToStore, type Placement } from '@nodosum/kernel'
import type { LateClaims } from './late-claims.ts'
import type { QueueCursor } from './queue-cursor.ts'
import type { SqlRow } from './sql-statement.ts'

type Claim = NonNullable<ReturnType<NonNullable<MessageToStore['claimOffer']>['take']>>

interface InsertDependencies {
  readonly cursor: QueueCursor
  readonly lateClaims: LateClaims
  /** Runs `insertClaimedSql`. */
  run(values: readonly unknown[], onLate: () => void): Promise<readonly SqlRow[]>
}

/** Inserts a job whose sender has a slot for it, and resolves with its position. */
export async function insertClaimed(
  message: MessageToStore,
  { nowMs, untilMs, worker }: Claim,
  { cursor, lateClaims, run }: InsertDependencies,
): Promise<number> {
  const { id, application, envelope, payload, acceptedMs, expiresMs } = message
  const { route, priority } = message.placement as Placement
  const scans = JSON.stringify(cursor.scans({ application, route }, priority))
  const job = [id, envelope, payload, Math.round(acceptedMs), Math.round(expiresMs), priority]
  const claimed = `1 ${nowMs} ${worker}`
  // The sender has been told of a failure and does not run the job, which would otherwise count as crashed.
  const unclaim = (): void => lateClaims.undo([{ id, attempts: 1, untilMs, route, claimed }])
  const [row] = await run([application, route, scans, ...job, untilMs, claimed], unclaim).catch(
    (error: unknown) => {
      if (isNodosumError(error) && error.class === 'ambiguous') unclaim()
      throw error
    },
  )
  if (Number(row?.attempts) === 1) message.claimOffer?.confirm()
  cursor.saw(Number(row?.position), priority)
  return Number(row?.position)
}
