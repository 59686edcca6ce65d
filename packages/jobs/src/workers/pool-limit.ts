/** A wait for a connection beyond this delays the app's other work. */
const waitMaxMs = 250
/** This many jobs of an application may always run. */
const limitMin = 8
const doublingMs = 1_000
/** One job may start this often in any case, because those that hold the connections may be waiting for it. */
const trickleMs = 2_000

/**
 * Holds an application's jobs back while their own queries make others wait long for the store's connection pool.
 * Afterwards their number grows gradually, because a handler may query only late in its run.
 */
export class PoolLimit {
  #limit = Number.POSITIVE_INFINITY
  #setMs = 0
  #grantedMs = 0

  /** Returns how many more jobs may start. @param taken the slots that are in use or reserved */
  room(taken: number, poolWaitMs: number, nowMs: number): number {
    if (poolWaitMs > waitMaxMs) {
      this.#limit = Math.max(limitMin, taken)
      this.#setMs = nowMs
    }
    const limit = this.#limit * 2 ** ((nowMs - this.#setMs) / doublingMs)
    return Math.max(Math.floor(limit) - taken, Number(nowMs - this.#grantedMs >= trickleMs))
  }

  granted(nowMs: number): void {
    this.#grantedMs = nowMs
  }
}
