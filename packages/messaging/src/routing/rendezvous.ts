import type { ApplicationId, NodeId } from '@nodosum/kernel'
import { type Group, isInGroup } from '@nodosum/kernel/internal'
import type { Directory } from '../ports.ts'

const prime = 0x01000193
const primeSquared = Math.imul(prime, prime)

/** Returns the nodes that belong to a group. The group null has all of them. */
export function nodesInGroup(
  group: Group | null,
  nodes: readonly NodeId[],
  directory: Pick<Directory, 'tags'>,
): readonly NodeId[] {
  return group === null ? nodes : nodes.filter((node) => isInGroup(directory.tags(node), group))
}

/**
 * Returns the owner of a key within a group, or undefined if none of the nodes belongs to it. Callers, receivers,
 * idempotency keys and jobs must agree on it, also with the nodes of the last release.
 */
export function ownerInGroup(
  key: string,
  group: Group | null,
  nodes: readonly NodeId[],
  directory: Pick<Directory, 'tags'>,
): NodeId | undefined {
  return rendezvousOwner(key, nodesInGroup(group, nodes, directory))
}

/** Like `ownerInGroup`, but a key of an application's state stays with its earlier owner until the new one comes for it. */
export function servingOwner(
  key: string,
  group: Group | null,
  application: ApplicationId,
  nodes: readonly NodeId[],
  deps: {
    readonly directory: Pick<Directory, 'tags'>
    readonly keyGates?:
      | ReadonlyMap<string, { owners(all: readonly NodeId[]): readonly NodeId[] }>
      | undefined
  },
): NodeId | undefined {
  const gate = group === null ? deps.keyGates?.get(application) : undefined
  return ownerInGroup(key, group, gate?.owners(nodes) ?? nodes, deps.directory)
}

/**
 * Returns the owner of a key by rendezvous hashing (Thaler and Ravishankar, 1998). All nodes with the same
 * candidates compute the same owner. When a candidate leaves, only its own keys move.
 *
 * @returns undefined if there are no candidates
 */
export function rendezvousOwner<Id extends string>(
  key: string,
  candidates: readonly Id[],
): Id | undefined {
  // The receiver of a call decodes a lone surrogate as U+FFFD, and must compute the same owner.
  const keyHash = fnv1a(key.toWellFormed(), 0x811c9dc5)
  let best: Id | undefined
  let bestWeight = -1
  for (const candidate of candidates) {
    const weight = mix(fnv1a(candidate, keyHash))
    // Break ties by the lower id, so that the order of candidates does not matter.
    if (weight > bestWeight || (weight === bestWeight && best !== undefined && candidate < best)) {
      best = candidate
      bestWeight = weight
    }
  }
  return best
}

/** Hashes a key to a stable number in [0, 1), independent of the candidates. */
export function shareOf(key: string): number {
  return mix(fnv1a(key, 0x811c9dc5)) / 2 ** 32
}

function fnv1a(text: string, start: number): number {
  let hash = start | 0
  for (let at = 0; at < text.length; at++) {
    const unit = text.charCodeAt(at)
    // A high byte of 0 changes nothing, so one multiplication does both rounds.
    hash =
      unit < 0x100
        ? Math.imul(hash ^ unit, primeSquared)
        : Math.imul(Math.imul(hash ^ (unit & 0xff), prime) ^ (unit >>> 8), prime)
  }
  return hash
}

/** Applies the MurmurHash3 finalizer, because FNV alone gives similar ids similar weights. */
function mix(value: number): number {
  let hash = value
  hash = Math.imul(hash ^ (hash >>> 16), 0x85ebca6b)
  hash = Math.imul(hash ^ (hash >>> 13), 0xc2b2ae35)
  return (hash ^ (hash >>> 16)) >>> 0
}
