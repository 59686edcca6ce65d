import type { BootId } from '@nodosum/kernel'

/**
 * Returns the id prefix of all messages on one lane. Both ends derive a message id from the sender's boot id,
 * the lane's serial number and the sequence. The session id is not used, because it can change when two nodes
 * dial each other at once.
 */
export function messageIdPrefix(from: BootId, lane: { readonly serial: number }): string {
  return `${from}.${lane.serial}.`
}

/** Whether a stored message is pinned to one of the nodes that share its store. */
export function isPinnedId(messageId: string | null): boolean {
  return messageId?.startsWith('pin-') === true
}
