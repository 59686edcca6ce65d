/** The registry that all copies of `@opentelemetry/api` share. Reading it spares every package that dependency. */
const registry = Symbol.for('opentelemetry.js.api.1')

/** The context key that `suppressTracing` of `@opentelemetry/core` sets. Sentry's tracer honours it too. */
const suppressionKey = Symbol.for('OpenTelemetry SDK Context Key SUPPRESS_TRACING')

interface ContextManager {
  active(): { setValue(key: symbol, value: unknown): unknown }
  with<Result>(context: unknown, run: () => Result): Result
}

/**
 * Keeps instrumented libraries from starting spans for a poll or other housekeeping. Wrap only the library's
 * call: a callback of the application that runs inside would lose its spans too.
 */
export function withoutTracing<Result>(run: () => Result): Result {
  const global = globalThis as { [registry]?: { readonly context?: ContextManager } }
  const manager = global[registry]?.context
  if (manager === undefined) return run()
  return manager.with(manager.active().setValue(suppressionKey, true), run)
}
