import {
  type AbortSignal,
  errorFields,
  type Logger,
  type NodeId,
  newAbortController,
  type Scheduler,
} from '@nodosum/kernel'
import type { RelayChoice } from '../core/relay-choice.ts'
import type { TopologyOptions } from '../options.ts'
import type { Link, Links, Tunnel } from '../ports.ts'
import { answers, isDeadEnd, type Refusal } from '../wire/answers.ts'
import { decodeRoute, encodeRoute, type Route, relaysMax } from '../wire/route.ts'
import { Forwarder } from './forwarder.ts'
import type { LinkUses } from './link-uses.ts'
import type { NewLinks } from './new-links.ts'

export interface RelayParts {
  readonly self: NodeId
  /** Whether this node forwards for others. */
  readonly isRelay: boolean
  readonly links: Links
  readonly newLinks: NewLinks
  readonly choice: RelayChoice
  readonly uses: LinkUses
  /** Nothing comes back over the link with a member. */
  readonly doubt: (member: NodeId) => void
  /** Whether this node needs a relay to this member itself. */
  readonly isCutFrom: (peer: NodeId) => boolean
  /** A connection for this node, and what it has passed. False when a limit is reached. */
  readonly accept: (tunnel: Tunnel, from: Link, passed: readonly NodeId[]) => boolean
  readonly options: TopologyOptions
  readonly busyMs: () => number
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** What a node does for others. */
export interface RelayCounters {
  /** Connections that were forwarded, and their bytes in both directions. */
  readonly forwarded: number
  readonly bytes: number
  readonly refused: Readonly<Record<Refusal, number>>
}

/** Takes relayed connections of other members: forwards them, or accepts those for this node. */
export class Relay {
  readonly #parts: RelayParts
  readonly #forwarder: Forwarder
  readonly #refused: Record<Refusal, number> = {
    noRoute: 0,
    off: 0,
    draining: 0,
    connections: 0,
    bytes: 0,
    load: 0,
  }
  /** Connections whose next member is being dialed. */
  #opening = 0
  #isDraining = false

  constructor(parts: RelayParts) {
    this.#parts = parts
    const { options: limits, scheduler, busyMs } = parts
    this.#forwarder = new Forwarder({ limits, scheduler, busyMs })
  }

  /** Connections that are forwarded now. */
  get active(): number {
    return this.#forwarder.active
  }

  /** Forwarded bytes that wait for slower receivers. */
  get waitingBytes(): number {
    return this.#forwarder.waitingBytes
  }

  get counters(): RelayCounters {
    return { ...this.#forwarder.counters, refused: { ...this.#refused } }
  }

  /** Takes no further connections; those that there are go on. */
  drain(): void {
    this.#isDraining = true
  }

  close(): void {
    this.#isDraining = true
    this.#forwarder.close()
  }

  /** A member has opened a relayed connection over its link with this node. */
  arrived(tunnel: Tunnel, from: Link): void {
    const route = decodeRoute(tunnel.head)
    const next = route?.ahead[0]
    if (route === null) this.#refuse(tunnel, 'noRoute')
    else if (next !== undefined) {
      void this.#forward(tunnel, from, next, route, route.passed.length + 1 >= relaysMax)
    } else if (!this.#parts.accept(tunnel, from, route.passed)) this.#refuse(tunnel, 'connections')
  }

  /** @param isLast whether only the next member itself is left to try */
  async #forward(
    tunnel: Tunnel,
    from: Link,
    next: NodeId,
    route: Route,
    isLast: boolean,
  ): Promise<void> {
    const { uses, doubt, options, scheduler, logger } = this.#parts
    const refusal = this.#refusal(from, next, route)
    if (refusal !== null) return this.#refuse(tunnel, refusal)
    const gone = newAbortController()
    // Bytes that arrive meanwhile wait in the window of the stream.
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
      const ends = [from, link].map(({ connection }) => uses.begin(connection))
      const silence = scheduler.after(options.relayAfterMs, () => doubt(link.peer))
      this.#forwarder.join(tunnel.bytes, onward, {
        answered: () => silence.cancel(),
        over: () => {
          silence.cancel()
          for (const end of ends) end()
        },
        // All ways near the target lead to its few neighbours. If a cut hits those, this node may still reach it.
        unanswered: (code, opening) => {
          if (link.peer === next || !isDeadEnd(code)) return false
          const again = { ...tunnel, early: [...tunnel.early, ...opening] }
          void this.#forward(again, from, next, route, true)
          return true
        },
      })
      const fields = { event: 'relay.forwarding', peer_id: from.peer, next_id: link.peer }
      logger.debug(fields, `forwards a connection of ${from.peer} to ${link.peer}`)
    } catch (error) {
      const fields = { event: 'relay.refused', peer_id: from.peer, ...errorFields(error) }
      logger.debug(fields, `cannot forward a connection of ${from.peer} to ${next}`)
      this.#refuse(tunnel, 'noRoute')
    } finally {
      this.#opening -= 1
    }
  }

  /** The link with a member or, where there is none, with another relay that may know the way. */
  async #linkTowards(
    next: NodeId,
    passed: readonly NodeId[],
    isLast: boolean,
    signal: AbortSignal,
  ): Promise<Link | null> {
    const { links, newLinks, choice, isCutFrom } = this.#parts
    const linked = links.get(next)
    if (linked !== null) return linked
    for (const member of choice.onward(next, passed, isLast)) {
      if (signal.aborted) return null
      // A node that looks for a relay to a member itself need not try.
      if (member === next && isCutFrom(next)) continue
      const link = await newLinks.open(member, signal)
      if (link !== null) return link
    }
    return null
  }

  #refusal(from: Link, next: NodeId, { passed }: Route): Refusal | null {
    const { self, isRelay, choice, options } = this.#parts
    if (!isRelay) return 'off'
    if (this.#isDraining) return 'draining'
    if (next === self || next === from.peer) return 'noRoute'
    if (this.#opening + this.#forwarder.active >= options.relayedMax) return 'connections'
    const refusal = this.#forwarder.refusal()
    const isOnlyWay = choice.needsGateways(passed[0] ?? from.peer, next)
    return refusal === 'load' && isOnlyWay ? null : refusal
  }

  #refuse({ bytes }: Tunnel, refusal: Refusal): void {
    this.#refused[refusal] += 1
    bytes.reset(answers[refusal].code)
  }
}
