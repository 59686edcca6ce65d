import type { DeadLetter, DeadLetterFilter } from '@nodosum/kernel'
import { type AuditAction, neverExpiresInMs, sleep } from '@nodosum/kernel/internal'
import {
  type CallOption,
  type CallOptions,
  callFilter,
  callFilters,
  callFlag,
  checkCallOptions,
  described,
} from '@nodosum/kernel/options/internal'
import { invalid } from '@nodosum/messaging/internal'
import type { DeadLetterFormat, DeadLetterSummary, OutboxDependencies } from '../ports.ts'
import { reviveLetters } from '../records/revive-letters.ts'
import { undoneReason, undoneRemedy, withoutUndone } from '../records/undone-job.ts'
import { removeDeadLetters } from '../store/any-store.ts'
import { withoutSuperseded } from './own-ids.ts'

/** Selects the dead letters that match all given fields. A field that is `undefined` is rejected. */
export interface DeadLetterQuery {
  readonly messageId?: string
  readonly application?: string
  /** A contract method name. */
  readonly method?: string
  /** An error code. */
  readonly reason?: string
  /** Matches messages dead-lettered before this time, in milliseconds since the Unix epoch. */
  readonly beforeMs?: number
}

/** A query for one page of dead letters. It has the fields of `DeadLetterQuery`, but only `messageId` rejects `undefined`. */
export interface DeadLetterPage {
  readonly messageId?: string
  readonly application?: string | undefined
  readonly method?: string | undefined
  readonly reason?: string | undefined
  readonly beforeMs?: number | undefined
  /** Default: 100; at most 1,000. */
  readonly limit?: number | undefined
  /** The `position` of the last dead letter on the previous page. */
  readonly after?: number | undefined
}

/** Selects the dead letters to requeue, and sets the rate. */
export interface ReplayOptions extends DeadLetterQuery {
  /** Messages per second. Default: 100. */
  readonly perSecond?: number | undefined
  /** Counts the matches without requeueing them. Default: false. */
  readonly dryRun?: boolean | undefined
  /** Includes a job that ran a step after `isLastAttempt` was true. Requires `messageId` or `dryRun`. Default: false. */
  readonly force?: boolean | undefined
}

const pageDefault = 100
const pageMax = 1_000
const perSecondDefault = 100
const perSecondMax = 100_000
const replayBatchesPerSecond = 10

const callText: CallOption = { takes: 'a string', accepts: (value) => typeof value === 'string' }
const number = (min: number, max: number): CallOption => ({
  takes: `a number from ${min} to ${max}`,
  accepts: (value) => typeof value === 'number' && value >= min && value <= max,
})
const queryOptions: CallOptions = new Map([
  ['messageId', callFilter(callText)],
  ['application', callText],
  ['method', callText],
  ['reason', callText],
  ['beforeMs', number(0, Number.MAX_SAFE_INTEGER)],
])
const pageOptions: CallOptions = new Map([
  ...queryOptions,
  ['limit', number(1, pageMax)],
  ['after', number(0, Number.MAX_SAFE_INTEGER)],
])
const changeOptions = callFilters(queryOptions)
const replayOptions: CallOptions = new Map([
  ...changeOptions,
  ['perSecond', number(1, perSecondMax)],
  ['dryRun', callFlag],
  ['force', callFlag],
])

interface DeadLettersDependencies<Letter extends DeadLetterSummary = DeadLetterSummary>
  extends Omit<OutboxDependencies<never, Letter>, 'deliver' | 'workers'> {
  wake(): void
  /** Set if access rules may hide some of the dead letters. */
  readonly access?: ReadAccess | undefined
  matches?(letter: Letter): boolean
}

/** What the access rules let the caller read. */
interface ReadAccess {
  allows(job: Pick<DeadLetterSummary, 'application' | 'method'>): boolean
  /** @throws `ACL_DENIED` unless `allows` is true */
  authorize(job: Pick<DeadLetterSummary, 'application' | 'method'>): void
}

type WithPayload<Letter> = Letter & { readonly payload: unknown }

/** The dead-letter queue of an outbox. */
export class DeadLetters<Letter extends DeadLetterSummary> {
  readonly #open: () => Promise<DeadLettersDependencies<Letter>>
  readonly #authorize: ((what: string) => void) | undefined

  /** @param authorize throws to reject a replay or a purge */
  constructor(
    open: () => Promise<DeadLettersDependencies<Letter>>,
    authorize?: (what: string) => void,
  ) {
    this.#authorize = authorize
    this.#open = open
  }

  /** Returns a queue that opens its outbox on first use, after validating the call's arguments. */
  static lazy<Letter extends DeadLetterSummary>(
    open: () => Promise<{ readonly deadLetters: DeadLetters<Letter> }>,
    authorize?: (what: string) => void,
    access?: (isShared: boolean) => ReadAccess | undefined,
  ): DeadLetters<Letter> {
    return new DeadLetters(async () => {
      const queue = await (await open()).deadLetters.#open()
      return { ...queue, access: access?.(queue.store.shared !== null) }
    }, authorize)
  }

  /** Returns a view whose `list`, `export`, `replay` and `purge` cover only the matches. @internal */
  matching(matches: (letter: Letter) => boolean): DeadLetters<Letter> {
    return new DeadLetters(async () => ({ ...(await this.#open()), matches }), this.#authorize)
  }

  /**
   * Lists dead letters in enqueue order. The array has `isRestricted` if access rules have hidden some.
   *
   * @throws `CONFIG_INVALID` for invalid options or without a store
   */
  async list(
    page: DeadLetterPage = {},
  ): Promise<readonly Letter[] & { readonly isRestricted?: true }> {
    checkCallOptions('deadLetters.list(page)', page, pageOptions)
    const { limit = pageDefault } = page
    const queue = await this.#open()
    const found: DeadLetter[] = []
    const hidden = { count: 0 }
    const pageSize = isFiltered(queue, page) ? pageMax : limit
    for await (const letters of pagesOf(queue, page, pageSize, hidden)) {
      found.push(...letters)
      if (found.length >= limit) break
    }
    const shown = found.slice(0, limit).map((letter) => describe(queue.format, letter))
    // The property is not enumerable, so that the result still equals a plain array.
    return hidden.count === 0
      ? shown
      : Object.defineProperty(shown, 'isRestricted', { value: true })
  }

  /** Returns a dead letter with its payload, or null if none has this id. @throws `ACL_DENIED` */
  async read(messageId: string): Promise<WithPayload<Letter> | null> {
    if (typeof messageId !== 'string') {
      throw invalid(`deadLetters.read(messageId) takes a string, not ${described(messageId)}`)
    }
    const queue = await this.#open()
    const [letter] = await queue.store.deadLetters({ id: messageId }, { after: 0, limit: 1 })
    if (letter === undefined) return null
    queue.access?.authorize(describe(queue.format, letter))
    return await readPayload(queue, letter)
  }

  /** Yields the matching dead letters with their payloads, for example to copy them to a file. */
  async *export(
    query: Omit<DeadLetterPage, 'limit' | 'after'> = {},
  ): AsyncGenerator<WithPayload<Letter>, void, undefined> {
    checkCallOptions('deadLetters.export(query)', query, queryOptions)
    const queue = await this.#open()
    const hidden = { count: 0 }
    for await (const letters of pagesOf(queue, query, pageDefault, hidden)) {
      for (const letter of letters) {
        const opened = await readPayload(queue, letter)
        if (opened !== null) yield opened
      }
    }
    if (hidden.count === 0) return
    const message = `the export is incomplete: access rules hide ${hidden.count} of the dead letters from this node`
    queue.logger.warn({ event: 'access.denied', ...hidden }, message)
  }

  /**
   * Requeues dead letters with their original ids and resets their attempts; `{}` matches all. Resolves with the count once all are
   * requeued. Messages that are dead-lettered during the replay are not requeued again. A job that ran a step after
   * `isLastAttempt` was true is skipped, and logged.
   *
   * @throws `CONFIG_INVALID` if `messageId` names such a job, without `force`
   */
  async replay(options: ReplayOptions): Promise<number> {
    checkChange('deadLetters.replay(options)', options, replayOptions)
    const { perSecond = perSecondDefault, dryRun = false, force = false, messageId } = options
    if (force && !dryRun && messageId === undefined)
      throw invalid('deadLetters.replay(options): force applies to one job, so pass its messageId')
    if (!dryRun) this.#authorize?.('replay dead letters')
    const queue = await this.#open()
    const { store, scheduler, logger } = queue
    if (!dryRun) await writeAudit(queue, 'dead_letters.replay', options)
    const beforeMs = Math.min(options.beforeMs ?? Number.MAX_SAFE_INTEGER, scheduler.wallMs() + 1)
    const batchSize = Math.min(pageMax, Math.ceil(perSecond / replayBatchesPerSecond))
    const size = dryRun ? pageMax : batchSize
    // The matches of a view may be far apart, so it reads whole pages.
    const pages = split(
      pagesOf(queue, { ...options, beforeMs }, queue.matches ? pageMax : size),
      size,
    )
    let count = 0
    let pauseMs = 0
    for await (const page of pages) {
      const latest = messageId === undefined ? await withoutSuperseded(store, page) : page
      const letters = force ? latest : await withoutUndone(store, latest, dryRun ? null : logger)
      if (messageId !== undefined && !dryRun && letters.length < latest.length)
        throw invalid(`job ${messageId} was not replayed: it ${undoneReason}. ${undoneRemedy}`)
      if (dryRun) {
        count += letters.length
        continue
      }
      if (pauseMs > 0) await sleep(scheduler, pauseMs)
      const nowMs = Math.floor(scheduler.wallMs())
      const expiresInMs = queue.options.expiresInMs ?? neverExpiresInMs
      count += await reviveLetters(store, letters, nowMs, () => expiresInMs)
      queue.wake()
      pauseMs = (letters.length / perSecond) * 1_000
    }
    if (!dryRun && count > 0) {
      logger.info({ event: 'message.replayed', count }, `requeued ${lettersText(count)}`)
    }
    return count
  }

  /** Permanently deletes the matching dead letters; `{}` matches all. Resolves with the count. */
  async purge(query: DeadLetterQuery): Promise<number> {
    checkChange('deadLetters.purge(query)', query, changeOptions)
    this.#authorize?.('purge dead letters')
    const queue = await this.#open()
    const { store, logger } = queue
    await writeAudit(queue, 'dead_letters.purge', query)
    let count = 0
    if (!isFiltered(queue, query)) count = await store.purge(filterOf(query))
    else {
      for await (const letters of pagesOf(queue, query, pageMax)) {
        if (letters.length > 0) count += await removeDeadLetters(store, letters)
      }
    }
    queue.wake()
    if (count > 0) logger.warn({ event: 'message.purged', count }, `purged ${lettersText(count)}`)
    return count
  }
}

function checkChange(call: string, query: DeadLetterQuery, known: CallOptions): void {
  if (query === undefined) throw invalid(`${call} got undefined; pass a filter, or {} for all`)
  checkCallOptions(call, query, known)
}

/** The store cannot apply these filters. */
function isFiltered(queue: DeadLettersDependencies, { method }: DeadLetterPage): boolean {
  return queue.access !== undefined || 'matches' in queue || method !== undefined
}

/** Yields the matches that the caller may read, page by page, and counts the others in `hidden`. A page may be short or empty. */
async function* pagesOf(
  queue: DeadLettersDependencies,
  query: DeadLetterPage,
  limit: number,
  hidden: { count: number } = { count: 0 },
): AsyncGenerator<readonly DeadLetter[], void, undefined> {
  const { store, format, access } = queue
  const isMatch = (letter: DeadLetter): boolean => {
    const job = describe(format, letter)
    if (query.method !== undefined && job.method !== query.method) return false
    if (queue.matches?.(job) === false) return false
    if (access === undefined) return true
    // Saying that there is no such dead letter would be false.
    if (query.messageId !== undefined) access.authorize(job)
    const isAllowed = access.allows(job)
    if (!isAllowed) hidden.count += 1
    return isAllowed
  }
  const filter = filterOf(query)
  let { after = 0 } = query
  for (;;) {
    const letters = await store.deadLetters(filter, { after, limit })
    const last = letters.at(-1)
    if (last === undefined) return
    after = last.position
    yield isFiltered(queue, query) ? letters.filter(isMatch) : letters
    if (letters.length < limit) return
  }
}

async function* split<Item>(
  pages: AsyncIterable<readonly Item[]>,
  size: number,
): AsyncGenerator<readonly Item[], void, undefined> {
  for await (const page of pages)
    for (let start = 0; start < page.length; start += size) yield page.slice(start, start + size)
}

/** Returns null if the message has left the dead-letter queue. */
async function readPayload<Letter extends DeadLetterSummary>(
  { store, format }: DeadLettersDependencies<Letter>,
  letter: DeadLetter,
): Promise<WithPayload<Letter> | null> {
  const bytes = await store.payloadOf(letter.position, letter.id)
  if (bytes === null) return null
  const summary = describe(format, letter)
  try {
    // Copy, because an in-memory store returns the buffer that it will deliver.
    return { ...summary, payload: format.decode(Buffer.from(bytes), letter.envelope) }
  } catch {
    return { ...summary, payload: Buffer.from(bytes) }
  }
}

function describe<Letter extends DeadLetterSummary>(
  format: DeadLetterFormat<Letter>,
  { id, envelope, expiresMs: _, ...rest }: DeadLetter,
): Letter {
  return format.describe({ messageId: id, ...rest }, envelope)
}

function filterOf({ messageId, application, reason, beforeMs }: DeadLetterPage): DeadLetterFilter {
  return { id: messageId, application, reason, beforeMs }
}

async function writeAudit(
  queue: DeadLettersDependencies,
  action: AuditAction,
  query: ReplayOptions,
): Promise<void> {
  const { messageId, application, method, reason, beforeMs } = query
  const force = query.force || undefined
  const isOneError = 'matches' in queue || undefined
  const what = JSON.stringify({
    messageId,
    application,
    method,
    reason,
    beforeMs,
    force,
    isOneError,
  })
  await queue.audit.written({ action, outcome: 'allow', what, uri: null, nodeId: null, reason: '' })
}

function lettersText(count: number): string {
  return count === 1 ? '1 dead letter' : `${count} dead letters`
}
