import type { MessageStore, StoredMessage } from '@nodosum/kernel'
import { type HandoffMessage, toHandoff } from './handoff.ts'
import { handoffTerms } from './leaving-backlog.ts'

interface Move {
  readonly adopt: (message: HandoffMessage) => Promise<void>
  readonly isOver: () => boolean
  readonly nowMs: () => number
}

/** Empties a store that has no outbox. A message is deleted only after its copy is on disk. */
export async function moveMessages(
  source: MessageStore,
  { adopt, isOver, nowMs }: Move,
): Promise<number> {
  const move = async (message: StoredMessage): Promise<void> => {
    const { position, failures, runAtMs = nowMs() } = message
    // The claim has counted an attempt that does not take place.
    const attempts = message.attempts - 1
    try {
      await adopt(toHandoff({ ...message, attempts }, nowMs()))
    } catch (error) {
      await source.settle(position, { kind: 'postponed', dueMs: runAtMs, attempts, failures })
      throw error
    }
    await source.settle(position, { kind: 'delivered' })
  }
  let count = 0
  while (!isOver()) {
    const claimed = await source.claimForHandoff({ ...handoffTerms, nowMs: nowMs() })
    const results = await Promise.allSettled(claimed.map(move))
    const failure = results.find((result) => result.status === 'rejected')
    if (failure !== undefined) throw failure.reason
    if (results.length === 0) break
    count += results.length
  }
  return count
}
