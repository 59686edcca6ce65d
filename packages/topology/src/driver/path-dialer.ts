import {
  type AbortSignal,
  BoundedMap,
  type Connection,
  isNodosumError,
  type NodeId,
  NodosumError,
  notNeeded,
  type TableSizes,
} from '@nodosum/kernel'
import type { DialTimes } from '../core/dial-times.ts'
import type { Dial } from '../ports.ts'
import { inTurn, type Way } from './in-turn.ts'
import { type IsSilentParts, isSilent } from './is-silent.ts'

/** Members without a direct way that are remembered. */
const detouredMax = 4_096

/**
 * The failures of a dial for which the way can be the reason, and not one of the two nodes. The way through
 * others needs no socket of its own.
 */
const lostOnTheWay: ReadonlySet<string> = new Set([
  'ERR_NODOSUM_CONNECT_TIMEOUT',
  'ERR_NODOSUM_CONNECTION_LOST',
  'ERR_NODOSUM_LIMIT_FILES',
])

export interface PathDialerParts extends IsSilentParts {
  readonly direct: Dial
  /** Whether the direct dial of a member still waits for its turn. */
  readonly isQueued?: (peer: NodeId) => boolean
  readonly relayed: Dial
  /** Whether this node may have a direct connection with a member at all. */
  readonly mayConnect: (peer: NodeId) => boolean
  /** Whether a member is reached through others by choice, and directly only if that fails. No detoured one is. */
  readonly isFar: (peer: NodeId) => boolean
  /** Whether anybody may relay to this member. */
  readonly hasRelays: (peer: NodeId) => boolean
  readonly times: DialTimes
}

/** Dials members directly, and through others where that does not work. */
export class PathDialer {
  readonly #parts: PathDialerParts
  /** Members without a direct way, or to which this node is looking for a relay. */
  readonly #detoured = new BoundedMap<NodeId, true>(detouredMax)
  /** All dials that wait for their turn, or for relays, share one timer. */
  #nextLook: Promise<void> | null = null

  constructor(parts: PathDialerParts) {
    this.#parts = parts
  }

  countTables(tables: TableSizes): void {
    tables.add('relayed_nodes', this.#detoured)
  }

  isDetoured(peer: NodeId): boolean {
    return this.#detoured.has(peer)
  }

  /** The member has a direct connection, or is another process now. */
  forget(peer: NodeId): void {
    this.#detoured.delete(peer)
  }

  /** @throws what the direct way failed with */
  async dial(peer: NodeId, { signal }: { readonly signal: AbortSignal }): Promise<Connection> {
    const { relayed, mayConnect, isFar, times, options, scheduler } = this.#parts
    if (!mayConnect(peer)) return relayed(peer, { signal })
    if (!isFar(peer)) return this.#dialNear(peer, signal)
    // Several relays come first. If they do not get through, the member is dialed like any other.
    const ways: Way[] = [
      (until) => relayed(peer, { signal: until }),
      (until) => this.#dialNear(peer, until),
    ]
    const nextAfterMs = times.patience(3 * options.relayAfterMs, scheduler.nowMs())
    try {
      return await inTurn(ways, { nextAfterMs, signal, scheduler })
    } catch (error) {
      throw (error as AggregateError).errors.at(-1)
    }
  }

  /** The direct way goes first. Others join when it failed or the member is silent, and go first the next time. */
  async #dialNear(peer: NodeId, signal: AbortSignal): Promise<Connection> {
    const { direct, hasRelays, times, scheduler } = this.#parts
    const { relayAfterMs } = this.#parts.options
    const failure = Promise.withResolvers<unknown>()
    const directly: Way = (until) => {
      const startMs = scheduler.nowMs()
      const dialed = direct(peer, { signal: until })
      dialed.then(() => times.took(scheduler.nowMs() - startMs, scheduler.nowMs()), failure.resolve)
      return dialed
    }
    const isDetoured = this.#detoured.has(peer) && hasRelays(peer)
    const ask: Way = (until) => this.#detour(peer, until)
    const askOn: Way = (until) => this.#askOn(ask, until, failure.promise)
    const ways: Way[] = isDetoured
      ? [ask, directly, askOn]
      : [directly, (until) => this.#whenSilent(peer, askOn, until, failure.promise)]
    const nextAfterMs = isDetoured ? relayAfterMs : relayAfterMs / 2
    try {
      return await inTurn(ways, { nextAfterMs, signal, scheduler })
    } catch (error) {
      const { errors } = error as AggregateError
      throw isDetoured ? failureOf(errors[1], errors[2]) : failureOf(errors[0], errors[1])
    }
  }

  /** @param failure resolves when the direct way has failed */
  async #whenSilent(
    peer: NodeId,
    askOn: Way,
    signal: AbortSignal,
    failure: Promise<unknown>,
  ): Promise<Connection> {
    // A member that was not dialed yet is not silent. But once one is, those behind it in the queue may be too.
    while (this.#detoured.size === 0 && this.#parts.isQueued?.(peer) === true && !signal.aborted) {
      await this.#look()
    }
    if (signal.aborted) throw notNeeded
    const { hasRelays } = this.#parts
    const hadRelays = hasRelays(peer)
    const hasFailed = failure.then(() => false)
    // The direct way may take seconds to fail. Meanwhile the view can change, and bring relays.
    while (!hasRelays(peer)) {
      if (!(await Promise.race([hasFailed, this.#look().then(() => true)]))) throw await failure
      if (signal.aborted) throw notNeeded
    }
    // Whoever answers has much to do, and another way would not make it faster.
    if (!(await Promise.race([hasFailed, isSilent(peer, signal, this.#parts)]))) {
      const error = await failure
      if (!hadRelays || !mayDetour(error)) throw error
    }
    return askOn(signal)
  }

  #look(): Promise<void> {
    const { scheduler, options } = this.#parts
    this.#nextLook ??= new Promise((resolve) => {
      scheduler.after(options.relayAfterMs / 4, () => {
        this.#nextLook = null
        resolve()
      })
    })
    return this.#nextLook
  }

  async #detour(peer: NodeId, signal: AbortSignal): Promise<Connection> {
    this.#detoured.setNewest(peer, true)
    try {
      return await this.#parts.relayed(peer, { signal })
    } catch (error) {
      this.#detoured.delete(peer)
      throw error
    }
  }

  /** Asks again, and others, for as long as the direct way gives no answer: that can take seconds. */
  async #askOn(ask: Way, signal: AbortSignal, failure: Promise<unknown>): Promise<Connection> {
    const { scheduler, options } = this.#parts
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

function mayDetour(error: unknown): boolean {
  if (!isNodosumError(error)) return false
  // After failures a pause follows, in which the last one is the cause.
  const isPause = error.code === 'ERR_NODOSUM_NOT_CONNECTED' && isNodosumError(error.cause)
  return lostOnTheWay.has(isPause ? (error.cause as NodosumError).code : error.code)
}

/** What the direct way failed with, and why nobody could help if somebody was asked. */
function failureOf(direct: unknown, relayed: unknown): unknown {
  if (!isNodosumError(direct)) return direct ?? relayed
  if (!isNodosumError(relayed) || relayed === direct) return direct
  const message = `${direct.message}; and ${relayed.message}`
  const cause = direct.cause ?? new AggregateError([direct, relayed], message)
  return new NodosumError(direct.code, message, { cause, details: { ...direct.details } })
}
