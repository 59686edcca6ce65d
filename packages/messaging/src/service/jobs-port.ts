/** Messaging's one port for messages with a `guarantee`. `@nodosum/jobs` implements it. */

import type { ApplicationId } from '@nodosum/kernel'
import type { Guest, TableSizes } from '@nodosum/kernel/internal'
import { invalid, refusal } from '../base/failure.ts'
import type { ClusterLimits } from '../base/job-options.ts'
import type { OutboxPort } from '../base/outbox-port.ts'
import type { EnqueuePort } from '../contracts/enqueue-call.ts'
import type { Implementation } from '../contracts/implement.ts'
import type { JobBridge, JobReceiver } from '../receive/job-bridge.ts'
import { messageFrame } from '../wire/message-frames.ts'

/** The internal application that carries the control messages of jobs. */
export const jobsApplication = 'nodosum.jobs'

export interface JobsPort {
  readonly outbox: OutboxPort
  readonly calls: EnqueuePort
  readonly receiver: JobBridge
  /** The part of jobs in a drain and a close. */
  readonly guest: Guest
  /** Returns the applications that this node announces for its store. */
  announced(): readonly ApplicationId[]
  /** Called when an application's handlers are registered, before it is announced. */
  limit(application: ApplicationId, limits: ClusterLimits): void
  /** Looks for stored jobs now, rather than at the next poll. */
  wake(): void
  countTables(tables: TableSizes): void
}

const remedy = 'call openJobs() of @nodosum/jobs right after opening messaging'

function rejectCall(): Promise<never> {
  return Promise.reject(invalid(`jobs and guarantee: 'at-least-once' require a store: ${remedy}`))
}

function ignore(): void {}

const noJobs: Omit<JobsPort, 'guest'> = {
  outbox: {
    hasStore: false,
    binder: null,
    open: rejectCall,
    firstTime: rejectCall,
    firstTimeOfKey: rejectCall,
    onceForKey: async (_key, work) => void (await work.run()),
  },
  calls: {
    enqueue: rejectCall,
    enqueueMany: rejectCall,
    emit: rejectCall,
    storeMessage: rejectCall,
  },
  receiver: (_runner, outcomes) => ({
    take: ({ sequence, envelope }) => {
      if (envelope.storedId === null) return false
      const failure = refusal('ERR_NODOSUM_NO_HANDLER', `this node runs no jobs: ${remedy}`)
      outcomes.failed(messageFrame.refused, sequence, failure)
      return true
    },
    timeLeftMs: () => null,
    contextOfPlain: () => null,
  }),
  announced: () => [],
  limit: ignore,
  wake: ignore,
  countTables: ignore,
}

/** Holds the port for the parts of messaging, which are built before jobs attach, if they ever do. */
export class JobsSlot {
  port: typeof noJobs = noJobs

  get isAttached(): boolean {
    return this.port !== noJobs
  }

  get outbox(): OutboxPort {
    return this.port.outbox
  }

  get calls(): EnqueuePort {
    return this.port.calls
  }

  readonly receiver: JobBridge = (runner, outcomes) => {
    if (this.isAttached) return this.port.receiver(runner, outcomes)
    // A peer may open its lane before jobs attach.
    const refusing = noJobs.receiver(runner, outcomes)
    let attached: JobReceiver | undefined
    const current = (): JobReceiver => {
      if (!this.isAttached) return refusing
      attached ??= this.port.receiver(runner, outcomes)
      return attached
    }
    return {
      take: (arrival) => current().take(arrival),
      timeLeftMs: (envelope) => current().timeLeftMs(envelope),
      contextOfPlain: (sequence, envelope) => current().contextOfPlain(sequence, envelope),
    }
  }

  /** @throws `CONFIG_INVALID` if the implementation needs jobs, and none are attached */
  check({ application, methods, limits }: Implementation): void {
    if (this.isAttached) return
    const hasJobs = [...methods.values()].some(
      (one) => one.kind === 'message' && (one.isJob || one.hasGuarantee),
    )
    if (hasJobs || (limits?.clusterConcurrencyMax ?? limits?.clusterRate) !== undefined)
      throw invalid(`${application} has jobs, or limits for them: ${remedy}`)
  }
}
