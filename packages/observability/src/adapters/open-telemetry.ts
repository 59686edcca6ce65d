import type { Tracing } from '@nodosum/kernel'
import type {
  HandlerTrace,
  SendingTrace,
  TracedArrival,
  TracedFailure,
  TracedOutcome,
  TracedSending,
} from '@nodosum/kernel/internal'
import {
  type Attributes,
  type Context,
  context as contexts,
  createTraceState,
  propagation,
  ROOT_CONTEXT,
  type Span,
  SpanKind,
  type SpanOptions,
  SpanStatusCode,
  type Tracer,
  trace,
} from '@opentelemetry/api'
import { attemptFailed, attributes, methodName, system } from '../core/trace-names.ts'
import type { TracingDependencies } from '../ports.ts'

/** Nodosum's key in `tracestate`. Its value marks a message that is sent to several nodes. */
const stateKey = 'nodosum'
const stateOfCopy = 'copy'

const causesMax = 4

/**
 * Creates spans for calls and handlers with the globally registered tracer.
 *
 * A request has one client span for all attempts, plus a server span for each handler run. A message has a
 * producer span and a consumer span. Handler spans are children of the caller's span. For broadcasts and
 * multi-node sends, each handler instead starts a new trace that links to the caller's span.
 */
export function openTelemetryTracing(dependencies: TracingDependencies): Tracing {
  const tracer = trace.getTracer('nodosum')
  return {
    sending: (call) => new SendingSpan(tracer, call, dependencies),
    handling: (arrival) => new HandlerSpan(tracer, arrival, dependencies),
  }
}

class SendingSpan implements SendingTrace {
  readonly headers: Readonly<Record<string, string>>
  readonly #span: Span
  readonly #isMessage: boolean
  readonly #dependencies: TracingDependencies

  constructor(tracer: Tracer, call: TracedSending, dependencies: TracingDependencies) {
    const { kind, application, method, correlationId, hasCopies } = call
    const name = methodName(application, method)
    const caller = contexts.active()
    this.#dependencies = dependencies
    this.#isMessage = kind === 'message'
    const common = {
      [attributes.nodeId]: dependencies.nodeId,
      [attributes.applicationId]: application,
    }
    const options: SpanOptions = this.#isMessage
      ? {
          kind: SpanKind.PRODUCER,
          attributes: {
            ...common,
            ...messageAttributes('send', name, dependencies.nodeId),
            ...(call.event && { [attributes.eventName]: call.event }),
            ...defined({ [attributes.conversationId]: correlationId }),
          },
        }
      : {
          kind: SpanKind.CLIENT,
          attributes: { ...common, [attributes.rpcSystem]: system, [attributes.rpcMethod]: name },
        }
    this.#span = tracer.startSpan(this.#isMessage ? `send ${name}` : name, options, caller)
    this.headers = headersOf(trace.setSpan(caller, this.#span), hasCopies)
  }

  retried(attempt: number, node: string | null, { type }: TracedFailure): void {
    const facts = { [attributes.attempt]: attempt, [attributes.errorType]: type }
    this.#span.addEvent(attemptFailed, { ...facts, ...defined({ [attributes.peerId]: node }) })
  }

  ended(outcome: TracedOutcome, failure: TracedFailure | null): void {
    const { node, attempts, messageId, payloadBytes, copies } = outcome
    const address = node ? this.#dependencies.addressOf(node) : undefined
    const size = this.#isMessage ? attributes.bodyBytes : attributes.payloadBytes
    this.#span.setAttributes(
      defined({
        [attributes.peerId]: node,
        [attributes.serverAddress]: address?.host,
        [attributes.serverPort]: address?.port,
        [attributes.attempt]: attempts,
        [attributes.messageId]: messageId,
        [attributes.messageCount]: copies,
        [size]: payloadBytes,
        [attributes.rpcStatus]: this.#isMessage ? undefined : (failure?.type ?? 'OK'),
      }),
    )
    if (failure !== null) setFailure(this.#span, failure)
    this.#span.end()
  }
}

class HandlerSpan implements HandlerTrace {
  readonly #span: Span
  readonly #context: Context
  readonly #isMessage: boolean
  #hasFailed = false

  constructor(tracer: Tracer, arrival: TracedArrival, { nodeId }: TracingDependencies) {
    const { kind, application, method, headers, waitedMs } = arrival
    const name = methodName(application, method)
    this.#isMessage = kind === 'message'
    const sender = propagation.extract(ROOT_CONTEXT, headers)
    const origin = trace.getSpanContext(sender)
    const isCopy = origin?.traceState?.get(stateKey) === stateOfCopy
    const system = this.#isMessage
      ? {
          ...messageAttributes('process', name, nodeId),
          [attributes.messageId]: arrival.messageId,
          ...(arrival.event && { [attributes.eventName]: arrival.event }),
          [attributes.conversationId]: arrival.correlationId,
          [attributes.bodyBytes]: arrival.payloadBytes,
        }
      : { ...rpcAttributes(name), [attributes.payloadBytes]: arrival.payloadBytes }
    const options: SpanOptions = {
      kind: this.#isMessage ? SpanKind.CONSUMER : SpanKind.SERVER,
      attributes: {
        ...system,
        [attributes.nodeId]: nodeId,
        [attributes.peerId]: arrival.from,
        [attributes.applicationId]: application,
        [attributes.streamKey]: arrival.lane,
        [attributes.attempt]: arrival.attempt,
      },
      // Skip waits below 1 ms, because an explicit start time has only millisecond precision.
      ...(waitedMs < 1 ? {} : { startTime: Date.now() - waitedMs }),
      ...(isCopy && origin !== undefined ? { root: true, links: [{ context: origin }] } : {}),
    }
    this.#span = tracer.startSpan(this.#isMessage ? `process ${name}` : name, options, sender)
    this.#context = trace.setSpan(sender, this.#span)
  }

  get logFields(): Readonly<Record<string, string>> {
    const { traceId, spanId, traceFlags } = this.#span.spanContext()
    const flags = traceFlags.toString(16).padStart(2, '0')
    return { trace_id: traceId, span_id: spanId, trace_flags: flags }
  }

  run<Result>(call: () => Result): Result {
    return contexts.with(this.#context, call)
  }

  failed(failure: TracedFailure): void {
    this.#hasFailed = true
    if (!this.#isMessage) this.#span.setAttribute(attributes.rpcStatus, failure.type)
    setFailure(this.#span, failure)
  }

  postponed(delayMs: number): void {
    this.#span.setAttribute(attributes.postponedMs, delayMs)
  }

  ended(): void {
    if (!this.#hasFailed && !this.#isMessage) this.#span.setAttribute(attributes.rpcStatus, 'OK')
    this.#span.end()
  }
}

function rpcAttributes(name: string): Attributes {
  return { [attributes.rpcSystem]: system, [attributes.rpcMethod]: name }
}

function messageAttributes(
  operation: 'send' | 'process',
  name: string,
  nodeId: string,
): Attributes {
  return {
    [attributes.messagingSystem]: system,
    [attributes.operationName]: operation,
    [attributes.operationType]: operation,
    [attributes.destination]: name,
    [attributes.clientId]: nodeId,
  }
}

function setFailure(span: Span, { type, message, error }: TracedFailure): void {
  span.recordException({ name: type, message, ...(error && { stack: stackOf(error, causesMax) }) })
  span.setAttribute(attributes.errorType, type)
  span.setStatus({ code: SpanStatusCode.ERROR, message })
}

/** Includes the causes, because a message such as "fetch failed" explains nothing without them. */
function stackOf({ stack, name, message, cause }: Error, causes: number): string {
  const own = stack ?? `${name}: ${message}`
  return cause instanceof Error && causes > 0
    ? `${own}\nCaused by: ${stackOf(cause, causes - 1)}`
    : own
}

/** The headers that the registered propagators write, such as `traceparent` and `baggage`. */
function headersOf(context: Context, hasCopies: boolean): Record<string, string> {
  const headers: Record<string, string> = {}
  const sent = hasCopies ? markedAsCopy(context) : context
  // Sentry's propagator accepts only the active context, which its context manager derives from the given one.
  contexts.with(sent, () => {
    const active = contexts.active()
    // Without a context manager, nothing becomes active.
    propagation.inject(trace.getSpan(active) === undefined ? sent : active, headers)
  })
  if (headers.baggage !== undefined) headers.baggage = truncateBaggage(headers.baggage)
  return headers
}

function markedAsCopy(context: Context): Context {
  const origin = trace.getSpanContext(context)
  // A propagator without `tracestate`, such as Sentry's, cannot carry the mark and needs the original span.
  if (origin === undefined || !propagation.fields().includes('tracestate')) return context
  const traceState = (origin.traceState ?? createTraceState()).set(stateKey, stateOfCopy)
  return trace.setSpanContext(context, { ...origin, traceState })
}

/** Drops null and undefined attributes. */
function defined(given: Readonly<Record<string, string | number | null | undefined>>): Attributes {
  const known = Object.entries(given).filter(([, value]) => value !== undefined && value !== null)
  return Object.fromEntries(known) as Attributes
}

/** The maximum length of a message header value. */
const valueCharactersMax = 1_024

/** Truncates a baggage header to the whole entries that fit in a message header. */
function truncateBaggage(text: string): string {
  if (text.length <= valueCharactersMax) return text
  const end = text.lastIndexOf(',', valueCharactersMax)
  return end < 0 ? '' : text.slice(0, end)
}
