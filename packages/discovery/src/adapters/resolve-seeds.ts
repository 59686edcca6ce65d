import { isNodosumError } from '@nodosum/kernel'
import { formatHostPort } from '@nodosum/kernel/internal'
import type { Found, HostPort, NothingFound } from '../discovery.ts'
import type { DiscoveryOptions } from '../options.ts'
import { errorText } from './error-text.ts'
import type { HostLookup } from './host-lookup.ts'
import { configError, isDialable, parseSeed, type Seed } from './seed-address.ts'

const problemsShownMax = 5

/** An error that kept a lookup from finding some or all addresses. */
export interface Problem {
  readonly reason: NothingFound
  /** Human-readable description of what was tried and what failed. */
  readonly text: string
}

/** Resolves seeds to addresses. Names are looked up each time. */
export async function resolveSeeds(
  seeds: readonly Seed[],
  lookup: HostLookup,
  limits: Pick<DiscoveryOptions, 'addressesMax' | 'lookupTimeoutMs'>,
  signal: AbortSignal,
  context: { readonly from?: string; readonly problems?: readonly Problem[] } = {},
): Promise<Found> {
  const { from = formatSeedCount(seeds.length), problems: earlier = [] } = context
  const names = new Set(seeds.filter((seed) => seed.isName).map((seed) => seed.host))
  const resolved = await lookup.resolveAll([...names], limits.lookupTimeoutMs, signal)
  const addressesOf = new Map<string, readonly string[]>()
  const problems: Problem[] = [...earlier]
  for (const result of resolved) {
    if ('addresses' in result) addressesOf.set(result.host, result.addresses)
    else problems.push({ reason: result.reason, text: `${result.host}: ${result.problem}` })
  }
  const addresses = new AddressList(limits.addressesMax)
  for (const { host, port, isName } of seeds) {
    for (const address of isName ? (addressesOf.get(host) ?? []) : [host]) {
      addresses.add({ host: address, port })
    }
  }
  return addresses.from(from, problems)
}

/** A bounded, deduplicated list of addresses. */
export class AddressList {
  readonly #found = new Map<string, HostPort>()
  readonly #addressesMax: number
  #leftOut = 0

  constructor(addressesMax: number) {
    this.#addressesMax = addressesMax
  }

  /** Adds an address if it is dialable. Addresses over the limit are counted but not stored. */
  add({ host, port }: HostPort): void {
    const key = `${host} ${port}`
    if (!isDialable({ host, port }) || this.#found.has(key)) return
    if (this.#found.size === this.#addressesMax) this.#leftOut += 1
    else this.#found.set(key, { host, port })
  }

  /** Builds the result of a lookup. If no address was found, `reason` comes from the first problem. */
  from(source: string, problems: readonly Problem[]): Found {
    const count = this.#found.size
    const left =
      this.#leftOut === 0 ? '' : `, ${this.#leftOut} more skipped (layers.discovery.addressesMax)`
    const shown = problems.slice(0, problemsShownMax).map(({ text }) => text)
    if (problems.length > shown.length) shown.push(`and ${problems.length - shown.length} more`)
    const wrong = shown.length === 0 ? '' : `; ${shown.join('; ')}`
    const reason = count > 0 ? null : (problems[0]?.reason ?? 'empty')
    const detail = `${formatAddressCount(count)} from ${source}${left}${wrong}`
    const found = { addresses: [...this.#found.values()], reason, detail }
    const mistakes = count === 0 ? [] : problems.filter((problem) => isConfigError(problem.reason))
    if (mistakes.length === 0) return found
    return { ...found, mistakes: mistakes.slice(0, problemsShownMax).map(({ text }) => text) }
  }
}

/** Whether the failure persists until an operator fixes the configuration. */
export function isConfigError(reason: NothingFound | null): boolean {
  return reason === 'malformed' || reason === 'denied'
}

/** Builds the result of a lookup that found nothing. */
export function nothingFrom(source: string, problem: Problem): Found {
  return new AddressList(0).from(source, [problem])
}

function formatAddressCount(count: number): string {
  if (count === 0) return 'no address'
  return count === 1 ? '1 address' : `${count} addresses`
}

function formatSeedCount(count: number): string {
  return count === 1 ? '1 seed' : `${count} seeds`
}

/** Parses strings or `{ host, port }` objects. Skips and reports invalid entries; `where` names them. */
export function parseEntries(
  entries: readonly unknown[],
  defaultPort: number,
  entriesMax: number,
  where = (at: number): string => `entry ${at}`,
): { readonly seeds: readonly Seed[]; readonly problems: Problem[] } {
  const seeds: Seed[] = []
  const problems: Problem[] = []
  for (const [at, entry] of entries.slice(0, entriesMax).entries()) {
    try {
      seeds.push(parseSeed(textOf(entry, where(at)), defaultPort, where(at)))
    } catch (error) {
      // An error that is not a NodosumError comes from a getter on the entry.
      const text = isNodosumError(error) ? error.message : `${where(at)}: ${errorText(error)}`
      problems.push({ reason: 'malformed', text })
    }
  }
  const beyond = entries.length - entriesMax
  if (beyond > 0) {
    problems.push({
      reason: 'tooLarge',
      text: `skipped ${beyond} more entries (layers.discovery.addressesMax)`,
    })
  }
  return { seeds, problems }
}

/** Converts a `{ host, port }` entry to a string. The port may be a number, a numeric string or absent. */
function textOf(entry: unknown, where: string): unknown {
  if (typeof entry !== 'object' || entry === null || Array.isArray(entry)) return entry
  const { host, port } = entry as Record<string, unknown>
  if (typeof host !== 'string') {
    throw configError(`${where}: "host" is missing; use "host:port" or { host, port }`)
  }
  return port === undefined
    ? host
    : formatHostPort({ host: host.replace(/^\[(.*)\]$/, '$1'), port: port as number })
}
