import type { Command } from 'commander'
import type { Metrics } from 'nodosum'
import { bytes, duration, milliseconds, percent } from '../format.ts'
import { type DetailRow, detailCommand } from '../node-details.ts'
import { paint } from '../output.ts'

type Connections = Metrics['connections'] & Pick<Metrics, 'hubs'>

export function connections(program: Command): void {
  detailCommand<Connections>(program, {
    usage: 'connections',
    description: 'List the connections between nodes, and unreachable peers.',
    example: 'connections --node shop-2',
    part: 'connections',
    head: ['PEER', 'TRANSPORT', 'STATE', 'AGE', 'IDLE', 'RTT', 'LOST', 'UNSENT', 'PROBLEM'],
    rows: (part) => [...unreachable(part), ...connected(part), ...throughHubs(part)],
    below: { head: ['ENDED OR FAILED BY', 'SINCE START'], rows: ended },
    none: 'No open connections. Idle connections close and reopen on demand.',
  })
}

/** Rows for peers whose circuit breaker is not closed, unless a hub reaches them. */
function unreachable({ breakers, hubs }: Connections): readonly DetailRow[] {
  const routed = new Set(hubs?.routes.map(({ peer }) => peer))
  return breakers
    .filter(({ peer, state }) => state !== 'closed' && !routed.has(peer))
    .map(({ peer, failures, lastError, retryInMs }) => {
      const next = retryInMs === 0 ? 'with the next message' : `in ${duration(retryInMs)}`
      const problem = `${lastError ?? 'no response'}; ${failures} dials failed, next attempt ${next}`
      const cells = [peer, '', paint('red', 'broken'), '', '', '', '', '', problem]
      return { weight: Number.POSITIVE_INFINITY, cells }
    })
}

/** A connection that breaks is replaced at once, or on demand, so the list of open ones does not show churn. */
function ended({ errors, counters }: Connections): readonly DetailRow[] {
  const causes = {
    ...errors,
    connectionsMax: counters.closedForRoom,
    idleTimeoutMs: counters.closedIdle,
  }
  return Object.entries(causes)
    .filter(([, count]) => count > 0)
    .map(([cause, count]) => ({ weight: count, cells: [cause, String(count)] }))
}

/** A session through a hub has no connection of its own to measure. */
function throughHubs({ hubs }: Connections): readonly DetailRow[] {
  return (hubs?.routes ?? []).map(({ peer, via }) => ({
    weight: 0,
    cells: [peer, `hub:${via}`, paint('green', 'active')],
  }))
}

/** An idle connection is rarely pinged, and its first reply may come from a peer that is still starting. */
function rttNote(answered: number, ageMs: number | null): string {
  if (answered === 1) return ' (at connect)'
  return ageMs !== null && ageMs > 70_000 ? ` (${duration(ageMs)} ago)` : ''
}

function connected({ connections: all }: Connections): readonly DetailRow[] {
  return all.map(({ peer, kind, state, ageMs, idleMs, pings, rttAgeMs, stats }) => {
    const { rttMs, sentPackets, lostPackets, bufferedBytes } = stats
    // HTTP/2 connections report no packet counts, because the OS handles TCP packets.
    const lost = sentPackets === 0 ? '' : percent(lostPackets / sentPackets)
    const rtt = pings.smoothedRttMs ?? (rttMs === 0 ? null : rttMs)
    const cells = [
      peer ?? '(not identified yet)',
      kind,
      state === 'active' ? paint('green', state) : state,
      duration(ageMs),
      duration(idleMs),
      milliseconds(rtt) + rttNote(pings.answered, rttAgeMs),
      lost,
      bufferedBytes === 0 ? '' : bytes(bufferedBytes),
    ]
    return { weight: bufferedBytes, cells }
  })
}
