import type { NodeId, Tracing } from '@nodosum/kernel'
import type { PayloadCodec } from '@nodosum/kernel/codec'
import { IdleWatch } from '@nodosum/kernel/internal'
import type { NodeContext } from '../base/node-context.ts'
import type { OutboxSlot } from '../base/outbox-port.ts'
import { Waits } from '../base/waits.ts'
import type { EnqueuePort } from '../contracts/enqueue-call.ts'
import { IdempotentCalls } from '../idempotency/idempotent-calls.ts'
import type { HandlerMiddleware } from '../middleware/handler-middleware.ts'
import type { OutgoingChain } from '../middleware/outgoing-middleware.ts'
import { BroadcastBudget } from '../overload/broadcast-budget.ts'
import { EventLoopMonitor } from '../overload/event-loop-monitor.ts'
import { HandlerTimeSlice } from '../overload/handler-time-slice.ts'
import { MemoryBudget } from '../overload/memory-budget.ts'
import type { AccessRules, Sessions } from '../ports.ts'
import type { KeyGate } from '../routing/state-port.ts'
import { CanaryCounters } from '../stats/canary-counters.ts'
import { DropLog } from '../stats/drop-log.ts'
import { MemberFeatures } from '../stats/member-features.ts'
import { MissingApplications } from '../stats/missing-applications.ts'
import type { PeerTraffic } from '../stats/peer-traffic.ts'
import { DrainState } from './drain-state.ts'
import { FreshView } from './fresh-view.ts'
import { GapListeners } from './gap-listeners.ts'

/** The state that the applications of one node share. */
export interface Environment extends NodeContext {
  /** The codec of internal applications, which are exempt from the limits on user payloads. */
  readonly controlCodec: PayloadCodec
  readonly memory: MemoryBudget
  readonly broadcasts: BroadcastBudget
  readonly gaps: GapListeners
  readonly turn: HandlerTimeSlice
  readonly loop: EventLoopMonitor
  readonly waits: Waits
  readonly drain: DrainState
  /** Notified when work ends for which a drain or a close may be waiting. */
  readonly idleWatch: IdleWatch
  readonly view: FreshView
  readonly drops: DropLog
  readonly missing: MissingApplications
  /** @internal */
  readonly memberFeatures: MemberFeatures
  readonly canary: CanaryCounters
  /** Returns the URI in a peer's certificate, or null without a session. */
  identityOf(peer: NodeId): string | null
  /** Deduplicates calls with idempotency keys. */
  readonly keyed: IdempotentCalls
  /** The applications that have state per key. */
  readonly keyGates: Map<string, KeyGate>
  /** Counts the messages that are looking for another node, or have had to wait for their key's owner. */
  readonly rerouting: { messages: number }
  /** Stores jobs. */
  readonly jobs: OutboxSlot & { readonly calls: EnqueuePort }
  /** Null without middleware and an error hook. */
  readonly middleware: HandlerMiddleware | null
  /** Null without outgoing middleware. */
  readonly outgoing: OutgoingChain | null
  /** Null unless traffic is counted by peer. */
  readonly peers: PeerTraffic | null
  /** Null if access control is off. */
  access: AccessRules | null
  /** Null if tracing is off. */
  tracing: Tracing | null
}

export function createEnvironment(
  given: NodeContext &
    Pick<Environment, 'controlCodec' | 'jobs' | 'middleware' | 'outgoing' | 'peers'>,
  sessions: Sessions,
  isControl: (application: string) => boolean,
): Environment {
  const { directory, scheduler, logger } = given
  const { memoryBytesMax, handlerTurnMs } = given.options
  const waits = new Waits(scheduler)
  return {
    ...given,
    memory: new MemoryBudget(memoryBytesMax),
    broadcasts: new BroadcastBudget(memoryBytesMax),
    gaps: new GapListeners(logger, scheduler),
    turn: new HandlerTimeSlice(scheduler, handlerTurnMs),
    loop: new EventLoopMonitor(scheduler, handlerTurnMs),
    canary: new CanaryCounters(directory, scheduler, isControl),
    waits,
    drain: new DrainState(directory),
    idleWatch: new IdleWatch(scheduler),
    view: new FreshView(given, waits),
    drops: new DropLog(logger, scheduler),
    missing: new MissingApplications(directory, scheduler),
    memberFeatures: new MemberFeatures(),
    identityOf: (peer) => sessions.get(peer)?.uri || null,
    keyed: new IdempotentCalls(given),
    keyGates: new Map(),
    rerouting: { messages: 0 },
    access: null,
    tracing: null,
  }
}
