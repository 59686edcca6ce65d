import { BoundedMap, type TableSizes } from '@nodosum/kernel'
import type { Entry } from './entry.ts'
import type { MemberAddress, PortAnswer } from './member.ts'
import type { NodeState } from './node-state.ts'

type Answered = (nowMs: number, answer: PortAnswer) => void

/** Maximum concurrent TCP probes. Further ones are skipped. */
const checksMax = 256

/** Probes the TCP ports of members through the driver. */
export class PortChecks {
  #number = 0
  readonly #state: NodeState
  readonly #isHandled: boolean
  readonly #waiting = new BoundedMap<number, Answered>(checksMax)

  /** @param isHandled whether the driver handles the `checkPort` effect */
  constructor(state: NodeState, isHandled: boolean) {
    this.#state = state
    this.#isHandled = isHandled
  }

  countTables(tables: TableSizes): void {
    tables.add('port_checks', this.#waiting)
  }

  /** Whether the member has a TCP port and the driver can probe it. */
  canCheck(entry: Entry): boolean {
    return this.#isHandled && entry.hasTcpPort
  }

  /** Whether the member's port can be probed and was not found closed or silent. */
  mayBeOpen(entry: Entry): boolean {
    return (entry.port === null || entry.port === 'open') && this.canCheck(entry)
  }

  /** Probes a member's TCP port, if it has one, and stores the result in `entry.port`. */
  check(entry: Entry, answered: Answered): void {
    const { addresses, bootId } = entry
    const [address] = addresses
    if (address === undefined || !this.canCheck(entry) || this.#waiting.isFull) return
    this.#number += 1
    this.#waiting.set(this.#number, (nowMs, answer) => {
      if (hasSamePort(entry.addresses, addresses)) {
        if (entry.bootId === bootId) entry.port = answer
        if (answer === 'open') this.#reached(entry)
      }
      answered(nowMs, answer)
    })
    const { host, tcpPort: port } = address
    this.#state.push({ kind: 'checkPort', check: this.#number, address: { host, port } })
  }

  /**
   * Checks once that a live member's port is reachable. Without this check, a refused connection could be
   * caused by a firewall or a missing port mapping rather than by a dead process.
   */
  learn(entry: Entry): void {
    if (entry.isPortTried) return
    entry.isPortTried = true
    this.check(entry, () => undefined)
  }

  /** Discards the last result once the member responds again. A port that was never open stays unusable. */
  recovered(entry: Entry): void {
    if (entry.isPortReachable || !entry.isPortTried) entry.port = null
  }

  /**
   * Probes the port of a member that has failed or left. A partition causes a timeout, whereas a refusal
   * means that the process has exited or that a proxy in front of it is down.
   */
  confirmEnd(nowMs: number, entry: Entry): void {
    const { nodeId, bootId, departure } = entry
    if (!entry.isPortReachable || departure === null) return
    departure.probedMs = nowMs
    this.check(entry, (_, answer) => {
      if (entry.departure !== departure) return
      const firstMs = departure.refused?.firstMs ?? nowMs
      departure.refused = answer === 'refused' ? { firstMs, lastMs: nowMs } : null
      if (answer === 'refused') this.#state.push({ kind: 'ended', nodeId, bootId })
    })
  }

  answered(nowMs: number, check: number, answer: PortAnswer): void {
    const waiting = this.#waiting.get(check)
    this.#waiting.delete(check)
    waiting?.(nowMs, answer)
  }

  #reached(entry: Entry): void {
    if (!entry.isPortReachable) this.#state.counters.checkedPorts += 1
    entry.isPortTried = true
    entry.isPortReachable = true
  }
}

/** Whether two address lists start with the same host and TCP port. */
export function hasSamePort(
  [one]: readonly MemberAddress[],
  [other]: readonly MemberAddress[],
): boolean {
  return one?.host === other?.host && one?.tcpPort === other?.tcpPort
}
