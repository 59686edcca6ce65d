import { context, propagation, trace } from '@opentelemetry/api'
import { AsyncLocalStorageContextManager } from '@opentelemetry/context-async-hooks'
import {
  CompositePropagator,
  W3CBaggagePropagator,
  W3CTraceContextPropagator,
} from '@opentelemetry/core'
import { SimpleSpanProcessor, type SpanExporter, TracerProvider } from '@opentelemetry/sdk-trace'

/** Registers OpenTelemetry as an application would. */
export function registerTracing(exporter?: SpanExporter): TracerProvider {
  const spanProcessors = exporter ? [new SimpleSpanProcessor({ exporter })] : []
  const provider = new TracerProvider({ spanProcessors })
  const propagators = [new W3CTraceContextPropagator(), new W3CBaggagePropagator()]
  trace.setGlobalTracerProvider(provider)
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable())
  propagation.setGlobalPropagator(new CompositePropagator({ propagators }))
  return provider
}
