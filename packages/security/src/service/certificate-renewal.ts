import { afterCoarse, type TimerHandle } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import { localRecord } from '../core/audit-records.ts'
import type { CertificateDependencies } from './certificate-reloader.ts'

/** The wall clock is polled, because a long timer would miss a clock step or a suspended machine. */
const pollMs = 1_000

const retryMs = 10_000

/** Renews a self-issued certificate. It waits for no file or secret source, so their outage cannot expire it. */
export class CertificateRenewal {
  readonly #dependencies: CertificateDependencies
  #timer: TimerHandle | null = null

  constructor(dependencies: CertificateDependencies) {
    this.#dependencies = dependencies
    if (dependencies.credentials.selfIssuedAt !== undefined) this.#pollAfter(pollMs)
  }

  close(): void {
    this.#timer?.cancel()
  }

  #pollAfter(delayMs: number): void {
    const { scheduler, logger } = this.#dependencies
    this.#timer = afterCoarse(scheduler, delayMs, () => {
      try {
        this.#renewIfDue()
        this.#pollAfter(pollMs)
      } catch (error) {
        logger.warn(
          { event: 'certificate.not_reloaded', ...errorFields(error) },
          `cannot renew the certificate: ${(error as Error).message}`,
        )
        this.#pollAfter(retryMs)
      }
    })
  }

  #renewIfDue(): void {
    const { credentials, current, apply, audit, scheduler, logger } = this.#dependencies
    const fresh = credentials.selfIssuedAt?.(scheduler.wallMs())
    const held = current()
    if (fresh === undefined || fresh.certificatePem === held.certificatePem) return
    // During a migration the node also trusts the CAs of `identity`.
    apply({ ...held, ...fresh, caPem: held.caPem })
    const until = new Date(fresh.notAfterMs).toISOString()
    audit.note(localRecord('certificate.reload', `${fresh.uri} until ${until}`))
    logger.info(
      { event: 'certificate.reloaded', not_after: until },
      'renewed the certificate; existing connections will be replaced',
    )
  }
}
