/** Test nodes with real relayed connections and simulated direct ones, so that hosts can be partitioned. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import {
  type NodeId,
  newBootId,
  parseClusterName,
  parseNodeId,
  seededRandom,
  silentLogger,
} from '@nodosum/kernel'
import { systemScheduler } from '@nodosum/kernel/node'
import { createPeerVerifier, developmentIdentity } from '@nodosum/security'
import { type Session, SessionTable, streamsOptions } from '@nodosum/streams'
import { simulatedMesh } from '@nodosum/testkit'
import { createH2OverStreams } from '@nodosum/transport-h2'
import { errorOfReset, type Link, type TopologyOptions, topologyOptions } from '../src/index.ts'
import type { RelayMember } from '../src/ports.ts'
import { Topology } from '../src/topology.ts'

export interface TestNode {
  readonly id: NodeId
  readonly sessions: SessionTable
  readonly topology: Topology
  /** Connections whose replacement was requested. */
  readonly replaced: object[]
  close(): Promise<void>
}

export interface TestNodeOptions {
  readonly isRelay?: boolean
  readonly options?: Partial<TopologyOptions>
  /** Event loop utilization, 0 to 1. */
  readonly load?: number
}

/** A network of test nodes. */
export class TestNetwork {
  /** The member list shared by all nodes. */
  readonly #members = new Map<NodeId, RelayMember>()
  readonly #directory = mkdtempSync(join(tmpdir(), 'nodosum-topology-'))
  readonly #scheduler = systemScheduler()
  readonly #random = seededRandom(7)
  readonly #mesh = simulatedMesh({ scheduler: this.#scheduler, random: this.#random })
  readonly #nodes: TestNode[] = []

  /** Announces a new or changed member to every node. */
  announce(
    nodeId: NodeId,
    ability: RelayMember['ability'],
    position: Pick<RelayMember, 'cohort' | 'isGateway'> = {},
  ): void {
    this.#members.set(nodeId, { nodeId, state: 'alive', ability, ...position })
    for (const { topology } of this.#nodes) topology.membersChanged()
  }

  /** Partitions two nodes in both directions. */
  cut(one: string, other: string): void {
    this.#mesh.cut(hostOf(one), hostOf(other))
    this.#mesh.cut(hostOf(other), hostOf(one))
  }

  heal(): void {
    this.#mesh.heal()
  }

  breakConnections(one: string, other: string): void {
    this.#mesh.breakConnections(hostOf(one), hostOf(other))
  }

  async start(name: string, given: TestNodeOptions = {}): Promise<TestNode> {
    const { isRelay = true, options = {}, load = 0 } = given
    const id = parseNodeId(name)
    const cluster = parseClusterName('shop')
    const [scheduler, random, logger] = [this.#scheduler, this.#random, silentLogger]
    const identity = await developmentIdentity({
      directory: this.#directory,
      cluster,
      nodeId: id,
      wallMs: Date.now(),
    })
    const { uri, caPem, notAfterMs } = identity
    const direct = this.#mesh.transport({
      address: { host: hostOf(name), port: 6_969 },
      authority: 'ca',
      certificate: { uri, authority: 'ca', notAfterMs },
      limits: { connectTimeoutMs: 1_000 },
    })
    const over = createH2OverStreams({
      credentials: identity,
      verifyPeer: createPeerVerifier({
        cluster,
        match: 'node',
        caPem,
        trustDomain: 'development',
        now: Date.now,
      }),
      scheduler,
      logger,
      resetError: errorOfReset,
    })
    const linkOf = (session: Session | null): Link | null => {
      const connection = session?.attached?.connection
      if (session === null || connection === undefined) return null
      if (topology.routeOf(connection) !== null) return null
      return { peer: session.peer, connection, openTunnel: (head) => session.openTunnel(head) }
    }
    const replaced: object[] = []
    const addressOf = (peer: NodeId) => ({ host: hostOf(peer), port: 6_969 })
    const topology: Topology = new Topology({
      self: id,
      isRelay,
      over,
      links: {
        get: (peer) => linkOf(sessions.get(peer)),
        open: async (peer) => linkOf(await sessions.ensure(peer)),
      },
      members: () => [...this.#members.values()],
      rttMs: () => undefined,
      direct: (peer, { signal }) => direct.connect(addressOf(peer), { signal }),
      relayed: (peer, { signal }) =>
        topology.transport.connect(addressOf(peer), { peer, expect: peer, signal }),
      knock: async (peer) => {
        const [from, to] = [addressOf(id), addressOf(peer)]
        const isHeard = this.#mesh.reaches(from, to) && this.#mesh.reaches(to, from)
        return isHeard ? 'open' : 'silent'
      },
      probe: () => undefined,
      carriers: function* () {
        for (const session of sessions.sessions()) {
          const connection = session.attached?.connection
          const activity = (): number => session.activity
          const { peer } = session
          if (connection !== undefined) yield { peer, connection, activity }
        }
      },
      move: async (peer, connection) => {
        const session = sessions.get(peer)
        return session !== null && sessions.moveTo(session, connection)
      },
      replace: (connection) => void replaced.push(connection),
      busyMs: () => scheduler.nowMs() * load,
      options: topologyOptions.parse({ relayAfterMs: 200, directRetryMs: 100, ...options }),
      scheduler,
      random,
      logger,
    })
    const sessions = new SessionTable({
      self: { cluster, nodeId: id, bootId: newBootId(random) },
      dial: (peer, dialed) => topology.dial(peer, dialed),
      scheduler,
      random,
      logger,
      options: streamsOptions.defaults(),
    })
    sessions.onSession = (session) => {
      session.handler = {
        control: () => undefined,
        lane: (lane) => {
          lane.receiver = { frame: () => undefined, closed: () => undefined }
        },
        idle: () => true,
        closed: () => undefined,
      }
    }
    sessions.onAttached = ({ peer }, { connection }) => topology.attached({ peer, connection })
    sessions.addRoute({
      takeTunnel: (session, tunnel) => {
        const link = linkOf(session)
        if (link !== null) topology.arrived(tunnel, link)
        return true
      },
    })
    for (const transport of [direct, topology.transport]) {
      await transport.listen((connection) => sessions.accept(connection))
    }
    const close = async (): Promise<void> => {
      topology.close()
      await sessions.close()
      await topology.transport.close()
      await direct.close()
    }
    const node: TestNode = { id, sessions, topology, replaced, close }
    this.#nodes.push(node)
    this.announce(id, isRelay ? 'relays' : 'reached')
    return node
  }

  async close(): Promise<void> {
    await Promise.all(this.#nodes.map((node) => node.close()))
    rmSync(this.#directory, { recursive: true, force: true })
  }
}

/** Maps a node name such as `a` to a host. */
function hostOf(name: string): string {
  return `10.0.0.${name.charCodeAt(0)}`
}
