import type { MetadataEntry, MetadataRun } from '../wire/update.ts'

/** Maximum tombstones kept for removed keys. A node that missed older removals is sent all entries. */
const removedMax = 64

// Shared empty values, because most members of a large cluster may have no tags or applications.
const noTags: Readonly<Record<string, string>> = Object.freeze({})
const noApplications: readonly string[] = Object.freeze([])
const nothing: MetadataRun = { from: 0, to: 0, entries: [] }

/**
 * The tags and applications of one member, as versioned keys. Immutable. Only changed keys are sent. A
 * removed key leaves a tombstone, so that a stale update cannot restore it.
 */
export class Metadata {
  static readonly empty: Metadata = new Metadata(0, [], 0)
  /** All metadata changes up to this version have been applied. */
  readonly version: number
  /** One entry per key, in ascending version order. */
  readonly entries: readonly MetadataEntry[]
  /** Tombstones up to this version may have been dropped. */
  readonly #floor: number

  private constructor(version: number, entries: readonly MetadataEntry[], floor: number) {
    this.version = version
    const removed = entries.filter(({ value }) => value === null)
    const surplus = removed[removed.length - removedMax - 1]
    this.#floor = Math.max(floor, surplus?.version ?? 0)
    this.entries =
      surplus === undefined
        ? entries
        : entries.filter((entry) => entry.value !== null || entry.version > surplus.version)
  }

  get tags(): Readonly<Record<string, string>> {
    if (this.entries.length === 0) return noTags
    // Unlike an assignment, `fromEntries` treats `__proto__` as an ordinary key.
    return Object.fromEntries(this.#pairs('tag'))
  }

  get applications(): readonly string[] {
    if (this.entries.length === 0) return noApplications
    return this.#pairs('application').map(([key]) => key)
  }

  /** Returns the changes after a version, or all entries if that version is too old. */
  after(version: number): MetadataRun {
    if (this.version === 0) return nothing
    if (version < this.#floor || version === 0) {
      const entries = this.entries.filter(({ value }) => value !== null)
      return { from: 0, to: this.version, entries }
    }
    const entries = this.entries.filter((entry) => entry.version > version)
    return { from: version, to: this.version, entries }
  }

  /** Sets tags or applications; a null value removes the key. Used only for this node's own metadata. */
  changed(
    kind: MetadataEntry['kind'],
    values: Iterable<readonly [key: string, value: string | null]>,
  ): Metadata {
    const byKey = new Map(this.entries.map((entry) => [keyOf(entry), entry]))
    let { version } = this
    for (const [key, value] of values) {
      const before = byKey.get(`${kind}:${key}`)
      if (before === undefined ? value === null : before.value === value) continue
      version += 1
      byKey.set(`${kind}:${key}`, { kind, key, value, version })
    }
    return version === this.version ? this : new Metadata(version, ordered(byKey), this.#floor)
  }

  /**
   * Merges a run of changes. Returns this object unchanged if the run is stale or would leave a gap in the
   * versions. Anti-entropy fills such gaps later.
   */
  merged(run: MetadataRun): Metadata {
    if (run.to <= this.version || run.from > this.version) return this
    const kept = run.from === 0 ? [] : this.entries
    const byKey = new Map(kept.map((entry) => [keyOf(entry), entry]))
    for (const entry of run.entries) {
      const before = byKey.get(keyOf(entry))
      if (before === undefined || before.version < entry.version) byKey.set(keyOf(entry), entry)
    }
    return new Metadata(run.to, ordered(byKey), run.from === 0 ? run.to : this.#floor)
  }

  /** Returns the keys and values of one kind, without tombstones, sorted by key. */
  #pairs(wanted: MetadataEntry['kind']): [key: string, value: string][] {
    const pairs: [string, string][] = []
    for (const { kind, key, value } of this.entries) {
      if (kind === wanted && value !== null) pairs.push([key, value])
    }
    return pairs.sort(([a], [b]) => (a < b ? -1 : 1))
  }
}

function keyOf({ kind, key }: MetadataEntry): string {
  return `${kind}:${key}`
}

function ordered(byKey: ReadonlyMap<string, MetadataEntry>): MetadataEntry[] {
  return [...byKey.values()].sort((a, b) => a.version - b.version)
}
