/** Ranges of the index `messages_ready`, whose order is queue, descending priority, position. */
import type { QueueName } from '@nodosum/kernel'
import { lowestPriority } from '../message-rows.ts'
import type { SqlRow } from './sql-client.ts'

/** The positions between which a queue may have ready jobs of one priority. */
export interface ReadyRange extends QueueName {
  readonly priority: number
  readonly first: number
  readonly last: number
}

/** One index scan of a claim. Without `last`, it covers several priorities and has no end. */
export type Scan = readonly [highest: number, lowest: number, first: number, last?: number]

export const rangesMax = 1_000

/** Reading this many dead index entries costs about as much as another range. */
export const gapMin = 128

const highestPriority = -lowestPriority - 1

export function rangeOf({ application, route, priority, position, last }: SqlRow): ReadyRange {
  return {
    application: application as string,
    route: route as string,
    priority: Number(priority),
    first: Number(position),
    last: Number(last ?? position),
  }
}

export function isSameQueue(one: QueueName, other: QueueName | undefined): boolean {
  return one.application === other?.application && one.route === other.route
}

/** Sorts ranges and joins close ones. More than `rangesMax` remain only if all differ in queue or priority. */
export function mergeRanges(ranges: readonly ReadyRange[], gap: number = gapMin): ReadyRange[] {
  const merged: ReadyRange[] = []
  let canShrink = false
  for (const range of ranges.toSorted(inIndexOrder)) {
    const previous = merged.at(-1)
    const isAlike = previous?.priority === range.priority && isSameQueue(range, previous)
    if (isAlike && range.first - previous.last <= gap) {
      merged[merged.length - 1] = { ...previous, last: Math.max(previous.last, range.last) }
    } else {
      merged.push(range)
      canShrink ||= isAlike
    }
  }
  return canShrink && merged.length > rangesMax ? mergeRanges(merged, 4 * gap) : merged
}

/**
 * Lists the scans that find a queue's jobs in order: those in its merged ranges, and all from the position `tail` on.
 *
 * @param usedPriorities each gets its own scan, because a scan jumps to `tail` only within its first priority
 */
export function scansOf(
  ranges: readonly ReadyRange[],
  tail: number,
  usedPriorities: Iterable<number>,
  priorityMin: number,
): Scan[] {
  const older = Map.groupBy(
    ranges.filter(({ first }) => first < tail),
    ({ priority }) => priority,
  )
  const priorities = [...new Set([highestPriority, ...usedPriorities, ...older.keys()])]
    .filter((priority) => priority >= priorityMin)
    .sort((one, other) => other - one)
  return priorities.flatMap((priority, index): Scan[] => [
    ...(older.get(priority) ?? []).map(
      ({ first, last }): Scan => [priority, priority, first, Math.min(last, tail - 1)],
    ),
    [priority, (priorities[index + 1] ?? priorityMin - 1) + 1, tail],
  ])
}

function inIndexOrder(one: ReadyRange, other: ReadyRange): number {
  if (one.application !== other.application) return one.application < other.application ? -1 : 1
  if (one.route !== other.route) return one.route < other.route ? -1 : 1
  return other.priority - one.priority || one.first - other.first
}
