/** Sorts dead letters into rows, each for one error of one method. */
import { hash } from 'node:crypto'
import { errorPattern } from '@nodosum/kernel/internal'
import type { DeadLetter, LetterErrors } from '../core/dead-letter.ts'
import type { DeadLetterBox } from '../ports.ts'

/** The scan of one store must end within a request's timeout. */
const scannedMax = 50_000
const pageSize = 1_000
/** A store's rows must fit in one message. */
const rowsMax = 100
const textLengthMax = 500

interface StoreRow extends Pick<DeadLetter, 'application' | 'method' | 'reason'> {
  readonly errorId: string
  readonly pattern: string | null
  /** The text that all of its letters have, or else the pattern. */
  text: string | null
  count: number
  latestMs: number
}

export interface StoreErrors {
  /** The largest rows. */
  readonly rows: readonly StoreRow[]
  readonly count: number
  readonly isScanCut: boolean
  readonly hasMoreRows: boolean
}

/** Hidden texts have no part in the id, so that nobody can test a guess at them. */
export function errorOf(
  { application, method, reason, failures }: DeadLetter,
  showsText: boolean,
): Omit<StoreRow, 'count' | 'latestMs'> {
  const { code, message = reason } = failures.at(-1) ?? {}
  // A handler's error begins with the name of its node.
  const own = code === 'ERR_NODOSUM_REMOTE_ERROR' ? message.replace(/^\S+: /, '') : message
  const text = showsText ? own : null
  const pattern = text === null ? null : errorPattern(text)
  const errorId = hash('sha256', JSON.stringify([application, method, reason, pattern])).slice(
    0,
    16,
  )
  return { errorId, application, method, reason, pattern: shown(pattern), text: shown(text) }
}

function shown(text: string | null): string | null {
  return text !== null && text.length > textLengthMax
    ? `${text.slice(0, textLengthMax).toWellFormed()}…`
    : text
}

export async function countErrors(box: DeadLetterBox, showsText: boolean): Promise<StoreErrors> {
  const rows = new Map<string, StoreRow>()
  let [count, after, isScanCut] = [0, 0, true]
  while (isScanCut && count < scannedMax) {
    const letters = await box.list({ after, limit: pageSize })
    for (const letter of letters)
      add(rows, { ...errorOf(letter, showsText), count: 1, latestMs: letter.diedMs })
    count += letters.length
    after = letters.at(-1)?.position ?? after
    isScanCut = letters.length === pageSize
  }
  const largest = largestFirst(rows).slice(0, rowsMax)
  return { rows: largest, count, isScanCut, hasMoreRows: rows.size > rowsMax }
}

export function mergeErrors(stores: readonly StoreErrors[]): Omit<LetterErrors, 'silent'> {
  const rows = new Map<string, StoreRow>()
  for (const row of stores.flatMap((store) => store.rows)) add(rows, { ...row })
  const isScanCut = stores.some((store) => store.isScanCut)
  const cut = stores
    .filter(({ hasMoreRows }) => hasMoreRows)
    .map((store) => new Set(store.rows.map(({ errorId }) => errorId)))
  const errors = largestFirst(rows).map(({ pattern, text, ...row }) => {
    const isAtLeast = isScanCut || cut.some((ids) => !ids.has(row.errorId))
    return { ...row, text: isAtLeast ? pattern : text, isAtLeast }
  })
  const count = stores.reduce((sum, store) => sum + store.count, 0)
  return { errors, count, isAtLeast: isScanCut }
}

function add(rows: Map<string, StoreRow>, row: StoreRow): void {
  const known = rows.getOrInsert(row.errorId, row)
  if (known === row) return
  known.count += row.count
  known.latestMs = Math.max(known.latestMs, row.latestMs)
  if (known.text !== row.text) known.text = known.pattern
}

function largestFirst(rows: ReadonlyMap<string, StoreRow>): StoreRow[] {
  return [...rows.values()].sort(
    (one, other) => other.count - one.count || other.latestMs - one.latestMs,
  )
}
