import {
  type AbortSignal,
  type Connection,
  isNodosumError,
  type NodeId,
  NodosumError,
} from '@nodosum/kernel'
import { BoundedMap, notNeeded, staggeredRace, type TableSizes } from '@nodosum/kernel/internal'
import type { ConnectLatency } from '../core/connect-latency.ts'
import type { Dial } from '../ports.ts'
import { type HostProbeDependencies, isHostSilent } from './host-probe.ts'

type Attempt = (signal: AbortSignal) => Promise<Connection>

/** Closes a connection that lost the race between routes. */
export function discard(late: Connection): void {
  void late.close({ reason: 'another route was faster' })
}

const pollsPerRelayDelay = 4

/** Maximum number of members remembered as not directly reachable. */
const unreachableMax = 4_096

/**
 * Dial errors that a different route may avoid. LIMIT_FILES is included because a relayed connection needs no
 * new socket.
 */
const routeErrorCodes: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_CONNECT_TIMEOUT',
  'ERR_NODOSUM_CONNECTION_LOST',
  'ERR_NODOSUM_LIMIT_FILES',
])

export interface PathDialerDependencies extends HostProbeDependencies {
  readonly direct: Dial
  /** Whether the direct dial of a member is still queued. */
  readonly isQueued?: ((peer: NodeId) => boolean) | undefined
  /** Whether a member has answered its direct dial, and seems only busy. */
  readonly isAnswered?: ((peer: NodeId) => boolean) | undefined
  /** Whether no member gets a response from this one. */
  readonly isSuspected?: ((peer: NodeId) => boolean) | undefined
  readonly relayed: Dial
  /** Whether this node is allowed to connect to a member directly. */
  readonly mayConnect: (peer: NodeId) => boolean
  /** Whether a member is deliberately dialed through relays first. False if its direct route is down. */
  readonly isFar: (peer: NodeId) => boolean
  /** Whether any relay is available for reaching the peer. */
  readonly hasRelays: (peer: NodeId) => boolean
  readonly latency: ConnectLatency
}

/** Dials members directly and falls back to relays. */
export class PathDialer {
  readonly #deps: PathDialerDependencies
  /** Members whose direct route is down, or for which a relay search is in flight. */
  readonly #unreachable = new BoundedMap<NodeId, true>(unreachableMax)
  /** One timer shared by all dials that are queued or waiting for a relay. */
  #nextPoll: Promise<void> | null = null

  constructor(deps: PathDialerDependencies) {
    this.#deps = deps
  }

  countTables(tables: TableSizes): void {
    tables.add('relayed_nodes', this.#unreachable)
  }

  needsRelay(peer: NodeId): boolean {
    return this.#unreachable.has(peer)
  }

  /** Resets a member's state after it has connected directly or restarted. */
  forget(peer: NodeId): void {
    this.#unreachable.delete(peer)
  }

  /** @throws the error of the direct dial */
  async dial(peer: NodeId, { signal }: { readonly signal: AbortSignal }): Promise<Connection> {
    const { relayed, mayConnect, isFar, latency, options, scheduler } = this.#deps
    if (!mayConnect(peer)) return relayed(peer, { signal })
    if (!isFar(peer)) return this.#dialNear(peer, signal)
    // Try several relays first, then fall back to a normal dial.
    const attempts: Attempt[] = [
      (until) => relayed(peer, { signal: until }),
      (until) => this.#dialNear(peer, until),
    ]
    const staggerMs = latency.staggerMs(3 * options.relayAfterMs, scheduler.nowMs())
    try {
      return await staggeredRace(attempts, { staggerMs, signal, scheduler, discard })
    } catch (error) {
      throw (error as AggregateError).errors.at(-1)
    }
  }

  /**
   * Dials directly, and also tries relays if that fails or the host does not respond. Once relays have been
   * needed, the next dial to this member tries them first.
   */
  async #dialNear(peer: NodeId, signal: AbortSignal): Promise<Connection> {
    const { direct, hasRelays, latency, scheduler } = this.#deps
    const { relayAfterMs } = this.#deps.options
    const failure = Promise.withResolvers<unknown>()
    const directly: Attempt = (until) => {
      const startMs = scheduler.nowMs()
      const dialed = direct(peer, { signal: until })
      dialed.then(
        () => latency.record(scheduler.nowMs() - startMs, scheduler.nowMs()),
        failure.resolve,
      )
      return dialed
    }
    const needsRelay = this.#unreachable.has(peer) && hasRelays(peer)
    const ask: Attempt = (until) => this.#dialRelayed(peer, until)
    const retryRelays: Attempt = (until) => this.#retryRelays(ask, until, failure.promise)
    const attempts: Attempt[] = needsRelay
      ? [ask, directly, retryRelays]
      : [directly, (until) => this.#whenSilent(peer, retryRelays, until, failure.promise)]
    const staggerMs = needsRelay ? relayAfterMs : relayAfterMs / 2
    try {
      return await staggeredRace(attempts, { staggerMs, signal, scheduler, discard })
    } catch (error) {
      const { errors } = error as AggregateError
      throw needsRelay ? combineErrors(errors[1], errors[2]) : combineErrors(errors[0], errors[1])
    }
  }

  /** @param failure resolves when the direct dial has failed */
  async #whenSilent(
    peer: NodeId,
    retryRelays: Attempt,
    signal: AbortSignal,
    failure: Promise<unknown>,
  ): Promise<Connection> {
    // A queued dial has not tested the route yet, so wait for it to start. Do not wait if another member is
    // known to be unreachable, because this peer may be unreachable too.
    while (
      this.#unreachable.size === 0 &&
      this.#deps.isQueued?.(peer) === true &&
      !signal.aborted
    ) {
      await this.#poll()
    }
    const { hasRelays, isAnswered, isSuspected } = this.#deps
    const hadRelays = hasRelays(peer)
    const hasFailed = failure.then(() => false)
    // An answer shows that the route works, so the peer gets neither a probe nor a second handshake.
    const wasAnswered = isAnswered?.(peer) === true
    while (isAnswered?.(peer) === true && !signal.aborted) await this.#poll()
    // The handshake has stalled although the peer is not busy. The pool's other transport gets a head start.
    for (let polls = 0; wasAnswered && polls < pollsPerRelayDelay && !signal.aborted; polls++)
      await this.#poll()
    if (signal.aborted) throw notNeeded
    // If there is no relay yet, poll for one until the direct dial fails, which may take seconds.
    while (!hasRelays(peer)) {
      if (!(await Promise.race([hasFailed, this.#poll().then(() => true)]))) throw await failure
      if (signal.aborted) throw notNeeded
    }
    // If the host responds, the peer is only busy, so keep waiting: a relay would not be faster.
    if (!(await Promise.race([hasFailed, wasAnswered || isHostSilent(peer, signal, this.#deps)]))) {
      const error = await failure
      if (!hadRelays || !isRouteError(error) || isSuspected?.(peer) === true) throw error
    }
    return retryRelays(signal)
  }

  #poll(): Promise<void> {
    const { scheduler, options } = this.#deps
    this.#nextPoll ??= new Promise((resolve) => {
      scheduler.after(options.relayAfterMs / pollsPerRelayDelay, () => {
        this.#nextPoll = null
        resolve()
      })
    })
    return this.#nextPoll
  }

  async #dialRelayed(peer: NodeId, signal: AbortSignal): Promise<Connection> {
    this.#unreachable.setNewest(peer, true)
    try {
      return await this.#deps.relayed(peer, { signal })
    } catch (error) {
      this.#unreachable.delete(peer)
      throw error
    }
  }

  /** Retries relays for as long as the direct dial is pending, which can be seconds. */
  async #retryRelays(
    ask: Attempt,
    signal: AbortSignal,
    failure: Promise<unknown>,
  ): Promise<Connection> {
    const { scheduler, options } = this.#deps
    let hasFailed = false
    void failure.then(() => {
      hasFailed = true
    })
    for (;;) {
      try {
        return await ask(signal)
      } catch (error) {
        const pause = Promise.withResolvers<void>()
        const timer = scheduler.after(options.relayAfterMs, pause.resolve)
        if (!hasFailed) await Promise.race([failure, pause.promise])
        timer.cancel()
        if (hasFailed || signal.aborted) throw error
      }
    }
  }
}

function isRouteError(error: unknown): boolean {
  if (!isNodosumError(error)) return false
  // During backoff the pool fails with NOT_CONNECTED, with the last dial error as its cause.
  const isPause = error.code === 'ERR_NODOSUM_NOT_CONNECTED' && isNodosumError(error.cause)
  return routeErrorCodes.has(isPause ? (error.cause as NodosumError).code : error.code)
}

/** Returns the error of the direct dial, combined with the relay error if relays were tried. */
function combineErrors(direct: unknown, relayed: unknown): unknown {
  if (!isNodosumError(direct)) return direct ?? relayed
  if (!isNodosumError(relayed) || relayed === direct) return direct
  const message = `${direct.message}; and ${relayed.message}`
  const cause = direct.cause ?? new AggregateError([direct, relayed], message)
  return new NodosumError(direct.code, message, { cause, details: { ...direct.details } })
}
