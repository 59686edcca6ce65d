/** What each call must have led to. */
import { isDeepStrictEqual } from 'node:util'
import { pauseMsMax } from './plan.ts'
import { type DayRecord, diskNodeIds, draftSteps, steps, streamItems } from './records.ts'

/** A call, and all later records with its id. */
export type CallHistory = [Extract<DayRecord, { type: 'call' }>, ...DayRecord[]]

export interface Lifetime {
  readonly servingMs: number
  terminatingMs: number
  hasDrained: boolean
}

export interface CallFault {
  readonly what: string
  readonly remark?: string
  /** Only a fault with a cause can be the result of a disruption. */
  readonly cause?: 'failure' | 'loss' | 'draft'
}

/** A copy, or the gossip about a join, may be in flight for this long, because either end may be paused. */
const transitMs = pauseMsMax + 1_000
const rows = Array.from({ length: streamItems }, (_, row) => row)

/** Returns what is wrong with a call if nothing more happens, or null. */
export function faultOfCall(
  history: CallHistory,
  replicas: ReadonlyMap<string, Lifetime>,
): CallFault | null {
  const [{ kind, id }] = history
  const isForAll = kind === 'broadcast' || kind === 'publish'
  const effects = history
    .filter((one) => one.type === 'effect')
    .map(({ by, step }) => (isForAll ? by : (step ?? id)))
  if (kind !== 'idempotent request' && new Set(effects).size < effects.length)
    return { what: 'took effect twice' }
  const rejected = history.find((one) => one.type === 'rejected')
  if (kind === 'atomic broadcast' && effects.length > 0) {
    if (rejected !== undefined) return { what: 'was aborted and handled' }
    if (effects.length < diskNodeIds.length) return { what: 'was handled by only some nodes' }
  }
  if (rejected !== undefined) return { what: `failed with ${rejected.code}`, cause: 'failure' }
  const resolved = history.find((one) => one.type === 'resolved')
  if (resolved === undefined) return { what: 'never ended' }
  const reply = expectedReply(history)
  if (reply !== undefined && !isDeepStrictEqual(resolved.reply, reply))
    return { what: 'got a wrong reply' }
  const parts =
    kind === 'atomic broadcast' ? diskNodeIds : kind.startsWith('job with') ? steps : [id]
  const owed = isForAll ? receiversOf(history, resolved.atMs, replicas) : parts
  const missing = owed.filter((one) => !effects.includes(one))
  if (missing.length === 0)
    return kind === 'job with a replacement' ? faultOfDraft(history, effects) : null
  const clues = isForAll ? history.filter(({ by }) => missing.includes(by)) : history
  return {
    what: `was lost, ${causeOf(clues)}`,
    remark: `no effect for ${missing.join(', ')}`,
    cause: 'loss',
  }
}

function expectedReply([{ kind, id }]: CallHistory): unknown {
  if (kind === 'stream') return rows
  if (kind === 'job with a result') return steps.map((step) => `${id} ${step}`)
  return kind.endsWith('request') ? id : undefined
}

/** A job that was replaced stops there. Any other finishes all its steps before its replacement starts. */
function faultOfDraft(history: CallHistory, effects: readonly string[]): CallFault | null {
  const replacedAt = history.findIndex((one) => one.type === 'resolved' && one.reply === 'replaced')
  if (replacedAt === -1)
    return isDeepStrictEqual(effects, [...draftSteps, ...steps])
      ? null
      : { what: 'did not let the earlier job finish', cause: 'draft' }
  const isOfDraft = (one: DayRecord) => one.type === 'effect' && draftSteps.includes(one.step ?? '')
  return history.slice(replacedAt).some(isOfDraft)
    ? { what: 'ran the replaced job', cause: 'draft' }
    : null
}

/** The replicas that served throughout the call, and those that started its handler while they served. */
function receiversOf(
  history: CallHistory,
  resolvedMs: number,
  replicas: ReadonlyMap<string, Lifetime>,
): string[] {
  const [call] = history
  // A subscription holds from the moment that it resolves, but a broadcast goes to the members that its sender knows.
  const fromMs = call.kind === 'publish' ? call.atMs : call.atMs - transitMs
  return [...replicas]
    .filter(
      ([name, { servingMs, terminatingMs }]) =>
        (servingMs < fromMs && terminatingMs > resolvedMs + transitMs) ||
        history.some(
          ({ type, by, atMs }) => type === 'started' && by === name && atMs <= terminatingMs,
        ),
    )
    .map(([name]) => name)
}

function causeOf(records: readonly DayRecord[]): string {
  const clue = records.find((one) => 'code' in one)
  if (clue !== undefined) return `${clue.type} with ${clue.code}`
  return records.some(({ type }) => type === 'started') ? 'never finished' : 'never started'
}
