import {
  type AbortSignal,
  BoundedMap,
  type Connection,
  type ConnectOptions,
  type HostPort,
  isNodosumError,
  type Listener,
  type NodeId,
  NodosumError,
  type Scheduler,
  type TableSizes,
  type Transport,
  type TransportCredentials,
  type TransportSnapshot,
} from '@nodosum/kernel'
import type { DialTimes } from '../core/dial-times.ts'
import type { RelayChoice } from '../core/relay-choice.ts'
import type { TopologyOptions } from '../options.ts'
import type { Link, OverStreams, Tunnel } from '../ports.ts'
import { encodeRoute } from '../wire/route.ts'
import { inTurn } from './in-turn.ts'
import type { LinkUses } from './link-uses.ts'
import type { NewLinks } from './new-links.ts'

/** A relay that was too busy is so for a while. */
const busyForMs = 10_000

/** Busy relays that are remembered. */
const busyMax = 1_024

export interface RelayTransportParts {
  /** Connections over the byte streams that relays forward. Closed with this transport. */
  readonly over: OverStreams
  readonly newLinks: NewLinks
  readonly choice: RelayChoice
  readonly uses: LinkUses
  readonly times: DialTimes
  /** Whether a member is reached through others by choice, and directly only if that fails. */
  readonly isFar: (peer: NodeId) => boolean
  /** Nothing comes back over the link with a member. */
  readonly doubt: (member: NodeId) => void
  readonly options: TopologyOptions
  readonly scheduler: Scheduler
}

/**
 * Connections that other members forward. Inside they are ordinary ones, with mutual TLS of the two
 * ends.
 */
export class RelayTransport implements Transport {
  readonly kind: Transport['kind']
  readonly #parts: RelayTransportParts
  /** Which way a connection takes, by the address object that it shows as its remote end. */
  readonly #ways = new WeakMap<HostPort, { readonly link: Link; readonly via: readonly NodeId[] }>()

  /** Relays that refused because of their load, and until when they are spared. */
  readonly #busy = new BoundedMap<NodeId, number>(busyMax)

  constructor(parts: RelayTransportParts) {
    this.#parts = parts
    this.kind = parts.over.kind
  }

  /** The members that forward a connection, as far as this end knows; null for a direct one. */
  routeOf({ remote }: { readonly remote: HostPort }): readonly NodeId[] | null {
    return this.#ways.get(remote)?.via ?? null
  }

  listen(onConnection: (connection: Connection) => void): Promise<Listener> {
    return this.#parts.over.listen((connection) => onConnection(this.#up(connection)))
  }

  /**
   * A connection for this node has arrived over a link. False when a limit is reached.
   *
   * @param passed the origin, and the relays before the last one
   */
  accept(tunnel: Tunnel, from: Link, passed: readonly NodeId[]): boolean {
    // The address of the relay: what limits a source then limits what one relay brings.
    const remote = { ...from.connection.remote }
    this.#ways.set(remote, { link: from, via: [from.peer, ...passed.slice(1).reverse()] })
    return this.#parts.over.accept(tunnel, remote)
  }

  /** @throws ERR_NODOSUM_NO_ROUTE with what each relay has answered; else as every transport */
  async connect(remote: HostPort, options: ConnectOptions = {}): Promise<Connection> {
    const { peer, signal } = options
    const { times, scheduler, options: settings } = this.#parts
    if (peer === undefined) throw noRoute('a node without a name', [])
    const relays = this.#willing(peer)
    const nextAfterMs = times.patience(settings.nextRelayAfterMs, scheduler.nowMs())
    const ways = relays.map(
      (relay) => (until: AbortSignal) =>
        this.#over(relay, peer, remote, { ...options, signal: until }),
    )
    try {
      const never = new AbortController().signal
      return await inTurn(ways, { nextAfterMs, signal: signal ?? never, scheduler })
    } catch (error) {
      if (signal?.aborted === true) {
        throw new NodosumError('ERR_NODOSUM_CANCELLED', `dialing ${peer} was cancelled`)
      }
      throw noRoute(peer, (error as AggregateError).errors)
    }
  }

  snapshot(): TransportSnapshot {
    return this.#parts.over.snapshot()
  }

  countTables(tables: TableSizes): void {
    this.#parts.over.countTables?.(tables)
    tables.add('busy_relays', this.#busy)
  }

  prepareCredentials(credentials: TransportCredentials): () => void {
    return this.#parts.over.prepareCredentials?.(credentials) ?? (() => undefined)
  }

  close(): Promise<void> {
    return this.#parts.over.close()
  }

  /** Where there is a direct way as well, nobody is asked that has just refused because of its load. */
  #willing(peer: NodeId): readonly NodeId[] {
    const { choice, isFar, options, scheduler } = this.#parts
    if (!isFar(peer)) return choice.aroundCut(peer, options.relaysTried)
    const relays = choice.towards(peer, options.relaysTried)
    const nowMs = scheduler.nowMs()
    return relays.filter((relay) => (this.#busy.get(relay) ?? nowMs) <= nowMs)
  }

  async #over(
    relay: NodeId,
    peer: NodeId,
    place: HostPort,
    options: ConnectOptions & { readonly signal: AbortSignal },
  ): Promise<Connection> {
    const { newLinks, doubt, over, times, scheduler, options: settings } = this.#parts
    const link = await newLinks.open(relay, options.signal)
    if (link === null) {
      throw new NodosumError('ERR_NODOSUM_NOT_CONNECTED', `${relay}: it cannot be reached directly`)
    }
    const bytes = link.openTunnel(encodeRoute({ ahead: [peer], passed: [] }))
    const remote = { ...place }
    this.#ways.set(remote, { link, via: [relay] })
    const silence = scheduler.after(settings.relayAfterMs, () => doubt(relay))
    const startMs = scheduler.nowMs()
    try {
      const connection = await over.connect(bytes, remote, options)
      // Not the time of the whole search: ways that led nowhere would make the next search slower.
      times.took(scheduler.nowMs() - startMs, scheduler.nowMs())
      return this.#up(connection)
    } catch (error) {
      const answer = answerOf(relay, error)
      if (isNodosumError(answer) && answer.code === 'ERR_NODOSUM_OVERLOAD') {
        this.#busy.setNewest(relay, scheduler.nowMs() + busyForMs)
      }
      throw answer
    } finally {
      silence.cancel()
    }
  }

  /** The link must not close as idle while it carries the connection. */
  #up(connection: Connection): Connection {
    const link = this.#ways.get(connection.remote)?.link
    if (link !== undefined) void connection.closed.then(this.#parts.uses.begin(link.connection))
    return connection
  }
}

/** What a relay has answered is the cause of a connection that was lost. */
function answerOf(relay: NodeId, error: unknown): unknown {
  if (!isNodosumError(error)) return error
  const answer = isNodosumError(error.cause) ? error.cause : error
  return new NodosumError(answer.code, `${relay}: ${answer.message}`, {
    cause: error,
    details: { ...answer.details, relay },
  })
}

function noRoute(peer: string, errors: readonly Error[]): NodosumError {
  // A certificate that is refused stays refused, whoever forwards it.
  const refused = errors.find((error) => isNodosumError(error) && error.class === 'security')
  if (isNodosumError(refused)) return refused
  const why = errors.length === 0 ? 'no other member can' : errors.map(({ message }) => message)
  const message = `nobody relays to ${peer}: ${[why].flat().join('; ')}`
  return new NodosumError('ERR_NODOSUM_NO_ROUTE', message, {
    cause: new AggregateError(errors, message),
    details: {
      peer,
      codes: errors.map((error) => (isNodosumError(error) ? error.code : error.name)),
    },
  })
}
