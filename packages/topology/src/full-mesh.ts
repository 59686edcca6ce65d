import {
  afterCoarse,
  type NodeId,
  type Random,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { firstContactDelayMs, type MemberSource } from '@nodosum/kernel/internal'
import type { TopologyOptions } from './options.ts'

interface FullMeshDependencies {
  readonly self: NodeId
  readonly membership: MemberSource & { readonly size: number }
  readonly options: Pick<TopologyOptions, 'fullMeshMax' | 'directConnectionsMax'> & {
    readonly connectAheadMax: number
    readonly connectionsMax: number
  }
  /** Whether the member has no connection yet, and this node may dial it. */
  readonly mayDial: (peer: NodeId) => boolean
  /** Opens a session. Never rejects. */
  readonly open: (peer: NodeId) => Promise<void>
  readonly scheduler: Scheduler
  readonly random: Random
}

/** Connects all members in the background, for as long as the cluster is small enough. */
export class FullMesh {
  readonly #ahead: ConnectAhead
  readonly #direction: DialDirection
  readonly #membership: FullMeshDependencies['membership']
  readonly #sizeMax: number

  constructor({
    self,
    membership,
    options,
    mayDial,
    open,
    scheduler,
    random,
  }: FullMeshDependencies) {
    const directMax = Math.max(options.fullMeshMax, options.directConnectionsMax)
    this.#sizeMax = Math.min(options.connectAheadMax, directMax, options.connectionsMax + 1)
    this.#membership = membership
    this.#direction = new DialDirection({
      self,
      delayMs: (peer) =>
        firstContactDelayMs(membership.get(self), membership.get(peer), membership.size),
      onWaited: (peer) => this.#ahead.add(peer),
      scheduler,
    })
    this.#ahead = new ConnectAhead({
      isWanted: (peer) =>
        this.#direction.dials(peer) &&
        this.isWanted &&
        membership.get(peer)?.state === 'alive' &&
        mayDial(peer),
      open,
      scheduler,
    })
    const dialOrder = random.stream('ahead')
    membership.watch({
      changed: ({ kind, member }) => {
        if (kind === 'joined' || kind === 'restarted') this.#direction.appeared(member.nodeId)
        if (kind === 'restarted' || kind === 'alive') this.#ahead.add(member.nodeId)
      },
      departed: ({ nodeId }) => this.#direction.forget(nodeId),
      // Wait for a settled view: during a mass start, the first few members look like a small cluster.
      settled: ({ members }) => {
        // Shuffled, so that the members do not all dial the same one at once.
        for (const member of dialOrder.shuffle([...members])) this.#ahead.add(member.nodeId)
      },
    })
  }

  get isWanted(): boolean {
    return this.#membership.size <= this.#sizeMax
  }

  close(): void {
    this.#ahead.close()
    this.#direction.close()
  }
}

interface ConnectAheadDependencies {
  /** Whether a session with this member should still be opened. */
  readonly isWanted: (peer: NodeId) => boolean
  /** Opens a session. Never rejects. */
  readonly open: (peer: NodeId) => Promise<void>
  readonly scheduler: Scheduler
}

/** More would fill the pool's dial queue, in which the dial of a call would then wait behind them. */
const concurrentDials = 2

/** A dial that takes this long lets the next one start, because its peer may be paused. */
const overdueMs = 1_000

/** The pause before a failed dial is repeated. One repeat passes a peer's brief refusal, and costs a blocked pair little. */
const repeatAfterMs = 2_000

/** Opens sessions in the background, so that the first call to a member does not wait for a handshake. */
export class ConnectAhead {
  readonly #deps: ConnectAheadDependencies
  /** The members to dial, and whether that dial is a repeat. */
  readonly #waiting = new Map<NodeId, boolean>()
  readonly #running = new Set<TimerHandle>()
  readonly #repeats = new Map<NodeId, TimerHandle>()
  #isClosed = false

  constructor(deps: ConnectAheadDependencies) {
    this.#deps = deps
  }

  add(peer: NodeId): void {
    this.#enqueue(peer, false)
  }

  close(): void {
    this.#isClosed = true
    this.#waiting.clear()
    for (const timer of [...this.#running, ...this.#repeats.values()]) timer.cancel()
  }

  #enqueue(peer: NodeId, isRepeat: boolean): void {
    if (this.#isClosed || !this.#deps.isWanted(peer)) return
    this.#waiting.set(peer, isRepeat)
    this.#startDials()
  }

  /** Each change of the view adds all members again, but no change may follow the dials of the last one to join. */
  #repeatIfFailed(peer: NodeId): void {
    if (this.#isClosed || this.#repeats.has(peer) || !this.#deps.isWanted(peer)) return
    const timer = this.#deps.scheduler.after(repeatAfterMs, () => {
      this.#repeats.delete(peer)
      this.#enqueue(peer, true)
    })
    this.#repeats.set(peer, timer)
  }

  #startDials(): void {
    const { isWanted, open, scheduler } = this.#deps
    for (const [peer, isRepeat] of this.#waiting) {
      if (this.#running.size === concurrentDials) return
      this.#waiting.delete(peer)
      if (!isWanted(peer)) continue
      const release = (): void => {
        timer.cancel()
        if (this.#running.delete(timer)) this.#startDials()
      }
      const timer = scheduler.after(overdueMs, release)
      this.#running.add(timer)
      void open(peer).then(() => {
        release()
        if (!isRepeat) this.#repeatIfFailed(peer)
      })
    }
  }
}

interface DialDirectionDependencies {
  readonly self: NodeId
  /** See `firstContactDelayMs`. */
  readonly delayMs: (peer: NodeId) => number | null
  /** Called when this node no longer leaves the dial to a member. Its options may keep it from connecting ahead. */
  readonly onWaited: (peer: NodeId) => void
  readonly scheduler: Scheduler
}

/** Decides which end of a pair connects ahead: the one that makes the first contact, or else the lower id. */
export class DialDirection {
  readonly #deps: DialDirectionDependencies
  readonly #awaited = new Map<NodeId, TimerHandle>()
  #isClosed = false

  constructor(deps: DialDirectionDependencies) {
    this.#deps = deps
  }

  dials(peer: NodeId): boolean {
    const { self, delayMs } = this.#deps
    return delayMs(peer) === null ? self < peer : !this.#awaited.has(peer)
  }

  /** Call this when a member has joined or restarted. */
  appeared(peer: NodeId): void {
    const { self, delayMs, onWaited, scheduler } = this.#deps
    if (peer === self || this.#isClosed) return
    this.forget(peer)
    const waitMs = delayMs(peer)
    if (!waitMs) return
    const timer = afterCoarse(scheduler, waitMs, () => {
      this.#awaited.delete(peer)
      onWaited(peer)
    })
    this.#awaited.set(peer, timer)
  }

  forget(peer: NodeId): void {
    this.#awaited.get(peer)?.cancel()
    this.#awaited.delete(peer)
  }

  close(): void {
    this.#isClosed = true
    for (const peer of [...this.#awaited.keys()]) this.forget(peer)
  }
}
