import type { DatabaseClient, StoreSource } from '@nodosum/kernel'
import { copyOf } from './copied-options.ts'

export type TransactionBinder = Pick<StoreSource, 'bindTransaction'>

/**
 * Runs a call with its option `transaction` bound to the transaction that is open now. Every call that takes the
 * option must pass through here before its first await. Invalid options are left for the call to reject.
 */
export function withBoundTransaction<Options, Result>(
  store: TransactionBinder | null,
  options: Options,
  call: (options: Options) => Result,
): Result {
  const given = (options as { readonly transaction?: DatabaseClient } | undefined)?.transaction
  if (given === undefined || store?.bindTransaction === undefined) return call(options)
  return store.bindTransaction(given, (transaction) => {
    if (transaction === given) return call(options)
    // Options may inherit defaults from a prototype.
    return call({ ...copyOf(options as Options & object), transaction })
  })
}
