import { isError, type Logger, type NodeId, type Scheduler } from '@nodosum/kernel'
import {
  BoundedMap,
  formatHostPort,
  type Supervisor,
  type TableSizes,
} from '@nodosum/kernel/internal'
import type { PacketAddress } from '../core/effects.ts'
import { addressOf, isDown, type Member } from '../core/member.ts'
import type { Forwarding, PacketPort, Seal, TcpFallback } from '../ports.ts'
import { PathEvidence } from './path-evidence.ts'
import { RefusedPackets } from './refused-packets.ts'

export interface PacketPathsDependencies {
  readonly cluster: string
  readonly packets: PacketPort
  readonly seal: Seal
  readonly options: { readonly tcpFallbackAfterMs: number }
  /** Null if there is no TCP fallback. */
  detour: TcpFallback | null
  /** Null if this node may contact all members directly. */
  forwarding: Forwarding | null
  readonly members: () => readonly Member[]
  readonly member: (nodeId: NodeId) => Member | undefined
  readonly scheduler: Scheduler
  readonly supervisor: Supervisor
  readonly logger: Logger
  readonly received: (from: PacketAddress, content: Uint8Array) => void
  /** Called when this node receives its own packet from an address. */
  readonly cameBack: (from: PacketAddress) => void
  /** Called when a packet is sealed with a key that this node lacks. */
  readonly unknownKey: (from: PacketAddress) => void
}

/** Packet counters of the TCP fallback. */
export interface TcpFallbackCounters {
  readonly sent: number
  readonly received: number
  /** The number of unknown nodes identified over TCP. */
  readonly introductions: number
}

/** Minimum interval between TCP attempts to an unknown address. */
const introducePeriodMs = 5_000

/** Size limit of two tables: unknown addresses, and nodes known only through a connection. */
const strangersMax = 64

/** Further UDP copies of a leave for a member to which there is no connection. */
const leaveCopies = 2

/** Flag in the first byte of a fallback packet: the sender receives no UDP from the recipient. */
const unheardFlag = 1

/** If several members share an address, the one whose state ranks highest is assumed to own it. */
const rank = { left: 0, failed: 1, suspect: 2, draining: 3, alive: 4 } as const

interface Stranger {
  readonly sinceMs: number
  introducedMs: number
}

/** Sends packets over UDP, and over connections where UDP is blocked. Each send is encrypted separately. */
export class PacketPaths {
  readonly counters: { -readonly [Name in keyof TcpFallbackCounters]: number } = {
    sent: 0,
    received: 0,
    introductions: 0,
  }
  /** The last error of the TCP fallback, or null. */
  lastProblem: string | null = null
  /** A leave is never repeated later, so it takes every path. */
  isLeaving = false
  /** Tracks the packets that could not be decrypted. */
  readonly refusals: RefusedPackets
  readonly #deps: PacketPathsDependencies
  readonly #evidence = new PathEvidence()
  readonly #abort = new AbortController()
  readonly #strangers = new BoundedMap<string, Stranger>(strangersMax)
  /** Maps an address that no member advertises to the id of the node that responded at that address. */
  readonly #aliases = new BoundedMap<string, NodeId>(strangersMax)
  #byAddress: ReadonlyMap<string, Member> | null = null

  constructor(deps: PacketPathsDependencies) {
    this.#deps = deps
    const { cluster, scheduler } = deps
    this.refusals = new RefusedPackets({ cluster, nowMs: scheduler.nowMs() })
  }

  useRoutes(detour: TcpFallback | null, forwarding: Forwarding | null): void {
    this.#deps.detour = detour
    this.#deps.forwarding = forwarding
  }

  start(): void {
    const { packets, detour, forwarding, supervisor } = this.#deps
    packets.onPacket = supervisor.guard('packet', (bytes, from) => this.#receiveUdp(bytes, from))
    if (forwarding !== null) {
      forwarding.onPacket = supervisor.guard('packet', (bytes, from) =>
        this.#receiveForwarded(bytes, from),
      )
    }
    if (detour === null) return
    detour.onPacket = supervisor.guard('packet', (bytes, from) =>
      this.#receiveFallback(bytes, from),
    )
  }

  close(): void {
    this.#abort.abort()
    this.#deps.packets.onPacket = null
    if (this.#deps.forwarding !== null) this.#deps.forwarding.onPacket = null
    if (this.#deps.detour !== null) this.#deps.detour.onPacket = null
  }

  countTables(tables: TableSizes): void {
    tables.add('unknown_addresses', this.#strangers)
    tables.add('unadvertised_addresses', this.#aliases)
    this.#evidence.countTables(tables)
    this.refusals.countTables(tables)
  }

  send(content: Uint8Array, to: PacketAddress): void {
    const { packets, seal, detour, forwarding, scheduler } = this.#deps
    const alias = this.#aliases.get(formatHostPort(to))
    const member = alias === undefined ? this.memberAt(to) : undefined
    if (member !== undefined && forwarding?.isFar(member.nodeId) === true) {
      return forwarding.send(seal.seal(content), member.nodeId)
    }
    packets.send(seal.seal(content), to)
    if (this.isLeaving && member !== undefined) return this.#repeatLeave(content, member, to)
    if (detour === null) return
    const nowMs = scheduler.nowMs()
    if (alias !== undefined) this.#sendByConnection(content, alias, 0)
    else if (member === undefined) this.#sendToUnknown(to, nowMs)
    else if (member.isGone) this.#sendToGone(content, member)
    else this.#sendToMember(content, member, nowMs)
  }

  memberChanged(member: Member): void {
    this.#byAddress = null
    if (member.state === 'suspect' || member.state === 'failed')
      this.#evidence.suspected(member.bootId)
  }

  forget({ bootId }: Member): void {
    this.#evidence.forget(bootId)
  }

  ackedIndirectly(bootId: string): void {
    this.#evidence.ackedIndirectly(bootId)
  }

  /** The members that get gossip over a connection because UDP is blocked. */
  get blocked(): readonly NodeId[] {
    const nowMs = this.#deps.scheduler.nowMs()
    return this.#deps
      .members()
      .filter(({ state }) => !isDown(state))
      .filter(({ bootId }) => this.#evidence.staysBlocked(bootId, nowMs))
      .map(({ nodeId }) => nodeId)
  }

  /** Whether gossip reaches this process only over a connection. */
  isBlocked(bootId: string): boolean {
    return this.#evidence.isBlocked(bootId, this.#deps.scheduler.nowMs())
  }

  #receiveUdp(bytes: Uint8Array, from: PacketAddress): void {
    const { seal, scheduler } = this.#deps
    const content = seal.open(bytes)
    if (content === undefined) return this.#refused(from)
    if (seal.lastSender !== null) this.#evidence.cameByUdp(seal.lastSender, scheduler.nowMs())
    const key = formatHostPort(from)
    this.#strangers.delete(key)
    // An address that responds over UDP needs no alias.
    this.#aliases.delete(key)
    this.#deps.received(from, content)
  }

  /** Handles a forwarded packet. A packet from an unknown sender is dropped; the sender will retry. */
  #receiveForwarded(bytes: Uint8Array, from: NodeId): void {
    const { seal, member } = this.#deps
    const source = addressOf(member(from))
    if (source === undefined) return
    const content = seal.open(bytes)
    if (content === undefined) this.#refused(source)
    else this.#deps.received(source, content)
  }

  #receiveFallback(bytes: Uint8Array, from: { nodeId: NodeId; address: PacketAddress }): void {
    const { seal, scheduler } = this.#deps
    const { nodeId } = from
    const announced = addressOf(this.#deps.member(nodeId))
    const address = announced ?? from.address
    const content = bytes.length === 0 ? undefined : seal.open(bytes.subarray(1))
    if (content === undefined) return this.#refused(address)
    this.counters.received += 1
    if (seal.lastSender !== null) {
      const isUnheard = ((bytes[0] as number) & unheardFlag) !== 0
      this.#evidence.cameByConnection(seal.lastSender, scheduler.nowMs(), isUnheard)
    }
    if (announced === undefined) this.#aliases.setNewest(formatHostPort(address), nodeId)
    this.#deps.received(address, content)
  }

  #refused(from: PacketAddress): void {
    const { seal, scheduler, logger } = this.#deps
    const reason = seal.lastRefusal
    if (reason === 'reflected') this.#deps.cameBack(from)
    if (reason === 'unknownKey') this.#deps.unknownKey(from)
    const warning = this.refusals.refused(scheduler.nowMs(), from, reason)
    if (warning === null) return
    const remote = `${from.host}:${from.port}`
    logger.warn({ event: 'packet.refused', remote, reason }, warning)
  }

  #repeatLeave(content: Uint8Array, { nodeId }: Member, to: PacketAddress): void {
    const { packets, seal } = this.#deps
    if (this.#sendByConnection(content, nodeId, 0)) return
    for (let copy = 0; copy < leaveCopies; copy += 1) packets.send(seal.seal(content), to)
  }

  /** Also sends a packet over a connection, unless UDP is known to work. */
  #sendToMember(content: Uint8Array, { nodeId, bootId }: Member, nowMs: number): void {
    const evidence = this.#evidence
    evidence.sentByUdp(bootId)
    if (!evidence.needsConnection(bootId, nowMs)) return
    // After a restart, the connection may already lead to the new process, whose UDP packets do arrive.
    const isSameProcess = (this.#deps.detour?.bootIdOf(nodeId) ?? bootId) === bootId
    const isUnheard = isSameProcess && evidence.isUnheard(bootId)
    const isSent = this.#sendByConnection(content, nodeId, isUnheard ? unheardFlag : 0)
    if (isSent) evidence.told(bootId, isUnheard)
    if (evidence.isWorthDialing(bootId, nowMs)) this.#deps.detour?.open(nodeId)
  }

  /** Looks for a gone member over TCP, in case it is behind a partition and UDP is blocked. */
  #sendToGone(content: Uint8Array, { nodeId, addresses: [address] }: Member): void {
    const { detour, supervisor } = this.#deps
    if (this.#sendByConnection(content, nodeId, 0) || address === undefined) return
    if (detour !== null)
      supervisor.run('search', () => detour.search(nodeId, address, this.#abort.signal))
  }

  #sendByConnection(content: Uint8Array, to: NodeId, flags: number): boolean {
    const { seal, detour } = this.#deps
    const packet = seal.seal(content)
    const framed = new Uint8Array(packet.length + 1)
    framed[0] = flags
    framed.set(packet, 1)
    const isSent = detour?.send(framed, to) === true
    if (isSent) this.counters.sent += 1
    return isSent
  }

  #sendToUnknown(to: PacketAddress, nowMs: number): void {
    const key = formatHostPort(to)
    const stranger = this.#strangers.get(key)
    if (stranger === undefined) {
      this.#strangers.setNewest(key, { sinceMs: nowMs, introducedMs: Number.NEGATIVE_INFINITY })
      return
    }
    const isDue =
      nowMs - stranger.sinceMs >= this.#deps.options.tcpFallbackAfterMs &&
      nowMs - stranger.introducedMs >= introducePeriodMs
    if (!isDue) return
    stranger.introducedMs = nowMs
    this.#introduce(to, key)
  }

  #introduce(to: PacketAddress, key: string): void {
    const { detour, supervisor } = this.#deps
    supervisor.run('introduction', async () => {
      try {
        const nodeId = await detour?.introduce(to, this.#abort.signal)
        if (nodeId === undefined || this.#abort.signal.aborted) return
        this.counters.introductions += 1
        this.#strangers.delete(key)
        this.#aliases.setNewest(key, nodeId)
      } catch (error) {
        const why = isError(error) ? error.message : String(error)
        this.lastProblem = `${key} is not reachable over TCP either: ${why}`
      }
    })
  }

  memberAt(address: PacketAddress): Member | undefined {
    if (this.#byAddress === null) {
      const byAddress = new Map<string, Member>()
      const members = this.#deps.members().toSorted((a, b) => rank[a.state] - rank[b.state])
      for (const member of members) {
        for (const { host, udpPort } of member.addresses) {
          byAddress.set(formatHostPort({ host, port: udpPort }), member)
        }
      }
      this.#byAddress = byAddress
    }
    return this.#byAddress.get(formatHostPort(address))
  }
}
