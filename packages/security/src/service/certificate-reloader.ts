import {
  type Audit,
  type Logger,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import { localRecord } from '../core/audit-records.ts'
import { FileWatch } from '../files/file-watch.ts'
import type { IdentityOptions } from '../options/identity.ts'
import type { SecurityConfig } from '../options/security-config.ts'
import type { Identity } from '../ports.ts'
import { hasSources } from '../secrets/read-secrets.ts'
import { type Credentials, watchedFiles } from './credentials.ts'

/** The retry delay for unusable files. If the retry fails too, the problem is reported. */
const retryMs = 10_000

/** The poll interval for secret sources, which do not signal changes. */
const sourcePollMs = 300_000

export interface CertificateDependencies {
  readonly credentials: Pick<Credentials, 'fileState' | 'reloadIdentity' | 'selfIssuedAt'>
  readonly current: () => Identity
  /** Switches all connections to a new identity. */
  readonly apply: (identity: Identity) => void
  readonly audit: Audit
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Replaces a running node's certificate on request, or when an identity file or secret source changes. */
export class CertificateReloader {
  /** The reason why the changed identity files cannot be used, or null. */
  problem: string | null = null
  readonly #dependencies: CertificateDependencies
  readonly #files: FileWatch
  #config: SecurityConfig
  #retryTimer: TimerHandle | null = null
  #pollTimer: TimerHandle | null = null
  /** Reloads run in sequence, so that the newest wins. */
  #queue: Promise<unknown> = Promise.resolve()
  #closed = false

  constructor(config: SecurityConfig, dependencies: CertificateDependencies) {
    this.#dependencies = dependencies
    this.#config = config
    this.#files = new FileWatch(dependencies.scheduler)
    this.#files.onChange = () => void this.#tryReload(false)
    void this.#files.follow(watchedFiles(config), dependencies.credentials.fileState)
    this.#pollSources()
  }

  close(): void {
    this.#closed = true
    this.#files.close()
    this.#retryTimer?.cancel()
    this.#pollTimer?.cancel()
  }

  /** @throws the errors of `node.reloadCertificates` */
  reload(given?: IdentityOptions): Promise<void> {
    return this.#enqueue(async () => await this.#apply(await this.#load(given)))
  }

  /** Applies a changed option `identity`. @throws the errors of `node.reloadCertificates` */
  async configure(config: SecurityConfig): Promise<void> {
    // Watch before reading, so that no change is missed.
    await this.#files.follow(watchedFiles(config))
    try {
      await this.reload(config.identity)
      this.#config = config
      this.#pollSources()
    } catch (error) {
      await this.#files.follow(watchedFiles(this.#config))
      throw error
    }
  }

  /**
   * Reloads after a change. The node keeps its certificate until the new one is usable: some files may not be
   * written yet, or the certificate may not be valid yet.
   */
  #tryReload(isRetry: boolean): Promise<void> {
    return this.#enqueue(async () => {
      try {
        const fresh = await this.#load(undefined)
        // The application may have replaced the files and reloaded them itself.
        if (isSame(fresh, this.#dependencies.current())) this.#clearProblem()
        else await this.#apply(fresh)
      } catch (error) {
        if (this.#closed) return
        if (isRetry) this.#report(error as Error)
        this.#retryTimer ??= this.#dependencies.scheduler.after(retryMs, () => {
          this.#retryTimer = null
          void this.#tryReload(true)
        })
      }
    })
  }

  #pollSources(): void {
    this.#pollTimer?.cancel()
    const { identity } = this.#config
    if (this.#closed || identity?.watch !== true || !hasSources(identity)) return
    this.#pollTimer = this.#dependencies.scheduler.after(sourcePollMs, () => {
      void this.#tryReload(false)
      this.#pollSources()
    })
  }

  #enqueue(work: () => Promise<void>): Promise<void> {
    const result = this.#queue.then(work)
    this.#queue = result.catch(() => undefined)
    return result
  }

  async #load(given: IdentityOptions | undefined): Promise<Identity> {
    const fresh = await this.#dependencies.credentials.reloadIdentity(this.#config, given)
    this.#assertOpen()
    return fresh
  }

  async #apply(fresh: Identity): Promise<void> {
    const { apply, audit, logger } = this.#dependencies
    const until = new Date(fresh.notAfterMs).toISOString()
    await audit.written(localRecord('certificate.reload', `${fresh.uri} until ${until}`))
    this.#assertOpen()
    apply(fresh)
    this.#clearProblem()
    logger.info(
      { event: 'certificate.reloaded', not_after: until },
      'new connections use the reloaded certificate; existing ones will be replaced',
    )
  }

  #assertOpen(): void {
    if (this.#closed) throw new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')
  }

  #clearProblem(): void {
    this.problem = null
    this.#retryTimer?.cancel()
    this.#retryTimer = null
  }

  #report(error: Error): void {
    const { message } = error
    if (this.problem === message) return
    this.problem = message
    const what = hasSources(this.#config.identity)
      ? 'the reloaded identity'
      : 'the changed identity files'
    this.#dependencies.logger.warn(
      { event: 'certificate.not_reloaded', ...errorFields(error) },
      `${what} cannot be used, so the node keeps its certificate: ${message}`,
    )
  }
}

function isSame(a: Identity, b: Identity): boolean {
  return a.certificatePem === b.certificatePem && a.keyPem === b.keyPem && a.caPem === b.caPem
}
