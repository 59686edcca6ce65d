/**
 * The gossip keys as a replicated state (a CRDT): nodes that merge the same changes in any order
 * end up with the same state.
 *
 * Commands can therefore be repeated and arrive in any order, whereas in Serf a lost one leaves members with
 * different keys. The later change wins; in a tie, a present key beats a removed one, and then the higher id
 * wins. A key that one node removed while another chose it stays.
 *
 * The state travels only over sessions. Serf gossips a new key under the old one, so one leaked key reveals all
 * later ones. Keys of the options are not passed on, so no old key returns from a node that has not been
 * restarted.
 */
export interface KeyRingState<Key> {
  /** Installed and removed keys, sorted by id. */
  readonly entries: readonly KeyEntry<Key>[]
  readonly inUse: { readonly id: string; readonly version: number }
}

export interface KeyEntry<Key> {
  readonly id: string
  /** A cluster-wide Lamport timestamp. 0 for a key that comes only from options. */
  readonly version: number
  /** Null once the key is removed. The entry stays as a tombstone, so that other nodes remove the key too. */
  readonly key: Key | null
}

/** Maximum number of keys in a ring. A rotation needs only two. */
export const gossipKeysMax = 8

/** Maximum number of tombstones for removed keys. At the limit, the oldest is dropped. */
export const removedKeysMax = 64

/** Builds the initial state from options. Its keys are not replicated until a change refers to them. */
export function configuredState<Key extends { readonly id: string }>(
  keys: readonly Key[],
  active: Key,
): KeyRingState<Key> {
  const entries = keys.map((key) => ({ id: key.id, version: 0, key }))
  return { entries: sortById(entries), inUse: { id: active.id, version: 0 } }
}

export function keysOf<Key>({ entries }: KeyRingState<Key>): readonly KeyEntry<Key>[] {
  return entries.filter(({ key }) => key !== null)
}

/** Adds a key, or starts replicating a key that came only from options. */
export function withKey<Key>(state: KeyRingState<Key>, id: string, key: Key): KeyRingState<Key> {
  const known = state.entries.find((entry) => entry.id === id)
  if (known !== undefined && known.key !== null && known.version > 0) return state
  return withEntry(state, { id, version: nextVersion(state), key })
}

/** Makes an installed key the active key. */
export function withInUse<Key>(state: KeyRingState<Key>, id: string): KeyRingState<Key> {
  const key = keyIn(state, id)
  if (key === null) return state
  if (state.inUse.id === id && state.inUse.version > 0) return state
  const promoted = withKey(state, id, key)
  return { ...promoted, inUse: { id, version: nextVersion(promoted) } }
}

/** Removes a key. An unknown key gets a tombstone too, because other nodes may have it. */
export function withoutKey<Key>(state: KeyRingState<Key>, id: string): KeyRingState<Key> {
  const known = state.entries.find((entry) => entry.id === id)
  if (known !== undefined && known.key === null) return state
  return withEntry(state, { id, version: nextVersion(state), key: null })
}

/**
 * Merges two states. The last write wins, both for each key and for the choice of the active key. If one node
 * removed a key while another node activated it, the key is kept.
 */
export function mergeStates<Key>(
  left: KeyRingState<Key>,
  right: KeyRingState<Key>,
): KeyRingState<Key> {
  const entries = new Map(left.entries.map((entry) => [entry.id, entry]))
  for (const entry of right.entries) {
    const known = entries.get(entry.id)
    if (known === undefined || isLater(entry, known)) entries.set(entry.id, entry)
  }
  const inUse = isLaterChoice(right.inUse, left.inUse) ? right.inUse : left.inUse
  const chosen = entries.get(inUse.id)
  if (chosen !== undefined && chosen.key === null) {
    const key = keyIn(left, inUse.id) ?? keyIn(right, inUse.id)
    if (key !== null) entries.set(inUse.id, { id: inUse.id, version: chosen.version + 1, key })
  }
  return { entries: trimTombstones([...entries.values()]), inUse }
}

function keyIn<Key>(state: KeyRingState<Key>, id: string): Key | null {
  return state.entries.find((entry) => entry.id === id)?.key ?? null
}

function isLater<Key>(one: KeyEntry<Key>, other: KeyEntry<Key>): boolean {
  if (one.version !== other.version) return one.version > other.version
  return one.key !== null && other.key === null
}

function isLaterChoice(
  one: KeyRingState<unknown>['inUse'],
  other: KeyRingState<unknown>['inUse'],
): boolean {
  return one.version === other.version ? one.id > other.id : one.version > other.version
}

function nextVersion({ entries, inUse }: KeyRingState<unknown>): number {
  return Math.max(inUse.version, ...entries.map(({ version }) => version)) + 1
}

function withEntry<Key>(state: KeyRingState<Key>, entry: KeyEntry<Key>): KeyRingState<Key> {
  const others = state.entries.filter(({ id }) => id !== entry.id)
  return { ...state, entries: trimTombstones([...others, entry]) }
}

/** Drops the oldest tombstones above the limit, and sorts the entries. */
function trimTombstones<Key>(entries: readonly KeyEntry<Key>[]): readonly KeyEntry<Key>[] {
  const removed = entries.filter(({ key }) => key === null)
  const excess = removed.length - removedKeysMax
  if (excess <= 0) return sortById(entries)
  const oldest = new Set(removed.sort((a, b) => a.version - b.version).slice(0, excess))
  return sortById(entries.filter((entry) => !oldest.has(entry)))
}

function sortById<Key>(entries: readonly KeyEntry<Key>[]): readonly KeyEntry<Key>[] {
  return [...entries].sort((a, b) => (a.id < b.id ? -1 : 1))
}
