import { within } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { inRootContext } from '@nodosum/kernel/node/internal'
import type { Discovery, HostPort } from '../discovery.ts'
import { discoveryOptions } from '../options.ts'
import { abortable } from './abortable.ts'
import { errorText } from './error-text.ts'
import { type HostListOptions, HostLookup } from './host-lookup.ts'
import { nothingFrom, type Problem, parseEntries, resolveSeeds } from './resolve-seeds.ts'
import { requirePort } from './seed-address.ts'

/** Returns seeds as `host:port` strings or `{ host, port }` objects. May be asynchronous. */
export type DiscoveryFunction = (
  signal: AbortSignal,
) => Promise<readonly (string | HostPort)[]> | readonly (string | HostPort)[]

/** Options of {@link functionDiscovery}. */
export interface FunctionDiscoveryOptions extends HostListOptions {
  readonly find: DiscoveryFunction
}

/** Maximum concurrent calls, including calls that have timed out but are still running. */
export const callsMax = 4

/**
 * Finds members by calling a function that returns a list of seeds. If the function throws, times out or
 * returns an invalid entry, the lookup still resolves and `detail` reports the problem. The function's signal
 * aborts when the result is no longer needed. At most 4 calls run at once; further ones are skipped.
 */
export function functionDiscovery(options: FunctionDiscoveryOptions): Discovery {
  const limits = discoveryOptions.parse(options.options)
  requirePort(options.defaultPort)
  const lookup = new HostLookup(options.lookup)
  const asked = new GuardedFunction(options.find)
  return {
    find: (signal) =>
      abortable(signal, async () => {
        const answer = await asked.ask(signal, limits.lookupTimeoutMs)
        if (!Array.isArray(answer)) return nothingFrom(source, answer as Problem)
        const { seeds, problems } = parseEntries(answer, options.defaultPort, limits.addressesMax)
        const from = `${seeds.length} of ${answer.length} entries of ${source}`
        return await resolveSeeds(seeds, lookup, limits, signal, { from, problems })
      }),
    countTables: (tables) => lookup.countTables(tables),
  }
}

const source = 'the discovery function'

class GuardedFunction {
  readonly #find: DiscoveryFunction
  #calls = 0

  constructor(find: DiscoveryFunction) {
    this.#find = find
  }

  /** Resolves to the array that the function returned, or to a problem. */
  async ask(signal: AbortSignal, timeoutMs: number): Promise<readonly unknown[] | Problem> {
    if (this.#calls === callsMax) {
      return { reason: 'timedOut', text: `${callsMax} earlier calls are still running` }
    }
    const abandoned = new AbortController()
    const answer = await within(systemScheduler(), timeoutMs, this.#call(abandoned.signal), signal)
    if (answer !== null) return answer
    abandoned.abort()
    return { reason: 'timedOut', text: `timed out after ${timeoutMs} ms` }
  }

  async #call(signal: AbortSignal): Promise<readonly unknown[] | Problem> {
    this.#calls += 1
    try {
      const answer: unknown = await inRootContext(this.#find, signal)
      if (Array.isArray(answer)) return answer
      return { reason: 'malformed', text: 'did not return an array' }
    } catch (error) {
      return { reason: 'failed', text: `failed: ${errorText(error)}` }
    } finally {
      this.#calls -= 1
    }
  }
}
