import { type ErrorCode, filesExhausted, isNodosumError, NodosumError } from '@nodosum/kernel'
import { SqliteError } from './sqlite-thread.ts'

/** Result codes of SQLite that say more than that something failed. */
const busy = 5
const corrupt = 11
const full = 13
const notADatabase = 26

export function isCorrupt(error: unknown): boolean {
  return error instanceof SqliteError && (error.number === corrupt || error.number === notADatabase)
}

export function isFull(error: unknown): boolean {
  return error instanceof SqliteError && error.number === full
}

/** The coded error for what SQLite or its thread said of a file. */
export function storeError(path: string, error: unknown): NodosumError {
  if (isNodosumError(error)) return error
  const exhausted = filesExhausted(error)
  if (exhausted !== null) return exhausted
  const { message } = error as Error
  const [code, words] = explained(error, message)
  return new NodosumError(code, `${path} ${words}`, { cause: error, details: { path } })
}

function explained(error: unknown, message: string): [ErrorCode, string] {
  const number = error instanceof SqliteError ? error.number : 0
  if (number === full) return ['ERR_NODOSUM_STORE_FULL', 'cannot grow: its disk is full']
  if (isCorrupt(error)) {
    return ['ERR_NODOSUM_STORE_CORRUPT', `is damaged: ${message}. The next start puts it aside`]
  }
  if (number === busy) {
    return [
      'ERR_NODOSUM_STORE_FAILED',
      'is in use by another process: each needs its own directory',
    ]
  }
  return ['ERR_NODOSUM_STORE_FAILED', `cannot be used: ${message}`]
}
