import { wireLimits } from '../wire/limits.ts'
import type { RecordUpdate, StateUpdate } from '../wire/update.ts'
import { encodeUpdate } from '../wire/update-codec.ts'
import type { PacketAddress } from './effects.ts'
import type { Entry } from './entry.ts'
import { bootTagOf } from './hash.ts'
import {
  addressOf,
  type Incarnation,
  isDown,
  isWildcardAddress,
  type MemberAddress,
  type MemberState,
} from './member.ts'
import type { Metadata } from './metadata.ts'
import type { NodeState } from './node-state.ts'
import { overrides } from './precedence.ts'
import type { Timer } from './timers.ts'

/** Another process that may be using this node's id. */
interface Duplicate {
  readonly bootTag: number
  readonly epoch: number
  readonly address: PacketAddress
}

/** The action to take on an update about this node. */
export type Response =
  | 'nothing'
  /** Send this node's record: the sender does not know this process yet, or has missed its refutation. */
  | 'inform'
  /** Request the other process's record from the sender. */
  | 'need'
  /** Ping the possible duplicate. */
  | 'ask'

/** Keeps combined metadata changes small enough to share a packet. Anti-entropy delivers the rest. */
const combinedBytesMax = 512

/** Announces this node's state and handles updates about it from other nodes. */
export class OwnRecord {
  /** Called when another process with this node's id has not responded and is assumed to be dead. */
  onDuplicateGone: (nowMs: number) => void = () => undefined
  /** Called when another node reports this one as failed. `isNew`: first report for this incarnation. */
  onFailed: (nowMs: number, isNew: boolean, by: Entry | undefined) => void = () => undefined
  #duplicate: Duplicate | null = null
  readonly #state: NodeState
  readonly #duplicateTimer: Timer

  /** This node's incarnation when it was last declared failed. */
  #failed: Incarnation = { epoch: 0, counter: 0 }
  readonly #canBeRemoved: boolean
  #isRemoved = false
  /** The version after which the last gossiped metadata run starts. */
  #gossipedFrom = 0

  /** @param canBeRemoved whether the driver handles `removed`; if false, this node refutes its removal */
  constructor(state: NodeState, canBeRemoved: boolean) {
    this.#state = state
    this.#canBeRemoved = canBeRemoved
    this.#duplicateTimer = state.timers.create((nowMs) => this.#duplicateTimedOut(nowMs))
  }

  get duplicate(): Duplicate | null {
    return this.#duplicate
  }

  /** Announces a new state of this node, with a higher incarnation. */
  announce(
    nowMs: number,
    state: MemberState,
    counter: number = this.#state.self.counter + 1,
  ): void {
    const { self, table } = this.#state
    if (counter >= wireLimits.incarnation) return this.exceed(nowMs, self.epoch)
    table.change(self, nowMs, () => {
      self.counter = counter
      self.state = state
    })
    this.#state.gossipState(self, 'refutation')
  }

  /** Gossips changed tags or applications. */
  describe(nowMs: number, metadata: Metadata): void {
    const { self, table, broadcasts } = this.#state
    const before = self.metadata
    if (metadata === before) return
    table.change(self, nowMs, () => {
      self.metadata = metadata
    })
    const update = { kind: 'metadata', nodeId: self.nodeId, bootTag: self.bootTag } as const
    const encode = (): Uint8Array =>
      encodeUpdate({ ...update, ...metadata.after(this.#gossipedFrom) })
    // This update replaces a queued one, so it repeats those changes: peers ignore a run that leaves a gap.
    if (!broadcasts.has(self.nodeId, 'metadata') || encode().length > combinedBytesMax) {
      this.#gossipedFrom = before.version
    }
    broadcasts.enqueue(self.nodeId, 'metadata', 'metadata', encode())
  }

  /**
   * Handles an update about this node's id.
   *
   * @param by the sender, if it is a known member
   */
  learn(nowMs: number, update: RecordUpdate | StateUpdate, by?: Entry): Response {
    const { self } = this.#state
    const bootTag = update.kind === 'record' ? bootTagOf(update.bootId) : update.bootTag
    if (bootTag === self.bootTag) {
      if (update.kind === 'record') this.#learnAddress(nowMs, update.addresses)
      return this.#refute(nowMs, update, by)
    }
    const { epoch, state } = update
    if (epoch < self.epoch) return 'inform'
    if (isDown(state)) {
      this.exceed(nowMs, epoch)
      return 'nothing'
    }
    if (update.kind === 'state') return 'need'
    return this.#checkDuplicate(nowMs, update, bootTag)
  }

  /** Reports a conflict if an ack came from the possible duplicate. */
  duplicateAnswered(bootTag: number): void {
    if (this.#duplicate?.bootTag !== bootTag) return
    const { address } = this.#duplicate
    this.#end()
    this.#state.push({ kind: 'conflict', address })
  }

  /** Ensures that this node's epoch is higher than `known`, the epoch of an earlier process. */
  exceed(nowMs: number, known: number): void {
    const { self, table } = this.#state
    if (known < self.epoch) return
    table.change(self, nowMs, () => {
      self.epoch = known + 1
      self.counter = 0
    })
    this.#state.persist()
    this.#state.gossipRecord(self, 'refutation')
  }

  /** Handles a record with this node id and another boot id, from either a crashed or a live process. */
  #checkDuplicate(nowMs: number, record: RecordUpdate, bootTag: number): Response {
    const { self, packetQueue } = this.#state
    const address = addressOf(record)
    if (address === undefined || sameAddress(record.addresses, self.addresses)) {
      // The previous process used this address, so it must be dead. Peers keep its record until they see a
      // higher epoch, even if this node formed its own cluster before finding them.
      this.exceed(nowMs, record.epoch)
      return 'nothing'
    }
    if (packetQueue.formed) {
      // Only a newer process is a conflict: it took over the id while this node was absent.
      const replaced = record.epoch > self.epoch
      if (replaced) this.#state.push({ kind: 'conflict', address })
      return replaced ? 'nothing' : 'inform'
    }
    if (this.#duplicate !== null && this.#duplicate.epoch >= record.epoch) return 'nothing'
    this.#duplicate = { bootTag, epoch: record.epoch, address }
    this.#duplicateTimer.set(nowMs + this.#state.options.duplicateTimeoutMs)
    return 'ask'
  }

  /** Treats a possible duplicate that has not responded as dead, and switches to a higher epoch. */
  #duplicateTimedOut(nowMs: number): void {
    if (this.#duplicate === null) return
    const { epoch } = this.#duplicate
    this.#end()
    this.exceed(nowMs, epoch)
    this.onDuplicateGone(nowMs)
  }

  #end(): void {
    this.#duplicate = null
    this.#duplicateTimer.cancel()
  }

  /** If this node is bound to a wildcard address, adopts the source address that a peer has observed. */
  #learnAddress(nowMs: number, seen: readonly MemberAddress[]): void {
    const { self, table } = this.#state
    const host = seen.find((address) => !isWildcardAddress(address))?.host
    if (host === undefined || !self.addresses.some(isWildcardAddress)) return
    table.change(self, nowMs, () => {
      self.addresses = self.addresses.map((own) =>
        isWildcardAddress(own) ? { ...own, host } : own,
      )
    })
  }

  /** Refutes a wrong update about this node, unless this node's last announcement already overrides it. */
  #refute(nowMs: number, accused: RecordUpdate | StateUpdate, by: Entry | undefined): Response {
    const { self, counters, health } = this.#state
    const status = { ...accused, bootTag: self.bootTag }
    if (self.state === 'left' || accused.state === self.state) return 'nothing'
    if (accused.state === 'left' && this.#canBeRemoved && this.#state.acceptsGossipedRemoval()) {
      if (!this.#isRemoved) this.#state.push({ kind: 'removed', by: by?.nodeId ?? null })
      this.#isRemoved = true
    }
    if (this.#isRemoved) return 'nothing'
    if (accused.state === 'failed') {
      // A failure report can be new even if this node has already refuted the suspicion behind it.
      const isNew = isLater(accused, this.#failed)
      if (isNew) this.#failed = { epoch: accused.epoch, counter: accused.counter }
      this.onFailed(nowMs, isNew, by)
    }
    if (overrides(self, status)) return 'inform'
    counters.refutations += 1
    health.refuted()
    this.announce(nowMs, self.state, Math.max(accused.counter, self.counter) + 1)
    return 'inform'
  }
}

function isLater(one: Incarnation, other: Incarnation): boolean {
  return one.epoch === other.epoch ? one.counter > other.counter : one.epoch > other.epoch
}

/** Whether the two lists have an address in common. */
function sameAddress(some: readonly MemberAddress[], others: readonly MemberAddress[]): boolean {
  return some.some(({ host, udpPort }) =>
    others.some((other) => other.host === host && other.udpPort === udpPort),
  )
}
