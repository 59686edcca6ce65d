import type { AbortSignal, ControlCaller, Tracing } from '@nodosum/kernel'
import type { CanaryCounts, CanaryWatch, HistogramSnapshot } from '@nodosum/kernel/internal'
import type { DeadLetter } from './core/dead-letter.ts'
import type { MethodHistory } from './core/method-report.ts'
import type { SlowRequest } from './core/node-report.ts'
import type { ClusterJobs, DeadLetterBox, JobInspector, PendingRequests } from './ports.ts'

/** The fields of one application in `messaging.snapshot()` that the admin API reports. */
export interface ApplicationSnapshot
  extends Counts<'inFlight' | 'received' | 'retries' | 'handlerErrors'>,
    Counts<'messagesRunning' | 'requestsRunning' | 'streamsRunning' | 'requestsWaiting'> {
  readonly messages: Counts<'sent' | 'delivered' | 'rejected' | 'expired' | 'unknown' | 'notStored'>
  readonly requests: Counts<'pending' | 'answered'> & {
    readonly failed: Counts<string>
    readonly durationMs: HistogramSnapshot
  }
  readonly errorBudget: Counts<'burn' | 'requests' | 'failures'>
  readonly slowest: readonly (Pick<SlowRequest, 'to' | 'tookMs' | 'attempts' | 'error'> & {
    readonly method: string | null
    readonly endedMs: number
  })[]
}

type Counts<Name extends string> = Readonly<Record<Name, number>>
type Target = string | { readonly kind: 'any'; readonly key: null }
type CallOptions = { readonly timeoutMs: number; readonly signal: AbortSignal }

/** The part of `MessagingService` that the admin API uses. */
export interface Messaging {
  tap: Tracing | null
  readonly memory: Counts<'heldBytes' | 'maxBytes'>
  snapshot(): Readonly<Record<string, ApplicationSnapshot>>
  methodHistories(): readonly MethodHistory[]
  canaryCounts(watch: CanaryWatch): CanaryCounts
  oldestRequests(application: string): PendingRequests[string]['oldest']
  application(name: string): {
    send(
      to: Target,
      payload: unknown,
      options: CallOptions & { readonly confirm: 'handled' },
      method: string | null,
    ): Promise<unknown>
  }
  requestByName(
    application: string,
    method: string | null,
    call: { readonly to: Target; readonly payload: unknown; readonly options: CallOptions },
  ): Promise<unknown>
}

/** The part of `JobService` that the admin API uses. */
export interface NodeJobs {
  readonly stored: {
    readonly pending: number
    readonly jobs?: readonly (Counts<'waiting' | 'running' | 'retrying'> & {
      readonly application: string
    })[]
  } | null
  readonly isStoreShared: boolean
  /** The dead letters that the access rules let the caller read. */
  deadLettersFor(caller: ControlCaller): Omit<DeadLetterBox, 'isShared'> & {
    matching(matches: (letter: DeadLetter) => boolean): Omit<DeadLetterBox, 'isShared'>
  }
  readonly jobs: ClusterJobs
  readonly jobInspector: JobInspector
  openOutbox(): Promise<unknown>
  backUpStore(path: string): Promise<void>
}

/** The part of a session table that the admin API uses. */
export interface Sessions {
  readonly budgets: { readonly buffered: Counts<'bytes' | 'bytesMax'> }
  readonly reaped: unknown
  snapshots(
    lanesMax?: number,
  ): readonly { readonly peer: string; readonly traffic: Counts<'sentMessages'> }[]
}

/** A node's connections and dial circuit breakers, as a connection pool reports them. */
export interface Links {
  readonly connections: readonly {
    readonly peer: string | null
    readonly kind: string
    readonly pings: { readonly smoothedRttMs: number | null; readonly answered: number }
    readonly rttAgeMs: number | null
    readonly stats: Counts<'sentPackets' | 'lostPackets'>
  }[]
  readonly breakers: readonly {
    readonly peer: string
    readonly state: string
    readonly lastError: string | null
  }[]
  /** The peers that are reached through relays. */
  readonly relayed: readonly { readonly peer: string; readonly via: readonly string[] }[]
}
