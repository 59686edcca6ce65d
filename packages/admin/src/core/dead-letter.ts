/** An at-least-once message that could not be delivered. Times are Unix milliseconds. */
export interface DeadLetter {
  readonly messageId: string
  readonly application: string
  /** Null for an application without a contract. */
  readonly method: string | null
  /** The target: a node id or a node selector. */
  readonly to: unknown
  /** The error code that caused the message to be dead-lettered. */
  readonly reason: string
  readonly attempts: number
  readonly failures: readonly {
    readonly atMs: number
    readonly code: string
    readonly message: string
    /** The type of the handler's error. */
    readonly name?: string | undefined
    /** With its causes. A list omits it. */
    readonly stack?: string | undefined
    readonly privateRanges?: readonly (readonly number[])[] | undefined
  }[]
  readonly acceptedMs: number
  readonly diedMs: number
  readonly payloadBytes: number
  readonly headers: Readonly<Record<string, string>>
  readonly correlationId: string | null
  /** Position in the node's store, used for pagination. */
  readonly position: number
}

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
