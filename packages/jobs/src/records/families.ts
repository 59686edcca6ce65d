/** The records of families: the jobs of an event with an id, and the children of one call. */
import { hash } from 'node:crypto'
import type { FamilyRecord, MessageToStore } from '@nodosum/kernel'
import { asciiJson, childIdOf, type JobCause } from '@nodosum/kernel/internal'
import { stepRecordOf } from './job-ids.ts'
import type { JobFeatures } from './stored-call.ts'

/** Jobs that are stored together with one record, unless an earlier call has stored that. */
export interface Family {
  /** @param unique a text that no other call gets */
  recordOf(rows: readonly MessageToStore[], cluster: string, unique: string): FamilyRecord
  /** Returns the message ids that a record's value stands for. */
  idsIn(value: string): readonly string[]
}

export type EventJob = readonly [application: string, method: string, messageId: string]

export interface EventValue {
  readonly emittedMs: number
  readonly jobs: readonly EventJob[]
}

export interface ChildrenValue {
  readonly application: string
  readonly method: string
  readonly count: number
}

/** The outcome of a child stays for at least this long, and beyond that while its parent is stored or kept. */
export const childKeepMs = 3_600_000

/** Start the names of the two steps of `context.children`. */
export const childSteps = { stored: 'nodosum.children ', ended: 'nodosum.ended ' } as const

/** Starts the name of an event's record. The event's name follows, so that an id alone finds all of its events. */
export const eventPrefix = 'event '

export function eventRecordIdOf(cluster: string, id: string): string {
  return `event ${cluster} ${hash('sha256', id.toWellFormed()).slice(0, 32)}`
}

/** Starts the message ids of all children of a job. */
export function childPrefixOf(parent: string): string {
  return hash('sha256', parent).slice(0, 20)
}

export function familyKeyOf(parent: string, name: string): string {
  return childPrefixOf(parent) + hash('sha256', name.toWellFormed()).slice(0, 12)
}

/**
 * @param methods those of the rows
 * @param earlier the jobs that the same transaction has just stored for the event
 */
export function eventFamily(
  { name, keepMs }: { readonly name: string; readonly keepMs: number },
  id: string,
  methods: readonly { readonly name: string }[],
  earlier: readonly EventJob[],
): Family {
  return {
    recordOf: (rows, cluster) => {
      const emittedMs = Math.floor(rows[0]?.acceptedMs ?? 0)
      const added = rows.map(
        (row, at): EventJob => [row.application, methods[at]?.name ?? '', row.id],
      )
      return {
        id: eventRecordIdOf(cluster, id),
        name: eventPrefix + name,
        value: asciiJson(
          JSON.stringify({ emittedMs, jobs: [...earlier, ...added] } satisfies EventValue),
        ),
        expiresMs: Math.ceil(emittedMs + keepMs),
        replacesUntilMs: earlier.length > 0 ? Number.MAX_SAFE_INTEGER : emittedMs,
      }
    },
    idsIn: (value) => (JSON.parse(value) as EventValue).jobs.map((job) => job[2]),
  }
}

export function childFamily(
  parent: string,
  name: string,
  { application, name: method }: { readonly application: string; readonly name: string },
): Family {
  const key = familyKeyOf(parent, name)
  return {
    recordOf: (rows, _cluster, unique) => ({
      id: key,
      name: `parent ${parent} ${stepRecordOf(childSteps.ended + name)}`,
      value: JSON.stringify({ application, method, count: rows.length, unique }),
      expiresMs: Math.ceil((rows[0]?.acceptedMs ?? 0) + childKeepMs),
      replacesUntilMs: 0,
    }),
    idsIn: (value) =>
      Array.from({ length: (JSON.parse(value) as ChildrenValue).count }, (_, at) =>
        childIdOf(key, at),
      ),
  }
}

/**
 * Gives a job its cause. In a family, it keeps its outcome for at least `familyKeepMs`, except that an event does not
 * extend the life of a result.
 */
export function withCause(own: JobFeatures, cause: JobCause, familyKeepMs?: number): JobFeatures {
  if (familyKeepMs === undefined) return { ...own, cause }
  const isExtended = !(own.hasResult && 'event' in cause)
  const keepMs = isExtended ? Math.max(own.keepMs, familyKeepMs) : own.keepMs
  return { ...own, cause, keepMs, ownKeepMs: own.keepMs, familyKeepMs }
}

type Caused = { readonly features?: JobFeatures | undefined } | null

/** Returns the name of the event that has caused a job. */
export function eventOf(call: Caused): string | undefined {
  const cause = call?.features?.cause
  return cause !== undefined && 'event' in cause ? cause.event : undefined
}

/** Returns the message id of a child's parent. */
export function parentOf(call: Caused): string | null {
  const cause = call?.features?.cause
  return cause !== undefined && 'parent' in cause ? cause.parent : null
}
