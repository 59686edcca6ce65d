import { AsyncLocalStorage, AsyncResource } from 'node:async_hooks'

const root = createEmptyResource()

/**
 * Calls a function in an empty asynchronous context: it sees no AsyncLocalStorage store, neither of its
 * caller nor of the code that loaded this package. A store that it sets with `enterWith` ends with it.
 */
export const inRootContext: <First, Second, Result>(
  run: (first: First, second: Second) => Result,
  first?: First,
  second?: Second,
) => Result = keepsWhatIsEntered() ? callInNewResource : callInRoot

/**
 * A new resource inherits the current stores, and a lazy `require` or `import()` runs this module inside a
 * request. Node has no public way to leave all stores, so this removes them from the resource.
 */
function createEmptyResource(): AsyncResource {
  const resource = new AsyncResource('Nodosum', { requireManualDestroy: true })
  for (const key of Object.getOwnPropertySymbols(resource)) {
    // The symbols that hold stores differ between versions of Node, so only the async ids stay. Node 22
    // has one symbol for each store, and a store can be a number too.
    const isAsyncId =
      typeof Reflect.get(resource, key) === 'number' && key.description !== 'kResourceStore'
    if (!isAsyncId) Reflect.set(resource, key, undefined)
  }
  return resource
}

// Two parameters instead of any number: this is called for each message.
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

/** Before Node 24, `enterWith` writes into the resource, where the next call would find it. */
function keepsWhatIsEntered(): boolean {
  const storage = new AsyncLocalStorage<boolean>()
  const resource = new AsyncResource('Nodosum')
  resource.runInAsyncScope(() => storage.enterWith(true))
  const isKept = resource.runInAsyncScope(() => storage.getStore()) === true
  storage.disable()
  return isKept
}
