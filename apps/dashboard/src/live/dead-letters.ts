import type {
  LetterCount,
  LetterErrors,
  LetterPage,
  LetterQuery,
  OpenedLetter,
} from '@nodosum/admin/internal'
import { unreadStores } from '../summaries/dead-letters.ts'
import { call, Problem } from './admin-api.ts'

export type Letter = LetterPage['letters'][number]

/** The timeout is long because a node may have to scan its whole store. */
const timeoutMs = 60_000

/** The export limit, to bound browser memory. The CLI has no limit. */
export const exportedMax = 10_000

export function readLetterErrors(): Promise<LetterErrors> {
  return ask('GET', '/errors')
}

/** Fetches the first page of the matches. */
export function readDeadLetters(query: LetterQuery): Promise<LetterPage> {
  return ask('GET', `?${searchOf(query)}`)
}

/** Fetches one dead letter with all its failures and, if permitted, its payload. */
export async function openLetter(
  messageId: string,
  canViewPayloads: boolean,
): Promise<Letter | OpenedLetter | null> {
  const id = encodeURIComponent(messageId)
  const find = async (): Promise<Letter | null> => {
    const { letters, silent } = await ask<LetterPage>('GET', `?messageId=${id}`)
    const unread = unreadStores(silent)
    if (letters.length === 0 && unread !== '') throw new Error(`Not found.${unread}`)
    return letters[0] ?? null
  }
  if (!canViewPayloads) return await find()
  try {
    return await ask<OpenedLetter>('GET', `/${id}/payload`)
  } catch (error) {
    // The status is also 404 if the dead letter exists, but its node shows no payloads.
    if (error instanceof Problem && error.status === 404 && (await find()) === null) return null
    throw error
  }
}

/** Counts the jobs that a replay would requeue. */
export function countDeadLetters(query: LetterQuery): Promise<LetterCount> {
  return ask('POST', '/replay', { ...query, dryRun: true })
}

/** A purge also deletes the jobs that a replay skips. */
export function purgedOf({ skipped, ...counted }: LetterCount): LetterCount {
  return { ...counted, count: counted.count + (skipped?.count ?? 0) }
}

export function replayDeadLetters(query: LetterQuery): Promise<LetterCount> {
  return ask('POST', '/replay', query)
}

export function purgeDeadLetters(query: LetterQuery): Promise<LetterCount> {
  return ask('POST', '/purge', query)
}

/** Exports one JSON line per dead letter, like `nodosum dead-letters export`. */
export async function exportDeadLetters(
  query: LetterQuery,
  canViewPayloads: boolean,
): Promise<Pick<LetterPage, 'silent'> & { readonly file: Blob; readonly isCut: boolean }> {
  const lines: string[] = []
  let silent: LetterPage['silent'] = {}
  for await (const page of pagesOf(query)) {
    silent = { ...silent, ...page.silent }
    for (const letter of page.letters.slice(0, exportedMax - lines.length)) {
      const whole = canViewPayloads ? await openLetter(letter.messageId, true) : letter
      if (whole !== null) lines.push(`${JSON.stringify(whole)}\n`)
    }
    if (lines.length >= exportedMax) break
  }
  const file = new Blob(lines, { type: 'application/x-ndjson' })
  return { file, silent, isCut: lines.length >= exportedMax }
}

async function* pagesOf(query: LetterQuery): AsyncGenerator<LetterPage> {
  const wanted = searchOf(query)
  for (;;) {
    const page = await ask<LetterPage>('GET', `?${wanted}`)
    yield page
    if (page.next === null) return
    wanted.set('after', page.next)
  }
}

function searchOf(query: LetterQuery): URLSearchParams {
  return new URLSearchParams(Object.entries(query).map(([name, value]) => [name, String(value)]))
}

function ask<T>(method: string, path: string, body?: unknown): Promise<T> {
  return call(method, `dead-letters${path}`, body, timeoutMs)
}
