import type { NodeId, Scheduler, TimerHandle } from '@nodosum/kernel'
import { RollingCounts } from '@nodosum/kernel/internal'
import type { ClusterPermits } from './cluster-permits.ts'
import { heartbeatMs, type JobChannel, type Want } from './job-channel.ts'
import type { Handlers } from './ports.ts'

/** Heartbeat intervals after which reservations end: if their sender is silent, and if it sends no job. */
const silentBeatsMax = 3
const unusedBeatsMax = 30

/**
 * A sender may hold one slot, plus two for each of its jobs that started within this time. Handlers that block
 * the event loop thus get few jobs ahead, however many slots are free.
 */
const slowStartMs = 60

/** How long a suspect is kept apart: a second after one crash, and five times as long after each further one. */
const probationMs = (isolation: number): number => 1_000 * 5 ** (isolation - 1)

/**
 * Repeated crashes leave suspects faster than they can run one at a time. Suspects of a single crash therefore
 * start in groups, which grow by one for each `clearedPerStep` that have finished.
 */
const clearedPerStep = 64
const groupMax = 16

/** One sender's request for slots. */
interface Demand {
  readonly sender: NodeId
  readonly isolation: number
  readonly started: RollingCounts
  isWanted: boolean
  isAnswered: boolean
  sinceMs: number
  reserved: number
  silentBeats: number
  unusedBeats: number
  /** Suspects that have finished without a crash. */
  cleared: number
}

/** Returns how many slots a sender may hold. */
function windowOf({ isolation, started, cleared }: Demand, nowMs: number): number {
  if (isolation === 0) return 1 + 2 * started.first(nowMs)
  return isolation > 1 ? 1 : Math.min(groupMax, 1 + Math.floor(cleared / clearedPerStep))
}

/** Lets one group of crash suspects start at a time, among all applications of a node. */
export interface SuspectGate {
  holder: Demand | null
  opened(): void
}

interface WorkerSlotsDependencies {
  readonly scheduler: Scheduler
  readonly gate: SuspectGate
  /** Whether this node runs the application's jobs although it is draining. */
  readonly lastResort?: (application: string) => boolean
  channel(): JobChannel
}

/** Grants an application's free handler slots to the senders that have jobs for it, in turn. */
export class WorkerSlots {
  /** Set if the application has cluster-wide limits. */
  permits: ClusterPermits | null = null
  readonly #handlers: Handlers
  readonly #dependencies: WorkerSlotsDependencies
  /** By sender and isolation, in the order in which they are served. */
  readonly #demands = new Map<string, Demand>()
  #reserved = 0
  #running = 0
  /** The group that holds the gate. `timer` is set once its first job has started. */
  #suspect: { readonly demand: Demand; running: number; timer: TimerHandle | null } | null = null
  #isCrowded = false
  #isScheduled = false
  #timer: TimerHandle | null = null

  constructor(handlers: Handlers, dependencies: WorkerSlotsDependencies) {
    this.#handlers = handlers
    this.#dependencies = dependencies
  }

  want(sender: NodeId, { isolation, isWanted, count }: Want): void {
    const { scheduler } = this.#dependencies
    const key = `${sender} ${isolation}`
    const demand = this.#demands.get(key) ?? {
      ...{ sender, isolation, started: new RollingCounts(slowStartMs, 3) },
      ...{
        isWanted: false,
        isAnswered: true,
        sinceMs: 0,
        reserved: 0,
        silentBeats: 0,
        unusedBeats: 0,
        cleared: 0,
      },
    }
    this.#demands.set(key, demand)
    if (isWanted && !demand.isWanted)
      Object.assign(demand, { isAnswered: false, sinceMs: scheduler.nowMs() })
    demand.isWanted = isWanted
    demand.silentBeats = 0
    this.#unreserve(demand, count)
    this.#timer ??= scheduler.after(heartbeatMs, this.#expire)
  }

  /** Uses up the reservation of a job. Returns false if it has ended. */
  arrived(sender: NodeId, isolation: number, nowMs: number): boolean {
    const demand = this.#demands.get(`${sender} ${isolation}`)
    if (demand === undefined || demand.reserved === 0) return false
    demand.started.addFirst(nowMs)
    demand.unusedBeats = 0
    this.#unreserve(demand, 1)
    return true
  }

  /** Call when a job's handler starts. @returns the function to call when it has finished */
  started(isolation: number, hasSlot: boolean): () => void {
    this.#running += 1
    this.permits?.started()
    const suspect = this.#suspect
    if (isolation === 0 || suspect === null) return hasSlot ? this.#finishedInSlot : this.#finished
    suspect.running += 1
    suspect.timer ??= this.#dependencies.scheduler.after(probationMs(isolation), () =>
      this.#openGate(),
    )
    return () => {
      suspect.running -= 1
      suspect.demand.cleared += 1
      this.#openGateIfDone()
      this.#finished()
    }
  }

  /** Call when plain messages have taken the last slot. One job may then queue with them, so that jobs advance. */
  crowded(): void {
    this.#isCrowded = true
    this.schedule()
  }

  sessionLost(sender: NodeId): void {
    for (const [key, demand] of this.#demands) if (demand.sender === sender) this.#drop(key, demand)
  }

  close(): void {
    this.#demands.clear()
    this.#timer?.cancel()
    this.#suspect?.timer?.cancel()
    this.permits?.close()
  }

  /** Deferred, so that the slots of one event loop turn share a message. */
  readonly schedule = (): void => {
    if (this.#isScheduled || (this.#demands.size === 0 && this.permits === null)) return
    this.#isScheduled = true
    this.#dependencies.scheduler.immediate(this.#distribute)
  }

  readonly #finished = (): void => {
    this.#running -= 1
    this.schedule()
  }

  readonly #finishedInSlot = (): void => {
    this.permits?.finished()
    this.#finished()
  }

  readonly #distribute = (): void => {
    this.#isScheduled = false
    this.#openGateIfDone()
    const { freeMessageSlots, draining } = this.#handlers
    const nowMs = this.#dependencies.scheduler.nowMs()
    const wanting = [...this.#demands.values()].filter(({ isWanted }) => isWanted)
    const isClosed = draining && !this.#dependencies.lastResort?.(this.#handlers.application)
    const served = isClosed ? [] : this.#eligible(wanting, nowMs)
    let free = freeMessageSlots - this.#reserved
    if (this.#isCrowded && this.#reserved === 0) free = Math.max(free, 1)
    let unpermitted = 0
    for (const [index, demand] of served.entries()) {
      const window = windowOf(demand, nowMs)
      const count = Math.min(Math.ceil(free / (served.length - index)), window - demand.reserved)
      if (count <= 0) continue
      const permitted = this.permits?.take(count) ?? count
      free -= count
      unpermitted += count - permitted
      if (permitted > 0) this.#grant(demand, permitted)
    }
    for (const demand of wanting) if (!demand.isAnswered) this.#grant(demand, 0)
    this.permits?.update(
      { reserved: this.#reserved, running: this.#running, wanted: unpermitted },
      served.length > 0,
    )
  }

  /** Returns the demands that may get slots now. */
  #eligible(wanting: readonly Demand[], nowMs: number): readonly Demand[] {
    if ((this.#suspect?.demand.isolation ?? 0) > 1) return []
    const ordinary = wanting.filter(({ isolation }) => isolation === 0)
    const suspect = wanting.find(({ isolation }) => isolation > 0)
    if (suspect === undefined || this.#dependencies.gate.holder !== null) return ordinary
    if (suspect.isolation === 1) return [suspect, ...ordinary]
    const isIdle = this.#running + this.#reserved === 0
    return isIdle || nowMs - suspect.sinceMs > probationMs(suspect.isolation) ? [suspect] : []
  }

  #grant(demand: Demand, count: number): void {
    const { gate, channel } = this.#dependencies
    const { sender, isolation } = demand
    const grant = {
      kind: 'grant',
      application: this.#handlers.application,
      isolation,
      count,
      isUpgraded: true,
    } as const
    demand.isAnswered = true
    // After a failure, the sender's next heartbeat renews its demand.
    if (channel().trySend(sender, grant) !== 'accepted') demand.isWanted = false
    if (!demand.isWanted || count === 0) return
    demand.reserved += count
    this.#reserved += count
    this.#isCrowded = false
    this.#demands.delete(`${sender} ${isolation}`)
    this.#demands.set(`${sender} ${isolation}`, demand)
    if (isolation === 0) return
    gate.holder = demand
    this.#suspect = { demand, running: 0, timer: null }
  }

  #unreserve(demand: Demand, count: number): void {
    const freed = Math.min(count, demand.reserved)
    demand.reserved -= freed
    this.#reserved -= freed
    this.schedule()
  }

  #drop(key: string, demand: Demand): void {
    this.#unreserve(demand, demand.reserved)
    this.#demands.delete(key)
  }

  #openGateIfDone(): void {
    if (this.#suspect?.running === 0 && this.#suspect.demand.reserved === 0) this.#openGate()
  }

  #openGate(): void {
    const { gate } = this.#dependencies
    this.#suspect?.timer?.cancel()
    this.#suspect = null
    gate.holder = null
    gate.opened()
  }

  readonly #expire = (): void => {
    for (const [key, demand] of this.#demands) {
      demand.unusedBeats = demand.reserved > 0 ? demand.unusedBeats + 1 : 0
      if (++demand.silentBeats > silentBeatsMax || demand.unusedBeats > unusedBeatsMax)
        this.#drop(key, demand)
    }
    this.#timer =
      this.#demands.size === 0
        ? null
        : this.#dependencies.scheduler.after(heartbeatMs, this.#expire)
  }
}
