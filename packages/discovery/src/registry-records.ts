/** Interprets the records of a node registry. */
import type { HostPort } from '@nodosum/kernel'
import { listNames, type RegisteredNode } from '@nodosum/kernel/internal'

/** A record that was renewed within this time belongs to a running process. */
export const freshMs = 3_000

/** A record that is older is deleted. It is below the default of `join.timeoutMs`, so a start outlasts it. */
export const expiryMs = 20_000

/** Maximum number of members, and of starting nodes, that one lookup reads. */
export const recordsMax = 32

export function isFresh({ ageMs }: RegisteredNode): boolean {
  return ageMs < freshMs
}

export function sharesKey(node: RegisteredNode, keyIds: readonly string[]): boolean {
  return node.keyIds.some((id) => keyIds.includes(id))
}

export function addressesOf({ hosts, port }: RegisteredNode): HostPort[] {
  return hosts.map((host) => ({ host, port }))
}

/** Explains why these members may not have responded. */
export function explainSilence(
  members: readonly RegisteredNode[],
  keyIds: readonly string[],
): string {
  const names = listNames(members.map(({ nodeId }) => nodeId))
  if (!members.some((one) => sharesKey(one, keyIds))) {
    return `this node has a different secret (or gossipKeys) than ${names}: use theirs, or another cluster name`
  }
  const acceptEachOther = (one: RegisteredNode): boolean =>
    sharesKey(one, keyIds.slice(0, 1)) && keyIds.includes(one.keyIds[0] ?? '')
  return members.some(acceptEachOther)
    ? `no contact with ${names}: allow UDP and TCP between the nodes, or set advertise.host if the addresses are wrong; if your platform has no network between instances, see join.alone in docs/production/no-peer-network.md`
    : `this node and ${names} do not both accept the other's first secret: add a new secret on all nodes before you move it to the front`
}

/** Explains why these members are not contacted. */
export function explainStale(
  members: readonly RegisteredNode[],
  keyIds: readonly string[],
): string {
  if (!members.some((one) => sharesKey(one, keyIds))) return explainSilence(members, keyIds)
  const names = listNames(members.map(({ nodeId }) => nodeId))
  return `the records of ${names} are not being renewed: those nodes have stopped or lost the database, or this database is a copy of theirs`
}

/** A record, with what this process has observed of it. Times are on its monotonic clock. */
export interface ObservedNode extends RegisteredNode {
  readonly listedMs: number
  /** The time of its latest renewal. Null if it has not changed since this process began to read the registry. */
  readonly renewedMs: number | null
}

/**
 * Tells the records that are being renewed from those that only look fresh. A restored copy of a database has
 * the records of the original's nodes, and nobody renews them there.
 */
export class Renewals {
  /** By boot id. */
  readonly #known = new Map<string, { readonly node: ObservedNode; readonly readMs: number }>()
  #firstMs: number | null = null
  #wasComplete = false

  /** @param readMs when the read began */
  observe(records: readonly RegisteredNode[], readMs: number): ObservedNode[] {
    this.#firstMs ??= readMs
    const observed = records.map((record) => {
      const before = this.#known.get(record.bootId)?.node
      const renewedMs = this.#isRenewed(record, before, readMs)
        ? readMs - record.ageMs
        : (before?.renewedMs ?? null)
      const node = { ...record, listedMs: before?.listedMs ?? readMs, renewedMs }
      this.#known.set(record.bootId, { node, readMs })
      return node
    })
    this.#wasComplete = records.length < recordsMax
    for (const [bootId, known] of this.#known)
      if (readMs - known.readMs > expiryMs) this.#known.delete(bootId)
    return observed
  }

  #isRenewed(record: RegisteredNode, before: ObservedNode | undefined, readMs: number): boolean {
    const watchedMs = readMs - (this.#firstMs ?? readMs)
    if (before !== undefined) return record.renewal !== before.renewal
    return this.#wasComplete || record.ageMs + freshMs < watchedMs
  }
}

/** Whether the record belongs to a process that runs on this very database. */
export function isRunning(node: ObservedNode): boolean {
  return node.renewedMs !== null && isFresh(node)
}
