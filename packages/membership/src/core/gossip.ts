import type { Entry } from './entry.ts'
import type { NodeState } from './node-state.ts'
import type { Timer } from './timers.ts'

/** A draining or leaving node notifies this many members directly. The others find out by gossip. */
const announceFanout = 32
/** New updates are delayed by up to this long, so that several share a packet. */
const coalesceMs = 20
/** About this many members contact a paused one in each reconnect period, however large the cluster is. */
const reconnectorsMax = 20

/** Gossips updates to random members and periodically contacts failed ones. */
export class Gossip {
  /** Called when a member that is down is dropped from the table, and so is no longer contacted. */
  onForgotten: ((entry: Entry) => void) | null = null
  /** The earliest time of the next round. */
  #nextMs = Number.NEGATIVE_INFINITY
  readonly #state: NodeState
  readonly #gossipTimer: Timer
  readonly #reconnectTimer: Timer

  constructor(state: NodeState) {
    this.#state = state
    this.#gossipTimer = state.timers.create((nowMs) => this.#gossip(nowMs))
    this.#reconnectTimer = state.timers.create((nowMs) => this.#reconnect(nowMs))
  }

  start(nowMs: number): void {
    this.#reconnectTimer.set(nowMs + this.#state.jittered(this.#state.options.reconnectPeriodMs))
  }

  /** Schedules a gossip round if updates are queued. Call it after every input. */
  arm(nowMs: number): void {
    const { broadcasts, random } = this.#state
    if (broadcasts.size === 0 || this.#gossipTimer.isSet) return
    const soonMs = nowMs + coalesceMs * random.jitter.float()
    this.#gossipTimer.set(Math.max(soonMs, this.#nextMs))
  }

  /** Starts the next round without waiting for its turn, unless the cluster is slow. */
  hurry(nowMs: number): void {
    const { broadcasts, delays } = this.#state
    if (broadcasts.size > 0 && delays.backoff(nowMs) <= 1) this.#gossipTimer.set(nowMs)
  }

  /** Sends this node's state to some members now. The next round can be later than the end of a drain's notice. */
  announce(): void {
    const { table, random, packetQueue, self } = this.#state
    const update = self.stateUpdate
    for (const entry of table.pick(random.targets, announceFanout)) {
      packetQueue.send(entry, { kind: 'gossip' }, [update])
    }
  }

  /** Notifies some members that this node is leaving, then stops gossiping. */
  leave(): void {
    this.announce()
    this.#gossipTimer.cancel()
    this.#reconnectTimer.cancel()
  }

  #gossip(nowMs: number): void {
    const { broadcasts, options, random, packetQueue, table, delays } = this.#state
    // Fewer and fuller packets cost a slow cluster less.
    this.#nextMs = nowMs + options.gossipPeriodMs * delays.backoff(nowMs)
    for (const entry of table.pick(random.targets, options.gossipFanout)) {
      if (broadcasts.size > 0) packetQueue.send(entry, { kind: 'gossip' })
    }
    if (broadcasts.size > 0) this.#gossipTimer.set(this.#nextMs)
  }

  /** Tells a failed member that it was declared failed, so that it can refute once a partition heals. */
  #reconnect(nowMs: number): void {
    const { table, random, packetQueue, protocol, self, options } = this.#state
    this.#reconnectTimer.set(nowMs + this.#state.jittered(options.reconnectPeriodMs))
    for (const forgotten of table.forget(nowMs, options.rememberFailedMs))
      this.onForgotten?.(forgotten)
    const entry = random.targets.pick(table.failed)
    if (entry === undefined) return
    // The attempts pile up in the socket of a paused process, and delay its return.
    const share = (reconnectorsMax * table.failed.length) / table.size
    if (share < 1 && entry.port === 'open' && random.targets.float() > share) return
    const accusation = entry.stateUpdate
    packetQueue.send(entry, { kind: 'join', protocol }, [accusation, self.record])
  }
}
