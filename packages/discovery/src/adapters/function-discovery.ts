import { inRootContext } from '@nodosum/kernel/node'
import type { Discovery, HostPort } from '../discovery.ts'
import { type DiscoveryOptions, discoveryOptions } from '../options.ts'
import { abortable } from './abortable.ts'
import { deadline } from './deadline.ts'
import { errorText } from './error-text.ts'
import { HostLookup, type Lookup, systemLookup } from './host-lookup.ts'
import { parseEntries } from './parse-entries.ts'
import { nothingFrom, type Problem, resolveSeeds } from './resolve-seeds.ts'
import { requirePort } from './seed-address.ts'

/** Returns seeds as text, or addresses. It may be asynchronous. */
export type DiscoveryFunction = (
  signal: AbortSignal,
) => Promise<readonly (string | HostPort)[]> | readonly (string | HostPort)[]

/** Your function that finds nodes. */
export interface FunctionDiscoveryOptions {
  readonly find: DiscoveryFunction
  /** The port of entries without one: 1 to 65,535. */
  readonly defaultPort: number
  /** Resolves host names. Default: the operating system's resolver. */
  readonly lookup?: Lookup | undefined
  readonly options?: Partial<DiscoveryOptions> | undefined
}

/** Maximum calls at the same time. Calls of earlier lookups that timed out count as well. */
export const callsMax = 4

/**
 * Finds members with a function of yours, which returns a list of seeds. If it throws, returns an
 * invalid entry or takes too long, `detail` says so, and the node goes on. The function's signal
 * aborts when its result is no longer needed. While 4 calls are still running, it is not called
 * again.
 */
export function functionDiscovery(options: FunctionDiscoveryOptions): Discovery {
  const limits = discoveryOptions.parse(options.options)
  requirePort(options.defaultPort)
  const lookup = new HostLookup(options.lookup ?? systemLookup)
  const asked = new AskedFunction(options.find)
  return {
    find: (signal) =>
      abortable(signal, async () => {
        const answer = await asked.ask(signal, limits.lookupTimeoutMs)
        if (!Array.isArray(answer)) return nothingFrom(source, answer as Problem)
        const { seeds, problems } = parseEntries(answer, {
          defaultPort: options.defaultPort,
          entriesMax: limits.addressesMax,
        })
        const from = `${seeds.length} of ${answer.length} entries of ${source}`
        return await resolveSeeds(seeds, lookup, limits, signal, { from, problems })
      }),
    countTables: (tables) => lookup.countTables(tables),
  }
}

const source = 'the discovery function'

class AskedFunction {
  readonly #find: DiscoveryFunction
  #calls = 0

  constructor(find: DiscoveryFunction) {
    this.#find = find
  }

  /** The array that the function returned, or why there is none. */
  async ask(signal: AbortSignal, timeoutMs: number): Promise<readonly unknown[] | Problem> {
    if (this.#calls === callsMax) {
      return { reason: 'timedOut', text: `${callsMax} earlier calls are still running` }
    }
    const late = deadline(signal, timeoutMs)
    const abandoned = new AbortController()
    try {
      const answer = await Promise.race([this.#call(abandoned.signal), late.passed])
      if (answer !== undefined) return answer
      abandoned.abort()
      return { reason: 'timedOut', text: `it did not answer within ${timeoutMs} ms` }
    } finally {
      late.clear()
    }
  }

  async #call(signal: AbortSignal): Promise<readonly unknown[] | Problem> {
    this.#calls += 1
    try {
      const answer: unknown = await inRootContext(this.#find, signal)
      if (Array.isArray(answer)) return answer
      return { reason: 'malformed', text: 'it did not return an array' }
    } catch (error) {
      return { reason: 'failed', text: `it failed: ${errorText(error)}` }
    } finally {
      this.#calls -= 1
    }
  }
}
