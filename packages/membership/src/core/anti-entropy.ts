import type { Random } from '@nodosum/kernel'
import type { PacketBody } from '../wire/packet.ts'
import type { NeedUpdate, StateUpdate, Update } from '../wire/update.ts'
import { splitRun } from '../wire/update-codec.ts'
import { bucketCountFor, bucketsMax } from './digest.ts'
import type { Entry } from './entry.ts'
import { isDown } from './member.ts'
import type { NodeState } from './node-state.ts'
import type { Recipient } from './packet-queue.ts'
import { overrides } from './precedence.ts'
import type { Source } from './source.ts'
import type { Timer } from './timers.ts'

/** Maximum number of packets per sync response. Remaining updates are sent in the next round. */
const summaryPacketsMax = 4
const repairPacketsMax = 12
/** Bytes available for updates in a summary, excluding its bucket list. */
const summaryBytesMax = 780

/**
 * Reconciles views at a cost proportional to their difference. Pings and acks carry a hash of the whole view.
 * If two views differ for longer than gossip takes:
 *
 * 1. The initiator sends a digest: one hash per bucket of members.
 * 2. The peer replies with a summary: the states of all members in the buckets that differ.
 * 3. The initiator sends a repair: the updates that the peer lacks, and requests for those it lacks itself.
 *
 * A node that is far behind, for example after startup, syncs several times a second, each time with a
 * different member.
 */
export class AntiEntropy {
  /** Called to ping a member that this node considers failed but a peer considers alive. */
  onDisputed: (nowMs: number, entry: Entry) => void = () => undefined
  /** Called when another node has the same view. */
  onAgreed: (nowMs: number, nodeId: string) => void = () => undefined
  #isBehind = true
  #lastMs: number = Number.NEGATIVE_INFINITY
  #stableSinceMs = 0
  #revision = 0
  /** Token bucket of bytes that this node may send in response to syncs. */
  #budget: number
  #budgetMs = 0
  readonly #state: NodeState
  readonly #random: Random
  readonly #timer: Timer

  constructor(state: NodeState, random: Random) {
    this.#state = state
    this.#random = random
    this.#budget = state.options.syncBytesPerSecond
    this.#timer = state.timers.create((nowMs) => this.#round(nowMs))
  }

  /** Syncs repeatedly at short intervals until this node's view matches a peer's. */
  catchUp(nowMs: number): void {
    this.#isBehind = true
    if (!this.#timer.isSet)
      this.#timer.set(nowMs + this.#state.options.gossipPeriodMs * this.#random.float())
  }

  /** Checks the hash of another node's view, and starts a sync if the views keep differing. */
  compare(nowMs: number, source: Source, root: number): void {
    const { table, options, answers, delays } = this.#state
    if (this.#revision !== table.revision) {
      this.#revision = table.revision
      this.#stableSinceMs = nowMs
    }
    if (root === table.digest.root) return this.#agreed(nowMs, source.nodeId)
    if (source.entry === undefined) return
    // The view of a slow suspect differs because of its backlog, and a sync would add to that.
    if (source.entry.state === 'suspect' && delays.expected(nowMs, source.entry) > 0) return
    const isStable = nowMs - this.#stableSinceMs >= options.syncQuietMs
    // Sync more often on a lossy network, where views rarely settle and gossip misses more updates.
    const isLongAgo = nowMs - this.#lastMs >= options.syncPeriodMs / answers.tries
    const isRecent = nowMs - this.#lastMs < options.syncQuietMs * delays.backoff(nowMs)
    if ((isStable && !isRecent) || isLongAgo) this.#sendDigest(nowMs, source.entry)
  }

  /** Handles a digest (step 1). */
  receiveDigest(nowMs: number, source: Source, body: PacketBody & { kind: 'digest' }): void {
    const { table, packetQueue, counters } = this.#state
    if (body.root === table.digest.root) return this.#agreed(nowMs, source.nodeId)
    const count = body.buckets.length
    const own = table.digest.buckets(count)
    const [missing, differing]: [Entry[], number[]] = [[], []]
    for (let bucket = 0; bucket < count; bucket += 1) {
      if (own[bucket] === body.buckets[bucket]) continue
      // The sender's bucket is empty, so send full records.
      if (body.buckets[bucket] === 0) missing.push(...present(table.digest.entries(count, bucket)))
      else differing.push(bucket)
    }
    counters.syncs += 1
    if (!this.#mayServe(nowMs)) {
      counters.syncsRefused += 1
      return
    }
    this.#summarize(source.address, count, differing)
    if (missing.length === 0) return
    const records = this.#random.shuffle(missing).map((entry) => entry.record)
    this.#budget -= records.length * 60
    packetQueue.sendAll(source.address, { kind: 'repair' }, records, repairPacketsMax)
  }

  /** Handles a summary (step 2). Its newer updates have already been applied. */
  receiveSummary(
    nowMs: number,
    source: Source,
    body: PacketBody & { kind: 'summary' },
    updates: readonly StateUpdate[],
  ): void {
    const { table } = this.#state
    const theirs = new Map(updates.map((update) => [update.nodeId, update]))
    for (const bucket of body.buckets) {
      for (const entry of table.digest.entries(body.bucketCount, bucket)) {
        const update = theirs.get(entry.nodeId)
        if (update !== undefined) this.#difference(nowMs, entry, update, source)
        else if (!isDown(entry.state)) source.answer(entry.record)
      }
    }
  }

  /** Requests the records of members from a few random peers, in one packet each. */
  requestRecords(entries: readonly Entry[]): void {
    const { table, packetQueue, options, answers } = this.#state
    const needs = entries.map(
      ({ nodeId }): Update => ({ kind: 'need', nodeId, metadataAfter: null }),
    )
    for (const peer of table.pick(this.#random, options.gossipFanout * answers.tries)) {
      packetQueue.sendAll(peer, { kind: 'repair' }, needs, 1)
    }
  }

  /** Responds to a request for a record or for metadata. */
  answerNeed(update: NeedUpdate, source: Source): void {
    const { table, self } = this.#state
    const { nodeId, metadataAfter } = update
    const entry = nodeId === self.nodeId ? self : table.get(nodeId)
    if (entry === undefined) return
    if (metadataAfter === null) return source.answer(entry.record)
    this.#answerMetadata(entry, metadataAfter, source)
  }

  #round(nowMs: number): void {
    if (!this.#isBehind) return
    const { options, delays } = this.#state
    this.#timer.set(nowMs + this.#state.jittered(options.gossipPeriodMs * delays.backoff(nowMs)))
    const [peer] = this.#state.table.pick(this.#random, 1)
    if (peer !== undefined) this.#sendDigest(nowMs, peer)
  }

  #agreed(nowMs: number, nodeId: string): void {
    this.#isBehind = false
    this.onAgreed(nowMs, nodeId)
  }

  #sendDigest(nowMs: number, to: Recipient): void {
    const { table, packetQueue } = this.#state
    this.#lastMs = nowMs
    const { root } = table.digest
    const buckets = table.digest.buckets(bucketCountFor(table.size))
    packetQueue.send(to, { kind: 'digest', root, buckets })
  }

  #summarize(to: Recipient, count: number, differing: readonly number[]): void {
    const { packetQueue, table } = this.#state
    const buckets = this.#random.shuffle([...differing])
    for (let packet = 0; packet < summaryPacketsMax && buckets.length > 0; packet += 1) {
      const [chosen, updates]: [number[], Update[]] = [[], []]
      let bytesLeft = summaryBytesMax
      while (buckets.length > 0 && chosen.length < bucketsMax) {
        const entries = present(table.digest.entries(count, buckets.at(-1) as number))
        const bytes = entries.reduce((sum, { nodeId }) => sum + summaryBytes(nodeId), 1)
        if (bytes > bytesLeft && chosen.length > 0) break
        bytesLeft -= bytes
        chosen.push(buckets.pop() as number)
        for (const entry of entries) updates.push(entry.stateUpdate)
      }
      chosen.sort((a, b) => a - b)
      this.#budget -= summaryBytesMax - bytesLeft
      const body = { kind: 'summary', bucketCount: count, buckets: chosen } as const
      packetQueue.sendAll(to, body, updates, 1)
    }
  }

  /** Responds with the updates about one member that the sender lacks. */
  #difference(nowMs: number, entry: Entry, theirs: StateUpdate, source: Source): void {
    if (entry.bootTag !== theirs.bootTag) {
      if (entry.epoch >= theirs.epoch) source.answer(entry.record)
      return
    }
    const isSame = entry.epoch === theirs.epoch && entry.counter === theirs.counter
    // A suspicion alone does not count as a difference.
    const isOnlySuspect = isSame && entry.state === 'suspect'
    if (overrides(entry, theirs) && !isOnlySuspect) {
      source.answer(entry.stateUpdate)
      if (entry.state === 'failed') this.onDisputed(nowMs, entry)
    }
    if (entry.metadata.version > theirs.metadataVersion) {
      this.#answerMetadata(entry, theirs.metadataVersion, source)
    }
  }

  #answerMetadata({ nodeId, bootTag, metadata }: Entry, after: number, source: Source): void {
    for (const run of splitRun(metadata.after(Math.min(after, metadata.version)))) {
      source.answer({ kind: 'metadata', nodeId, bootTag, ...run })
    }
  }

  #mayServe(nowMs: number): boolean {
    const { syncBytesPerSecond } = this.#state.options
    const refill = ((nowMs - this.#budgetMs) / 1_000) * syncBytesPerSecond
    this.#budget = Math.min(syncBytesPerSecond, this.#budget + refill)
    this.#budgetMs = nowMs
    return this.#budget > 0
  }
}

/** Upper bound on the encoded size of one member's state in a summary. */
function summaryBytes(nodeId: string): number {
  return nodeId.length + 26
}

function present(entries: readonly Entry[]): Entry[] {
  return entries.filter(({ state }) => !isDown(state))
}
