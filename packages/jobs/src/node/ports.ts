import type { Audit, LockStore, MessageStore } from '@nodosum/kernel'
import type { ControlAccess } from '@nodosum/kernel/internal'
import type { Application, MessagingService } from '@nodosum/messaging'
import type { Handlers, JobsHost, Subscribers } from '@nodosum/messaging/internal'
import type { AccessRules } from '../queries/ports.ts'
import type { SubscriberLists } from '../stats/subscriber-lists.ts'
import type { Host } from '../workers/job-channel.ts'

/** Options of {@link openJobs}. */
export interface OpenJobsOptions {
  /** The result of `openMessaging` in `@nodosum/messaging`. */
  messaging: MessagingService
  /** Records replays and purges of dead letters. Default: no audit log. */
  audit?: Audit
  /** Authorizes changes to jobs and dead letters. Default: all are allowed. */
  control?: ControlAccess
  /** Opens the store for jobs on first use. If omitted, this node runs jobs but cannot enqueue them. */
  openStore?: (() => Promise<MessageStore>) | undefined
  /** Returns the registers of a shared store, in which `clusterRate` outlives the workers. */
  storeRegisters?: (() => Pick<LockStore, 'read' | 'write'> | undefined) | undefined
  /** Set if other processes may work on the shared store without joining this node's cluster. @internal */
  isAlone?: boolean
  /** Set if this node is no member, so that nobody sees its tags. @internal */
  isClient?: boolean
  /** While it returns true, this node leaves the jobs in its shared store to other nodes. */
  onlyEnqueues?: () => boolean
  /** Returns the URI in this node's certificate, by which access rules judge its jobs in a shared store. */
  identity?: () => string
}

/** What the jobs of a node get from its options, and from messaging, which carries them and runs their handlers. */
export interface JobHost extends Host, JobsHost, OpenJobsOptions {
  readonly audit: Audit
  readonly subscribers: Subscribers
  /** Null without the option `subscribers`. */
  readonly subscriberLists: SubscriberLists | null
  application(id: string): Application
  /** Returns null while access control is off. */
  access(): AccessRules | null
  handlersOf(application: string): Handlers | undefined
}
