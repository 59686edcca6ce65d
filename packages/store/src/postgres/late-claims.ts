import { setTimeout as sleep } from 'node:timers/promises'
import { isNodosumError } from '@nodosum/kernel'

const retryMs = 250
/** A node that has lost the database for longer leaves its claims to the rescuer of another. */
const retryForMs = 600_000

/** A claim as it was written. */
export interface LateClaim {
  /** Unknown if the response to an insert was lost. */
  readonly position?: number | undefined
  readonly id: string
  readonly attempts: number
  readonly untilMs: number
  readonly route: string
  /** The column `claimed`. */
  readonly claimed: string | null
}

/** Undoes the claims that have committed although their callers got an error, so that they cost no attempt. */
export class LateClaims {
  readonly #unclaim: (claims: readonly LateClaim[]) => Promise<unknown>
  /** The time at which each claim is given up. */
  readonly #pending = new Map<LateClaim, number>()

  /** @param unclaim must be idempotent */
  constructor(unclaim: (claims: readonly LateClaim[]) => Promise<unknown>) {
    this.#unclaim = unclaim
  }

  get ids(): string[] {
    return [...this.#pending.keys()].map(({ id }) => id)
  }

  undo(claims: readonly LateClaim[]): void {
    const isIdle = this.#pending.size === 0
    for (const claim of claims) this.#pending.set(claim, performance.now() + retryForMs)
    if (isIdle) void this.#flush()
  }

  /** One statement at a time, because the database is probably still stalled. */
  async #flush(): Promise<void> {
    while (this.#pending.size > 0) {
      const claims = [...this.#pending.keys()]
      try {
        await this.#unclaim(claims)
        for (const claim of claims) this.#pending.delete(claim)
      } catch (error) {
        if (isNodosumError(error, 'ERR_NODOSUM_SHUT_DOWN')) return this.#pending.clear()
        await sleep(retryMs)
        for (const [claim, endMs] of this.#pending)
          if (endMs < performance.now()) this.#pending.delete(claim)
      }
    }
  }
}
