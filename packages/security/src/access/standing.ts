import {
  type ClusterName,
  isNodosumError,
  type NodeId,
  NodosumError,
  type PeerIdentity,
} from '@nodosum/kernel'
import {
  chainOf,
  createNodeVerifier,
  type PeerVerifier,
  validUntilMs,
} from '../pki/peer-verifier.ts'
import { requireCertificates } from '../pki/pem.ts'
import type { Identity, IdentityMatch } from '../ports.ts'
import type { Revocations } from '../revocation/revocations.ts'
import type { AccessControl } from './access-control.ts'

interface StandingDependencies {
  readonly cluster: ClusterName
  readonly self: NodeId
  readonly match: IdentityMatch
  readonly identity: () => Identity
  readonly access: Pick<AccessControl, 'join' | 'joinRefusal'>
  readonly revocations: Pick<Revocations, 'count' | 'isChanging' | 'refusalOf' | 'refusalOfNode'>
  readonly now: () => number
}

/** Decides whether an identity is in good standing now: by its CA, its dates, `revoked` and `access.join`. */
export class Standing {
  readonly #dependencies: StandingDependencies
  #verifier: PeerVerifier | null = null
  /** Maps an identity to the result of verifying its chain with the current CAs. */
  #verified = new WeakMap<PeerIdentity, PeerIdentity>()
  #own: PeerIdentity | NodosumError | null = null
  /** The wall time until which the last `recheck` holds. */
  #checkedUntilMs = Number.NEGATIVE_INFINITY

  constructor(dependencies: StandingDependencies) {
    this.#dependencies = dependencies
  }

  /** Discards earlier results. Call it when the node's identity or CAs have changed. */
  reset(): void {
    this.#verifier = null
    this.#verified = new WeakMap()
    this.#own = null
    this.#checkedUntilMs = Number.NEGATIVE_INFINITY
  }

  /**
   * Runs `check`, which must pass every connected identity to `refusalOf`. It is skipped unless a certificate
   * has expired, revocations are changing, an identity was refused or `reset` was called.
   */
  recheck(check: () => void): void {
    const { now, revocations } = this.#dependencies
    if (now() <= this.#checkedUntilMs && !revocations.isChanging) return
    this.#checkedUntilMs = Number.POSITIVE_INFINITY
    check()
  }

  /** Verifies a chain, without consulting the lists. @throws the errors of a `PeerVerifier` */
  verify(chainDer: readonly Uint8Array[]): PeerIdentity {
    const { cluster, match, identity, access, now } = this.#dependencies
    this.#verifier ??= createNodeVerifier({
      cluster,
      match,
      identity: identity(),
      join: access.join,
      now,
    })
    const peer = this.#verifier(chainDer)
    this.#verified.set(peer, peer)
    return peer
  }

  /** Returns the reason why an identity that was verified earlier is no longer accepted, or null. */
  refusalOf(peer: PeerIdentity): NodosumError | null {
    const refusal = this.#refusalOf(peer)
    if (refusal !== null) this.#checkedUntilMs = Number.NEGATIVE_INFINITY
    return refusal
  }

  #refusalOf(peer: PeerIdentity): NodosumError | null {
    const current = this.#verifyAgain(peer)
    if (isNodosumError(current)) return current
    this.#checkedUntilMs = Math.min(this.#checkedUntilMs, validUntilMs(current))
    const revoked = this.#dependencies.revocations.refusalOf(current)
    return revoked ?? (peer.nodeId === null ? null : this.refusalOfNode(peer.nodeId))
  }

  /** Returns the reason to reject a member regardless of its certificate, or null. */
  refusalOfNode(nodeId: NodeId): NodosumError | null {
    const { revocations, access, self } = this.#dependencies
    const revoked = revocations.refusalOfNode(nodeId)
    if (revoked !== null) return revoked
    const reason = access.joinRefusal(nodeId)
    // A list that omits this node cannot describe the whole cluster, so it applies only to new processes.
    if (reason === null || access.joinRefusal(self) !== null) return null
    return new NodosumError('ERR_NODOSUM_JOIN_REFUSED', reason)
  }

  /** Returns `CERT_REVOKED` if this node's own lists revoke it or its certificate, otherwise null. */
  ownRevocation(): NodosumError | null {
    const { revocations, identity, self } = this.#dependencies
    if (revocations.count === 0) return null
    this.#own ??= this.#attempt(() =>
      requireCertificates(identity().certificatePem, 'The certificate').map(({ x509 }) => x509.raw),
    )
    const byCertificate = isNodosumError(this.#own) ? null : revocations.refusalOf(this.#own)
    return revocations.refusalOfNode(self) ?? byCertificate
  }

  #verifyAgain(peer: PeerIdentity): PeerIdentity | NodosumError {
    const chain = chainOf(peer)
    // Simulated connections have no certificates.
    if (chain === undefined) return peer
    const known = this.#verified.get(peer)
    if (known !== undefined && this.#dependencies.now() <= validUntilMs(known)) return known
    const current = this.#attempt(() => chain)
    if (!isNodosumError(current)) this.#verified.set(peer, current)
    return current
  }

  #attempt(chain: () => readonly Uint8Array[]): PeerIdentity | NodosumError {
    try {
      return this.verify(chain())
    } catch (error) {
      if (isNodosumError(error)) return error
      throw error
    }
  }
}
