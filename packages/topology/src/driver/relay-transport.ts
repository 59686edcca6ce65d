import {
  type AbortSignal,
  type Connection,
  type ConnectOptions,
  type HostPort,
  isNodosumError,
  type Listener,
  type NodeId,
  NodosumError,
  type Scheduler,
  type Transport,
  type TransportCredentials,
  type TransportSnapshot,
} from '@nodosum/kernel'
import { BoundedMap, staggeredRace, type TableSizes } from '@nodosum/kernel/internal'
import type { ConnectLatency } from '../core/connect-latency.ts'
import type { RelayChoice } from '../core/relay-choice.ts'
import type { TopologyOptions } from '../options.ts'
import type { Link, OverStreams, Tunnel } from '../ports.ts'
import { encodeRoute } from '../wire/route.ts'
import type { LinkOpener } from './link-opener.ts'
import type { LinkReferences } from './link-references.ts'
import { discard } from './path-dialer.ts'

/** How long a relay is skipped after it reported overload. */
const overloadBackoffMs = 10_000

/** Maximum number of overloaded relays that are remembered. */
const overloadedMax = 1_024

/** What both the origin of a relayed connection and a relay need to open the next hop. */
export interface RoutingDependencies {
  readonly linkOpener: LinkOpener
  readonly choice: RelayChoice
  readonly references: LinkReferences
  /** Reports that the link to a member is unresponsive. */
  readonly reportUnresponsive: (member: NodeId) => void
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
}

export interface RelayTransportDependencies extends RoutingDependencies {
  /** Runs connections over forwarded byte streams. Closed together with this transport. */
  readonly over: OverStreams
  readonly latency: ConnectLatency
  /** Whether a member is deliberately dialed through relays first, and directly only if they fail. */
  readonly isFar: (peer: NodeId) => boolean
}

/**
 * Transport for relayed connections. They use end-to-end mutual TLS like any other connection.
 *
 * A relay that forwarded messages would save the second layer of encryption, but would have to be trusted with
 * their content, and acknowledgements would need a second protocol.
 */
export class RelayTransport implements Transport {
  readonly kind: Transport['kind']
  readonly #deps: RelayTransportDependencies
  /** The route of each connection, keyed by the identity of its `remote` object. */
  readonly #routes = new WeakMap<
    HostPort,
    { readonly link: Link; readonly via: readonly NodeId[] }
  >()

  /** Overloaded relays, with the time until which they are skipped. */
  readonly #overloaded = new BoundedMap<NodeId, number>(overloadedMax)

  constructor(deps: RelayTransportDependencies) {
    this.#deps = deps
    this.kind = deps.over.kind
  }

  /** Returns a connection's relays (those known to this node), or null for a direct connection. */
  routeOf({ remote }: { readonly remote: HostPort }): readonly NodeId[] | null {
    return this.#routes.get(remote)?.via ?? null
  }

  listen(onConnection: (connection: Connection) => void): Promise<Listener> {
    return this.#deps.over.listen((connection) => onConnection(this.#holdLink(connection)))
  }

  /**
   * Accepts a relayed connection addressed to this node. Returns false when a limit is reached.
   *
   * @param passed the origin, followed by all relays but the last
   */
  accept(tunnel: Tunnel, from: Link, passed: readonly NodeId[]): boolean {
    // Use the relay's address, so that per-source limits apply per relay.
    const remote = { ...from.connection.remote }
    this.#routes.set(remote, { link: from, via: [from.peer, ...passed.slice(1).reverse()] })
    return this.#deps.over.accept(tunnel, remote)
  }

  /** @throws ERR_NODOSUM_NO_ROUTE with the error from each relay, or any error of a transport */
  async connect(remote: HostPort, options: ConnectOptions = {}): Promise<Connection> {
    const { peer, signal } = options
    const { latency, scheduler, options: settings } = this.#deps
    if (peer === undefined) throw noRoute('an unnamed node', [])
    const relays = this.#eligible(peer)
    const staggerMs = latency.staggerMs(settings.nextRelayAfterMs, scheduler.nowMs())
    const attempts = relays.map(
      (relay) => (until: AbortSignal) =>
        this.#connectVia(relay, peer, remote, { ...options, signal: until }),
    )
    try {
      return await staggeredRace(attempts, { staggerMs, signal, scheduler, discard })
    } catch (error) {
      if (signal?.aborted === true) {
        throw new NodosumError('ERR_NODOSUM_CANCELLED', `dialing ${peer} was cancelled`)
      }
      throw noRoute(peer, (error as AggregateError).errors)
    }
  }

  snapshot(): TransportSnapshot {
    return this.#deps.over.snapshot()
  }

  countTables(tables: TableSizes): void {
    this.#deps.over.countTables?.(tables)
    tables.add('busy_relays', this.#overloaded)
  }

  prepareCredentials(credentials: TransportCredentials): () => void {
    return this.#deps.over.prepareCredentials?.(credentials) ?? (() => undefined)
  }

  close(): Promise<void> {
    return this.#deps.over.close()
  }

  /** Skips overloaded relays if the member can also be dialed directly. */
  #eligible(peer: NodeId): readonly NodeId[] {
    const { choice, isFar, options, scheduler } = this.#deps
    if (!isFar(peer)) return choice.aroundCut(peer, options.relaysTried)
    const relays = choice.towards(peer, options.relaysTried)
    const nowMs = scheduler.nowMs()
    return relays.filter((relay) => (this.#overloaded.get(relay) ?? nowMs) <= nowMs)
  }

  async #connectVia(
    relay: NodeId,
    peer: NodeId,
    address: HostPort,
    options: ConnectOptions & { readonly signal: AbortSignal },
  ): Promise<Connection> {
    const {
      linkOpener,
      reportUnresponsive,
      over,
      latency,
      scheduler,
      options: settings,
    } = this.#deps
    const link = await linkOpener.open(relay, options.signal)
    if (link === null) {
      throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', `${relay}: not directly reachable`)
    }
    const bytes = link.openTunnel(encodeRoute({ ahead: [peer], passed: [] }))
    const remote = { ...address }
    this.#routes.set(remote, { link, via: [relay] })
    const silence = scheduler.after(settings.relayAfterMs, () => reportUnresponsive(relay))
    const startMs = scheduler.nowMs()
    try {
      const connection = await over.connect(bytes, remote, options)
      // Record only this attempt's latency. Counting time spent on failed routes would delay later attempts.
      latency.record(scheduler.nowMs() - startMs, scheduler.nowMs())
      return this.#holdLink(connection)
    } catch (error) {
      const answer = relayErrorOf(relay, error)
      if (isNodosumError(answer) && answer.code === 'ERR_NODOSUM_OVERLOAD') {
        this.#overloaded.setNewest(relay, scheduler.nowMs() + overloadBackoffMs)
      }
      throw answer
    } finally {
      silence.cancel()
    }
  }

  /** Keeps the link from closing as idle while it carries the connection. */
  #holdLink(connection: Connection): Connection {
    const link = this.#routes.get(connection.remote)?.link
    if (link !== undefined)
      void connection.closed.then(this.#deps.references.acquire(link.connection))
    return connection
  }
}

/** Extracts the relay's rejection, which is the `cause` of the connection error. */
function relayErrorOf(relay: NodeId, error: unknown): unknown {
  if (!isNodosumError(error)) return error
  const answer = isNodosumError(error.cause) ? error.cause : error
  return new NodosumError(answer.code, `${relay}: ${answer.message}`, {
    cause: error,
    details: { ...answer.details, relay },
  })
}

function noRoute(peer: string, errors: readonly Error[]): NodosumError {
  // Report a certificate error first, because it would occur on every route.
  const refused = errors.find((error) => isNodosumError(error) && error.class === 'security')
  if (isNodosumError(refused)) return refused
  const why = errors.length === 0 ? 'no relay is available' : errors.map(({ message }) => message)
  const message = `no route to ${peer}: ${[why].flat().join('; ')}`
  return new NodosumError('ERR_NODOSUM_NO_ROUTE', message, {
    cause: new AggregateError(errors, message),
    details: {
      peer,
      codes: errors.map((error) => (isNodosumError(error) ? error.code : error.name)),
    },
  })
}
