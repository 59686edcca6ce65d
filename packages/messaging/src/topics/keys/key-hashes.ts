/** The hashes by which publishers and subscribers name keys. They are a wire format, and signed 32-bit numbers. */
import type { KeyPattern } from '../../contracts/topic-key.ts'

/** A message with more labels goes to every subscriber. */
export const labelsMax = 16

/** Stands for the names of the key's parts if a message has labels. No part can have this name. */
export const labelParts: readonly string[] = ['#labels']

/** What decides who wants a message. */
export interface Address {
  readonly method: { readonly key: readonly string[] }
  readonly values: readonly string[]
  /** An adapter's labels, which take the place of the key. */
  readonly labels: readonly string[] | undefined
}

export interface Route {
  readonly shape: number
  /** A subscriber wants the message if it wants one of these. */
  readonly hashes: readonly number[]
}

/** FNV-1a over UTF-16 code units, with a final mix, because a filter uses the low bits. */
export function hashOf(seed: number, text: string): number {
  let hash = seed
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193)
  hash = Math.imul(hash ^ (hash >>> 15) ^ text.length, 0x85ebca6b)
  return hash ^ (hash >>> 13)
}

/** Stands for every message of a topic. */
export function topicHashOf(topicId: string): number {
  return hashOf(0, topicId)
}

/** Stands for the names of a key's parts. Two versions of a contract agree on hashes only if they agree on this. */
export function shapeOf(topicId: string, parts: readonly string[]): number {
  return parts.reduce(hashOf, hashOf(1, topicId))
}

/** Hashes the parts before the first wildcard. Returns null if there are none. */
export function patternHashOf(shape: number, pattern: KeyPattern): number | null {
  let hash: number | null = null
  for (const value of pattern) {
    if (value === null) break
    hash = hashOf(hash ?? shape, value)
  }
  return hash
}

/** Hashes the topic, and each label or each prefix of the key. */
export function routeOf(topicId: string, { method, values, labels }: Address): Route {
  const hashes = [topicHashOf(topicId)]
  const isLabelled = labels !== undefined && labels.length > 0 && labels.length <= labelsMax
  const shape = shapeOf(topicId, isLabelled ? labelParts : method.key)
  if (isLabelled) for (const label of labels) hashes.push(hashOf(shape, label))
  else {
    let prefix = shape
    for (const value of values) {
      prefix = hashOf(prefix, value)
      hashes.push(prefix)
    }
  }
  return { shape, hashes }
}
