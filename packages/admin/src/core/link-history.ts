import type { LinkReport } from './node-report.ts'

/** The history holds one measurement per minute, for an hour. */
const minutesMax = 60

/** Minimum packet count for a loss ratio. With fewer, a single loss would distort the ratio. */
const packetsMin = 200

interface LinkBaseline {
  readonly rttMs: number[]
  sentPackets: number
  lostPackets: number
  /** Packet loss ratio in the last full minute. */
  lost: number | null
}

/** Stats of the connection to one peer. Counters start when the connection opens. */
export interface LinkStats {
  readonly kind: string
  /** The hub through which the session runs, if any. */
  readonly hub?: string | undefined
  /** Null without a recent measurement. */
  readonly rttMs: number | null
  /** Null if the transport does not expose packet counts. */
  readonly sentPackets: number | null
  readonly lostPackets: number | null
  readonly sentMessages: number
  /** The last dial error, while the circuit breaker is open. */
  readonly problem: string | null
}

/** A link with a round-trip time below this is never reported as slow. */
const slowRttMs = 5

const lossMax = 0.01

/** Whether a link is broken, lossy or unusually slow. */
export function isPoorLink(link: Omit<LinkReport, 'kind' | 'sentMessages'>): boolean {
  const { rttMs, usualRttMs, lost, problem } = link
  if (problem !== null || (lost !== null && lost > lossMax)) return true
  return rttMs !== null && usualRttMs !== null && rttMs > slowRttMs && rttMs > 3 * usualRttMs
}

/** Tracks the baseline of each of a node's links, to detect slow ones. */
export class LinkHistory {
  readonly #links = new Map<string, LinkBaseline>()

  /** Records a measurement and drops links that no longer exist. Call once a minute. */
  note(links: Readonly<Record<string, LinkStats>>): void {
    for (const peer of this.#links.keys()) if (!Object.hasOwn(links, peer)) this.#links.delete(peer)
    for (const [peer, { rttMs, sentPackets, lostPackets }] of Object.entries(links)) {
      const empty = { rttMs: [], sentPackets: 0, lostPackets: 0, lost: null }
      const seen = this.#links.getOrInsert(peer, empty)
      if (rttMs !== null) seen.rttMs.push(rttMs)
      if (seen.rttMs.length > minutesMax) seen.rttMs.shift()
      if (sentPackets === null || lostPackets === null) {
        // The link may have moved to HTTP/2, so the loss of its QUIC connection no longer applies.
        seen.lost = null
        continue
      }
      const sent = sentPackets - seen.sentPackets
      const lost = lostPackets - seen.lostPackets
      // Counters restart at 0 on a new connection.
      seen.lost = sent < packetsMin || lost < 0 ? null : lost / sent
      seen.sentPackets = sentPackets
      seen.lostPackets = lostPackets
    }
  }

  reportOf(peer: string, figures: LinkStats): LinkReport {
    const { kind, hub, rttMs, sentMessages, problem } = figures
    const seen = this.#links.get(peer)
    const usualRttMs = seen === undefined ? null : medianOf(seen.rttMs)
    if (hub !== undefined)
      return { kind, hub, rttMs, usualRttMs: null, lost: null, sentMessages, problem }
    return { kind, rttMs, usualRttMs, lost: seen?.lost ?? null, sentMessages, problem }
  }
}

function medianOf(values: readonly number[]): number | null {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? null
}
