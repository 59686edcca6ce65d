import type { AbortSignal, DatabaseClient } from '@nodosum/kernel'
import { newPolledController } from '@nodosum/kernel/node/internal'
import type { Lease } from './lease.ts'

/** Several locks that this node holds together. If one is lost, it keeps the others until `release`. */
export interface LeaseSet<Name extends string = string> {
  /** The fencing token of each name. Tokens of different names cannot be compared, so there is no `token`. */
  readonly tokens: Readonly<Record<Name, number>>
  /** Aborts when the node closes or any of the locks is lost or revoked, before another node can acquire it. */
  readonly signal: AbortSignal
  /** Aborts when the node drains, and whenever `signal` aborts. */
  readonly stopSignal: AbortSignal
  /** Like `Lease.check`, for all the locks. */
  check(transaction: DatabaseClient): Promise<void>
  /** Releases all the locks. Idempotent; never rejects. */
  release(): Promise<void>
  [Symbol.asyncDispose](): Promise<void>
}

/** @param lockNames the lock of each name that the caller has given */
export function leaseSetOf(
  leases: readonly Lease[],
  lockNames: ReadonlyMap<string, string>,
): LeaseSet {
  const tokens = new Map(leases.map(({ name, token }) => [name, token]))
  const release = (): Promise<void> => releaseEach(leases)
  return {
    tokens: Object.fromEntries(
      Array.from(lockNames, ([given, name]) => [given, tokens.get(name) as number]),
    ),
    signal: anyOf(leases.map(({ signal }) => signal)),
    stopSignal: anyOf(leases.map(({ stopSignal }) => stopSignal)),
    check: async (transaction) => {
      for (const lease of leases) await lease.check(transaction)
    },
    release,
    [Symbol.asyncDispose]: release,
  }
}

export async function releaseEach(leases: readonly Lease[]): Promise<void> {
  await Promise.all(leases.map((lease) => lease.release()))
}

/** Unlike with `AbortSignal.any`, reading the result notices a lease that has expired during a pause. */
function anyOf(signals: readonly AbortSignal[]): AbortSignal {
  let isAborted = false
  const controller = newPolledController(() => isAborted || signals.some(({ aborted }) => aborted))
  for (const signal of signals) {
    const abort = (): void => {
      isAborted = true
      controller.abort(signal.reason)
    }
    if (signal.aborted) abort()
    else signal.addEventListener('abort', abort, { once: true })
  }
  return controller.signal
}
