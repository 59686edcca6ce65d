import type { ApplicationSnapshot, Links, Sessions } from '../layer-ports.ts'
import type { HubStats } from './hub-report.ts'
import type { LinkStats } from './link-history.ts'
import { type ApplicationReport, type SlowRequest, slowestMax } from './node-report.ts'

/**
 * Counts calls, not attempts: a request that succeeds after a retry has one outcome. An error declared in the
 * contract counts as a reply. Any other handler error is counted on the node that ran the handler.
 */
export function applicationReport(snapshot: ApplicationSnapshot): ApplicationReport {
  const { messages, requests, handlerErrors } = snapshot
  const codes = { ...requests.failed }
  const take = (code: string): number => {
    const count = codes[code] ?? 0
    delete codes[code]
    return count
  }
  const answered = requests.answered + take('ERR_NODOSUM_REMOTE_ERROR')
  const expired = take('ERR_NODOSUM_REQUEST_TIMEOUT')
  const unknown = take('ERR_NODOSUM_DELIVERY_UNKNOWN')
  // Other refused messages are not failures: `trySend` reports backpressure in the same way.
  const { sent, delivered, notStored } = messages
  const rejected = notStored + Object.values(codes).reduce((sum, count) => sum + count, 0)
  const { burn, failures, requests: counted } = snapshot.errorBudget
  const waiting = sent - delivered - messages.rejected - messages.expired - messages.unknown
  return {
    accepted: sent + answered + expired + unknown + rejected + requests.pending,
    delivered: delivered + answered,
    rejected: messages.rejected + rejected,
    expired: messages.expired + expired,
    unknown: messages.unknown + unknown,
    inFlight: waiting + requests.pending,
    received: snapshot.received,
    handlerErrors,
    running: snapshot.requestsRunning + snapshot.messagesRunning,
    waiting: snapshot.requestsWaiting,
    budgetUsed: burn,
    ...(burn === 0 && failures > 0 && { unbudgeted: { requests: counted, failures } }),
    messages: sent + notStored,
    answered,
    failed: expired + unknown + rejected + handlerErrors,
    resent: snapshot.retries,
    latency: requests.durationMs.counts,
  }
}

/** The requests, messages and streams that a drain still waits for. */
export function countUnfinished(applications: readonly ApplicationSnapshot[]): number {
  let sum = 0
  for (const one of applications) {
    sum += one.inFlight + one.requestsWaiting
    sum += one.messagesRunning + one.requestsRunning + one.streamsRunning
  }
  return sum
}

/** @param wallOffsetMs the wall clock minus the monotonic clock */
export function slowestRequests(
  from: string,
  applications: readonly (readonly [string, ApplicationSnapshot])[],
  wallOffsetMs: number,
): readonly SlowRequest[] {
  return applications
    .flatMap(([name, { slowest }]) =>
      slowest.map(({ method, endedMs, ...call }) => ({
        ...call,
        what: method === null ? name : `${name}/${method}`,
        from,
        endedAtMs: Math.trunc(endedMs + wallOffsetMs),
      })),
    )
    .sort((a, b) => b.tookMs - a.tookMs)
    .slice(0, slowestMax)
}

/** A connection in use is measured about once a minute. */
const rttAgeMaxMs = 70_000

/** The active connection or hub of each peer, and the dial error of each unreachable peer. */
export function linkStats(
  { connections, breakers, relayed }: Links,
  sessions: ReturnType<Sessions['snapshots']>,
  routes: HubStats['routes'] = [],
): Readonly<Record<string, LinkStats>> {
  const relays = new Map(relayed.map(({ peer, via }) => [peer, via.join()]))
  const sent = new Map(sessions.map(({ peer, traffic }) => [peer, traffic.sentMessages]))
  const links = new Map<string, LinkStats>()
  for (const { peer, kind, pings, rttAgeMs, stats } of connections) {
    if (peer === null) continue
    // The first reply may come from a peer that is still starting.
    const isCurrent = pings.answered > 1 && rttAgeMs !== null && rttAgeMs <= rttAgeMaxMs
    const hasPackets = stats.sentPackets !== 0
    links.set(peer, {
      kind: relays.has(peer) ? `${kind} through ${relays.get(peer)}` : kind,
      rttMs: isCurrent ? pings.smoothedRttMs : null,
      sentPackets: hasPackets ? stats.sentPackets : null,
      lostPackets: hasPackets ? stats.lostPackets : null,
      sentMessages: sent.get(peer) ?? 0,
      problem: null,
    })
  }
  const none = { kind: 'none', rttMs: null, sentPackets: null, lostPackets: null, sentMessages: 0 }
  for (const { peer, via: hub } of routes) {
    // The kind names the route, as for a relayed link.
    const kind = `through the hub ${hub}`
    links.set(peer, { ...none, kind, hub, sentMessages: sent.get(peer) ?? 0, problem: null })
  }
  for (const { peer, state, lastError } of breakers) {
    if (state === 'closed' || links.has(peer)) continue
    links.set(peer, { ...none, problem: lastError ?? 'no connection' })
  }
  return Object.fromEntries(links)
}
