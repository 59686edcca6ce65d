import { type AbortController, type AbortSignal, newAbortController } from '../core/abort.ts'
import { inRootContext } from './root-context.ts'

/**
 * Creates a controller whose signal calls `poll` whenever its state is read. A timer alone would abort too
 * late for code that checks the signal right after it has blocked the event loop.
 */
export function newPolledController(poll: () => void): AbortController {
  const controller = newAbortController()
  const { signal } = controller
  for (const property of ['aborted', 'reason', 'throwIfAborted']) {
    const get = (): unknown => {
      poll()
      return Reflect.get(Object.getPrototypeOf(signal), property, signal)
    }
    Object.defineProperty(signal, property, { get, configurable: true })
  }
  return controller
}

/** Runs a function with a signal that follows the sources. Unlike `AbortSignal.any`, it polls them. */
export async function withLinkedSignal<Result>(
  sources: readonly AbortSignal[],
  run: (signal: AbortSignal) => Result,
): Promise<Awaited<Result>> {
  const firstAborted = (): AbortSignal | undefined => sources.find(({ aborted }) => aborted)
  const controller = newPolledController(firstAborted)
  const abort = (): void => inRootContext(() => controller.abort(firstAborted()?.reason))
  for (const source of sources) source.addEventListener('abort', abort, { once: true })
  if (firstAborted() !== undefined) abort()
  try {
    return await run(controller.signal)
  } finally {
    for (const source of sources) source.removeEventListener('abort', abort)
  }
}
