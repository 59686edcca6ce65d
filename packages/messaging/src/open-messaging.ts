import { type BootId, type NodeId, silentLogger } from '@nodosum/kernel'
import { systemRandom, systemScheduler } from '@nodosum/kernel/node'
import { withGivenLimits } from './given-limits.ts'
import { type MessagingOptions, messagingOptions } from './options.ts'
import type { Directory, Session, Sessions } from './ports.ts'
import { MessagingService } from './service/messaging-service.ts'

type Dependencies = ConstructorParameters<typeof MessagingService>[0]

/** Options of {@link openMessaging}. Other dependencies of `MessagingService` are passed through. */
export interface OpenMessagingOptions
  extends Partial<Omit<Dependencies, 'self' | 'sessions' | 'options' | 'messageBytesMax'>> {
  /** The result of `openSessions` in `@nodosum/streams`. Messaging sets its `onSession`. */
  readonly sessions: Sessions & {
    readonly self: { readonly nodeId: NodeId; readonly bootId: BootId }
    readonly nodes: readonly NodeId[]
    readonly options: { readonly messageBytesMax: number }
    onSession: ((session: never) => void) | null
    close(): Promise<void>
  }
  readonly options?: Partial<MessagingOptions>
}

/**
 * Starts messaging among a fixed set of nodes. There is no failure detection: by default, every node
 * counts as alive and as running every application. `close` also closes the sessions and the store.
 *
 * @throws `CONFIG_INVALID` for an invalid option
 */
export function openMessaging(given: OpenMessagingOptions): MessagingService {
  const { sessions } = given
  const messaging = new MessagingService({
    ...given,
    self: sessions.self,
    isControl: given.isControl ?? ((id) => id.startsWith('nodosum.')),
    directory: given.directory ?? staticDirectory(sessions.self.nodeId, sessions.nodes),
    scheduler: given.scheduler ?? systemScheduler(),
    random: given.random ?? systemRandom(),
    logger: given.logger ?? silentLogger,
    options: withGivenLimits(messagingOptions.parse(given.options ?? {}), given.options),
    messageBytesMax: sessions.options.messageBytesMax,
  })
  sessions.onSession = (session: Session) => messaging.attach(session)
  const flush = messaging.close.bind(messaging)
  messaging.close = async () => {
    await flush()
    await sessions.close()
    // Close the store last, because closing the sessions settles the messages in flight.
    await messaging.closeStore()
  }
  return messaging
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
