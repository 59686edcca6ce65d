import type { NodeId, Random } from '@nodosum/kernel'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import { newDeparture } from './departure.ts'
import { Digest } from './digest.ts'
import type { Entry } from './entry.ts'
import { type Incarnation, isDown, isTrusted, isWildcardAddress } from './member.ts'
import { Ring } from './ring.ts'

/** Maximum increase of an incarnation between two updates. No node restarts or refutes this often. */
const incarnationJumpMax = 2 ** 20

/**
 * All known nodes, indexed by state, on the ring and in the digest. This node's own entry is only on the ring
 * and in the digest.
 */
export class MemberTable {
  readonly ring: Ring = new Ring()
  readonly digest: Digest = new Digest()
  /** Incremented on every change of the digest. */
  revision = 0
  readonly #self: Entry
  readonly #entries: BoundedMap<NodeId, Entry>
  readonly #present: Entry[] = []
  readonly #failed: Entry[] = []
  readonly #down = new Set<Entry>()

  constructor(self: Entry, membersMax: number) {
    this.#self = self
    this.#entries = new BoundedMap(membersMax)
    this.#index(self)
  }

  /** The number of active members, including this node. */
  get size(): number {
    return this.#present.length + 1
  }

  /** The other active members, in no particular order. */
  get present(): readonly Entry[] {
    return this.#present
  }

  get failed(): readonly Entry[] {
    return this.#failed
  }

  /** The members that have failed or left. */
  get down(): ReadonlySet<Entry> {
    return this.#down
  }

  countTables(tables: TableSizes): void {
    tables.add('members', this.#entries)
  }

  get(nodeId: NodeId): Entry | undefined {
    return this.#entries.get(nodeId)
  }

  /** Returns the entry of one particular process of a node. */
  process({
    nodeId,
    bootId,
  }: {
    readonly nodeId: string
    readonly bootId: string
  }): Entry | undefined {
    const entry = this.#entries.get(nodeId as NodeId)
    return entry?.bootId === bootId ? entry : undefined
  }

  all(): MapIterator<Entry> {
    return this.#entries.values()
  }

  /** Returns false if the incarnation is too far ahead of the node's last known one. */
  isPlausible({ nodeId, epoch, counter }: Incarnation & { readonly nodeId: NodeId }): boolean {
    const known = nodeId === this.#self.nodeId ? this.#self : this.get(nodeId)
    if (known === undefined) return true
    const jump = epoch === known.epoch ? counter - known.counter : epoch - known.epoch
    return jump <= incarnationJumpMax
  }

  /** Adds an entry. Returns false if the table is full of active members. */
  add(entry: Entry, nowMs: number): boolean {
    entry.sinceMs = Math.floor(nowMs)
    if (!this.#entries.set(entry.nodeId, entry)) {
      if (!this.#dropLongestDown()) return false
      this.#entries.set(entry.nodeId, entry)
    }
    this.#index(entry)
    return true
  }

  /** Mutates an entry and updates all indexes. */
  change(entry: Entry, nowMs: number, change: () => void): void {
    const { state, bootId } = entry
    const wasPresent = !isDown(state)
    const hash = entry.digestHash()
    change()
    entry.changed()
    const isPresent = !isDown(entry.state)
    if (isPresent) entry.departure = null
    else if (wasPresent || bootId !== entry.bootId)
      entry.departure = newDeparture(nowMs, entry.state === 'failed')
    if (isTrusted(entry)) entry.wasDraining = entry.state === 'draining'
    const hashAfter = entry.digestHash()
    if (hash !== hashAfter) {
      this.digest.toggle(entry, hash ^ hashAfter)
      this.revision += 1
    }
    if (state !== entry.state) entry.sinceMs = Math.floor(nowMs)
    if (wasPresent !== isPresent) this.#indexPresence(entry)
    this.#indexFailure(entry)
  }

  /** Picks random active members that match `isWanted`. */
  pick(random: Random, count: number, isWanted: (entry: Entry) => boolean = always): Entry[] {
    const found: Entry[] = []
    const size = this.#present.length
    // Rejection sampling is cheaper than copying the list.
    for (let tries = 0; tries < 4 * count && found.length < Math.min(count, size); tries += 1) {
      const entry = random.pick(this.#present) as Entry
      if (!found.includes(entry) && isWanted(entry)) found.push(entry)
    }
    if (size <= 4 * count) {
      const rest = this.#present.filter((entry) => !found.includes(entry) && isWanted(entry))
      while (found.length < count && rest.length > 0) {
        found.push(...rest.splice(random.integer(0, rest.length - 1), 1))
      }
    }
    return found
  }

  /**
   * Stops listing and contacting failed members whose address another member has taken over. Their ids were
   * generated for a single process and are never reused. Their entries stay in the table so that stale
   * updates are still recognized.
   */
  replaceFormer(entry: Entry, nowMs: number): void {
    if (entry.state === 'failed') {
      const isTaken = [this.#self, ...this.#present].some((other) => hasSameAddress(other, entry))
      if (isTaken) this.#replace(entry, nowMs)
    } else if (!isDown(entry.state)) {
      const former = this.#failed.filter((other) => hasSameAddress(other, entry))
      for (const each of former) this.#replace(each, nowMs)
    }
  }

  /** Forgets members that have been down for longer than `rememberMs`, and returns them. */
  forget(nowMs: number, rememberMs: number): Entry[] {
    const expired = [...this.#down].filter(({ sinceMs }) => nowMs - sinceMs > rememberMs)
    for (const entry of expired) this.drop(entry)
    return expired
  }

  #index(entry: Entry): void {
    this.digest.list(entry)
    this.digest.toggle(entry, entry.digestHash())
    this.revision += 1
    this.#indexPresence(entry)
    this.#indexFailure(entry)
  }

  #indexPresence(entry: Entry): void {
    if (isDown(entry.state)) {
      this.ring.remove(entry)
      this.#down.add(entry)
      removeFrom(this.#present, entry, 'presentAt')
    } else {
      this.ring.add(entry)
      this.#down.delete(entry)
      if (entry !== this.#self) addTo(this.#present, entry, 'presentAt')
    }
  }

  #replace(entry: Entry, nowMs: number): void {
    if (entry.departure === null) return
    entry.departure.replacedMs ??= nowMs
    entry.departure.isListed = entry.hasDisk
    this.#indexFailure(entry)
  }

  #indexFailure(entry: Entry): void {
    const isMissed = entry.state === 'failed' && !entry.isReplaced && entry !== this.#self
    if (isMissed) addTo(this.#failed, entry, 'failedAt')
    else removeFrom(this.#failed, entry, 'failedAt')
  }

  #dropLongestDown(): boolean {
    let oldest: Entry | null = null
    for (const entry of this.#down) {
      if (oldest === null || entry.sinceMs < oldest.sinceMs) oldest = entry
    }
    if (oldest !== null) this.drop(oldest)
    return oldest !== null
  }

  /** Deletes the entry of a member that has failed or left. */
  drop(entry: Entry): void {
    this.#entries.delete(entry.nodeId)
    this.digest.unlist(entry)
    this.#down.delete(entry)
    removeFrom(this.#failed, entry, 'failedAt')
  }
}

const always = (): boolean => true

function hasSameAddress({ addresses: [one] }: Entry, { addresses: [other] }: Entry): boolean {
  if (one === undefined || other === undefined || isWildcardAddress(one)) return false
  return one.host === other.host && one.udpPort === other.udpPort
}

function addTo(list: Entry[], entry: Entry, index: 'presentAt' | 'failedAt'): void {
  if (entry[index] >= 0) return
  entry[index] = list.length
  list.push(entry)
}

/** Swap-removes an entry. */
function removeFrom(list: Entry[], entry: Entry, index: 'presentAt' | 'failedAt'): void {
  const at = entry[index]
  if (at < 0) return
  const last = list.pop() as Entry
  if (last !== entry) {
    list[at] = last
    last[index] = at
  }
  entry[index] = -1
}
