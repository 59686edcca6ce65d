/** Trace attributes of a call, at both ends. */
export interface TracedCall {
  readonly kind: 'request' | 'message' | 'stream'
  readonly application: string
  /** The contract method; null for untyped calls. */
  readonly method: string | null
  /** For the job of an event: its name. */
  readonly event?: string | undefined
}

/** An outgoing call. */
export interface TracedSending extends TracedCall {
  readonly correlationId: string | undefined
  /** Whether the call may go to several nodes. */
  readonly hasCopies: boolean
  /** The target node id; null if the call targets a rule, such as `anyNode()`, or a list of nodes. */
  readonly to?: string | null
}

/** An incoming call. */
export interface TracedArrival extends TracedCall {
  readonly lane: string
  readonly from: string
  readonly messageId: string
  readonly correlationId: string
  readonly attempt: number
  readonly payloadBytes: number
  /** Time spent queued before the handler started. */
  readonly waitedMs: number
  readonly headers: Readonly<Record<string, string>>
  /** The call's payload. Valid only during the tracing hook. */
  readonly payload?: unknown
}

/** An incoming call that was rejected before reaching a handler. */
export interface TracedRefusal extends TracedCall {
  readonly from: string
  readonly payloadBytes: number
  readonly code: string
}

/** An error without payload data: its code or class name, and its message. */
export interface TracedFailure {
  readonly type: string
  readonly message: string
  /** A redacted copy of what was thrown, with its stack and causes. It is not enumerable. */
  readonly error?: Error
}

/** The outcome of a call. A field is omitted if it is unknown or has no single value. */
export interface TracedOutcome {
  readonly node?: string | null
  readonly attempts?: number
  readonly messageId?: string
  readonly payloadBytes?: number
  readonly copies?: number
  /** The reply to a request. Valid only during the call. */
  readonly reply?: unknown
}

/** The trace of an outgoing call. */
export interface SendingTrace {
  /** Trace context headers, sent alongside the application's headers. At most 1,024 bytes per value. */
  readonly headers: Readonly<Record<string, string>>
  /** Records a failed attempt that will be retried. */
  retried(attempt: number, node: string | null, failure: TracedFailure): void
  ended(outcome: TracedOutcome, failure: TracedFailure | null): void
}

/** The trace of a handler. */
export interface HandlerTrace {
  /** `trace_id`, `span_id` and `trace_flags`, for log lines. */
  readonly logFields: Readonly<Record<string, string>>
  /** Runs a function with this trace as the active context, including its async work. */
  run<Result>(call: () => Result): Result
  failed(failure: TracedFailure): void
  /** The job has ended this attempt without failing, and runs again after the delay. */
  postponed?(delayMs: number): void
  ended(): void
}

/** Distributed tracing hooks, as implemented for OpenTelemetry. */
export interface Tracing {
  sending(call: TracedSending): SendingTrace
  handling(arrival: TracedArrival): HandlerTrace
  refused?(refusal: TracedRefusal): void
}
