import type { Backend } from '../backends/backend.ts'
import { lockKey } from '../core/lease-record.ts'
import type { AccessGate } from './access-gate.ts'

/** Wraps a back end, so that it rejects the operations that this node may not perform. */
export function protectBackend(backend: Backend, gate: AccessGate): Backend {
  const deny = (key: string): Promise<never> | null => {
    const denial = gate.authorizeKey(key)
    return denial && Promise.reject(denial)
  }
  return {
    acquire: (claim, isLikelyHeld) =>
      deny(lockKey(claim.name)) ?? backend.acquire(claim, isLikelyHeld),
    renew: (claim) => deny(lockKey(claim.name)) ?? backend.renew(claim),
    release: (claim) => backend.release(claim),
    revoke: (name, holder) => deny(lockKey(name)) ?? backend.revoke(name, holder),
    check: (claim, transaction) => backend.check?.(claim, transaction),
    change: (key, change) => deny(key) ?? backend.change(key, change),
  }
}
