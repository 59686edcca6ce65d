import {
  type Audit,
  type ErrorCode,
  isNodosumError,
  type Logger,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TimerHandle,
} from '@nodosum/kernel'
import { refusalRecord } from '../core/audit-records.ts'

const refusals: ReadonlySet<ErrorCode> = new Set<ErrorCode>([
  'ERR_NODOSUM_CERT_UNTRUSTED',
  'ERR_NODOSUM_CERT_EXPIRED',
  'ERR_NODOSUM_CERT_REVOKED',
  'ERR_NODOSUM_IDENTITY_MISMATCH',
  'ERR_NODOSUM_CLUSTER_MISMATCH',
  'ERR_NODOSUM_JOIN_REFUSED',
  'ERR_NODOSUM_PEER_BANNED',
])

/** Returns the rejection that failed a dial, even if it is only the error's `cause`; otherwise null. */
export function refusalOf(error: unknown): NodosumError | null {
  if (!isNodosumError(error)) return null
  if (refusals.has(error.code)) return error
  const isPaused = error.code === 'ERR_NODOSUM_NOT_CONNECTED'
  return isPaused && isNodosumError(error.cause) && refusals.has(error.cause.code)
    ? error.cause
    : null
}

/** A member that is not connected because one side rejects the other. */
export interface Distrust {
  readonly peer: NodeId
  /** `self`: this node rejects the member. `peer`: the member rejects this node. */
  readonly by: 'self' | 'peer'
  readonly code: ErrorCode
}

interface PeerTrustDependencies {
  readonly self: NodeId
  readonly scheduler: Scheduler
  readonly audit: Audit
  readonly logger: Logger
  /** The delay before redialing a member after a rejected dial. */
  readonly retryMs: number
  /** Whether this node issues its certificates from the option `secret`. */
  readonly isSelfIssued?: boolean
}

/**
 * Tracks running members that cannot connect because one side rejects the other, usually over
 * a certificate. Redials them periodically, in case the cause has been fixed.
 */
export class PeerTrust {
  /** Called when `distrusted` changes. */
  onChange: (() => void) | null = null
  /** Called to redial a distrusted member. */
  onRetry: ((peer: NodeId) => void) | null = null
  /** Called whenever this node rejects a member that it has dialed. */
  onRejected: ((peer: NodeId, refusal: NodosumError) => void) | null = null
  /** Called when a dial to a distrusted member fails for another reason. */
  onUnreachable: ((peer: NodeId) => void) | null = null
  readonly #dependencies: PeerTrustDependencies
  readonly #distrusted = new Map<NodeId, Distrust & { readonly sinceMs: number }>()
  #timer: TimerHandle | null = null
  #closed = false

  constructor(dependencies: PeerTrustDependencies) {
    this.#dependencies = dependencies
  }

  get distrusted(): readonly Distrust[] {
    return [...this.#distrusted.values()].map(({ peer, by, code }) => ({ peer, by, code }))
  }

  /** Returns whether this node rejected the member's certificate in the last attempt. */
  refuses(peer: NodeId): boolean {
    return this.#distrusted.get(peer)?.by === 'self'
  }

  /** Returns an error for calls to a member that has been distrusted for at least `forMs`, or null. */
  errorOf(peer: NodeId, forMs = 0): NodosumError | null {
    const known = this.#distrusted.get(peer)
    if (known === undefined || this.#dependencies.scheduler.nowMs() - known.sinceMs < forMs)
      return null
    const message =
      known.by === 'self' ? `${peer} is not trusted` : `${peer} does not trust this node`
    return new NodosumError(known.code, `${message}: ${known.code}`)
  }

  /** Records a failed dial. */
  failed(peer: NodeId, error: unknown): void {
    const refusal = refusalOf(error)
    if (this.#closed) return
    if (refusal === null) return this.#distrusted.has(peer) ? this.onUnreachable?.(peer) : undefined
    const { scheduler, retryMs, audit, logger } = this.#dependencies
    const by = refusal.details.remote === true ? 'peer' : 'self'
    const { code, message } = refusal
    const known = this.#distrusted.get(peer)
    this.#timer ??= scheduler.after(retryMs, this.#retry)
    if (by === 'self') this.onRejected?.(peer, refusal)
    if (known?.by === by && known.code === code) return
    this.#distrusted.set(peer, { peer, by, code, sinceMs: scheduler.nowMs() })
    const fields = { event: 'peer.untrusted', peer_id: peer, error_code: code, refused_by: by }
    logger.warn(fields, `no connection with ${peer}: ${message}`)
    // A ban is already in the audit log.
    if (by === 'self' && code !== 'ERR_NODOSUM_PEER_BANNED') {
      audit.note(refusalRecord({ uri: null, nodeId: peer }, refusal))
    }
    this.onChange?.()
  }

  /** Stops tracking a member that has connected, restarted or left. */
  forget(peer: NodeId): void {
    if (this.#distrusted.delete(peer)) this.onChange?.()
  }

  /** Returns a start-up error if every dial was rejected; otherwise null. */
  startError(tried: readonly NodeId[], errors: readonly unknown[]): NodosumError | null {
    const rejections = errors.flatMap((error) => refusalOf(error) ?? [])
    const [first] = rejections
    if (first === undefined || rejections.length < tried.length) return null
    const remedy = remedyFor(first.code, this.#dependencies.isSelfIssued)
    return new NodosumError(
      first.code,
      `${this.#dependencies.self} has the gossip key, but no member connects to it (tried ${tried.join(', ')}): ` +
        `${first.message}. ${remedy}`,
      { cause: first, details: { ...first.details, tried } },
    )
  }

  close(): void {
    this.#closed = true
    this.#timer?.cancel()
    this.#distrusted.clear()
  }

  readonly #retry = (): void => {
    this.#timer = null
    if (this.#distrusted.size === 0) return
    this.#timer = this.#dependencies.scheduler.after(this.#dependencies.retryMs, this.#retry)
    for (const peer of [...this.#distrusted.keys()]) this.onRetry?.(peer)
  }
}

function remedyFor(code: ErrorCode, isSelfIssued = false): string {
  if (code === 'ERR_NODOSUM_CERT_REVOKED') return 'Give it another certificate.'
  return isSelfIssued && code === 'ERR_NODOSUM_CERT_EXPIRED'
    ? 'Certificates from secret renew themselves, so check the clocks: they must agree within 18 hours.'
    : 'The CAs of all nodes must accept its certificate: compare identity.caFile.'
}
