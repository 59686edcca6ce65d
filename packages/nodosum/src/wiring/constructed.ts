import type { ForeignMembers } from '@nodosum/discovery/internal'
import type { JobService } from '@nodosum/jobs'
import type { NodeSecurity } from '@nodosum/security'
import type { Base } from './base.ts'
import type { Membership } from './membership.ts'
import type { Messaging } from './messaging.ts'
import type { Sessions } from './sessions.ts'
import type { Network } from './system-network.ts'

/** The layers that exist before they are connected and started. */
export interface Constructed extends Base, Membership, Sessions, Messaging {
  readonly security: NodeSecurity
  readonly network: Network
  readonly jobs: JobService
  /** Null if the store has no table of nodes, or this node has to join through it anyway. */
  readonly foreignMembers: ForeignMembers | null
}
