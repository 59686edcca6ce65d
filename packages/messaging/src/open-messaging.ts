import { type BootId, type NodeId, type NodosumError, silentLogger } from '@nodosum/kernel'
import { errorFields } from '@nodosum/kernel/internal'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { type MessagingOptions, messagingOptions } from './options.ts'
import type { Directory, Membership, Session, Sessions } from './ports.ts'
import { ClusterDirectory } from './routing/cluster-directory.ts'
import { MessagingService } from './service/messaging-service.ts'

type Dependencies = ConstructorParameters<typeof MessagingService>[0]

/** Options of {@link openMessaging}. Other dependencies of `MessagingService` are passed through. */
export interface OpenMessagingOptions
  extends Partial<
    Omit<Dependencies, 'self' | 'sessions' | 'options' | 'messageBytesMax' | 'membership'>
  > {
  /** The result of `openSessions` in `@nodosum/streams`. Messaging sets its `onSession`. */
  readonly sessions: Sessions & {
    readonly self: { readonly nodeId: NodeId; readonly bootId: BootId }
    readonly nodes: readonly NodeId[]
    readonly options: { readonly messageBytesMax: number }
    onSession: ((session: never) => void) | null
    close(): Promise<void>
  }
  /** The result of `openMembership` in `@nodosum/membership`. Pass the same one to `openSessions`. */
  readonly membership?: Membership & {
    /** Null once this node has joined. */
    readonly waitsFor?: string | null
    onConflict?: ((error: NodosumError) => void) | null
    leave(): void
    close(): Promise<void>
  }
  readonly options?: Partial<MessagingOptions>
}

/**
 * Starts messaging among the members of a cluster, or without `membership` among a fixed set of nodes, which all count
 * as alive and as running every application. `close` also leaves the cluster, and closes the sessions and any jobs.
 * It is called if this node is removed or loses its id, unless `membership.onConflict` is set.
 *
 * @throws `CONFIG_INVALID` for an invalid option
 */
export function openMessaging(given: OpenMessagingOptions): MessagingService {
  const { sessions, membership, logger = silentLogger } = given
  const self = sessions.self.nodeId
  const messaging = new MessagingService({
    ...given,
    self: sessions.self,
    isControl: given.isControl ?? ((id) => id.startsWith('nodosum.')),
    directory:
      given.directory ??
      (membership
        ? new ClusterDirectory({ self, membership })
        : staticDirectory(self, sessions.nodes)),
    scheduler: given.scheduler ?? systemScheduler(),
    random: given.random ?? systemRandom(),
    logger,
    options: messagingOptions.parse(given.options ?? {}),
    messageBytesMax: sessions.options.messageBytesMax,
  })
  sessions.onSession = (session: Session) => messaging.attach(session)
  if (membership !== undefined) {
    messaging.follow(membership)
    if (membership.waitsFor === null) messaging.joined()
    else membership.watch({ joined: () => messaging.joined() })
    membership.onConflict ??= (error) => {
      logger.error({ event: 'node.failed', ...errorFields(error) }, error.message)
      messaging.close().catch((cause: unknown) => {
        logger.error({ event: 'node.failed', ...errorFields(cause) }, 'messaging failed to close')
      })
    }
  }
  const flush = messaging.close.bind(messaging)
  let leaving: Promise<void> | undefined
  messaging.close = async () => {
    if (membership !== undefined) {
      leaving ??= leaveCluster(messaging, membership)
      await leaving
    }
    await flush()
    await sessions.close()
    // Close the store last, because closing the sessions settles the messages in flight.
    await messaging.finishClose()
  }
  return messaging
}

async function leaveCluster(
  messaging: MessagingService,
  membership: NonNullable<OpenMessagingOptions['membership']>,
): Promise<void> {
  messaging.shutdown.requested()
  try {
    await messaging.shutdown.release(false)
    await messaging.leave()
  } finally {
    membership.leave()
    await membership.close()
  }
}

function staticDirectory(self: NodeId, nodes: readonly NodeId[]): Directory {
  return {
    self,
    candidates: () => nodes,
    isPresent: (node) => nodes.includes(node),
    tags: (node) => (nodes.includes(node) ? {} : undefined),
    rttMs: (node) => (node === self ? 0 : undefined),
    announce: () => {},
  }
}
