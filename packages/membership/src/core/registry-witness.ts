import type { BootId, NodeId } from '@nodosum/kernel'
import type { Entry } from './entry.ts'
import type { NodeState } from './node-state.ts'

/** The rows in the table of nodes, read just after this node has renewed its own. */
export interface RegistryReading {
  readonly atMs: number
  /** Since when this node has renewed its own row without a failure or a stall. */
  readonly unbrokenSinceMs: number
  /** May omit the least recently renewed rows, except while membership `isInDoubt`. */
  readonly rows: readonly {
    readonly nodeId: string
    readonly bootId: string
    readonly host: string
    /** False until the first renewal after its join, so a member that dies young never sets it. */
    readonly isMember: boolean
    /** When it was last seen to be renewed. Null if it has not changed since this node first read it. */
    readonly renewedMs: number | null
  }[]
}

/** A process that has renewed its row while this node had no contact with it. */
export interface Unreached {
  readonly nodeId: string
  readonly bootId: string
  readonly host: string
  /** Its first and its latest such renewal. */
  readonly sinceMs: number
  readonly renewedMs: number
}

/** A running member renews its row at least this often. */
const renewalMsMax = 12_000
/** A row that stays unrenewed for this long belongs to a process that has ended. */
const unrenewedMs = 20_000
const splitMs = 30_000
/** How long an unreached process is remembered after its last renewal, so that other layers can act on it. */
const rememberedMs = 60_000

/** Compares the table of nodes with gossip. The table alone never declares a member failed. */
export class RegistryWitness {
  /** Whether this node keeps a member out on purpose. */
  isExcluded: (nodeId: NodeId) => boolean = () => false
  readonly #state: NodeState
  /** By boot id. */
  readonly #unreached = new Map<string, Unreached>()
  #last: Pick<RegistryReading, 'atMs' | 'unbrokenSinceMs'> | null = null

  constructor(state: NodeState) {
    this.#state = state
  }

  /** @param reading null if the table is unavailable */
  read(reading: RegistryReading | null): void {
    this.#last = reading && { atMs: reading.atMs, unbrokenSinceMs: reading.unbrokenSinceMs }
    if (reading === null) return
    const { table, options, packetQueue } = this.#state
    for (const { renewedMs, isMember, ...row } of reading.rows) {
      const entry = table.process(row)
      if (entry !== undefined) entry.renewedMs = renewedMs ?? entry.renewedMs ?? -Infinity
      if (!isMember || renewedMs === null || !packetQueue.formed || !this.#isUnreached(row))
        continue
      if (entry !== undefined && renewedMs <= entry.sinceMs) continue
      const before = this.#unreached.get(row.bootId)
      if (before === undefined && this.#unreached.size >= options.membersMax) continue
      const isUnbroken = before !== undefined && renewedMs - before.renewedMs < unrenewedMs
      const sinceMs = isUnbroken ? before.sinceMs : renewedMs
      this.#unreached.set(row.bootId, { ...row, sinceMs, renewedMs })
    }
    for (const [bootId, one] of this.#unreached) {
      if (reading.atMs - one.renewedMs > rememberedMs || !this.#isUnreached(one))
        this.#unreached.delete(bootId)
    }
  }

  /** Returns the last time at which a renewal could have gone unnoticed: now, if the table is unavailable. */
  blindUntilMs(nowMs: number): number {
    const last = this.#last
    return last === null || nowMs - last.atMs > renewalMsMax ? nowMs : last.unbrokenSinceMs
  }

  /** Whether the member has a row, and has not renewed it for a long time in which this node could. */
  isUnrenewed({ renewedMs }: Entry): boolean {
    const last = this.#last
    if (last === null || renewedMs === null) return false
    return last.atMs - Math.max(renewedMs, last.unbrokenSinceMs) >= unrenewedMs
  }

  unreached(): Unreached[] {
    return [...this.#unreached.values()].filter((one) => this.#isUnreached(one))
  }

  /** Returns the members on the other side of a split. */
  split(nowMs: number): Unreached[] {
    return this.unreached().filter(
      ({ sinceMs, renewedMs }) => renewedMs - sinceMs >= splitMs && nowMs - renewedMs < unrenewedMs,
    )
  }

  #isUnreached(row: { readonly nodeId: string; readonly bootId: string }): boolean {
    const entry = this.#state.table.process(row)
    if (entry !== undefined && (entry.state !== 'failed' || entry.excludedAs !== null)) return false
    const nodeId = row.nodeId as NodeId
    const denial = this.#state.admission.keptOut(nodeId, row.bootId as BootId, undefined)
    return denial === null && !this.isExcluded(nodeId)
  }
}
