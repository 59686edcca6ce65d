import { BoundedMap, type TableSizes } from '@nodosum/kernel'
import type { Entry } from './entry.ts'
import { isGone, type MemberAddress } from './member.ts'
import type { NodeState } from './node-state.ts'

/**
 * What came of a connection attempt to a TCP port: somebody listens, the host says that nobody does,
 * or nothing came back.
 */
export type PortAnswer = 'open' | 'refused' | 'silent'

type Answered = (nowMs: number, answer: PortAnswer) => void

/** Checks under way at the same time. Beyond it none is made. */
const checksMax = 256

/** Asks the driver whether members still listen on their TCP ports. */
export class PortChecks {
  #number = 0
  readonly #state: NodeState
  readonly #isHandled: boolean
  readonly #waiting = new BoundedMap<number, Answered>(checksMax)

  /** @param isHandled whether the driver knows the effect `checkPort` */
  constructor(state: NodeState, isHandled: boolean) {
    this.#state = state
    this.#isHandled = isHandled
  }

  countTables(tables: TableSizes): void {
    tables.add('port_checks', this.#waiting)
  }

  /** Tries the port of a member, if it has one. */
  check({ addresses }: Entry, answered: Answered): void {
    const [address] = addresses
    if (!this.#isHandled || address === undefined || address.tcpPort === 0) return
    if (this.#waiting.isFull) return
    this.#number += 1
    this.#waiting.set(this.#number, answered)
    const { host, tcpPort: port } = address
    this.#state.push({ kind: 'checkPort', check: this.#number, address: { host, port } })
  }

  /**
   * Finds out whether this node can reach the port of a living member at all. Only then does a later
   * refusal say something about the member, and not about a firewall or a missing port mapping.
   */
  learn(entry: Entry): void {
    if (entry.isPortTried) return
    entry.isPortTried = true
    const { addresses } = entry
    this.check(entry, (_, answer) => {
      if (answer !== 'open' || !hasSamePort(entry.addresses, addresses)) return
      entry.isPortReachable = true
      this.#state.counters.checkedPorts += 1
    })
  }

  /**
   * A member has failed or left, or a connection to it broke afterwards. Behind a partition its port is
   * silent. A refusal means that its process has ended, or that a proxy in front of it is down.
   */
  confirmEnd(entry: Entry): void {
    if (!entry.isPortReachable || !isGone(entry.state)) return
    const { nodeId, bootId } = entry
    this.check(entry, (_, answer) => {
      if (answer !== 'refused' || entry.bootId !== bootId || !isGone(entry.state)) return
      this.#state.push({ kind: 'ended', nodeId, bootId })
    })
  }

  answered(nowMs: number, check: number, answer: PortAnswer): void {
    const waiting = this.#waiting.get(check)
    this.#waiting.delete(check)
    waiting?.(nowMs, answer)
  }
}

/** Whether members with these addresses are reached at the same TCP port. */
export function hasSamePort(
  [one]: readonly MemberAddress[],
  [other]: readonly MemberAddress[],
): boolean {
  return one?.host === other?.host && one?.tcpPort === other?.tcpPort
}
