import type { NodosumError } from '@nodosum/kernel'
import type { TableSizes } from '@nodosum/kernel/internal'
import type { Discovery, Found } from '../discovery.ts'
import type { ConsulSource } from '../options/sources.ts'
import { type DiscoveryOptions, discoveryOptions } from '../options.ts'
import { abortable } from './abortable.ts'
import { askConsul, filteredAnswer, nextIndex, parseConsulAnswer } from './consul-api.ts'
import { type HostListOptions, HostLookup } from './host-lookup.ts'
import { nothingFrom, type Problem, parseEntries, resolveSeeds } from './resolve-seeds.ts'
import { configError, requirePort } from './seed-address.ts'
import { textOrProblem } from './small-file.ts'

/** Options of {@link consulDiscovery}. */
export interface ConsulDiscoveryOptions extends Omit<ConsulSource, 'port'>, HostListOptions {
  /** The name of these options in error messages. Default: `discovery.consul`. */
  readonly where?: string | undefined
}

const secretBytesMax = 65_536
const tokenPattern = /^[\x21-\x7e]{1,512}$/

/**
 * Finds members registered in Consul, including those with failing health checks, because a node's checks
 * pass only after it has joined. The first lookup queries Consul. A blocking query then watches for changes,
 * and later lookups return its latest result. The blocking query never keeps the process alive, and aborts
 * with the signal of the lookup that started it. This discovery does not register the node.
 *
 * @throws ERR_NODOSUM_CONFIG_INVALID for an invalid URL, port or name
 */
export function consulDiscovery(options: ConsulDiscoveryOptions): Discovery {
  return new ConsulDiscovery(options)
}

class ConsulDiscovery implements Discovery {
  readonly #settings: ConsulDiscoveryOptions
  readonly #url: URL
  readonly #limits: DiscoveryOptions
  readonly #lookup: HostLookup
  /** The latest result, or null after a failure. */
  #found: Found | null = null
  /** The index for the next blocking query; 0 makes the query return immediately. */
  #index = 0
  #isWatching = false

  constructor(settings: ConsulDiscoveryOptions) {
    this.#limits = discoveryOptions.parse(settings.options)
    requirePort(settings.defaultPort)
    this.#settings = settings
    this.#url = urlOf(settings)
    this.#lookup = new HostLookup(settings.lookup)
  }

  find(signal: AbortSignal): Promise<Found> {
    return abortable(signal, async () => {
      const found = this.#found ?? (await this.#query(signal))
      this.#watch(signal)
      return found
    })
  }

  countTables(tables: TableSizes): void {
    this.#lookup.countTables(tables)
  }

  #watch(signal: AbortSignal): void {
    if (this.#isWatching || this.#index === 0 || this.#found === null) return
    this.#isWatching = true
    void this.#query(signal)
      .catch(() => this.#forget())
      .finally(() => {
        this.#isWatching = false
      })
  }

  async #query(signal: AbortSignal): Promise<Found> {
    const { consulWaitMs, lookupTimeoutMs, answerBytesMax, recordsMax } = this.#limits
    const { service, defaultPort } = this.#settings
    const source = `Consul at ${this.#url.origin}, service ${service}`
    const credentials = await this.#credentials()
    if ('reason' in credentials) return this.#failed(source, credentials)
    const url = new URL(this.#url)
    const isWaiting = this.#index > 0
    if (isWaiting) {
      url.searchParams.set('index', String(this.#index))
      url.searchParams.set('wait', `${consulWaitMs}ms`)
    }
    // Consul adds up to 1/16 of the wait time as jitter.
    const heldMs = isWaiting ? consulWaitMs + consulWaitMs / 16 : 0
    const timeoutMs = Math.ceil(heldMs + lookupTimeoutMs)
    const limits = { timeoutMs, bytesMax: answerBytesMax, isBackground: isWaiting }
    const answer = await askConsul(url, { ...credentials, ...limits, signal })
    if ('reason' in answer) return this.#failed(source, answer)
    const list = parseConsulAnswer(answer.body, recordsMax)
    if ('reason' in list) return this.#failed(source, list)
    const hasToken = credentials.headers['X-Consul-Token'] !== undefined
    const filtered = filteredAnswer(answer.header, hasToken, list.instances.length === 0)
    const hosts = list.instances.map(({ host, port }) => ({ host, port: port ?? defaultPort }))
    const { seeds, problems } = parseEntries(hosts, defaultPort, recordsMax)
    const found = await resolveSeeds(seeds, this.#lookup, this.#limits, signal, {
      from: source,
      problems: [...(filtered === null ? [] : [filtered]), ...list.problems, ...problems],
    })
    this.#index = nextIndex(answer.header('x-consul-index'), this.#index)
    // Cache the result only if a blocking query can detect changes. That needs an index and a response not
    // filtered by ACLs, because granting the token more rights does not wake a blocking query.
    if (this.#index > 0 && filtered === null) this.#found = found
    else this.#forget()
    return found
  }

  #failed(source: string, problem: Problem): Found {
    this.#forget()
    return nothingFrom(source, problem)
  }

  #forget(): void {
    this.#found = null
    this.#index = 0
  }

  async #credentials(): Promise<Problem | { headers: Record<string, string>; tls: object }> {
    const { token, tokenFile, caFile, certificateFile, keyFile } = this.#settings
    const files = { token: tokenFile, ca: caFile, cert: certificateFile, key: keyFile }
    const texts: Record<string, string> = {}
    for (const [name, file] of Object.entries(files)) {
      if (file === undefined) continue
      const read = await textOrProblem(file, secretBytesMax)
      if ('reason' in read) return { ...read, text: `${file}: ${read.text}` }
      texts[name] = read.text.trim()
      // Node.js would trust the public CAs instead.
      if (name === 'ca' && texts[name] === '')
        return { reason: 'malformed', text: `${file}: the CA file is empty` }
      if (name !== 'token' && read.problem !== null && !read.text.includes('-----BEGIN'))
        return { reason: 'malformed', text: `${file}: ${read.problem}` }
      if (name === 'token' && !tokenPattern.test(texts[name])) {
        const cause = read.problem ?? 'a token must be one line of 1 to 512 printable characters'
        return { reason: 'malformed', text: `${file}: ${cause}` }
      }
    }
    const { token: read, ...tls } = texts
    const sent = token ?? read
    return { headers: sent === undefined ? {} : { 'X-Consul-Token': sent }, tls }
  }
}

function urlOf(settings: ConsulDiscoveryOptions): URL {
  const { where = 'discovery.consul', service, tag, datacenter, token, tokenFile } = settings
  const given = settings.url ?? 'http://127.0.0.1:8500'
  const invalid = (key: string, problem: string): NodosumError =>
    configError(`${where}.${key}: ${problem}`)
  const url = URL.canParse(given) ? new URL(given) : null
  if (url === null || !/^https?:$/.test(url.protocol)) {
    throw invalid('url', 'must be an http: or https: URL, for example http://127.0.0.1:8500')
  }
  if (url.username !== '' || url.password !== '') {
    throw invalid('url', 'must not contain a user name or password; use a token')
  }
  if (typeof service !== 'string' || service === '' || service.length > 255) {
    throw invalid('service', 'must be a service name of 1 to 255 characters')
  }
  if (token !== undefined && tokenFile !== undefined) {
    throw invalid('token', 'set either token or tokenFile, not both')
  }
  if (token !== undefined && !tokenPattern.test(token)) {
    throw invalid('token', 'must be 1 to 512 printable characters')
  }
  const base = url.pathname.replace(/\/$/, '')
  url.pathname = `${base}/v1/health/service/${encodeURIComponent(service)}`
  url.search = ''
  if (tag !== undefined) url.searchParams.set('tag', tag)
  if (datacenter !== undefined) url.searchParams.set('dc', datacenter)
  return url
}
