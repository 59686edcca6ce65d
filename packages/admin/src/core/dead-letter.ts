import type { ListedLetter } from '@nodosum/kernel/internal'
import type { Job } from './job.ts'

/** A job that could not be delivered. */
export type DeadLetter = Omit<ListedLetter, 'failures'> & Pick<Job, 'failures'>

/** Dead-letter filter. A message must match every field that is set. */
export interface LetterQuery {
  readonly messageId?: string | undefined
  readonly application?: string | undefined
  readonly method?: string | undefined
  readonly reason?: string | undefined
  readonly beforeMs?: number | undefined
  /** Of a `LetterError`. Nodes that do not know this field reject the query. */
  readonly errorId?: string | undefined
}

/** An operation on a node's dead letters. */
export type DeadLetterOperation = {
  /** Whether the caller has the `payloads` scope. */
  readonly payloads?: boolean
} & (
  | { readonly what: 'errors' }
  | {
      readonly what: 'list'
      readonly query: LetterQuery
      readonly after: number
      readonly limit: number
    }
  | { readonly what: 'read'; readonly messageId: string }
  | { readonly what: 'count'; readonly query: LetterQuery; readonly force?: true }
  | { readonly what: 'purge'; readonly query: LetterQuery }
  | {
      readonly what: 'replay'
      readonly query: LetterQuery
      readonly perSecond: number
      readonly force?: true
    }
)

/** The dead letters of one method that died of one error. */
export interface LetterError extends Pick<DeadLetter, 'application' | 'method' | 'reason'> {
  readonly errorId: string
  /** With `…` for the numbers and ids, if those differ. Null if hidden: the row then covers any text. */
  readonly text: string | null
  readonly count: number
  /** Whether a store may have more of them than it has counted. */
  readonly isAtLeast: boolean
  readonly latestMs: number
}

/** The most frequent errors of the cluster's dead letters. */
export interface LetterErrors extends Pick<LetterPage, 'silent' | 'isRestricted'> {
  readonly errors: readonly LetterError[]
  /** All dead letters, including those with rarer errors. */
  readonly count: number
  readonly isAtLeast: boolean
}

/** A dead letter with its payload. */
export interface OpenedLetter extends DeadLetter {
  readonly node: string
  readonly payload: unknown
}

/** One page of the cluster's dead letters. */
export interface LetterPage {
  readonly letters: readonly (DeadLetter & { readonly node: string })[]
  /** The `after` cursor for the next page; null on the last page. */
  readonly next: string | null
  /** The nodes of the stores that are missing from the result, each with the reason. */
  readonly silent: Readonly<Record<string, string>>
  /** Set if the access rules limit this node to the jobs that it may send. Others are omitted. */
  readonly isRestricted?: true | undefined
}

/** The number of dead letters replayed or deleted, in total and per node. */
export interface LetterCount extends Pick<LetterPage, 'isRestricted'> {
  readonly count: number
  readonly nodes: Readonly<Record<string, number>>
  /** The matches that a replay leaves out, if any, with the reason and the remedy. */
  readonly skipped?: { readonly count: number; readonly reason: string } | undefined
  readonly silent: Readonly<Record<string, string>>
}
