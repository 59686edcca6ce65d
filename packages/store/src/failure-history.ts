import type { FailedDelivery, Settlement } from '@nodosum/kernel'
import { originOf } from './encryption/sealed-text.ts'

export type FailedSettlement = Exclude<Settlement, { readonly kind: 'delivered' }>

const omitted = 'omitted: store full'
const lastTextLengthMax = 100

/**
 * Shortens a message's failure history when the store is over its size limit. Keeps the latest failure for
 * each error code, because the codes show whether a handler may have run.
 *
 * @param keepsLastText keeps the start of the last error message, which explains why the message failed
 */
export function shortenHistory(
  failures: readonly FailedDelivery[],
  keepsLastText: boolean,
): readonly FailedDelivery[] {
  const latest = failures.filter(
    (failure) => failures.findLast(({ code }) => code === failure.code) === failure,
  )
  return latest.map((failure) => {
    // A truncated ciphertext cannot be decrypted.
    const keepsText =
      keepsLastText && failure === latest.at(-1) && originOf(failure.message) === null
    const message = keepsText ? failure.message.slice(0, lastTextLengthMax) : omitted
    return { ...failure, message, stack: undefined }
  })
}

/**
 * Returns the failure history to write on a full disk, where rows must not grow. Keeps one failure to show
 * that a handler may have run, or none if the attempt count already shows that.
 */
export function minimalHistory(settlement: FailedSettlement): readonly FailedDelivery[] {
  if (settlement.kind === 'postponed' && settlement.attempts > 0) return []
  const last = settlement.failures.findLast(
    ({ code }) => code === 'ERR_NODOSUM_REMOTE_ERROR' || code === 'ERR_NODOSUM_DELIVERY_UNKNOWN',
  )
  return last === undefined
    ? []
    : [{ ...last, message: omitted, name: undefined, stack: undefined }]
}
