import { open } from 'node:fs/promises'
import { isDeepStrictEqual } from 'node:util'
import {
  type ClusterName,
  errorFields,
  type Logger,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { decodeText, readAtMost } from '@nodosum/kernel/node'
import {
  nodeNamedBy,
  parseSpiffeId,
  type RevocationList,
  readRevocationLists,
  revocationListBytesMax,
  serialNumberOf,
} from '@nodosum/security'
import { FetchedFile } from './fetched-file.ts'
import { FileWatch } from './file-watch.ts'
import { type RevokedConfig, type RevokedEntries, revokedEntries } from './revoked-options.ts'

/** A file that could not be read is tried again so soon: nobody tells when it can be. */
const retryMs = 2_000

/** What was revoked by hand. */
export interface Denied {
  /** Who says so, for messages. */
  readonly by: string
  readonly serialNumbers: ReadonlySet<string>
  readonly nodeIds: ReadonlySet<string>
  readonly uris: ReadonlySet<string>
}

export interface RevocationSourcesParts {
  readonly cluster: ClusterName
  /** The CAs that may sign revocation lists, as PEM. */
  readonly authorities: () => string
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Reads what the option `revoked` names, and reads it again when it changes. */
export class RevocationSources {
  /** Called when something else is revoked. */
  onChange: (() => void) | null = null
  readonly #parts: RevocationSourcesParts
  readonly #given: RevokedConfig
  readonly #files: FileWatch
  readonly #fetched = new Map<string, FetchedFile>()
  readonly #lists = new Map<string, ReadonlyMap<string, RevocationList>>()
  readonly #problems = new Map<string, string>()
  #denied: readonly Denied[]
  #timer: TimerHandle | null = null
  #retry: TimerHandle | null = null
  #isChanged = false
  readonly #closing = new AbortController()

  constructor(given: RevokedConfig, parts: RevocationSourcesParts) {
    this.#given = given
    this.#parts = parts
    this.#denied = [deniedBy('the option revoked', given, parts.cluster)]
    this.#files = new FileWatch(parts.scheduler)
    for (const source of given.crl ?? []) {
      if (isUrl(source)) this.#fetched.set(source, new FetchedFile(source, revocationListBytesMax))
    }
  }

  get denied(): readonly Denied[] {
    return this.#denied
  }

  /** The lists in force, each with its source. */
  get lists(): readonly (readonly [source: string, list: RevocationList])[] {
    return [...this.#lists].flatMap(([source, lists]) =>
      [...lists.values()].map((list) => [source, list] as const),
    )
  }

  /** What could not be read, and lists that are out of date. They count all the same. */
  get problems(): readonly string[] {
    const wallMs = this.#parts.scheduler.wallMs()
    const late = this.lists.flatMap(([source, { issuer, nextUpdateMs }]) => {
      if (nextUpdateMs === null || nextUpdateMs > wallMs) return []
      const since = new Date(nextUpdateMs).toISOString()
      return [`revoked.crl (${source}) is out of date since ${since}, in the list of ${issuer}`]
    })
    return [...this.#problems.values(), ...late]
  }

  /** @throws `CONFIG_INVALID` if a file cannot be used. A server may be down: it is asked again. */
  async start(): Promise<void> {
    const { file, crl = [] } = this.#given
    const paths = crl.filter((source) => !isUrl(source))
    await this.#files.follow(file === undefined ? paths : [file, ...paths])
    await Promise.all([this.#readFile(), ...paths.map((path) => this.#readList(path))])
    await this.#fetchAll()
    this.#files.onChange = () => void this.#filesChanged(paths)
  }

  close(): void {
    this.#closing.abort()
    this.#files.close()
    this.#timer?.cancel()
    this.#retry?.cancel()
  }

  async #filesChanged(paths: readonly string[]): Promise<void> {
    const { file } = this.#given
    await Promise.all([
      this.#guarded(file ?? '', () => this.#readFile()),
      ...paths.map((path) => this.#guarded(path, () => this.#readList(path))),
    ])
    this.#changed()
    this.#retry?.cancel()
    const isUnread = [file ?? '', ...paths].some((path) => this.#problems.has(path))
    if (!isUnread || this.#closing.signal.aborted) return
    this.#retry = this.#parts.scheduler.after(retryMs, () => void this.#filesChanged(paths))
  }

  async #fetchAll(): Promise<void> {
    if (this.#fetched.size === 0) return
    const urls = [...this.#fetched.keys()]
    await Promise.all(urls.map((url) => this.#guarded(url, () => this.#readList(url))))
    if (this.#closing.signal.aborted) return
    this.#changed()
    const { scheduler } = this.#parts
    this.#timer = scheduler.after(this.#given.crlEveryMs, () => void this.#fetchAll())
  }

  #changed(): void {
    if (!this.#isChanged || this.#closing.signal.aborted) return
    this.#isChanged = false
    this.onChange?.()
  }

  /** What was read before stays in force. */
  async #guarded(source: string, read: () => Promise<void>): Promise<void> {
    try {
      await read()
      this.#problems.delete(source)
    } catch (error) {
      const { message } = error as Error
      if (this.#closing.signal.aborted || this.#problems.get(source) === message) return
      this.#problems.set(source, message)
      const fields = { event: 'revocation.not_read', ...errorFields(error) } as const
      this.#parts.logger.warn(fields, `${message} What was read before stays in force.`)
    }
  }

  async #readFile(): Promise<void> {
    const { file } = this.#given
    if (file === undefined) return
    const where = `revoked.file (${file})`
    try {
      const entries = revokedEntries.parse(JSON.parse(decodeText(await contentOf(file)).text))
      const read = deniedBy(where, entries, this.#parts.cluster)
      this.#denied = [this.#denied[0] as Denied, read]
      this.#isChanged = true
    } catch (error) {
      throw unusable(where, error)
    }
  }

  async #readList(source: string): Promise<void> {
    const fetched = this.#fetched.get(source)
    try {
      const bytes =
        fetched === undefined ? await contentOf(source) : await fetched.read(this.#closing.signal)
      if (bytes === null) return
      const known = this.#lists.get(source)
      const lists = readRevocationLists(bytes, this.#parts.authorities(), known)
      // Not every server reports that nothing has changed.
      if (isDeepStrictEqual(lists, known)) return
      this.#lists.set(source, lists)
      this.#isChanged = true
    } catch (error) {
      fetched?.forget()
      throw unusable(`revoked.crl (${source})`, error)
    }
  }
}

/** One byte more than allowed shows that a file is too large. */
async function contentOf(path: string): Promise<Uint8Array> {
  const file = await open(path, 'r')
  try {
    return await readAtMost(file, revocationListBytesMax)
  } finally {
    await file.close()
  }
}

function isUrl(source: string): boolean {
  return /^https?:\/\//i.test(source)
}

function deniedBy(by: string, entries: RevokedEntries, cluster: ClusterName): Denied {
  const { serialNumbers = [], nodeIds = [], uris = [] } = entries
  const named = uris.flatMap((uri) => {
    const id = parseSpiffeId(uri)
    const node = id && nodeNamedBy(id)
    return node?.cluster === cluster ? [node.nodeId] : []
  })
  return {
    by,
    serialNumbers: new Set(serialNumbers.map(serialNumberOf)),
    nodeIds: new Set([...nodeIds, ...named]),
    uris: new Set(uris),
  }
}

function unusable(where: string, cause: unknown): NodosumError {
  const message = `${where} cannot be used: ${(cause as Error).message}.`
  return new NodosumError('ERR_NODOSUM_CONFIG_INVALID', message, { cause })
}
