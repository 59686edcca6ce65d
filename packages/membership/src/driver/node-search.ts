import { isError, NodosumError, type Random, type TimerHandle } from '@nodosum/kernel'
import {
  BoundedMap,
  formatHostPort,
  type Supervisor,
  type TableSizes,
} from '@nodosum/kernel/internal'
import type { PacketAddress } from '../core/effects.ts'
import { isDown, type Member } from '../core/member.ts'
import { explainPendingJoin } from './join-errors.ts'
import type { MembershipServiceOptions } from './service-options.ts'

/** Delay before the first warning about a pending join. It doubles after each warning. */
const firstReportMs = 5_000

/** Maximum number of responding addresses that are remembered. */
const answeredMax = 1_024

export interface NodeSearchDependencies
  extends Pick<
    MembershipServiceOptions,
    'nodeId' | 'formation' | 'discovery' | 'scheduler' | 'random' | 'logger' | 'options'
  > {
  readonly supervisor: Supervisor
  readonly members: () => readonly Member[]
  readonly isFormed: () => boolean
  /** Sends join requests to these addresses. */
  readonly join: (addresses: readonly PacketAddress[]) => void
  /** Possible causes of missing responses, or null: TCP fallback errors and undecryptable packets. */
  readonly tcpProblem: () => string | null
  readonly refusedPackets: () => string | null
}

/** Polls discovery for peers, and explains why this node has not joined a cluster yet. */
export class NodeSearch {
  /** The last discovery result or join refusal, or null if there has been none yet. */
  detail: string | null = null
  #isPolling = false
  #found: readonly PacketAddress[] = []
  readonly #answered = new BoundedMap<string, true>(answeredMax)
  readonly #deps: NodeSearchDependencies
  readonly #abort = new AbortController()
  #lookup: TimerHandle | null = null
  #report: TimerHandle | null = null

  constructor(deps: NodeSearchDependencies) {
    this.#deps = deps
  }

  start(): void {
    this.#scheduleWarning(firstReportMs)
    this.#poll()
  }

  close(): void {
    this.#abort.abort()
    this.#lookup?.cancel()
    this.#report?.cancel()
  }

  countTables(tables: TableSizes): void {
    tables.add('answering_addresses', this.#answered)
  }

  /** Records that a packet has arrived from an address, even if this node sent it to itself. */
  heard(from: PacketAddress): void {
    if (!this.#deps.isFormed()) this.#answered.set(formatHostPort(from), true)
  }

  /** Explains why this node has not joined a cluster yet. */
  get waitsFor(): string {
    const { nodeId, formation, members, tcpProblem, refusedPackets } = this.#deps
    const present = members().filter(({ state }) => !isDown(state))
    const known = new Set(this.#answered.keys())
    for (const { addresses } of present) {
      for (const { host, udpPort } of addresses) known.add(formatHostPort({ host, port: udpPort }))
    }
    return explainPendingJoin({
      nodeId,
      formation,
      present: present.map((member) => member.nodeId),
      silent: this.#found.map(formatHostPort).filter((address) => !known.has(address)),
      detail: this.detail,
      isPolling: this.#isPolling,
      tcpProblem: tcpProblem(),
      refusedPackets: refusedPackets(),
    })
  }

  /** Returns `JOIN_TIMEOUT` with what the search has found so far. */
  timeoutError(timeoutMs: number): NodosumError {
    const { nodeId, members, refusedPackets } = this.#deps
    const message = `${nodeId} did not join a cluster within ${timeoutMs} ms: ${this.waitsFor}`
    const details = {
      seen: members().flatMap((one) => (one.nodeId === nodeId ? [] : [one.nodeId])),
      discovery: this.detail ?? 'not queried yet',
      refusedPackets: refusedPackets(),
    }
    return new NodosumError('ERR_NODOSUM_JOIN_TIMEOUT', message, { details })
  }

  /** Polls discovery every `joinRetryMs` while alone and every `syncPeriodMs` afterwards, with jitter. */
  #poll(): void {
    const { discovery, members, random, join, supervisor } = this.#deps
    const { signal } = this.#abort
    supervisor.run('discovery', async () => {
      this.#isPolling = true
      try {
        const { addresses, detail } = await discovery.find(signal)
        this.#found = addresses
        this.detail = detail
        if (!signal.aborted) join(joinSample(addresses, members(), random))
      } catch (error) {
        if (signal.aborted) return
        this.detail = isError(error) ? error.message : String(error)
        throw error
      } finally {
        this.#isPolling = false
        if (!signal.aborted) this.#schedulePoll()
      }
    })
  }

  #schedulePoll(): void {
    const { scheduler, random, options, members, isFormed } = this.#deps
    const isAlone = members().length === 1 || !isFormed()
    const periodMs = isAlone ? options.joinRetryMs : options.syncPeriodMs
    this.#lookup = scheduler.after(periodMs * (0.5 + random.float()), () => this.#poll())
  }

  #scheduleWarning(afterMs: number): void {
    const { scheduler, isFormed, logger } = this.#deps
    this.#report = scheduler.after(afterMs, () => {
      if (isFormed()) return
      logger.warn({ event: 'join.waiting' }, `no cluster yet: ${this.waitsFor}`)
      this.#scheduleWarning(2 * afterMs)
    })
  }
}

/** Maximum number of addresses contacted per round, even if discovery returns more. */
const joinSampleMax = 3

/**
 * Picks a few random addresses to send join requests to, excluding known members. This keeps nodes that start
 * together from all contacting every member of a large cluster. Each round picks a new sample.
 */
export function joinSample(
  addresses: readonly PacketAddress[],
  members: readonly Member[],
  random: Pick<Random, 'shuffle'>,
): readonly PacketAddress[] {
  const present = members.filter(({ state }) => !isDown(state))
  const known = new Set(
    present.flatMap((member) => member.addresses.map(({ host, udpPort }) => `${host} ${udpPort}`)),
  )
  const strangers = addresses.filter(({ host, port }) => !known.has(`${host} ${port}`))
  return random.shuffle(strangers).slice(0, joinSampleMax)
}
