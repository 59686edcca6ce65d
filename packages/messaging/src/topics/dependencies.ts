import type { ApplicationId } from '@nodosum/kernel'
import type { Application } from '../application/application.ts'
import type { Environment } from '../environment/environment.ts'
import type { PeerLinks } from '../links/peer-links.ts'
import type { Handlers } from '../receive/handlers.ts'

/** The parts of messaging on which topics are built. */
export interface TopicDependencies {
  readonly environment: Environment
  readonly links: PeerLinks
  /** Makes the node count as a publisher from its start, so that its first publish need not announce that. */
  readonly isAlwaysPublisher?: boolean | undefined
  /** The internal application that carries topics. */
  readonly channel: { readonly application: Application; readonly handlers: Handlers }
  /** @throws `LIMIT_PENDING` past `applicationsMax` */
  readonly handlersOf: (contract: ApplicationId) => Handlers
}
