import type { NodosumError } from '@nodosum/kernel'
import type { OutgoingLane } from '../ports.ts'
import { notConnected } from './failure.ts'

/** Whether a call is still buffered in this process and its lane supports withdrawing it. */
export function isWithdrawable(lane: OutgoingLane, sequence: number): boolean {
  return lane.withdraw !== undefined && lane.lastSent !== undefined && sequence > lane.lastSent
}

/** Withdraws the calls that are still buffered, and returns their sequences. */
export function withdraw(lane: OutgoingLane, sequences: readonly number[]): ReadonlySet<number> {
  const withdrawn = new Set(sequences.filter((sequence) => isWithdrawable(lane, sequence)))
  lane.withdraw?.(withdrawn)
  return withdrawn
}

/** Builds the error for a withdrawn call, which is safe to retry. */
export function notSent(reason: NodosumError): NodosumError {
  return notConnected('the peer became unreachable before the request was sent', reason)
}
