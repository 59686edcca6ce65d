/** The library's internal applications. They share sessions with user applications, and appear only in `node.streams()`. */
import { reservedPrefix } from '@nodosum/kernel/internal'

/** Exchanges gossip keys. */
export const keysApplication = 'nodosum.keys'

/** Carries gossip where UDP is blocked. */
export const gossipApplication = 'nodosum.gossip'

/** Carries gossip between cohorts, through their gateways. */
export const forwardingApplication = 'nodosum.forwarding'

/** Receives jobs from draining nodes. It is announced to members but hidden from users. */
export const storeApplication = 'nodosum.store'

/** Like `storeApplication`, for nodes with `payloadKeys`, so that their messages stay encrypted. */
export const encryptedStoreApplication = 'nodosum.store.encrypted'

/** Like `storeApplication`, for development nodes that hold the jobs of their schedules in memory. */
export const memoryStoreApplication = 'nodosum.store.memory'

/** Serves the member list to clients. */
export const membersApplication = 'nodosum.members'

/** Carries ban reports. */
export const bansApplication = 'nodosum.bans'

/** Asks a running member to leave. */
export const removalApplication = 'nodosum.removal'

/** Votes on locks and registers. */
export const quorumApplication = 'nodosum.quorum'

/** Carries lock hints between nodes without voters. Announcing it tells members that the node has none. */
export const lockStoreApplication = 'nodosum.store.locks'

/** Carries admin requests between nodes. */
export const adminApplication = 'nodosum.admin'

/** Starts a member's admin service, and carries the CLI's requests. It follows the rules of `adminApplication`. */
export const tunnelApplication = 'nodosum.tunnel'

/** Rules may close only the admin channel. On the others, layers authorize each operation themselves. */
export function mayHaveRules(application: string): boolean {
  return application === adminApplication
}

export function isInternal(application: string): boolean {
  return application.startsWith(reservedPrefix)
}

/** Whether announcing the application means that a node uses the PostgreSQL store with this id. */
export function isSharedStore(application: string): boolean {
  return /^nodosum\.store\.[0-9a-f]{8}$/.test(application)
}
