/** What the jobs of a node get from messaging, which carries them between nodes and runs their handlers. */
import type { Audit, MessageStore, NodeId } from '@nodosum/kernel'
import type { ControlAccess } from '@nodosum/kernel/internal'
import type { Application, Session } from '@nodosum/messaging'
import type {
  Environment,
  Handlers,
  NodeContext,
  PeerLinks,
  Subscribers,
} from '@nodosum/messaging/internal'
import type { AccessRules } from '../queries/ports.ts'
import type { SubscriberLists } from '../stats/subscriber-lists.ts'
import type { JobChannel } from '../workers/job-channel.ts'
import type { RateRegisters } from '../workers/stored-rate.ts'

export interface JobHost extends NodeContext {
  readonly environment: Environment
  readonly links: PeerLinks
  readonly subscribers: Subscribers
  /** Null without the option `subscribers`. */
  readonly subscriberLists: SubscriberLists | null
  readonly audit: Audit
  readonly control: ControlAccess | undefined
  /** Null on a node without a store. */
  readonly openStore: (() => Promise<MessageStore>) | null
  /** Returns the registers of a shared store. */
  readonly openRegisters: (() => RateRegisters | undefined) | undefined
  /** Whether other processes may work on this node's shared store without joining its cluster. */
  readonly isAlone: boolean
  /** Whether this node is no member, so that nobody sees its tags. */
  readonly isClient: boolean
  readonly onlyEnqueues: (() => boolean) | undefined
  storeOpened(): void
  application(id: string): Application
  /** Returns the internal application for control messages. */
  channel(): JobChannel
  /** Returns null while access control is off. */
  access(): AccessRules | null
  /** Returns the URI in this node's certificate. */
  identity(): string | null
  sessionOf(peer: NodeId): Session | null
  handlersOf(application: string): Handlers | undefined
  hasRunningHandlers(): boolean
  isControl(application: string): boolean
}
