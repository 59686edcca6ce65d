import type { HealthCheck, Logger } from '@nodosum/kernel'
import { formatHostPort, type TableSizes } from '@nodosum/kernel/internal'
import { familyProblem } from './adapters/own-hosts.ts'
import type { Discovery, Found } from './discovery.ts'

/** Maximum addresses listed in `detail`. */
const listedMax = 3

/** Wraps a discovery to keep its last result and log when that changes. */
export class MonitoredDiscovery implements Discovery {
  /** Whether any lookup has produced a result. Until then, this node cannot tell whether it has peers. */
  hasAnswered = false
  readonly announce?: NonNullable<Discovery['announce']>
  readonly withdraw?: NonNullable<Discovery['withdraw']>
  readonly expectsPeers?: NonNullable<Discovery['expectsPeers']>
  readonly #discovery: Discovery
  readonly #logger: Logger
  readonly #listenHost: string
  #last: Pick<Found, 'reason' | 'detail' | 'problem'> | null = null
  #mistakes = ''

  constructor(discovery: Discovery, logger: Logger, listenHost: string) {
    this.#listenHost = listenHost
    this.#discovery = discovery
    this.#logger = logger
    this.announce = discovery.announce?.bind(discovery)
    this.withdraw = discovery.withdraw?.bind(discovery)
    this.expectsPeers = discovery.expectsPeers?.bind(discovery)
  }

  /** Reports the last lookup: `degraded` if the source failed, because new nodes then cannot be found. */
  health(): HealthCheck {
    const problem = this.#last?.problem
    if (problem !== undefined) return { name: 'discovery', status: 'degraded', detail: problem }
    const status = isFailure(this.#last?.reason ?? null) ? 'degraded' : 'ok'
    return { name: 'discovery', status, detail: this.#last?.detail ?? 'no result yet' }
  }

  async find(signal: AbortSignal): Promise<Found> {
    const result = await this.#discovery.find(signal)
    const { reason, addresses } = result
    const problem = familyProblem(this.#listenHost, addresses)
    const detail = result.detail + formatList(addresses) + (problem === null ? '' : `; ${problem}`)
    const before = this.#last
    this.#last = { reason, detail, problem: result.problem }
    if (result.problem !== undefined && before?.problem === undefined) {
      this.#logger.warn({ event: 'discovery.failed' }, `discovery: ${result.problem}`)
    }
    // Treat `notFound` as a valid result: a service's DNS name may not exist until its first node is ready.
    if (!isFailure(reason) || reason === 'notFound') this.hasAnswered = true
    this.#warnOfMistakes(result.mistakes)
    if (before?.reason !== reason || before.detail !== detail) {
      // Warn only when the reason changes, because `detail` may contain counts that vary. An empty
      // result gets no warning: it is normal for the first node.
      const level = isFailure(reason) && before?.reason !== reason ? 'warn' : 'debug'
      const event = reason === null ? 'discovery.found' : 'discovery.empty'
      this.#logger[level]({ event, reason }, `discovery: ${detail}`)
    }
    return { ...result, detail }
  }

  countTables(tables: TableSizes): void {
    this.#discovery.countTables?.(tables)
  }

  /** Warns when the set of invalid entries changes. They do not fail a lookup and would go unnoticed. */
  #warnOfMistakes(mistakes: readonly string[] = []): void {
    const text = mistakes.join('; ')
    if (text !== '' && text !== this.#mistakes) {
      this.#logger.warn({ event: 'discovery.mistakes' }, `discovery: skipped: ${text}`)
    }
    this.#mistakes = text
  }
}

function formatList(addresses: Found['addresses']): string {
  if (addresses.length === 0) return ''
  const more = addresses.length > listedMax ? ` and ${addresses.length - listedMax} more` : ''
  return ` (${addresses.slice(0, listedMax).map(formatHostPort).join(', ')}${more})`
}

function isFailure(reason: Found['reason']): boolean {
  return reason !== null && reason !== 'empty' && reason !== 'notConfigured'
}
