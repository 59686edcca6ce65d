import { type Audit, type NodeId, NodosumError, type PeerIdentity } from '@nodosum/kernel'
import type { RevocationList } from '@nodosum/security'
import { ownRecord } from './audit.ts'
import {
  type Denied,
  RevocationSources,
  type RevocationSourcesParts,
} from './revocation-sources.ts'
import type { RevokedConfig } from './revoked-options.ts'

const nothing: RevokedConfig = { crlEveryMs: 60_000 }

/** Says who is revoked. */
export class Revocations {
  /** Called when something else is revoked. */
  onChange: (() => void) | null = null
  readonly #parts: RevocationSourcesParts & { readonly audit: Audit }
  #sources: RevocationSources

  constructor(parts: RevocationSourcesParts & { readonly audit: Audit }) {
    this.#parts = parts
    this.#sources = new RevocationSources(nothing, parts)
  }

  get problems(): readonly string[] {
    return this.#sources.problems
  }

  /**
   * Reads everything that the option `revoked` names.
   *
   * @returns a function that puts it in force, or gives it up
   * @throws `CONFIG_INVALID`; then nothing has changed
   */
  async prepare(given: RevokedConfig = nothing): Promise<(isWanted: boolean) => void> {
    const next = new RevocationSources(given, this.#parts)
    try {
      await next.start()
    } catch (error) {
      next.close()
      throw error
    }
    return (isWanted) => {
      if (!isWanted) return next.close()
      this.#sources.close()
      this.#sources = next
      next.onChange = () => this.#changed()
      this.#changed()
    }
  }

  #changed(): void {
    const { logger, audit } = this.#parts
    const { denied, lists } = this.#sources
    const count = [...denied, ...lists.map(([, list]) => list)].reduce(
      (sum, one) => sum + sizeOf(one),
      0,
    )
    const what = `${count} certificates, names and nodes are revoked`
    logger.info({ event: 'revocation.changed', count }, what)
    // Whoever is revoked is refused, whether or not it can be written down.
    audit.note(ownRecord('revocation.change', what))
    this.onChange?.()
  }

  close(): void {
    this.#sources.close()
  }

  /** `CERT_REVOKED` if the node is revoked, whatever its certificate; else null. */
  refusalOfNode(nodeId: NodeId): NodosumError | null {
    const found = this.#sources.denied.find(({ nodeIds }) => nodeIds.has(nodeId))
    return found === undefined ? null : revoked(`${nodeId} is revoked by ${found.by}`)
  }

  /** `CERT_REVOKED` if the node, its name or one of its certificates is revoked; else null. */
  refusalOf(peer: PeerIdentity): NodosumError | null {
    const { nodeId, uri, certificates = [], configuredIssuers = [] } = peer
    const { denied, lists } = this.#sources
    const named = nodeId === null ? null : this.refusalOfNode(nodeId)
    if (named !== null) return named
    for (const { by, uris, serialNumbers } of denied) {
      if (uris.has(uri)) return revoked(`${uri} is revoked by ${by}`)
      const found = certificates.find(({ serialNumber }) => serialNumbers.has(serialNumber))
      if (found !== undefined) return revokedNumber(uri, found.serialNumber, by)
    }
    for (const [source, { issuer, serialNumbers }] of lists) {
      const found = [...certificates, ...configuredIssuers].find(
        (one) => one.issuer === issuer && serialNumbers.has(one.serialNumber),
      )
      if (found !== undefined) return revokedNumber(uri, found.serialNumber, source)
    }
    return null
  }

  /** @throws `CERT_REVOKED` for a peer that is revoked */
  check(peer: PeerIdentity): void {
    const refusal = this.refusalOf(peer)
    if (refusal === null) return
    const { uri, nodeId } = peer
    this.#parts.audit.note({
      action: 'certificate.refuse',
      outcome: 'deny',
      uri,
      nodeId,
      what: refusal.message,
      reason: refusal.code,
    })
    throw refusal
  }
}

function sizeOf(entries: Denied | RevocationList): number {
  const { size } = entries.serialNumbers
  return 'uris' in entries ? size + entries.uris.size + entries.nodeIds.size : size
}

function revokedNumber(uri: string, serialNumber: string, by: string): NodosumError {
  return revoked(`the certificate ${serialNumber} of ${uri} is revoked by ${by}`)
}

function revoked(message: string): NodosumError {
  return new NodosumError('ERR_NODOSUM_CERT_REVOKED', message)
}
