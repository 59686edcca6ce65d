import { type ErrorCode, isNodosumError, NodosumError, type Scheduler } from '@nodosum/kernel'
import { nextPlacement, type Placement, probesMax, transactionId } from '../core/transaction-id.ts'
import type { Decisions } from './decisions.ts'

/** A process that is to get the message. Another process of the same node is not meant. */
export interface FrozenMember {
  readonly nodeId: string
  readonly bootId: string
}

/**
 * What has become of a committed message at a member: it will be handled; it is on disk, but the member has
 * not seen the decision yet; it was on a disk that is lost.
 */
export type Conclusion = 'released' | 'held' | 'lost'

/** What the coordinator needs of its surroundings. */
export interface AtomicCoordinatorParts<Message> {
  readonly decisions: Decisions
  /** The boot id of this process. */
  readonly process: string
  /** Resolves when the member has the message on disk, unseen by its handlers. Rejects within `leftMs`. */
  readonly prepare: (
    member: FrozenMember,
    transaction: { readonly id: string; readonly leftMs: number },
    message: Message,
  ) => Promise<void>
  /** Runs between the last vote and the commit. A rejection aborts the transaction. */
  readonly verify?: (members: readonly FrozenMember[], id: string) => Promise<void>
  /** Tells a member the decision. Rejects within `leftMs`. */
  readonly conclude: (
    nodeId: string,
    transaction: { readonly id: string; readonly isCommitted: boolean; readonly leftMs: number },
  ) => Promise<Conclusion>
  readonly scheduler: Scheduler
}

/** A message that all members get. */
export interface Committed {
  /** Everybody who gets it, sorted. */
  readonly members: readonly string[]
  /** Those of them that went away after they had stored it. They handle it when they are back with their disks. */
  readonly awaited: readonly string[]
}

/** How long decisions are remembered. */
export const decisionsKeptMs = 691_200_000

/** How long members may take at least to say that they know the decision. */
const concludeMs = 1_000
const againMs = 100

/** After these, the register has not changed for sure. */
const nothingChanged: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'ERR_NODOSUM_NO_QUORUM',
  'ERR_NODOSUM_LIMIT_PENDING',
  'ERR_NODOSUM_LIMIT_REGISTERS',
])

/**
 * Brings a message to all members or to none: two-phase commit, with the decision in a register of the voters.
 * So whoever is left can end it when this process dies.
 */
export class AtomicCoordinator<Message> {
  readonly #parts: AtomicCoordinatorParts<Message>
  #count = 0
  #placement: Placement
  #moves = 0
  /** One call searches for a register with capacity, and the others wait for it. */
  #search: Promise<unknown> = Promise.resolve()

  constructor(parts: AtomicCoordinatorParts<Message>) {
    this.#parts = parts
    this.#placement = { origin: parts.process, overflow: null }
  }

  /** @throws `TX_ABORTED` when nobody gets it; `TX_IN_DOUBT`; `TX_PARTICIPANT_LOST` */
  async broadcast(
    members: readonly FrozenMember[],
    message: Message,
    deadlineMs: number,
  ): Promise<Committed> {
    const endMs = this.#parts.scheduler.nowMs() + deadlineMs
    const id = await this.#open(deadlineMs, endMs)
    try {
      await this.#prepare(id, members, message, endMs)
      await this.#commit(id, endMs)
    } catch (error) {
      if (isNodosumError(error, 'ERR_NODOSUM_TX_ABORTED')) this.#abort(id, members)
      throw error
    }
    return await this.#conclude(id, members, endMs)
  }

  /**
   * Opens a transaction and returns its id. This comes first, because members treat an unknown id as aborted.
   * For the same reason a decision with an awaited member cannot be evicted, so a full register is left for another.
   *
   * @throws `TX_ABORTED`
   */
  async #open(deadlineMs: number, endMs: number): Promise<string> {
    for (;;) {
      await this.#search
      const placement = this.#placement
      const id = await this.#tryOpen(deadlineMs, endMs)
      if (id !== null) return id
      if (placement !== this.#placement) continue
      const search = this.#openElsewhere(deadlineMs, endMs)
      this.#search = search.catch(() => undefined)
      return await search
    }
  }

  async #openElsewhere(deadlineMs: number, endMs: number): Promise<string> {
    for (let probes = 1; ; probes += 1) {
      this.#moves += 1
      this.#placement = nextPlacement(this.#parts.process, this.#moves, probes)
      // The last probe has no time left, so it throws if its register is full.
      const id = await this.#tryOpen(deadlineMs, probes < probesMax ? endMs : 0)
      if (id !== null) return id
    }
  }

  /** Null if the current register is full and there is time until `endMs` to try another. */
  async #tryOpen(deadlineMs: number, endMs: number): Promise<string | null> {
    const { decisions, scheduler } = this.#parts
    this.#count += 1
    const id = transactionId(this.#placement, this.#count, scheduler.wallMs() + decisionsKeptMs)
    try {
      await decisions.open(id, deadlineMs)
      return id
    } catch (error) {
      if (!isRegisterFull(error)) this.#abort(id, [])
      else if (scheduler.nowMs() < endMs) return null
      throw aborted(error, null)
    }
  }

  /** @throws `TX_ABORTED` as soon as somebody refuses */
  async #prepare(
    id: string,
    members: readonly FrozenMember[],
    message: Message,
    endMs: number,
  ): Promise<void> {
    const { prepare, verify, scheduler } = this.#parts
    const leftMs = Math.max(1, endMs - scheduler.nowMs())
    const votes = members.map((member) =>
      prepare(member, { id, leftMs }, message).catch((error: unknown) => {
        throw aborted(error, member.nodeId)
      }),
    )
    await Promise.all(votes)
    await verify?.(members, id).catch((error: unknown) => {
      throw aborted(error, null)
    })
  }

  /** Resolves when it is committed. From the first doubt on, only the register can say that it is aborted. */
  async #commit(id: string, endMs: number): Promise<void> {
    const { decisions, scheduler } = this.#parts
    let doubt: unknown = null
    for (;;) {
      let isCommitted: boolean
      try {
        isCommitted = await decisions.commit(id)
      } catch (error) {
        const isCertain = isNodosumError(error) && nothingChanged.has(error.code)
        if (isCertain && doubt === null) throw aborted(error, null)
        doubt ??= error
        if (scheduler.nowMs() >= endMs) throw inDoubt(id, doubt)
        await this.#pause(againMs)
        continue
      }
      if (isCommitted) return
      throw aborted(new Error('the deadline has passed, and a member has ended it'), null)
    }
  }

  async #conclude(id: string, members: readonly FrozenMember[], endMs: number): Promise<Committed> {
    const untilMs = Math.max(endMs, this.#parts.scheduler.nowMs() + concludeMs)
    const conclusions = new Map<string, Conclusion | null>()
    await Promise.all(
      members.map(async ({ nodeId }) => {
        conclusions.set(nodeId, await this.#concludeOne(nodeId, id, untilMs))
      }),
    )
    const those = (wanted: Conclusion | null): string[] =>
      [...conclusions].flatMap(([nodeId, had]) => (had === wanted ? [nodeId] : [])).sort()
    // Whoever has not seen the decision will ask for it.
    if (those('released').length === members.length) {
      this.#parts.decisions.forget(id).catch(() => undefined)
    }
    const lost = those('lost')
    if (lost.length === 0) {
      return { members: members.map(({ nodeId }) => nodeId).sort(), awaited: those(null) }
    }
    const text = `${lost.join(', ')} had stored the message and lost its disk; all others get it`
    throw new NodosumError('ERR_NODOSUM_TX_PARTICIPANT_LOST', text, { details: { lost } })
  }

  /** Null for a member that does not answer in time. */
  async #concludeOne(nodeId: string, id: string, untilMs: number): Promise<Conclusion | null> {
    const { conclude, scheduler } = this.#parts
    for (;;) {
      const leftMs = untilMs - scheduler.nowMs()
      if (leftMs <= 0) return null
      try {
        return await conclude(nodeId, { id, isCommitted: true, leftMs })
      } catch {
        await this.#pause(Math.min(againMs, leftMs))
      }
    }
  }

  /** Only makes room earlier: whoever does not hear it asks the register. */
  #abort(id: string, members: readonly FrozenMember[]): void {
    const { decisions, conclude } = this.#parts
    decisions.forget(id).catch(() => undefined)
    for (const { nodeId } of members) {
      const transaction = { id, isCommitted: false, leftMs: concludeMs }
      conclude(nodeId, transaction).catch(() => undefined)
    }
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#parts.scheduler.after(ms, resolve))
  }
}

function isRegisterFull(error: unknown): boolean {
  return isNodosumError(error, 'ERR_NODOSUM_LIMIT_PENDING') && 'register' in error.details
}

/** @param nodeId who refused; null when it was nobody of the members */
function aborted(cause: unknown, nodeId: string | null): NodosumError {
  const why = cause instanceof Error ? cause.message : String(cause)
  const reason = isNodosumError(cause) ? cause.code : null
  const message = `no member gets the message: ${nodeId === null ? '' : `${nodeId}: `}${why}`
  const details = { node: nodeId, reason }
  return new NodosumError('ERR_NODOSUM_TX_ABORTED', message, { cause, details })
}

function inDoubt(id: string, cause: unknown): NodosumError {
  const message = `all members get the message or none: node.outcomeOf('${id}') says it when more than half of the voters answer`
  return new NodosumError('ERR_NODOSUM_TX_IN_DOUBT', message, { cause, details: { id } })
}
