import { type ApplicationId, isNodosumError, type NodeId, type TimerHandle } from '@nodosum/kernel'
import { type IdleWatch, LogThrottle } from '@nodosum/kernel/internal'
import { inRootContext } from '@nodosum/kernel/node/internal'
import { messagingLimit, withLimit } from '../base/limit.ts'
import type { NodeContext } from '../base/node-context.ts'
import type { Waits } from '../base/waits.ts'
import {
  type Answer,
  type Ask,
  type CallResult,
  type Copy,
  type KeyRecord,
  type KeyRoute,
  parseKeyRequest,
} from '../wire/key-messages.ts'
import {
  type CacheEntry,
  compactResult,
  type FinishedEntry,
  IdempotencyCache,
  idOf,
} from './idempotency-cache.ts'
import type { KeyOwners, KeyView } from './key-owners.ts'

const pageBytes = 60_000
/** Keeps a page within the items that a control message may have. */
const pageKeysMax = 100
/** How many peers get keys at once. Opening many sessions together would delay calls. */
const receiversMax = 4
/** How many keys are looked at before other work gets a turn. */
const sliceKeys = 2_000
/**
 * Each member of a large cluster waits between one and three times this long for each of its peers, before it copies
 * keys to a new one. All of them at once would hold up the calls of a process that has just started (`hubs-50-faults-keys`).
 */
const spreadPerPeerMs = 100
/** Keeps the wait well within the time in which a new owner asks for its keys. */
const spreadPeersMax = 50
/** If more of the owners are new, a lookup may not find the earlier one, so copies do not wait. */
const newShareMax = 1 / 3
const retryMs = 100
/** `handOver` gives up after this long without progress. */
const stalledMs = 5_000
/** How long the answer about a running call waits for its end. */
const runningWaitMs = 1_000
const warnIntervalMs = 60_000

interface KeyCopiesDependencies extends NodeContext {
  readonly waits: Waits
  readonly idleWatch: IdleWatch
  readonly owners: KeyOwners
  /** The calls that this node has run. */
  readonly own: IdempotencyCache
}

type Owed = Map<string, FinishedEntry>

/** The keys of one application that are on their way to other nodes. */
interface Outflow {
  /** The view for which all keys have been looked at. */
  view: KeyView
  isScanning: boolean
  /** Starts the scan for a later view. */
  timer: TimerHandle | null
  readonly owed: Map<NodeId, Owed>
  /** The peers to which a page is on its way, or that have just refused one. */
  readonly sending: Set<NodeId>
}

/**
 * Copies finished idempotency keys to their new owners, and keeps those that arrive. The sender keeps its own,
 * because a new owner may crash, and the keys then return.
 */
export class KeyCopies {
  /** The keys of other nodes, and those of jobs. They do not count as its own, so they never make this node refuse a new key. */
  readonly spare: IdempotencyCache = new IdempotencyCache()
  readonly #deps: KeyCopiesDependencies
  /** Only of applications that have had keys. Bounded by `applicationsMax`. */
  readonly #outflows = new Map<ApplicationId, Outflow>()
  readonly #warnings = new LogThrottle(warnIntervalMs)
  #dropped = 0
  #progressMs = 0
  #isClosed = false

  constructor(deps: KeyCopiesDependencies) {
    this.#deps = deps
  }

  /** Finds a running or recent call, wherever it ran. */
  find(id: string): CacheEntry | undefined {
    const untilMs = this.#expiredMs()
    return this.spare.get(id, untilMs) ?? this.#deps.own.get(id, untilMs)
  }

  adopt(application: ApplicationId, record: KeyRecord): void {
    const { key, group, fingerprint } = record
    const id = idOf({ application, key: record.idempotencyKey })
    if (this.find(id) !== undefined) return
    const call = { fingerprint, route: { application, key, group } }
    this.keep(id, call, compactResult(record.result), this.#deps.scheduler.nowMs() - record.ageMs)
  }

  keep(
    id: string,
    call: Omit<CacheEntry, 'outcome'>,
    result: CallResult,
    finishedMs: number,
  ): void {
    const outcome = Promise.resolve(result)
    const entry = this.spare.add(id, { ...call, outcome }, result, finishedMs)
    this.finished(id, entry)
  }

  /** Call this for each key that has finished here, because it takes memory from the copies, and may have moved while it ran. */
  finished(id: string, entry: FinishedEntry): void {
    this.#trim()
    if (entry.route === null) return
    const { application } = entry.route
    let outflow = this.#outflows.get(application)
    if (outflow === undefined) {
      const view = this.#deps.owners.viewOf(application)
      outflow = { view, isScanning: false, timer: null, owed: new Map(), sending: new Set() }
      this.#outflows.set(application, outflow)
    }
    if (this.#owe(outflow, id, entry, entry.route)) this.#send(application, outflow)
  }

  /** Starts copying if the owners have changed. Returns whether keys have yet to reach them. */
  review(): boolean {
    let isBusy = false
    for (const [application, outflow] of this.#outflows) {
      this.#follow(application, outflow)
      isBusy ||= outflow.isScanning || outflow.owed.size > 0
    }
    return isBusy
  }

  /** Whether this node has keys that another node could take. */
  hasHeirs(): boolean {
    const { owners, own, self } = this.#deps
    for (const cache of [own, this.spare]) cache.evict(this.#expiredMs())
    if (own.size + this.spare.size === 0) return false
    return [...this.#outflows.keys()].some((application) =>
      owners.viewOf(application).owners.some((node) => node !== self),
    )
  }

  /** Call this once the node owns no keys. */
  async handOver(): Promise<void> {
    const { scheduler, idleWatch } = this.#deps
    this.#progressMs = scheduler.nowMs()
    await idleWatch.waitWhile(
      () => this.review() && !this.#isClosed,
      () => this.#progressMs + stalledMs - scheduler.nowMs(),
    )
  }

  close(): void {
    this.#isClosed = true
    for (const { timer } of this.#outflows.values()) timer?.cancel()
  }

  /** Handles a request of a peer. Keys pass only between the members that may run their application. */
  async handle(payload: unknown, from: NodeId): Promise<Answer | boolean> {
    const { owners, self } = this.#deps
    const request = parseKeyRequest(payload)
    const holders = owners.holders(request.application)
    const isAllowed = holders.includes(self) && holders.includes(from)
    if (request.type === 'copy') return isAllowed && this.#onCopy(request, from)
    return isAllowed ? await this.#onAsk(request, from) : 'early'
  }

  /** Copies may use the memory that own keys leave free, because a node that a deploy has just started has only copies. */
  #trim(): void {
    const { own, options, scheduler, logger } = this.#deps
    if (this.spare.size === 0) return
    const max = options.idempotencyBytesMax
    const untilMs = this.#expiredMs()
    for (const cache of [own, this.spare]) cache.evict(untilMs)
    // Own keys exceed their limit by the replies of the calls that were running when they reached it.
    const dropped = this.spare.trim(2 * max - Math.min(own.bytes, max), untilMs)
    this.#dropped += dropped
    if (dropped === 0 || !this.#warnings.allows(scheduler.nowMs())) return
    const limit = messagingLimit('idempotencyBytesMax', max)
    logger.warn(
      { event: 'idempotency.copies_dropped', count: this.#dropped, limit: max },
      `${withLimit('copies of idempotency keys were dropped before they expired, so a repeat may run again', limit)}; raise the limit or add nodes`,
    )
  }

  #onCopy({ application, records }: Copy, from: NodeId): boolean {
    const { owners, self } = this.#deps
    // The copy may overtake the news of its sender's drain.
    const others = owners.viewOf(application).owners.filter((node) => node !== from)
    const isOwner = ({ key, group }: KeyRecord): boolean =>
      owners.ownerOf({ application, key, group }, others) === self
    if (this.#isClosed || !records.every(isOwner)) return false
    for (const record of records) this.adopt(application, record)
    return true
  }

  async #onAsk(ask: Ask, from: NodeId): Promise<Answer> {
    const { owners, own, self, waits } = this.#deps
    const { application } = ask
    const id = idOf({ application, key: ask.idempotencyKey })
    const first = this.find(id)
    if (first !== undefined && first.result === undefined)
      await waits.during(first.outcome, runningWaitMs, undefined).catch(() => {})
    const known = this.find(id)
    if (known !== undefined && known.result === undefined) return 'running'
    if (known === undefined && owners.ownerOf(ask) === self) return 'early'
    const view = owners.viewOf(application)
    const outflow = this.#outflows.get(application)
    if (outflow !== undefined) this.#follow(application, outflow)
    const isRunningFor = ({ route }: CacheEntry): boolean =>
      route?.application === application && owners.ownerOf(route) === from
    const isOwing =
      outflow !== undefined &&
      (outflow.isScanning || outflow.view !== view || outflow.owed.has(from))
    return {
      record: known?.route ? this.#recordOf(id, known as FinishedEntry, known.route) : null,
      isDone: view.hash === ask.view && !isOwing && ![...own.running()].some(isRunningFor),
      isSettled: view.owners.includes(self) && owners.isSettled(),
    }
  }

  #follow(application: ApplicationId, outflow: Outflow): void {
    const { owners, self, scheduler, random } = this.#deps
    const view = owners.viewOf(application)
    if (this.#isClosed || outflow.isScanning || outflow.view === view) return
    const scan = (): void => void this.#scan(application, outflow)
    const added = view.owners.filter((node) => !outflow.view.owners.includes(node)).length
    const mayWait =
      view.owners.includes(self) && added > 0 && added < newShareMax * view.owners.length
    if (!mayWait) return inRootContext(scan)
    const peers = Math.min(view.owners.length, spreadPeersMax)
    const delayMs = spreadPerPeerMs * peers * (1 + 2 * random.float())
    outflow.timer ??= inRootContext(() => scheduler.after(delayMs, scan))
  }

  async #scan(application: ApplicationId, outflow: Outflow): Promise<void> {
    const { owners, own, scheduler } = this.#deps
    outflow.timer?.cancel()
    outflow.timer = null
    outflow.isScanning = true
    outflow.view = owners.viewOf(application)
    outflow.owed.clear()
    let seen = 0
    for (const cache of [own, this.spare]) {
      cache.evict(this.#expiredMs())
      for (const [id, entry] of cache.finished()) {
        if (entry.route?.application === application) this.#owe(outflow, id, entry, entry.route)
        if (++seen % sliceKeys === 0)
          await new Promise<void>((resolve) => scheduler.immediate(resolve))
      }
    }
    outflow.isScanning = false
    this.#follow(application, outflow)
    this.#send(application, outflow)
  }

  /** Queues the key if another node owns it, and has not got it yet. Returns whether it did. */
  #owe({ owed }: Outflow, id: string, entry: FinishedEntry, route: KeyRoute): boolean {
    const { owners } = this.#deps
    const owner = owners.otherOwner(route)
    if (owner === undefined || entry.copiedTo === owners.bootOf(owner)) return false
    owed.set(owner, (owed.get(owner) ?? new Map()).set(id, entry))
    return true
  }

  #send(application: ApplicationId, outflow: Outflow): void {
    const { owed, sending } = outflow
    this.#deps.idleWatch.notify()
    for (const [peer, keys] of owed) {
      if (this.#isClosed || sending.size >= receiversMax) return
      if (sending.has(peer)) continue
      sending.add(peer)
      void inRootContext(() => this.#sendPage(application, peer, keys)).then(() => {
        sending.delete(peer)
        // The peer goes last, so that those that do not answer cannot hold up the others.
        const rest = owed.get(peer)
        owed.delete(peer)
        if (rest !== undefined && rest.size > 0) owed.set(peer, rest)
        this.#follow(application, outflow)
        this.#send(application, outflow)
      })
    }
  }

  /** Removes the keys that need not be sent again. */
  async #sendPage(application: ApplicationId, peer: NodeId, keys: Owed): Promise<void> {
    const { owners, scheduler, waits } = this.#deps
    const bootId = owners.bootOf(peer)
    const page: Owed = new Map()
    const records: KeyRecord[] = []
    let bytes = 0
    for (const [id, entry] of keys) {
      const route = entry.route as KeyRoute
      // A change of tags moves keys within the same view.
      if (entry.finishedMs <= this.#expiredMs() || owners.ownerOf(route) !== peer) {
        keys.delete(id)
        continue
      }
      bytes += entry.bytes + 3 * (id.length + route.key.length) + 256
      if (page.size > 0 && (bytes > pageBytes || page.size === pageKeysMax)) break
      page.set(id, entry)
      records.push(this.#recordOf(id, entry, route))
    }
    if (page.size === 0) return
    const reply = await owners
      .request(peer, { type: 'copy', application, records })
      .catch((error: unknown) => isNodosumError(error, 'ERR_NODOSUM_MESSAGE_TOO_LARGE'))
    if (reply === false) return await waits.pause(retryMs, undefined).catch(() => this.close())
    this.#progressMs = scheduler.nowMs()
    for (const [id, entry] of reply === null ? keys : page) {
      entry.copiedTo = bootId
      keys.delete(id)
    }
  }

  #recordOf(id: string, entry: FinishedEntry, { application, key, group }: KeyRoute): KeyRecord {
    const { fingerprint, finishedMs, result } = entry
    const ageMs = Math.floor(this.#deps.scheduler.nowMs() - finishedMs)
    const idempotencyKey = id.slice(application.length + 1)
    return { idempotencyKey, key, group, fingerprint, ageMs, result }
  }

  #expiredMs(): number {
    return this.#deps.scheduler.nowMs() - this.#deps.options.idempotencyWindowMs
  }
}
