/** Lists jobs newest first: how a store's node answers with one part of a page, and how the caller merges the parts. */
import type { JobState } from '@nodosum/kernel'
import type { KeptState } from '@nodosum/kernel/internal'
import { isTextMap, parseRecord } from '../json-checks.ts'
import { finishedMsIn } from '../records/kept-job.ts'
import { hintOf, type Row, type Selection, scanPageSize } from './job-scan.ts'
import { readKept } from './kept-requests.ts'
import { inlineBytesMax, replyLimit, replyOf, type SentJob } from './list-jobs.ts'
import type { QueryContext } from './query-context.ts'

/** The states that a store keeps together, in one order. */
export const sourceStates = {
  kept: ['completed', 'cancelled'],
  dead: ['dead'],
  pending: ['waiting', 'delayed', 'running', 'retrying'],
} as const

export type Source = keyof typeof sourceStates

/** Bounds the time of one statement. On SQLite, writes wait for it. */
export const scanRowsMax = 4_000

export interface NewestRequest {
  readonly verb: 'listNewest'
  readonly source: Source
  readonly states: readonly (JobState | KeptState)[]
  readonly application: string | undefined
  readonly method: string | undefined
  readonly selection: Selection | undefined
  /** The `before` of a `Place`. Default: the newest job. */
  readonly before: string | undefined
  readonly limit: number
  /** How many rows the store may examine to find them. */
  readonly scanMax: number
  readonly withPayloads: boolean | undefined
  /** As in `ListRequest`. */
  readonly payloadBytesMax: number | undefined
}

/** A place in a source. A request with its `before` goes on there, and `atMs` is the time by which sources are merged. */
export interface Place {
  readonly before: string
  readonly atMs: number
}

export interface NewestPart {
  /** A request with a job's `before` starts with that job. */
  readonly jobs: readonly (Place & { readonly job: SentJob<JobState | KeptState> })[]
  /** Where the rows that have not been read begin, or null at the end. */
  readonly rest: Place | null
  readonly isRestricted: boolean
}

type Request = Omit<NewestRequest, 'source' | 'before' | 'scanMax'>
type Found = NewestPart['jobs'][number]

/** Resolves with null if the store is skipped. */
export type AskNewest = (request: NewestRequest) => Promise<unknown>

/** What has been read of one source of one store. */
interface Reader {
  /** Its name in the cursor. */
  readonly name: string
  readonly source: Source
  readonly ask: AskNewest
  jobs: Found[]
  rest: Place | null
  scanMax: number
}

/** Jobs move through the sources in this order, so that one that finishes between two reads is not missed. */
const sources: readonly Source[] = ['pending', 'dead', 'kept']
const placePatterns: Readonly<Record<string, RegExp>> = {
  pending: /^\d{1,16}$/,
  dead: /^\d{1,16}:\d{1,16}$/,
  kept: /^\d+\.[ -~]+$/,
}

export async function listNewest(given: NewestRequest, context: QueryContext): Promise<NewestPart> {
  const limit = replyLimit(given.limit)
  const scanMax = Math.max(limit, Math.min(scanRowsMax, Math.floor(given.scanMax) || 0))
  const request = { ...given, limit, scanMax }
  if (request.source === 'kept') return await keptPart(request, context)
  const { rows, hasMore } = await readNewest(request, context)
  // A job may have changed its state since the store has selected it.
  const wanted = rows.filter((row) => !('state' in row) || request.states.includes(row.state))
  const { sent, isRestricted, count } = await replyOf(wanted, request, context)
  const last = count < wanted.length ? wanted[count - 1] : hasMore ? rows.at(-1) : undefined
  return {
    jobs: [...sent].map(([row, job]) => ({ job, ...placeOf(row, row.position + 1) })),
    rest: last === undefined ? null : placeOf(last, last.position),
    isRestricted,
  }
}

function placeOf(row: Row, position: number): Place {
  return 'diedMs' in row
    ? { before: `${position}:${row.diedMs}`, atMs: row.diedMs }
    : { before: String(position), atMs: row.acceptedMs }
}

async function readNewest(
  { source, application, method, selection, scanMax, ...request }: NewestRequest,
  { store, nowMs }: QueryContext,
): Promise<{ readonly rows: readonly Row[]; readonly hasMore: boolean }> {
  const top = Number.MAX_SAFE_INTEGER
  const [position = top, diedMs = top] = request.before?.split(':').map(Number) ?? []
  const limit = Math.min(scanMax, scanPageSize)
  const given = hintOf(selection ?? {})
  const hint = { ...given, text: given.text ?? (method && `"method":${JSON.stringify(method)}`) }
  if (source === 'dead') {
    const page = { before: { diedMs, position }, limit }
    const rows = await store.newest.deadLetters({ application, hint }, page)
    return { rows, hasMore: rows.length === limit }
  }
  const states = sourceStates.pending.filter((state) => request.states.includes(state))
  const payloadBytesMax = request.withPayloads ? inlineBytesMax : undefined
  return await store.newest.jobs(
    { nowMs, application, states, payloadBytesMax, hint },
    { before: position, limit, scanMax },
  )
}

async function keptPart(request: NewestRequest, context: QueryContext): Promise<NewestPart> {
  const { selection = {}, withPayloads, payloadBytesMax = Number.MAX_SAFE_INTEGER } = request
  const [state, other] = sourceStates.kept.filter((one) => request.states.includes(one))
  const { jobs, positions, last, isRestricted } = await readKept(
    {
      ...request,
      selection,
      state: other === undefined ? state : undefined,
      payloadBytesMax: withPayloads ? payloadBytesMax : -1,
    },
    context,
  )
  const at = (before: string): Place => ({ before, atMs: finishedMsIn(before) })
  return {
    // No other position sorts between a position and itself with a space.
    jobs: jobs.map((job, index) => ({ job, ...at(`${positions[index]} `) })),
    rest: last === null ? null : at(last),
    isRestricted,
  }
}

/** Returns the places by source and store, or null if the text is no cursor of such a list. */
export function parseCursor(text: string): Record<string, string> | null {
  const places = parseRecord(Buffer.from(text, 'base64url').toString())
  if (!isTextMap(places)) return null
  const entries = Object.entries(places as Record<string, string>)
  const isPlace = ([name, place]: [string, string]): boolean =>
    sources.some((source) => name.startsWith(`${source} `) && placePatterns[source]?.test(place))
  return entries.length > 0 && entries.every(isPlace) ? Object.fromEntries(entries) : null
}

/**
 * Unfinished jobs are in the order of their positions, which their times only roughly follow. So the cursor has no
 * common time, but a place for each source that has jobs left. Ties and clock skew then cannot lose or repeat a job.
 */
export async function mergeNewest(
  stores: ReadonlyMap<string, AskNewest>,
  request: Request,
  bounds: { after: string | undefined; scansMax: number; bytesMax: number },
): Promise<{ jobs: Found['job'][]; next: string | null; isRestricted: boolean }> {
  const places = bounds.after === undefined ? null : parseCursor(bounds.after)
  const jobs = new Map<string, Found['job']>()
  /** The parts of unfinished jobs that have been read, by reader and place. */
  const pendingParts = new Map<string, NewestPart | null>()
  let isRestricted = false

  async function read(reader: Reader, before: string | undefined): Promise<void> {
    // The extra job tells whether there is a next page.
    const limit = request.limit - jobs.size + 1
    const { source, scanMax } = reader
    const key = `${reader.name} ${before}`
    const part = pendingParts.has(key)
      ? (pendingParts.get(key) ?? null)
      : ((await reader.ask({ ...request, source, before, limit, scanMax })) as NewestPart | null)
    if (source === 'pending') pendingParts.set(key, part)
    reader.jobs = [...(part?.jobs ?? [])]
    reader.rest = part?.rest ?? null
    // Where a filter rejects most rows, each request examines more of them.
    if (reader.jobs.length < Math.min(limit, scanMax) / 2)
      reader.scanMax = Math.min(scanRowsMax, scanMax * 8)
    isRestricted ||= part?.isRestricted === true
  }

  async function open(id: string, ask: AskNewest): Promise<Reader[]> {
    const opened: Reader[] = []
    for (const source of sources) {
      const name = `${source} ${id}`
      const isWanted = sourceStates[source].some((state) => request.states.includes(state))
      if (!isWanted || (places !== null && places[name] === undefined)) continue
      const scanMax = Math.min(100, request.limit + 1)
      const reader = { name, source, ask, jobs: [], rest: null, scanMax }
      await read(reader, places?.[name])
      opened.unshift(reader)
    }
    return opened
  }

  for (;;) {
    jobs.clear()
    const readers = (await Promise.all([...stores].map(([id, ask]) => open(id, ask)))).flat()
    const partsAtOpen = pendingParts.size
    let [scans, bytes] = [0, 0]
    while (jobs.size < request.limit && bytes < bounds.bytesMax) {
      const reader = newestOf(readers)
      if (reader === undefined) break
      const job = reader.jobs.shift()?.job
      if (job === undefined) {
        if (++scans > bounds.scansMax) break
        await read(reader, reader.rest?.before)
      } else if (!jobs.has(job.messageId)) {
        // While a job finishes or is handed off, two sources have it.
        jobs.set(job.messageId, job)
        bytes += job.payload?.bytes.length ?? 0
      }
    }
    // A job may have finished before a further read of unfinished jobs, but after the other sources were read. These
    // are then read again. That job would be at their start, which only the first page shows.
    const mayLackJobs =
      places === null &&
      pendingParts.size > partsAtOpen &&
      readers.some(({ source }) => source !== 'pending')
    if (!mayLackJobs)
      return { jobs: [...jobs.values()], next: cursorOf(readers, places), isRestricted }
  }
}

function headOf({ jobs, rest }: Reader): Place | null {
  return jobs[0] ?? rest
}

/** A source is read further only when its turn has come, so a filter does not search beyond the time of the page. */
function newestOf(readers: readonly Reader[]): Reader | undefined {
  let newest: { reader: Reader; atMs: number } | undefined
  for (const reader of readers) {
    const head = headOf(reader)
    if (head !== null && (newest === undefined || head.atMs > newest.atMs))
      newest = { reader, atMs: head.atMs }
  }
  return newest?.reader
}

/** @param earlier keeps the places of a store whose node is away for this page */
function cursorOf(
  readers: readonly Reader[],
  earlier: Record<string, string> | null,
): string | null {
  if (newestOf(readers) === undefined) return null
  const places = Object.fromEntries(readers.map((one) => [one.name, headOf(one)?.before]))
  return Buffer.from(JSON.stringify({ ...earlier, ...places })).toString('base64url')
}
