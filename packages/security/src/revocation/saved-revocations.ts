import { hash } from 'node:crypto'
import { mkdir, rename, unlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import type { Logger, Scheduler, TimerHandle } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import { readSmallFile, storeFailed, writeFileAtomic } from '@nodosum/kernel/node/internal'
import type { RevocationList } from '../pki/revocation-list.ts'

/** Verified CRLs, by the key of their source and then by series. */
export type ListsBySource = ReadonlyMap<string, ReadonlyMap<string, RevocationList>>

type SavedList = Omit<RevocationList, 'serialNumbers'> & {
  readonly source: string
  readonly series: string
  readonly serialNumbers: readonly string[]
}

/** Twice the DER size of 16 full sources. */
const bytesMax = 134_217_728
const retryMs = 10_000

/** Stores the last good CRLs in `dataDirectory`, for a start while their server is down. */
export class SavedRevocations {
  /** The reason why the latest lists are not on disk, or null. */
  problem: string | null = null
  readonly #path: string
  readonly #scheduler: Scheduler
  readonly #logger: Logger
  #pending: ListsBySource | null = null
  #writing: Promise<void> = Promise.resolve()
  #retry: TimerHandle | null = null

  constructor(dataDirectory: string, scheduler: Scheduler, logger: Logger) {
    this.#path = join(dataDirectory, 'revocation-lists')
    this.#scheduler = scheduler
    this.#logger = logger
  }

  /** Renames a damaged file and returns no lists. @throws `STORE_FAILED` if the file cannot be read */
  async load(): Promise<ListsBySource> {
    const path = this.#path
    const bytes = await readSmallFile(path, bytesMax).catch((error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return null
      // An empty file fails to decode below.
      if (error.code === 'EFBIG') return Buffer.alloc(0)
      throw storeFailed('the revocation lists', path, error)
    })
    try {
      return bytes === null ? new Map() : decode(bytes.toString())
    } catch (error) {
      const fields = { event: 'revocation.not_read', ...errorFields(error) }
      this.#logger.warn(fields, `${path} is damaged; its CRLs apply again once they are fetched`)
      await rename(path, `${path}.damaged`).catch(() => undefined)
      return new Map()
    }
  }

  /** Writes in the background, and retries after a failure. Only the latest lists wait to be written. */
  save(lists: ListsBySource): void {
    if (this.#pending === null) this.#writing = this.#writing.then(() => this.#write())
    this.#pending = lists
  }

  async close(): Promise<void> {
    this.#retry?.cancel()
    await this.#writing
    this.#retry?.cancel()
  }

  async #write(): Promise<void> {
    const lists = this.#pending as ListsBySource
    this.#pending = null
    this.#retry?.cancel()
    try {
      if (lists.size === 0) await unlink(this.#path).catch(ignoreMissing)
      else {
        await mkdir(dirname(this.#path), { recursive: true })
        await writeFileAtomic(this.#path, encode(lists))
      }
      this.problem = null
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException
      const problem = `cannot save the CRLs in ${this.#path}: ${code ?? message}`
      if (problem !== this.problem) {
        this.#logger.warn({ event: 'revocation.not_saved', ...errorFields(error) }, problem)
      }
      this.problem = problem
      this.#retry = this.#scheduler.after(retryMs, () => this.save(this.#pending ?? lists))
    }
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): void {
  if (error.code !== 'ENOENT') throw error
}

function headerOf(body: string): string {
  return `nodosum-revocation-lists 1 ${hash('sha256', body)}`
}

function encode(sources: ListsBySource): string {
  const saved = [...sources].flatMap(([source, lists]) =>
    [...lists].map(
      ([series, list]): SavedList => ({
        source,
        series,
        ...list,
        serialNumbers: [...list.serialNumbers],
      }),
    ),
  )
  const body = JSON.stringify(saved)
  return `${headerOf(body)}\n${body}\n`
}

function decode(text: string): ListsBySource {
  const [header, body = ''] = text.split('\n', 2)
  if (header !== headerOf(body)) throw new Error('wrong version or checksum')
  const sources = new Map<string, Map<string, RevocationList>>()
  for (const { source, series, serialNumbers, ...list } of JSON.parse(body) as SavedList[]) {
    const lists = sources.getOrInsert(source, new Map())
    lists.set(series, { ...list, serialNumbers: new Set(serialNumbers) })
  }
  return sources
}
