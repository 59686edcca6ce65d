import { LogThrottle } from '@nodosum/kernel/internal'
import type { Member } from '../core/member.ts'

/** This many refutations within `windowMs` indicate a persistent problem. */
const refutationsNeeded = 5
const windowMs = 60_000

/** The warning is repeated at this interval while the problem lasts. */
const warnAgainMs = 600_000

/**
 * Detects that peers keep suspecting this node although it is running. An occasional suspicion comes from a
 * lost packet or a pause. Frequent ones mean that peers cannot reach its advertised address.
 */
export class FrequentRefutations {
  /** The times of the latest refutations, oldest first. */
  #refutedMs: number[] = []
  #refutations = 0
  readonly #warnings = new LogThrottle(warnAgainMs)

  /** @param refutations the total number of refutations since startup */
  shouldWarn(nowMs: number, refutations: number): boolean {
    for (; this.#refutations < refutations; this.#refutations += 1) {
      this.#refutedMs = [...this.#refutedMs, nowMs].slice(-refutationsNeeded)
    }
    return this.isOngoing(nowMs) && this.#warnings.allows(nowMs)
  }

  /** Whether this node is currently being suspected frequently. */
  isOngoing(nowMs: number): boolean {
    const [first = Number.NEGATIVE_INFINITY] = this.#refutedMs
    return this.#refutedMs.length === refutationsNeeded && nowMs - first < windowMs
  }
}

/** Describes the likely cause of frequent suspicions. */
export function unreachableAddress({ addresses: [address] }: Member): string {
  const where = address === undefined ? '' : ` ${address.host}:${address.udpPort}`
  return `peers cannot reach its advertised address${where}; check advertise.host, advertise.port and firewalls`
}
