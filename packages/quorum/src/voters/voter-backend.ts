import { type Clock, isNodosumError, type Logger, type NodeId } from '@nodosum/kernel'
import {
  BoundedMap,
  type LockClaim,
  revokedSuffix,
  type TableSizes,
} from '@nodosum/kernel/internal'
import type { Backend, Changed, TimedAttempt } from '../backends/backend.ts'
import type { Change } from '../core/attempt.ts'
import { decodeLease, encodeLease, type LeaseRecord, lockKey } from '../core/lease-record.ts'
import { driftFactor, graceClaim, LeaseExpiry } from '../core/lease-timing.ts'
import type { Versioned } from '../core/voter.ts'
import type { Registers } from './registers.ts'

interface VoterBackendDependencies {
  readonly registers: Pick<Registers, 'change'>
  readonly scheduler: Clock
  readonly logger: Logger
}

/** Maximum number of cached lease expiries. An evicted one is fetched from the voters again. */
const expiriesMax = 1_024

const maintenance = { isMaintenance: true }

/** Stores each lock in a register of the voters. */
export class VoterBackend implements Backend {
  readonly #dependencies: VoterBackendDependencies
  /** Lease expiries, cached so that calls with short timeouts do not each wait for a full lease. */
  readonly #expiries = new BoundedMap<string, LeaseExpiry>(expiriesMax)
  #hasLoggedGrace = false

  constructor(dependencies: VoterBackendDependencies) {
    this.#dependencies = dependencies
  }

  async acquire({ name, id, holder, leaseMs }: LockClaim): Promise<TimedAttempt | null> {
    const { scheduler } = this.#dependencies
    const expiry = this.#expiries.get(name) ?? new LeaseExpiry()
    const askedMs = scheduler.nowMs()
    let firstRoundMs: number | undefined
    let waitMs = 0
    const take: Change = (current, ageMs = 0) => {
      // Nothing is written before this point, so the time in the queue does not shorten the lease.
      firstRoundMs ??= scheduler.nowMs()
      const lease = leaseIn(current)
      waitMs = lease === null ? 0 : expiry.waitMs(lease, current, ageMs, scheduler.nowMs())
      // An unconfirmed earlier attempt acquired the lock. Renew it, because part of the lease has elapsed.
      if (lease?.claim === id) return current.value
      if (waitMs > 0) return undefined
      const [token, sinceMs] = [current.version + 1, Math.floor(scheduler.wallMs())]
      return encodeLease({ holder: holder as NodeId, claim: id, token, leaseMs, sinceMs })
    }
    const changed = await this.change(lockKey(name), take).catch((error: unknown) => {
      if (isNodosumError(error, 'ERR_NODOSUM_QUORUM_UNKNOWN')) return null
      throw error
    })
    const record = changed && leaseIn(changed.now)
    const startMs = firstRoundMs ?? askedMs
    if (record?.claim === id) {
      this.#expiries.delete(name)
      return { token: record.token, startMs }
    }
    this.#expiries.setNewest(name, expiry)
    if (record === null) return null
    if (record.claim !== graceClaim) {
      return { heldBy: { id: record.claim, holder: record.holder }, waitMs, startMs }
    }
    this.#logGrace(name, waitMs)
    return { heldBy: null, waitMs, startMs }
  }

  async renew({ name, id }: LockClaim): Promise<boolean> {
    const same: Change = (current) => (leaseIn(current)?.claim === id ? current.value : undefined)
    const { now } = await this.#dependencies.registers.change(lockKey(name), same, maintenance)
    return leaseIn(now)?.claim === id
  }

  async release({ name, id }: LockClaim): Promise<void> {
    const free: Change = (current) => (leaseIn(current)?.claim === id ? null : undefined)
    await this.#dependencies.registers.change(lockKey(name), free, maintenance)
  }

  async revoke(name: string, holder?: string): Promise<string | null> {
    let revoked: string | null = null
    await this.change(lockKey(name), (current, ageMs = 0) => {
      const lease = leaseIn(current)
      revoked = null
      if (lease === null || lease.claim === graceClaim) return undefined
      if (ageMs > lease.leaseMs * driftFactor || (holder ?? lease.holder) !== lease.holder)
        return undefined
      revoked = lease.holder
      // Each write restarts the lease, so a repeated revocation would delay the next holder.
      if (lease.claim.endsWith(revokedSuffix)) return undefined
      return encodeLease({ ...lease, claim: lease.claim + revokedSuffix })
    })
    return revoked
  }

  change(key: string, change: Change): Promise<Changed> {
    return this.#dependencies.registers.change(key, change)
  }

  countTables(tables: TableSizes): void {
    tables.add('lease_expiries', this.#expiries)
  }

  #logGrace(name: string, waitMs: number): void {
    if (this.#hasLoggedGrace) return
    this.#hasLoggedGrace = true
    const message = `lock ${name} is delayed by ${Math.ceil(waitMs)} ms: the voters started with empty disks, so an earlier holder may still have it`
    this.#dependencies.logger.info({ event: 'lock.delayed', lock: name }, message)
  }
}

function leaseIn({ value }: Versioned): LeaseRecord | null {
  return value === null ? null : decodeLease(value)
}
