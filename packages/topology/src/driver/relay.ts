import type { AbortSignal, Logger, NodeId } from '@nodosum/kernel'
import { errorFields, newAbortController } from '@nodosum/kernel/internal'
import type { Link, Links, Tunnel } from '../ports.ts'
import { isDeadEnd, type Refusal, resetCodes } from '../wire/reset-codes.ts'
import { decodeRoute, encodeRoute, type Route, relaysMax } from '../wire/route.ts'
import { Forwarder } from './forwarder.ts'
import type { RoutingDependencies } from './relay-transport.ts'

export interface RelayDependencies extends RoutingDependencies {
  readonly self: NodeId
  /** Whether this node forwards connections for other members. */
  readonly isRelay: boolean
  readonly links: Links
  /** Whether this node itself needs a relay to reach a member. */
  readonly needsRelayTo: (peer: NodeId) => boolean
  /** Accepts a connection addressed to this node. Returns false when a limit is reached. */
  readonly accept: (tunnel: Tunnel, from: Link, passed: readonly NodeId[]) => boolean
  readonly busyMs: () => number
  readonly logger: Logger
}

/** Counters of the traffic that a node has relayed for other members. */
export interface RelayCounters {
  /** Total number of forwarded connections. `bytes` counts both directions. */
  readonly forwarded: number
  readonly bytes: number
  readonly refused: Readonly<Record<Refusal, number>>
}

/** Handles incoming tunnels: forwards them, or accepts those addressed to this node. */
export class Relay {
  /** While set, new connections are rejected. Existing ones continue. */
  isDraining = false
  readonly forwarder: Forwarder
  readonly #deps: RelayDependencies
  readonly #refused: Record<Refusal, number> = {
    noRoute: 0,
    off: 0,
    draining: 0,
    connections: 0,
    bytes: 0,
    load: 0,
  }
  /** The number of connections whose next hop is being dialed. */
  #opening = 0
  #isClosed = false

  constructor(deps: RelayDependencies) {
    this.#deps = deps
    const { options: limits, scheduler, busyMs } = deps
    this.forwarder = new Forwarder({ limits, scheduler, busyMs })
  }

  get counters(): RelayCounters {
    return { ...this.forwarder.counters, refused: { ...this.#refused } }
  }

  close(): void {
    this.#isClosed = true
    this.forwarder.close()
  }

  /** Handles a tunnel that a member has opened over its link to this node. */
  arrived(tunnel: Tunnel, from: Link): void {
    const route = decodeRoute(tunnel.head)
    const next = route?.ahead[0]
    if (route === null) this.#refuse(tunnel, 'noRoute')
    else if (next !== undefined) {
      void this.#forward(tunnel, from, next, route, route.passed.length + 1 >= relaysMax)
    } else if (!this.#deps.accept(tunnel, from, route.passed)) this.#refuse(tunnel, 'connections')
  }

  /** @param isLast whether the hop limit forbids another relay */
  async #forward(
    tunnel: Tunnel,
    from: Link,
    next: NodeId,
    route: Route,
    isLast: boolean,
  ): Promise<void> {
    const { references, reportUnresponsive, options, scheduler, logger } = this.#deps
    const refusal = this.#refusal(from, next, route)
    if (refusal !== null) return this.#refuse(tunnel, refusal)
    const gone = newAbortController()
    // Bytes that arrive while the next hop is being dialed are held back by flow control.
    tunnel.bytes.onReset = () => gone.abort()
    this.#opening += 1
    try {
      const passed = [...route.passed, from.peer]
      const link = await this.#linkTowards(next, passed, isLast, gone.signal)
      if (gone.signal.aborted) return
      if (link === null) return this.#refuse(tunnel, 'noRoute')
      const ahead = link.peer === next ? route.ahead.slice(1) : route.ahead
      const onward = link.openTunnel(encodeRoute({ ahead, passed }))
      for (const chunk of tunnel.early) onward.write(chunk)
      const ends = [from, link].map(({ connection }) => references.acquire(connection))
      const silence = scheduler.after(options.relayAfterMs, () => reportUnresponsive(link.peer))
      this.forwarder.join(tunnel.bytes, onward, {
        answered: () => silence.cancel(),
        over: () => {
          silence.cancel()
          for (const end of ends) end()
        },
        // If the next relay found no route, retry by dialing the target directly. Other relays would not
        // help, because all routes lead through the same few neighbours of the target.
        unanswered: (code, opening) => {
          if (link.peer === next || !isDeadEnd(code)) return false
          const again = { ...tunnel, early: [...tunnel.early, ...opening] }
          void this.#forward(again, from, next, route, true)
          return true
        },
      })
      const fields = { event: 'relay.forwarding', peer_id: from.peer, next_id: link.peer }
      logger.debug(fields, `forwarding a connection from ${from.peer} to ${link.peer}`)
    } catch (error) {
      const fields = { event: 'relay.refused', peer_id: from.peer, ...errorFields(error) }
      logger.debug(fields, `cannot forward a connection from ${from.peer} to ${next}`)
      this.#refuse(tunnel, 'noRoute')
    } finally {
      this.#opening -= 1
    }
  }

  /** Returns a link to the member if possible, otherwise a link to another relay that may have a route. */
  async #linkTowards(
    next: NodeId,
    passed: readonly NodeId[],
    isLast: boolean,
    signal: AbortSignal,
  ): Promise<Link | null> {
    const { links, linkOpener, choice, needsRelayTo } = this.#deps
    const linked = links.get(next)
    if (linked !== null) return linked
    for (const member of choice.onward(next, passed, isLast)) {
      if (signal.aborted) return null
      // Skip the direct dial if this node already needs a relay to that member.
      if (member === next && needsRelayTo(next)) continue
      const link = await linkOpener.open(member, signal)
      if (link !== null) return link
    }
    return null
  }

  #refusal(from: Link, next: NodeId, { passed }: Route): Refusal | null {
    const { self, isRelay, choice, options } = this.#deps
    if (!isRelay) return 'off'
    if (this.isDraining || this.#isClosed) return 'draining'
    if (next === self || next === from.peer) return 'noRoute'
    if (this.#opening + this.forwarder.active >= options.relayedMax) return 'connections'
    const refusal = this.forwarder.refusal()
    const isOnlyRoute = choice.needsGateways(passed[0] ?? from.peer, next)
    return refusal === 'load' && isOnlyRoute ? null : refusal
  }

  #refuse({ bytes }: Tunnel, refusal: Refusal): void {
    this.#refused[refusal] += 1
    bytes.reset(resetCodes[refusal].code)
  }
}
