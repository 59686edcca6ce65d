import { isThenable, quoting } from '@nodosum/kernel/internal'
import { refusal } from '../base/failure.ts'
import type { MessageHandler } from '../contracts/handler.ts'
import type { KeyGate } from '../routing/state-port.ts'
import { envelopeBit } from '../wire/envelope.ts'
import type { Failure } from '../wire/message-frames.ts'

/** Beyond this, the oldest key is forgotten, and its next message can overtake a returned one. */
const returnedKeysMax = 16_384

/** Tells the sender that it has found the owner, and only has to wait. */
const retryAfterMs = 10

/** Returns the messages of one lane to their sender until their key has arrived. See `KeyedSends`. */
export class KeyedIntake {
  /** Keys that went to another node stay until they are displaced, so a full set is healthy and not reported. */
  readonly #returned = new Set<string>()

  /** Returns a rejection, or null. @param rejection the result of the lane's other checks */
  admit(
    key: string,
    bits: number,
    gate: Pick<KeyGate, 'lacks'> | undefined,
    rejection: Failure | null,
  ): Failure | null {
    const wouldOvertake = (bits & envelopeBit.follows) !== 0 && this.#returned.has(key)
    const failure =
      rejection === null && (wouldOvertake || gate?.lacks(key))
        ? refusal('ERR_NODOSUM_NOT_OWNER', quoting('not yet the owner of ', key), { retryAfterMs })
        : rejection
    if (failure === null) this.#returned.delete(key)
    else if (isReroutable(failure.code)) this.#remember(key)
    return failure
  }

  #remember(key: string): void {
    this.#returned.delete(key)
    if (this.#returned.add(key).size <= returnedKeysMax) return
    const [oldest = key] = this.#returned
    this.#returned.delete(oldest)
  }
}

/** Whether the sender of a message to `ownerOf(key)` sends it again after this rejection. */
export function isReroutable(code: string): boolean {
  return code === 'ERR_NODOSUM_NOT_OWNER' || code === 'ERR_NODOSUM_PEER_DRAINING'
}

/** Keeps the key on this node while the handler runs. */
export function reserving(gate: KeyGate, key: string, handler: MessageHandler): MessageHandler {
  return (payload, context) => {
    const release = gate.reserve(key, context)
    let result: unknown
    try {
      result = handler(payload, context)
      // A query builder runs its query for each call of `then`.
      if (isThenable(result)) result = Promise.resolve(result)
      return result as ReturnType<MessageHandler>
    } finally {
      if (release !== null && result instanceof Promise) result.then(release, release)
      else release?.()
    }
  }
}
