import {
  afterCoarse,
  type NodeId,
  type Random,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { chooseHubs, usesHubs } from '../core/hub-choice.ts'
import type { HubMembers } from './ports.ts'
import type { Trunk } from './trunk.ts'
import type { Trunks } from './trunks.ts'

/**
 * The members connect to a new hub at this average interval, by the number of hubs that still work. In a deploy, the
 * new hub is a process that has just started, and a burst of handshakes would hold up its own calls for seconds.
 */
const linkIntervalsMs: readonly number[] = [0, 50, 250]

/** For this long after joining, a node may still learn of further members, and connects to each hub at once. */
const joiningMs = 5_000

/** Changes of the member list come in bursts. */
const refreshMs = 1_000

/** The delay before a lost link is dialed again is between this and twice this. */
const relinkMs = 2_000

interface HubLinksDependencies {
  readonly self: NodeId
  readonly members: HubMembers
  readonly trunks: Trunks
  readonly scheduler: Scheduler
  readonly random: Random
}

interface Hub {
  /** By this time, the other members have connected to the hub too. */
  readyMs: number
  /** Whether the last trunk was lost. */
  isDown: boolean
  dial: TimerHandle | null
}

/** Knows the current hubs, keeps a trunk to each, and picks the one for a new circuit. */
export class HubLinks {
  readonly #deps: HubLinksDependencies
  readonly #hubs = new Map<NodeId, Hub>()
  #joinedMs = Number.POSITIVE_INFINITY
  #isStale = true
  #timer: TimerHandle | null = null
  #isClosed = false

  constructor(deps: HubLinksDependencies) {
    this.#deps = deps
  }

  /** The current hubs, which may include this node. */
  get hubs(): readonly NodeId[] {
    this.#refresh()
    return [...this.#hubs.keys()]
  }

  isHub(member: NodeId): boolean {
    this.#refresh()
    return this.#hubs.has(member)
  }

  membersChanged(): void {
    this.#isStale = true
    if (this.#isClosed) return
    this.#timer ??= afterCoarse(this.#deps.scheduler, refreshMs, () => {
      this.#timer = null
      this.#refresh()
    })
  }

  /** Returns the trunks of the hubs that work, as far as this node can tell. */
  working(): Trunk[] {
    return this.hubs.flatMap((hub) => {
      const trunk = this.#deps.trunks.get(hub)
      return trunk?.isAnswered === true && !trunk.isStalled ? trunk : []
    })
  }

  /** Returns the trunk for a new circuit to a member, or null if the member is better dialed directly. */
  pick(member: NodeId, preferred: NodeId | undefined): Trunk | null {
    const { self, trunks, scheduler, random } = this.#deps
    const nowMs = scheduler.nowMs()
    const working = this.working().filter(({ peer }) => peer !== member)
    if (this.#hubs.get(member)?.isDown === true) return null
    const ready = working.filter(({ peer }) => (this.#hubs.get(peer) as Hub).readyMs <= nowMs)
    const best =
      working.find(({ peer }) => peer === preferred) ??
      random.pick(ready.length > 0 ? ready : working)
    if (best !== undefined) return best
    if (this.#hubs.has(member) || this.#hubs.has(self)) return null
    const untried = [...this.#hubs].filter(
      ([hub, { isDown }]) => hub !== self && !isDown && trunks.get(hub)?.isStalled !== true,
    )
    const [hub] = random.pick(untried) ?? []
    return hub === undefined ? null : trunks.ensure(hub)
  }

  lost({ peer }: Trunk): void {
    const hub = this.#hubs.get(peer)
    if (hub === undefined) return
    hub.isDown = true
    this.#dialAfter(peer, hub, relinkMs * (1 + this.#deps.random.float()))
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
    for (const { dial } of this.#hubs.values()) dial?.cancel()
    this.#hubs.clear()
  }

  #refresh(): void {
    if (!this.#isStale || this.#isClosed) return
    this.#isStale = false
    const { self, members, scheduler, random } = this.#deps
    const all = members.members()
    const chosen = chooseHubs(all)
    for (const [former, { dial }] of this.#hubs) {
      if (chosen.includes(former)) continue
      dial?.cancel()
      this.#hubs.delete(former)
    }
    const nowMs = scheduler.nowMs()
    if (all.length > 1) this.#joinedMs = Math.min(this.#joinedMs, nowMs)
    const working = nowMs - this.#joinedMs < joiningMs ? 0 : this.working().length
    const intervalMs = linkIntervalsMs[Math.min(working, linkIntervalsMs.length - 1)] as number
    const spreadMs = intervalMs * all.filter(usesHubs).length
    for (const peer of chosen) {
      const hub = this.#hubs.getOrInsert(peer, { readyMs: Infinity, isDown: false, dial: null })
      // The loss of further hubs makes a successor more urgent.
      if (hub.readyMs <= nowMs + spreadMs) continue
      hub.readyMs = nowMs + spreadMs
      if (peer !== self) this.#dialAfter(peer, hub, spreadMs * random.float())
    }
  }

  #dialAfter(peer: NodeId, hub: Hub, delayMs: number): void {
    hub.dial?.cancel()
    hub.dial = this.#deps.scheduler.after(delayMs, () => {
      if (this.isHub(peer)) this.#deps.trunks.ensure(peer)
    })
  }
}
