import { lookup, Resolver } from 'node:dns/promises'
import { readFile } from 'node:fs/promises'
import { isIP } from 'node:net'
import { within } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { withoutTracing } from '@nodosum/kernel/node/internal'

type Addresses = Promise<readonly string[]>

/** How long a name waits for its turn before it is also looked up directly. */
const patienceMs = 250
const unresolvedMax = 1_024

/**
 * Gives the operating system's resolver one name at a time. libuv runs only two such lookups at once, and cannot
 * cancel one, so two names on which a name server is silent would stall every lookup of the application.
 */
export class SystemLookup {
  readonly #system: (host: string) => Addresses
  readonly #direct: (host: string, signal: AbortSignal) => Addresses
  readonly #waiting = new Set<{ readonly host: string; readonly start: () => void }>()
  /** Names whose last lookup found nothing, oldest first. They go last, so every name gets a turn. */
  readonly #unresolved = new Set<string>()
  #isBusy = false

  constructor(
    system: (host: string) => Addresses,
    direct: (host: string, signal: AbortSignal) => Addresses,
  ) {
    this.#system = system
    this.#direct = direct
  }

  /** Resolves `host`. If `signal` aborts before the name's turn, it rejects with the signal's reason. */
  async lookup(host: string, signal: AbortSignal): Addresses {
    const turn = Promise.withResolvers<readonly string[]>()
    const entry = { host, start: () => turn.resolve(this.#run(host)) }
    const leave = (): void => {
      if (this.#waiting.delete(entry)) turn.reject(signal.reason)
    }
    this.#waiting.add(entry)
    // The names of one list arrive together, and the best of them goes first.
    queueMicrotask(() => this.#startNext())
    const ended = AbortSignal.any([signal])
    ended.addEventListener('abort', leave)
    try {
      await within(systemScheduler(), patienceMs, turn.promise)
      if (!this.#waiting.has(entry)) return await turn.promise
      const direct = this.#direct(host, ended)
      return await Promise.race([
        turn.promise,
        direct.then((found) => (found.length > 0 ? found : turn.promise)),
      ])
    } finally {
      this.#waiting.delete(entry)
      ended.removeEventListener('abort', leave)
    }
  }

  #startNext(): void {
    if (this.#isBusy) return
    const order = [...this.#unresolved]
    const [next] = [...this.#waiting].sort((a, b) => order.indexOf(a.host) - order.indexOf(b.host))
    if (next === undefined) return
    this.#waiting.delete(next)
    next.start()
  }

  async #run(host: string): Addresses {
    this.#isBusy = true
    this.#unresolved.delete(host)
    try {
      return await this.#system(host)
    } catch (error) {
      const [oldest = ''] = this.#unresolved
      if (this.#unresolved.size === unresolvedMax) this.#unresolved.delete(oldest)
      this.#unresolved.add(host)
      throw error
    } finally {
      this.#isBusy = false
      this.#startNext()
    }
  }
}

/** The threads belong to the process, so all its nodes and sources share one queue. */
export const systemLookup: SystemLookup = new SystemLookup(
  async (host) => {
    const found = await withoutTracing(() => lookup(host, { all: true, order: 'verbatim' }))
    return found.map(({ address }) => address)
  },
  (host, signal) => withoutTracing(() => directLookup(host, signal)),
)

/** Where the operating system keeps its names and name servers. */
export interface NameSources {
  readonly hostsFile: string
  readonly resolverFile: string
  /** `null` selects the system's name servers. */
  readonly servers: readonly string[] | null
}

const systemSources: NameSources = {
  hostsFile: '/etc/hosts',
  resolverFile: '/etc/resolv.conf',
  servers: null,
}

/**
 * Finds a name in the hosts file or in DNS, with the search domains, and occupies no thread while it waits.
 * It knows no other source, such as mDNS, so an empty result does not prove that the name is absent.
 */
export async function directLookup(
  host: string,
  signal: AbortSignal,
  { hostsFile, resolverFile, servers }: NameSources = systemSources,
): Promise<readonly string[]> {
  const [hosts, settings] = await Promise.all([wordsByLine(hostsFile), wordsByLine(resolverFile)])
  const listed = hosts.flatMap(([address = '', ...names]) =>
    isIP(address) !== 0 && names.includes(host.toLowerCase()) ? [address] : [],
  )
  if (listed.length > 0 || signal.aborted) return listed
  const resolver = new Resolver({ timeout: 1_000, tries: 1 })
  if (servers !== null) resolver.setServers(servers)
  const cancel = (): void => resolver.cancel()
  signal.addEventListener('abort', cancel)
  try {
    const answers = fullNames(host, settings).map((name) =>
      Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]),
    )
    for (const answer of answers) {
      const found = (await answer).flatMap((one) => (one.status === 'fulfilled' ? one.value : []))
      if (found.length > 0) return found
    }
    return []
  } finally {
    signal.removeEventListener('abort', cancel)
    cancel()
  }
}

/** Returns the names to ask for, in the order of resolv.conf(5). */
function fullNames(host: string, settings: readonly string[][]): string[] {
  if (host.endsWith('.')) return [host]
  const domains = settings.findLast(([key]) => key === 'search' || key === 'domain')?.slice(1) ?? []
  const ndots = settings.flat().findLast((word) => word.startsWith('ndots:')) ?? 'ndots:1'
  const searched = domains.filter((domain) => domain !== '.').map((domain) => `${host}.${domain}`)
  const isAskedFirst = host.split('.').length > Number(ndots.slice('ndots:'.length))
  return isAskedFirst ? [host, ...searched] : [...searched, host]
}

async function wordsByLine(file: string): Promise<string[][]> {
  const text = await readFile(file, 'utf8').catch(() => '')
  const lines = text.toLowerCase().split('\n')
  return lines.map((line) =>
    line
      .replace(/[#;].*/, '')
      .trim()
      .split(/\s+/),
  )
}
