import type { Outsiders } from '@nodosum/discovery/internal'
import type { ScheduleService } from '@nodosum/jobs/schedules'
import type { Logger } from '@nodosum/kernel'
import type { Quorum } from '@nodosum/quorum'
import type { PeerSecurity } from '@nodosum/security/internal'
import type { NodeConfig } from '../config/node-options.ts'
import { createBase } from './base.ts'
import { Cleanup } from './cleanup.ts'
import { connectClients } from './clients.ts'
import { connectEvents } from './connect-events.ts'
import type { Constructed } from './constructed.ts'
import { connectMembership } from './gossip-routes.ts'
import { createJobs } from './jobs.ts'
import { createMembership } from './membership.ts'
import { createMessaging } from './messaging.ts'
import { NetworkHooks, openNetwork } from './network.ts'
import type { NodePorts } from './node-ports.ts'
import { createOutsiders } from './outsiders.ts'
import { startQuorum } from './quorum.ts'
import { createSchedules } from './schedules.ts'
import { connectSecurity, openSecurity } from './security.ts'
import { openSessions } from './sessions.ts'
import {
  createForeignMembers,
  mayHaveMessages,
  openOutbox,
  openRegistry,
  storeWaitOf,
} from './store.ts'
import { startTracing } from './tracing.ts'

/** The layers of one node. */
export interface Layers extends Constructed {
  readonly peerSecurity: PeerSecurity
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
    const parts = { ...base, ...members, ...sessions, ...messaging }
    const constructed = { ...parts, security, network, jobs, foreignMembers }
    const outsiders = createOutsiders(constructed)

    // Connect. Nothing is awaited here, so no event arrives between two subscriptions.
    connectMembership(constructed, hooks)
    const peerSecurity = connectSecurity(constructed)
    connectEvents(constructed, peerSecurity)
    jobs.subscriberLists?.follow(membership)
    connectClients(base, network, membership, messaging, registry)
    hooks.accept = sessions.accept

    // Start. Quorum starts before the outbox, because jobs may await the voters' decision.
    const quorum = await startQuorum(constructed)
    if (mayHaveMessages(config)) await openOutbox(jobs, membership, whenAvailable)
    await foreignMembers?.watch()
    void outsiders?.watch()
    await startTracing(constructed)
    const schedules = quorum && createSchedules(constructed, quorum)
    return { ...constructed, outsiders, peerSecurity, quorum, schedules }
  } catch (error) {
    await cleanup.run()
    throw error
  }
}
