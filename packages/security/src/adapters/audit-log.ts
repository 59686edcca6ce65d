import { readFile } from 'node:fs/promises'
import {
  type Audit,
  type AuditAction,
  type AuditRecord,
  type AuditTally,
  BoundedQueue,
  errorFields,
  type Logger,
  NodosumError,
  type Scheduler,
  type TableSizes,
  type TimerHandle,
} from '@nodosum/kernel'
import { AuditCounts } from '../core/audit-counts.ts'
import {
  type AuditEntry,
  type AuditHead,
  type AuditKey,
  emptyHead,
  nextLine,
  parseAuditKey,
} from './audit-chain.ts'
import { AuditFile, deleteOld } from './audit-file.ts'

/** Records that wait for the disk. */
const waitingMax = 10_000
/** Records that are written together. */
const batchMax = 256
const retryMs = 1_000
const minuteMs = 60_000
const hourMs = 60 * minuteMs
const dayMs = 24 * hourMs

/** Where the audit log is written, and how much of it is kept. */
export interface AuditLogOptions {
  readonly file: string
  readonly maxBytes: number
  readonly keepFiles: number
  readonly keepDays?: number | undefined
  readonly keyFile?: string | undefined
  readonly required: boolean
}

/** Held as long as the file is written. */
export interface AuditLock {
  release(): Promise<void>
}

/** What the audit log needs of its surroundings. */
export interface AuditLogParts {
  /** The node that writes. */
  readonly node: string
  readonly options: AuditLogOptions
  /** @throws `CONFIG_INVALID` if another process writes the file, else what the file system says */
  readonly lock: (file: string) => Promise<AuditLock>
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** How the log is doing. */
export interface AuditSnapshot {
  /** The number of the last line, over all files, and its hash. */
  readonly head: AuditHead
  /** Lines that this process has written. */
  readonly written: number
  /** Records that could not be written, and are lost. */
  readonly missed: number
  /** Why lines can't be written now; null if they can. */
  readonly problem: string | null
}

interface Waiting {
  readonly entry: AuditEntry
  /** Null if nobody waits for it. */
  readonly settle: ((problem: NodosumError | null) => void) | null
}

/** Writes decisions to a file as a chain: each line has the hash of the one before. */
export class AuditLog implements Audit {
  readonly #parts: AuditLogParts
  readonly #waiting: BoundedQueue<Waiting> = new BoundedQueue(waitingMax)
  readonly #counts = new AuditCounts((record, count) => this.#offer(record, count))
  #key: AuditKey | null = null
  #lock: AuditLock | null = null
  #file: AuditFile | null = null
  /** Null if only the file knows. */
  #head: AuditHead | null = null
  #toldLine = 0
  #written = 0
  #missed = 0
  /** Those of `missed` that no line tells of yet. */
  #untold = 0
  #problem: { readonly error: NodosumError; readonly sinceMs: number } | null = null
  #working: Promise<void> | null = null
  #timers: { minute?: TimerHandle; hour?: TimerHandle; retry?: TimerHandle } = {}
  /** Not in the queue, which is probably full by then. */
  #unrecordedRemoval: AuditRecord | null = null
  #isDeleting = false
  #closed = false

  private constructor(parts: AuditLogParts) {
    this.#parts = parts
  }

  /**
   * Begins to write. If the file can't be written and is not required, it is tried again.
   *
   * @throws `CONFIG_INVALID` if another process writes the file, or the key can't be used;
   *   `AUDIT_FAILED` if the log is required and can't be written
   */
  static async open(parts: AuditLogParts): Promise<AuditLog> {
    const log = new AuditLog(parts)
    const { keyFile } = parts.options
    if (keyFile !== undefined) log.#key = await keyIn(keyFile)
    try {
      log.#lock = await log.#locked()
      await log.written(log.#own('audit.open', `process ${process.pid}`))
    } catch (error) {
      log.#closed = true
      log.#stopTimers()
      await log.#file?.close()
      await log.#lock?.release()
      throw error
    }
    log.#everyMinute()
    log.#everyHour()
    return log
  }

  get snapshot(): AuditSnapshot {
    return {
      head: this.#head ?? emptyHead,
      written: this.#written,
      missed: this.#missed,
      problem: this.#problem?.error.message ?? null,
    }
  }

  countTables(tables: TableSizes): void {
    tables.add('audit_records', this.#waiting)
  }

  note(record: AuditRecord): NodosumError | null {
    const { required } = this.#parts.options
    if (required && record.outcome === 'allow') {
      if (this.#problem !== null) return this.#problem.error
      if (this.#waiting.isFull) return failed(this.#parts.options.file, 'the disk is too slow')
    }
    if (this.#counts.takes(record)) this.#offer(record, 1)
    return null
  }

  async written(record: AuditRecord): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<NodosumError | null>()
    this.#offer(record, 1, resolve)
    const problem = await promise
    if (problem !== null && this.#parts.options.required) throw problem
  }

  tally(record: AuditRecord): AuditTally {
    return this.#counts.tally(record)
  }

  /** Writes what waits and a last line. What can't be written is lost, and the log says so. */
  async close(): Promise<void> {
    if (this.#closed) return
    this.#counts.endTallies()
    this.#counts.endRefusals()
    this.#offer(this.#own('audit.close', `process ${process.pid}`), 1)
    this.#closed = true
    this.#stopTimers()
    await this.#working
    // It may have failed before the last line came.
    this.#work()
    await this.#working
    const lost = this.#waiting.size + this.#untold
    if (lost > 0) {
      const { file } = this.#parts.options
      const fields = { event: 'audit.failed', count: lost }
      this.#parts.logger.error(fields, `${lost} records were never written to ${file}`)
    }
    this.#tellHead()
    await this.#file?.close()
    await this.#lock?.release()
  }

  #own(action: AuditAction, what: string, reason = ''): AuditRecord {
    return { action, outcome: 'allow', uri: null, nodeId: null, what, reason }
  }

  #offer(record: AuditRecord, count: number, settle: Waiting['settle'] = null): void {
    const entry = { ...record, count, wallMs: this.#parts.scheduler.wallMs() }
    if (this.#closed || !this.#waiting.offer({ entry, settle })) {
      this.#missed += count
      this.#untold += count
      settle?.(failed(this.#parts.options.file, this.#closed ? 'it is closed' : 'it is too slow'))
      return
    }
    this.#work()
  }

  get #hasWork(): boolean {
    return this.#waiting.size > 0 || this.#problem !== null || this.#untold > 0
  }

  #work(): void {
    if (this.#working === null && this.#hasWork) this.#working = this.#writeAll()
  }

  async #writeAll(): Promise<void> {
    try {
      while (this.#hasWork) {
        try {
          await this.#writeSome(await this.#openFile())
        } catch (error) {
          if (!isDiskFull(error) || !(await this.#freeSpace())) throw error
        }
      }
    } catch (error) {
      await this.#failed(error)
    }
    // In the same turn as the last look at what waits, so that nothing is left behind.
    this.#working = null
  }

  /** The file that lines go to: still the same, and not full. */
  async #openFile(): Promise<AuditFile> {
    const { file: path, maxBytes } = this.#parts.options
    this.#lock ??= await this.#parts.lock(path)
    if (this.#file !== null && !(await this.#file.isIntact())) {
      await this.#file.close()
      this.#file = null
      this.#mended(`${path} was changed by somebody else`)
    }
    if (this.#file !== null && this.#file.size >= maxBytes) {
      const full = this.#file
      this.#file = null
      await full.retire()
      this.#tellHead()
      void this.#deleteOld()
    }
    if (this.#file === null) {
      this.#file = await AuditFile.open(path, this.#head)
      this.#head = this.#file.head
      if (this.#file.mended !== null) this.#mended(this.#file.mended)
    }
    return this.#file
  }

  #mended(what: string): void {
    const { logger, options } = this.#parts
    logger.warn({ event: 'audit.mended' }, `the audit log ${options.file} was mended: ${what}`)
    this.#offer(this.#own('audit.mended', what), 1)
  }

  async #writeSome(file: AuditFile): Promise<void> {
    const { node, options } = this.#parts
    const writer = { node, key: this.#key }
    const batch: Waiting[] = []
    let { head } = file
    let text = ''
    const add = (entry: AuditEntry): void => {
      const next = nextLine(entry, head, writer)
      head = next.head
      text += next.text
    }
    const told = this.#untold
    const hasGap = this.#problem !== null || told > 0
    if (hasGap) add(this.#gap(told))
    const removal = this.#unrecordedRemoval
    if (removal !== null) add({ ...removal, count: 1, wallMs: this.#parts.scheduler.wallMs() })
    for (const waiting of this.#waiting) {
      if (batch.length === batchMax || file.size + text.length >= options.maxBytes) break
      batch.push(waiting)
      add(waiting.entry)
    }
    await file.append(text, head, removal !== null || batch.some(({ settle }) => settle !== null))
    this.#unrecordedRemoval = null
    this.#written += head.line - (this.#head?.line ?? 0)
    this.#head = head
    if (hasGap) this.#recovered(told)
    for (const { settle } of batch) {
      this.#waiting.poll()
      settle?.(null)
    }
  }

  /** Tells of records that are lost, and of the time in which none could be written. */
  #gap(lost: number): AuditEntry {
    const wallMs = this.#parts.scheduler.wallMs()
    const since = new Date(this.#problem?.sinceMs ?? wallMs).toISOString()
    const what = `${lost} records are lost; not written since ${since}`
    const reason = this.#problem?.error.message ?? 'more came than the disk takes'
    return { ...this.#own('audit.missed', what, reason), wallMs, count: 1 }
  }

  #recovered(told: number): void {
    this.#untold -= told
    if (this.#problem === null) return
    this.#problem = null
    const { logger, options } = this.#parts
    logger.warn({ event: 'audit.mended' }, `the audit log ${options.file} is written again`)
  }

  /** Whoever waits is told, and a required record is not written later: what it tells of does not happen. */
  async #failed(cause: unknown): Promise<void> {
    const { logger, options, scheduler } = this.#parts
    const error = failed(options.file, (cause as Error).message, cause)
    if (this.#problem === null) {
      logger.error({ event: 'audit.failed', ...errorFields(error) }, error.message)
    }
    this.#problem = { error, sinceMs: this.#problem?.sinceMs ?? scheduler.wallMs() }
    await this.#abandonFile()
    for (const { entry, settle } of this.#waiting.clear()) {
      const isLater = settle === null || !options.required
      if (isLater) this.#waiting.offer({ entry, settle: null })
      settle?.(error)
    }
    if (this.#closed) return
    this.#timers.retry?.cancel()
    this.#timers.retry = scheduler.after(retryMs, () => this.#work())
  }

  /** Closes the file after a failed write. */
  async #abandonFile(): Promise<void> {
    const file = this.#file
    this.#file = null
    if (file === null) return
    if (!(await file.takeBack())) this.#head = null
    await file.close().catch(() => undefined)
  }

  /**
   * Deletes the files that are due for it, and records that afterwards: on a full disk, the record cannot come
   * first. Returns whether there were any.
   */
  async #freeSpace(): Promise<boolean> {
    // Without the lock, the files may belong to another process. The record needs the open file's first line.
    if (this.#lock === null || this.#file === null) return false
    const rule = this.#retentionRule()
    await this.#abandonFile()
    let hasDeleted = false
    await deleteOld(this.#parts.options.file, rule, async (lastLine) => {
      this.#unrecordedRemoval = this.#removal(lastLine)
      hasDeleted = true
    })
    return hasDeleted
  }

  #retentionRule(): Parameters<typeof deleteOld>[1] {
    const { options, scheduler } = this.#parts
    const { keepFiles, keepDays } = options
    const beforeMs = keepDays === undefined ? null : scheduler.wallMs() - keepDays * dayMs
    return { keepFiles, beforeMs, firstLine: this.#file?.firstLine ?? (this.#head?.line ?? 0) + 1 }
  }

  #removal(lastLine: number): AuditRecord {
    return this.#own('audit.remove', `lines 1 to ${lastLine}`, 'older than is kept')
  }

  async #locked(): Promise<AuditLock | null> {
    try {
      return await this.#parts.lock(this.#parts.options.file)
    } catch (error) {
      // It is tried again with the first line, which then fails in the same way.
      if (!(error instanceof NodosumError)) return null
      throw error
    }
  }

  async #deleteOld(): Promise<void> {
    if (this.#isDeleting) return
    this.#isDeleting = true
    const { options, logger } = this.#parts
    const path = options.file
    try {
      await deleteOld(path, this.#retentionRule(), (lastLine) =>
        this.written(this.#removal(lastLine)),
      )
    } catch (error) {
      const fields = { event: 'audit.failed', ...errorFields(error) }
      logger.error(fields, `old files of the audit log ${path} could not be deleted`)
    }
    this.#isDeleting = false
  }

  #everyMinute(): void {
    this.#counts.endRefusals()
    this.#timers.minute = this.#parts.scheduler.after(minuteMs, () => this.#everyMinute())
  }

  #everyHour(): void {
    this.#counts.endTallies()
    this.#tellHead()
    void this.#deleteOld()
    this.#timers.hour = this.#parts.scheduler.after(hourMs, () => this.#everyHour())
  }

  #stopTimers(): void {
    for (const timer of Object.values(this.#timers)) timer.cancel()
  }

  /** For a log elsewhere: whoever makes a new chain cannot change that one. */
  #tellHead(): void {
    const { line, hash } = this.#head ?? emptyHead
    if (line === this.#toldLine) return
    this.#toldLine = line
    const fields = { event: 'audit.head', line, hash }
    this.#parts.logger.info(fields, `the audit log has ${line} lines, and the last one is ${hash}`)
  }
}

function isDiskFull(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException
  return code === 'ENOSPC' || code === 'EDQUOT'
}

function failed(file: string, why: string, cause?: unknown): NodosumError {
  const message = `the audit log ${file} cannot be written: ${why}`
  return new NodosumError('ERR_NODOSUM_AUDIT_FAILED', message, { cause, details: { file } })
}

async function keyIn(file: string): Promise<AuditKey> {
  try {
    return parseAuditKey(await readFile(file), file)
  } catch (cause) {
    const message = `audit.keyFile: ${(cause as Error).message}`
    throw new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { cause })
  }
}
