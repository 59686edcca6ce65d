import type { ForeignMembers, Outsiders } from '@nodosum/discovery/internal'
import type { JobService } from '@nodosum/jobs'
import type { ScheduleService } from '@nodosum/jobs/schedules'
import type { Logger } from '@nodosum/kernel'
import type { Quorum } from '@nodosum/quorum'
import type { NodeSecurity } from '@nodosum/security'
import type { PeerSecurity } from '@nodosum/security/internal'
import type { NodeConfig } from '../config/node-options.ts'
import { type Base, createBase } from './base.ts'
import { Cleanup } from './cleanup.ts'
import { connectClients } from './clients.ts'
import { connectEvents } from './connect-events.ts'
import { connectMembership } from './gossip-routes.ts'
import { createJobs } from './jobs.ts'
import { createMembership, type Membership } from './membership.ts'
import { createMessaging, type Messaging } from './messaging.ts'
import { NetworkHooks, openNetwork } from './network.ts'
import type { NodePorts } from './node-ports.ts'
import { createOutsiders } from './outsiders.ts'
import { startQuorum } from './quorum.ts'
import { createSchedules } from './schedules.ts'
import { connectSecurity, openSecurity } from './security.ts'
import { openSessions, type Sessions } from './sessions.ts'
import {
  createForeignMembers,
  mayHaveMessages,
  openOutbox,
  openRegistry,
  storeWaitOf,
} from './store.ts'
import type { Network } from './system-network.ts'
import { startTracing } from './tracing.ts'

/** The layers of one node. Only the facade's own API and lifecycle code sees all of them. */
export interface Layers extends Base, Membership, Sessions, Messaging {
  readonly security: NodeSecurity
  readonly peerSecurity: PeerSecurity
  readonly network: Network
  readonly jobs: JobService
  /** Null if the store has no table of nodes, or this node has to join through it anyway. */
  readonly foreignMembers: ForeignMembers | null
  /** Null unless the node has `join.alone` and a table of nodes. */
  readonly outsiders: Outsiders | null
  /** Null if the node has neither voters nor a store for locks. */
  readonly quorum: Quorum | null
  /** Null without `quorum`. */
  readonly schedules: ScheduleService | null
}

/** Constructs, connects and starts the layers of a node. On failure it closes what it has opened. */
export async function wireLayers(
  config: NodeConfig,
  logger: Logger,
  ports: NodePorts,
): Promise<Layers> {
  const cleanup = new Cleanup()
  try {
    // Construct.
    const credentials = await ports.findCredentials(config, ports.random)
    const base = createBase(config, credentials.nodeId, logger, ports, cleanup)
    const security = await openSecurity(base, credentials)
    const registry = openRegistry(config)
    cleanup.add(() => registry?.close())
    const whenAvailable = storeWaitOf(base)
    if (registry !== undefined) await whenAvailable(() => registry.prepare())
    const hooks = new NetworkHooks()
    const network = await openNetwork(base, security, hooks)
    const members = createMembership(base, security, network, registry)
    const { membership } = members
    const sessions = await openSessions(base, security, network, hooks, members)
    const foreignMembers = createForeignMembers(base, security, membership)
    const messaging = createMessaging(base, security, membership, sessions)
    const jobs = createJobs(base, security, sessions, messaging, foreignMembers)
    // Handlers are registered before other members can see this node.
    for (const implementation of config.applications) messaging.messaging.implement(implementation)
    const outsiders = createOutsiders(base, membership, messaging)

    // Connect. Nothing is awaited here, so no event arrives between two subscriptions.
    connectMembership(base, network, hooks, membership, sessions, messaging)
    const peerSecurity = connectSecurity(
      base,
      security,
      network.pool,
      membership,
      sessions,
      messaging,
    )
    connectEvents(base, security, network.pool, membership, sessions, messaging, peerSecurity)
    jobs.subscriberLists?.follow(membership)
    connectClients(base, network, membership, messaging, registry)
    hooks.accept = sessions.accept

    // Start. Quorum starts before the outbox, because jobs may await the voters' decision.
    const quorum = await startQuorum(
      base,
      security,
      members,
      messaging,
      jobs,
      sessions,
      foreignMembers,
    )
    if (mayHaveMessages(config)) await openOutbox(jobs, membership, whenAvailable)
    await foreignMembers?.watch()
    void outsiders?.watch()
    await startTracing(base, membership, messaging.messaging)
    const schedules =
      quorum && createSchedules(base, security, members, messaging, jobs, sessions, quorum)
    const layers = { ...base, ...members, ...sessions, ...messaging, jobs, outsiders }
    return { ...layers, security, peerSecurity, network, quorum, schedules, foreignMembers }
  } catch (error) {
    await cleanup.run()
    throw error
  }
}
