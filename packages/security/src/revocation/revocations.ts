import { type Audit, type NodeId, NodosumError, type PeerIdentity } from '@nodosum/kernel'
import { localRecord, refusalRecord } from '../core/audit-records.ts'
import type { RevokedConfig } from '../options/revoked.ts'
import type { DenyList } from '../pki/deny-list.ts'
import { issuersPemOf } from '../pki/peer-verifier.ts'
import type { RevocationList } from '../pki/revocation-list.ts'
import { RevocationSources, type RevocationSourcesDependencies } from './revocation-sources.ts'
import { SavedRevocations } from './saved-revocations.ts'

const noRevocations: RevokedConfig = { crlEveryMs: 60_000 }

interface RevocationsDependencies extends RevocationSourcesDependencies {
  readonly audit: Audit
  readonly dataDirectory: string | undefined
}

/** Decides whether a node or certificate is revoked. */
export class Revocations {
  /** The number of revoked certificates, names and nodes. */
  count = 0
  /** Called when the set of revocations changes. */
  onChange: (() => void) | null = null
  readonly #dependencies: RevocationsDependencies
  readonly #saved: SavedRevocations | null
  #sources: RevocationSources
  /** False until `crl` is first set. The saved lists are neither read nor replaced before that. */
  #usesSaved = false
  #warnings: readonly string[] = []
  #closed = false

  constructor(dependencies: RevocationsDependencies) {
    this.#dependencies = dependencies
    const { dataDirectory, scheduler, logger } = dependencies
    this.#saved =
      dataDirectory === undefined ? null : new SavedRevocations(dataDirectory, scheduler, logger)
    this.#sources = new RevocationSources(noRevocations, dependencies)
  }

  /** Whether revocations apply for which `onChange` has not been called yet. */
  get isChanging(): boolean {
    return this.#sources.isChanging
  }

  get problems(): readonly string[] {
    return this.#sources.problems.concat(this.#saved?.problem ?? [])
  }

  /**
   * Loads all sources of the option `revoked`.
   *
   * @returns a function that applies (`true`) or discards (`false`) the loaded revocations
   * @throws `CONFIG_INVALID`, without changing anything
   */
  async prepare(options: RevokedConfig = noRevocations): Promise<(commit: boolean) => void> {
    const next = new RevocationSources(options, this.#dependencies)
    try {
      if (this.#saved !== null && !this.#usesSaved && options.crl !== undefined) {
        next.restore(await this.#saved.load())
      }
      await next.start(this.#sources)
    } catch (error) {
      next.close()
      throw error
    }
    return (commit) => {
      if (!commit || this.#closed) return next.close()
      // The current sources may have loaded newer lists in the meantime.
      next.inherit(this.#sources)
      this.#usesSaved ||= options.crl !== undefined
      this.#sources.close()
      this.#sources = next
      next.onChange = () => this.#changed()
      this.#changed()
    }
  }

  #changed(): void {
    const { logger, audit } = this.#dependencies
    const { denied, lists } = this.#sources
    const sources = [...denied, ...lists.map(([, list]) => list)]
    const count = sources.reduce((sum, source) => sum + sizeOf(source), 0)
    this.count = count
    const what = `${count} certificates, names and nodes are revoked`
    logger.info({ event: 'revocation.changed', count }, what)
    // Revocations take effect even if the audit log cannot be written.
    audit.note(localRecord('revocation.change', what))
    const warnings = this.#sources.denied.flatMap((list) => list.warnings)
    for (const warning of warnings) {
      if (!this.#warnings.includes(warning)) logger.warn({ event: 'config.ineffective' }, warning)
    }
    this.#warnings = warnings
    if (this.#usesSaved) this.#saved?.save(this.#sources.listsToSave)
    this.onChange?.()
  }

  async close(): Promise<void> {
    this.#closed = true
    this.#sources.close()
    await this.#saved?.close()
  }

  /** Returns `CERT_REVOKED` if the node id is revoked, otherwise null. */
  refusalOfNode(nodeId: NodeId): NodosumError | null {
    const found = this.#sources.denied.find(({ nodeIds }) => nodeIds.has(nodeId))
    return found === undefined ? null : revoked(`${nodeId} is revoked by ${found.by}`)
  }

  /** Returns `CERT_REVOKED` if the peer's node id, URI or any of its certificates is revoked, otherwise null. */
  refusalOf(peer: PeerIdentity): NodosumError | null {
    const { nodeId, uri, certificates = [], configuredIssuers = [] } = peer
    const chain = [...certificates, ...configuredIssuers]
    const { denied, lists } = this.#sources
    const named = nodeId === null ? null : this.refusalOfNode(nodeId)
    if (named !== null) return named
    for (const { by, uris, serialNumbers } of denied) {
      if (uris.has(uri)) return revoked(`${uri} is revoked by ${by}`)
      const found = chain.find(({ serialNumber }) => serialNumbers.has(serialNumber))
      if (found !== undefined) return revokedNumber(uri, found.serialNumber, by)
    }
    for (const [source, { issuer, serialNumbers }] of lists) {
      const found = chain.find(
        (one) => one.issuer === issuer && serialNumbers.has(one.serialNumber),
      )
      if (found !== undefined) return revokedNumber(uri, found.serialNumber, source)
    }
    // Last, so that a revoked intermediate cannot vouch for a list.
    return this.#sources.verifyWith(issuersPemOf(peer)) ? this.refusalOf(peer) : null
  }

  /** @throws `CERT_REVOKED` if the peer is revoked */
  check(peer: PeerIdentity): void {
    const refusal = this.refusalOf(peer)
    if (refusal === null) return
    this.#dependencies.audit.note(refusalRecord(peer, refusal))
    throw refusal
  }
}

function sizeOf(entries: DenyList | RevocationList): number {
  const { size } = entries.serialNumbers
  return 'uris' in entries ? size + entries.uris.size + entries.nodeIds.size : size
}

function revokedNumber(uri: string, serialNumber: string, by: string): NodosumError {
  return revoked(`the certificate ${serialNumber} of ${uri} is revoked by ${by}`)
}

function revoked(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CERT_REVOKED', message)
}
