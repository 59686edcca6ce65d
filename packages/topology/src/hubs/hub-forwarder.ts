import type { NodeId, Scheduler } from '@nodosum/kernel'
import { busyMsOf } from '@nodosum/kernel/internal'
import { LoadMonitor } from '../core/load-monitor.ts'
import type { TopologyOptions } from '../options.ts'
import { type Frame, frameType, recordKind } from '../wire/hub-records.ts'
import type { Trunk } from './trunk.ts'
import type { Trunks } from './trunks.ts'

/** The backlog for one member above which its frames are dropped. */
const memberBacklogBytesMax = 8_388_608

/** The room for notices in a backlog that takes no more frames. */
const noticeBytesMax = 131_072

/** A shorter burst of work is over before handshakes would relieve it. */
const loadWindowMs = 10_000

/** A busy hub sends one pair of each member away in this time, so that the handshakes are spread out. */
const busyNoticeMs = 1_000

interface ForwarderDependencies {
  readonly trunks: Trunks
  /** Whether this node forwards to the member, and dials it if it must. */
  mayForwardTo(member: NodeId): boolean
  readonly options: Pick<TopologyOptions, 'relayLoadMax' | 'relayedBufferBytesMax'>
  readonly scheduler: Scheduler
}

/** Totals of what a node has forwarded as a hub. */
export interface HubCounters {
  readonly forwardedRecords: number
  /** The payload bytes of those records. */
  readonly forwardedBytes: number
  /** Records that could not be forwarded. Their sessions send the data again. */
  readonly droppedRecords: number
  /** How often this node has asked a pair to connect directly, because it was busy or its buffers were full. */
  readonly sentDirect: number
}

type DropReason = 'unreachable' | 'backlog' | 'refused'

/** The work of a hub. It never stops reading, which would hold up other pairs, and keeps nothing per circuit. */
export class HubForwarder {
  readonly counters: { -readonly [Name in keyof HubCounters]: number } = {
    forwardedRecords: 0,
    forwardedBytes: 0,
    droppedRecords: 0,
    sentDirect: 0,
  }
  readonly droppedByReason: Record<DropReason, number> = { unreachable: 0, backlog: 0, refused: 0 }
  readonly #deps: ForwarderDependencies
  readonly #load: LoadMonitor
  /** For each member, those that have exchanged frames with it. They are told when it is gone. */
  readonly #partners = new Map<Trunk, Set<Trunk>>()
  /** How many records wait for each trunk that is still opening. They are dropped if it never does. */
  readonly #queued = new WeakMap<Trunk, number>()
  /** The pair that each member was last told to connect directly. */
  readonly #lastSentAway = new WeakMap<Trunk, { readonly name: NodeId; readonly atMs: number }>()

  constructor(deps: ForwarderDependencies) {
    this.#deps = deps
    const { options, scheduler } = deps
    // Waiting for a CPU must not count, or a saturated machine would get more handshakes to do.
    const workMs = (): number => scheduler.threadTimes?.()?.ranMs ?? busyMsOf(scheduler)
    this.#load = new LoadMonitor(workMs, options.relayLoadMax, loadWindowMs, scheduler.nowMs())
  }

  forward(from: Trunk, name: NodeId, frame: Frame): void {
    const { trunks, mayForwardTo, scheduler } = this.#deps
    // Only a new circuit is worth a dial. Any other has ended with the trunk that it ran on.
    const mayDial = frame.type === frameType.open && mayForwardTo(name)
    const to = mayDial ? trunks.ensure(name) : trunks.get(name)
    if (to === from || !mayForwardTo(name)) return this.#drop('refused', from, name, frame)
    if (to === undefined) return this.#drop('unreachable', from, name, frame)
    if (this.#isFull(to)) {
      if (this.#justSentAway(from) !== name) this.#sendDirect(from, name)
      return this.#drop('backlog', from, name, frame)
    }
    if (to.state === 'opening') this.#queued.set(to, (this.#queued.get(to) ?? 0) + 1)
    this.#addPartner(to, from)
    this.#addPartner(from, to)
    this.counters.forwardedRecords += 1
    this.counters.forwardedBytes += frame.payload.length
    to.send({ kind: recordKind.deliver, name: from.peer, frame })
    const isBusy = frame.type === frameType.data && this.#load.isHigh(scheduler.nowMs())
    if (isBusy && this.#justSentAway(from) === null) this.#sendDirect(from, name)
  }

  lost(trunk: Trunk): void {
    if (trunk.connection === null) this.#countDrops('unreachable', this.#queued.get(trunk) ?? 0)
    for (const partner of this.#partners.get(trunk) ?? []) {
      this.#partners.get(partner)?.delete(trunk)
      partner.send({ kind: recordKind.gone, name: trunk.peer, frame: null })
    }
    this.#partners.delete(trunk)
  }

  /** When the node's buffer is full, members that read promptly are still served. */
  #isFull({ backlogBytes, state }: Trunk): boolean {
    const { trunks, options } = this.#deps
    if (backlogBytes >= memberBacklogBytesMax) return true
    const isBehind = state === 'opening' || backlogBytes > 65_536
    return isBehind && trunks.backlog.bytes >= options.relayedBufferBytesMax
  }

  #addPartner(trunk: Trunk, partner: Trunk): void {
    const partners = this.#partners.get(trunk)
    if (partners === undefined) this.#partners.set(trunk, new Set([partner]))
    else partners.add(partner)
  }

  #drop(reason: DropReason, from: Trunk, name: NodeId, { type }: Frame): void {
    this.#countDrops(reason, 1)
    // The sender answers `gone` with `close`, and a lost probe needs no notice.
    if (type !== frameType.close && type < frameType.probe) notify(from, recordKind.gone, name)
  }

  #countDrops(reason: DropReason, count: number): void {
    this.droppedByReason[reason] += count
    this.counters.droppedRecords += count
  }

  #justSentAway(from: Trunk): NodeId | null {
    const last = this.#lastSentAway.get(from)
    return last && this.#deps.scheduler.nowMs() - last.atMs < busyNoticeMs ? last.name : null
  }

  #sendDirect(from: Trunk, name: NodeId): void {
    this.#lastSentAway.set(from, { name, atMs: this.#deps.scheduler.nowMs() })
    this.counters.sentDirect += 1
    notify(from, recordKind.busy, name)
  }
}

/** A member that sends without reading must not fill the hub with notices. It learns of the loss from its next ping. */
function notify(to: Trunk, kind: number, name: NodeId): void {
  if (to.backlogBytes < memberBacklogBytesMax + noticeBytesMax) to.send({ kind, name, frame: null })
}
