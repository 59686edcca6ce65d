import { hash } from 'node:crypto'
import { isDeepStrictEqual } from 'node:util'
import type { ClusterName, Logger, NodosumError, Scheduler, TimerHandle } from '@nodosum/kernel'
import { errorFields, redactUrl } from '@nodosum/kernel/internal'
import { readSmallFile } from '@nodosum/kernel/node/internal'
import { configInvalid } from '../core/config-invalid.ts'
import { FetchedFile } from '../files/fetched-file.ts'
import { FileWatch } from '../files/file-watch.ts'
import type { RevokedConfig } from '../options/revoked.ts'
import { type DenyList, readRevokedFile, toDenyList } from '../pki/deny-list.ts'
import { type RevocationList, revocationListBytesMax } from '../pki/revocation-list.ts'
import type { ListsBySource } from './saved-revocations.ts'
import {
  describeUnverified,
  isUnverified,
  readSourceLists,
  verifyWithIssuers,
} from './sibling-lists.ts'

/** The retry interval for an unreadable file, because no event signals when it is readable again. */
const retryMs = 2_000

/** The longest poll interval while a URL is failing. */
const failedPollMs = 10_000

/** The key of the lists whose sources were replaced by a URL that has not yielded a list yet. */
const replacedKey = 'replaced'
const replacedListsMax = 4_096

export interface RevocationSourcesDependencies {
  readonly cluster: ClusterName
  /** Whether a peer can have this URI, although it names no node. */
  readonly canNamePeer: (uri: string) => boolean
  /** The CAs that may sign revocation lists and the certificates of their servers, as PEM. */
  readonly authorities: () => string
  readonly crlTimeoutMs: number
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Loads the sources of the option `revoked`, and reloads them when they change. */
export class RevocationSources {
  /** Called when the set of revocations changes. */
  onChange: (() => void) | null = null
  denied: readonly DenyList[]
  readonly #dependencies: RevocationSourcesDependencies
  readonly #options: RevokedConfig
  readonly #files: FileWatch
  /** The sources on disk, each with the function that reads it. */
  readonly #local: { readonly path: string; readonly read: () => Promise<void> }[] = []
  readonly #fetched = new Map<string, FetchedFile>()
  /** The configured CRL sources, by key. */
  readonly #sources: ReadonlyMap<string, string>
  /** The sources that this instance has read successfully. */
  readonly #loaded = new Set<string>()
  #unapplied: readonly string[] = []
  readonly #lists = new Map<string, ReadonlyMap<string, RevocationList>>()
  readonly #problems = new Map<string, string>()
  #timer: TimerHandle | null = null
  #retry: TimerHandle | null = null
  #isChanged = false
  readonly #closing = new AbortController()

  constructor(options: RevokedConfig, dependencies: RevocationSourcesDependencies) {
    this.#options = options
    this.#dependencies = dependencies
    this.denied = [
      toDenyList('the option revoked', options, dependencies.cluster, dependencies.canNamePeer),
    ]
    this.#sources = new Map(options.crl?.map((source) => [keyOf(source), source]))
    this.#files = new FileWatch(dependencies.scheduler)
    const { file } = options
    if (file !== undefined) this.#local.push({ path: file, read: () => this.#readFile(file) })
    for (const source of options.crl ?? []) {
      if (isUrl(source) && URL.canParse(source)) {
        this.#fetched.set(source, new FetchedFile(source, revocationListBytesMax))
      } else if (/^\s*\w{2,}:\/\//.test(source)) {
        throw configInvalid(`${nameOf(source)} is neither a path nor a valid http or https URL.`)
      } else this.#local.push({ path: source, read: () => this.#readList(source) })
    }
  }

  /** The active lists, each with its source. */
  get lists(): readonly (readonly [source: string, list: RevocationList])[] {
    return [...this.#lists].flatMap(([key, lists]) => {
      const source = redactUrl(this.#sources.get(key) ?? 'a replaced source')
      return [...lists.values()].map((list) => [source, list] as const)
    })
  }

  /** The lists to save. Those of files are omitted, because a node does not start without its files. */
  get listsToSave(): ListsBySource {
    return new Map(
      [...this.#lists].filter(
        ([key]) => key === replacedKey || this.#fetched.has(this.#sources.get(key) ?? ''),
      ),
    )
  }

  /** Describes unreadable sources and outdated lists. Their entries stay in effect. */
  get problems(): readonly string[] {
    const wallMs = this.#dependencies.scheduler.wallMs()
    const late = this.lists.flatMap(([source, { issuer, nextUpdateMs }]) => {
      if (nextUpdateMs === null || nextUpdateMs > wallMs) return []
      const since = new Date(nextUpdateMs).toISOString()
      return [`revoked.crl (${source}) is out of date since ${since} (issuer: ${issuer})`]
    })
    const unapplied = this.#unapplied.map(
      (key) => `${key} in revoked.file is not in effect; set the option revoked.${key}`,
    )
    const unverified = this.lists
      .filter(([, list]) => isUnverified(list))
      .map((entry) => describeUnverified(...entry))
    return [...this.#problems.values(), ...late, ...unverified, ...unapplied]
  }

  /** Applies the unverified lists that a peer's intermediates signed. Returns whether there were any. */
  verifyWith(issuersPem: string): boolean {
    let isVerified = false
    for (const [key, known] of this.#lists) {
      const lists = verifyWithIssuers(known, issuersPem)
      isVerified ||= lists !== known
      this.#lists.set(key, lists)
    }
    if (!isVerified) return false
    if (this.#urlWithoutList() === undefined) this.#lists.delete(replacedKey)
    this.#isChanged = true
    // Deferred, because the listeners check peers, and the caller is in such a check.
    this.#dependencies.scheduler.immediate(() => this.#changed())
    return true
  }

  /** Takes over the last good content of every source that this instance has not read itself. */
  inherit(previous: RevocationSources): void {
    const { file = '' } = this.#options
    if (file === previous.#options.file && !this.#loaded.has(file)) {
      this.denied = [this.denied[0] as DenyList, ...previous.denied.slice(1)]
    }
    for (const [source, problem] of previous.#problems) {
      if (this.#fetched.has(source) && !this.#loaded.has(source))
        this.#problems.set(source, problem)
    }
    this.restore(previous.#lists)
  }

  /** Applies earlier lists until their sources are read. */
  restore(earlier: ListsBySource): void {
    const replaced = new Map(this.#lists.get(replacedKey))
    for (const [key, lists] of earlier) {
      const source = this.#sources.get(key)
      if (source === undefined) addNewer(replaced, lists)
      else if (!this.#loaded.has(source)) this.#lists.set(key, lists)
    }
    if (replaced.size > 0 && this.#urlWithoutList() !== undefined)
      this.#lists.set(replacedKey, replaced)
  }

  /**
   * @throws `CONFIG_INVALID` if a file without earlier content is unusable, or if `crlRequired` is set and a URL has
   * no list. Other failures are retried.
   */
  async start(previous: RevocationSources): Promise<void> {
    const { crlRequired } = this.#options
    this.inherit(previous)
    await this.#files.follow(this.#local.map(({ path }) => path))
    const loading = this.#local.map(({ path, read }) =>
      this.#hasContent(path) ? this.#tryReload(path, read) : read(),
    )
    await Promise.all(loading)
    this.#files.onChange = () => void this.#filesChanged()
    this.#retryFiles()
    const fetching = this.#fetchAll()
    // An unresponsive server that was already being polled must not delay a new revocation.
    const hasNewUrl = [...this.#fetched.keys()].some((url) => !previous.#fetched.has(url))
    if (hasNewUrl || (crlRequired && this.#missingUrl() !== undefined)) await fetching
    const missing = this.#missingUrl()
    if (crlRequired && missing !== undefined) {
      const problem = this.#problems.get(missing) ?? `${this.problems.join('; ')}.`
      throw configInvalid(`${problem} To run without the list, set revoked.crlRequired: false.`)
    }
  }

  /** Whether a source has new content, while `onChange` still waits for slower sources. */
  get isChanging(): boolean {
    return this.#isChanged
  }

  #hasContent(source: string): boolean {
    return source === this.#options.file ? this.denied.length > 1 : this.#lists.has(keyOf(source))
  }

  /**
   * A URL that fails `crlRequired`. The list of another intermediate cannot be verified before a peer presents
   * that CA, so it counts, unless the node has no verified list at all.
   */
  #missingUrl(): string | undefined {
    const hasVerified = [...this.#lists].some(
      ([key, lists]) => key !== replacedKey && ![...lists.values()].every(isUnverified),
    )
    if (!hasVerified) return this.#urlWithoutList()
    return [...this.#fetched.keys()].find((url) => !this.#hasContent(url))
  }

  #urlWithoutList(): string | undefined {
    return [...this.#fetched.keys()].find((url) =>
      [...(this.#lists.get(keyOf(url))?.values() ?? [])].every(isUnverified),
    )
  }

  close(): void {
    this.#closing.abort()
    this.#files.close()
    this.#timer?.cancel()
    this.#retry?.cancel()
  }

  async #filesChanged(): Promise<void> {
    await Promise.all(this.#local.map(({ path, read }) => this.#tryReload(path, read)))
    this.#changed()
    this.#retryFiles()
  }

  #retryFiles(): void {
    this.#retry?.cancel()
    const isUnread = this.#local.some(({ path }) => this.#problems.has(path))
    if (!isUnread || this.#closing.signal.aborted) return
    this.#retry = this.#dependencies.scheduler.after(retryMs, () => void this.#filesChanged())
  }

  async #fetchAll(): Promise<void> {
    if (this.#fetched.size === 0) return
    const urls = [...this.#fetched.keys()]
    await Promise.all(urls.map((url) => this.#tryReload(url, () => this.#readList(url))))
    if (this.#closing.signal.aborted) return
    this.#changed()
    const { scheduler } = this.#dependencies
    const limitMs = urls.some((url) => this.#problems.has(url)) ? failedPollMs : Infinity
    const delayMs = Math.min(this.#options.crlEveryMs, limitMs)
    this.#timer = scheduler.after(delayMs, () => void this.#fetchAll())
  }

  #changed(): void {
    if (!this.#isChanged || this.#closing.signal.aborted) return
    this.#isChanged = false
    this.onChange?.()
  }

  /** Reloads a source. On failure, its previous entries stay in effect. */
  async #tryReload(source: string, read: () => Promise<void>): Promise<void> {
    try {
      await read()
      this.#problems.delete(source)
    } catch (error) {
      const effect = this.#hasContent(source)
        ? 'The previously loaded entries stay in effect.'
        : 'No list has been loaded from it, so its revocations are unknown.'
      const message = `${(error as Error).message} ${effect}`
      if (this.#closing.signal.aborted || this.#problems.get(source) === message) return
      this.#problems.set(source, message)
      this.#dependencies.logger.warn(
        { event: 'revocation.not_read', ...errorFields(error) },
        message,
      )
    }
  }

  async #readFile(file: string): Promise<void> {
    const where = `revoked.file (${file})`
    try {
      const { cluster, canNamePeer } = this.#dependencies
      const { entries, unapplied } = await readRevokedFile(file, this.#options)
      const read = toDenyList(where, entries, cluster, canNamePeer)
      this.#loaded.add(file)
      this.#unapplied = unapplied
      if (isDeepStrictEqual(read, this.denied[1])) return
      this.denied = [this.denied[0] as DenyList, read]
      this.#isChanged = true
    } catch (error) {
      throw unusable(where, error)
    }
  }

  async #readList(source: string): Promise<void> {
    const fetched = this.#fetched.get(source)
    const { authorities, crlTimeoutMs, scheduler } = this.#dependencies
    try {
      const bytes =
        fetched === undefined
          ? await readSmallFile(source, revocationListBytesMax)
          : await fetched.read(this.#closing.signal, crlTimeoutMs, authorities())
      if (bytes === null) return
      const known = this.#lists.get(keyOf(source))
      const lists = readSourceLists(bytes, authorities(), scheduler.wallMs(), known)
      this.#loaded.add(source)
      // A server that does not support conditional requests resends unchanged lists. Ignore them.
      if (isDeepStrictEqual(lists, known)) return
      this.#lists.set(keyOf(source), lists)
      if (this.#urlWithoutList() === undefined) this.#lists.delete(replacedKey)
      this.#isChanged = true
    } catch (error) {
      fetched?.forget()
      throw unusable(nameOf(source), error)
    }
  }
}

function isUrl(source: string): boolean {
  return /^https?:\/\//i.test(source)
}

/** Hashes a source, because keys are saved and a URL may contain credentials. */
function keyOf(source: string): string {
  return hash('sha256', source)
}

function nameOf(source: string): string {
  return `revoked.crl (${redactUrl(source)})`
}

function addNewer(
  target: Map<string, RevocationList>,
  lists: ReadonlyMap<string, RevocationList>,
): void {
  for (const [series, list] of lists) {
    const known = target.get(series)
    const isWanted =
      known === undefined ? target.size < replacedListsMax : known.thisUpdateMs <= list.thisUpdateMs
    if (isWanted) target.set(series, list)
  }
}

function unusable(where: string, cause: unknown): NodosumError {
  const message = `${where} cannot be used: ${(cause as Error).message}.`
  return configInvalid(message, { cause })
}
