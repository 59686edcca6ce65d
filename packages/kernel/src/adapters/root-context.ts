import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'

const root = createEmptyResource()

/**
 * Calls a function in an empty async context: it sees no AsyncLocalStorage store of its caller or of the code
 * that loaded this package, and a store that it sets with `enterWith` does not leak out.
 */
export const inRootContext: <First, Second, Result>(
  run: (first: First, second: Second) => Result,
  first?: First,
  second?: Second,
) => Result = enterWithLeaks() ? callInNewResource : callInRoot

/**
 * A new resource inherits the current stores, and a lazy `require` or `import()` may run this module inside a
 * request. Node.js has no public way to exit all stores, so this removes them from the resource.
 */
function createEmptyResource(): AsyncResource {
  const probe = new AsyncLocalStorage<boolean>()
  const resource = probe.run(
    true,
    () => new AsyncResource('Nodosum', { requireManualDestroy: true }),
  )
  for (const key of Object.getOwnPropertySymbols(resource)) {
    // The symbols that hold AsyncLocalStorage stores vary by implementation, so clear all but the async ids.
    // Testing for a number is not enough, because with `--no-async-context-frame` a store can be one too.
    const isAsyncId =
      typeof Reflect.get(resource, key) === 'number' && key.description !== 'kResourceStore'
    if (!isAsyncId) Reflect.set(resource, key, undefined)
  }
  if (resource.runInAsyncScope(() => probe.getStore()) === true) {
    process.emitWarning(
      'on this version of Node.js, handlers may see the AsyncLocalStorage stores of the code that loaded Nodosum; load it at startup, not during a request',
      'NodosumWarning',
    )
  }
  probe.disable()
  return resource
}

// Two parameters instead of rest parameters, because this runs for every message.
function callInRoot<First, Second, Result>(
  run: (first: First, second: Second) => Result,
  first?: First,
  second?: Second,
): Result {
  return root.runInAsyncScope(run, undefined, first as First, second as Second)
}

function callInNewResource<First, Second, Result>(
  run: (first: First, second: Second) => Result,
  first?: First,
  second?: Second,
): Result {
  return root.runInAsyncScope(() =>
    new AsyncResource('Nodosum').runInAsyncScope(run, undefined, first as First, second as Second),
  )
}

/** Detects whether a store set with `enterWith` leaks into the next call, as it does with `--no-async-context-frame`. */
function enterWithLeaks(): boolean {
  const storage = new AsyncLocalStorage<boolean>()
  const resource = new AsyncResource('Nodosum')
  resource.runInAsyncScope(() => storage.enterWith(true))
  const isKept = resource.runInAsyncScope(() => storage.getStore()) === true
  storage.disable()
  return isKept
}
