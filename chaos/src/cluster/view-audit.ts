import type { ActionEntry, ViewJournals } from './view-journal.ts'
import { type Death, ViewTimeline } from './view-timeline.ts'

/** A guarantee, its measurement, and whether it held. */
export interface Finding {
  readonly what: string
  readonly measured: string
  readonly limit: string
  readonly isKept: boolean
}

export const falseDeathsCheck = 'reachable nodes that were declared dead'

/** Membership guarantees for clusters of real processes. */
export const promises = {
  /** A killed node is declared dead everywhere. */
  detectedWithinMs: 10_000,
  /** All views converge after the last start, a healed partition or a long pause. */
  rightWithinMs: 15_000,
  /** On lossy links, a false death is refuted. */
  takenBackWithinMs: 5_000,
} as const

/**
 * Compares the injected faults with the nodes' views. Empty journals fail.
 *
 * @param rightWithinMs Infinity if the views only have to converge eventually
 */
export function auditViews(
  journals: Pick<ViewJournals, 'views' | 'actions'>,
  rightWithinMs: number = promises.rightWithinMs,
): Finding[] {
  const timeline = new ViewTimeline(journals)
  return [
    ...completeness(timeline),
    ...rightness(timeline, rightWithinMs),
    ...detection(timeline),
    falseDeaths(timeline),
    ...faultsThatFired(timeline),
    ...noticedPartitions(timeline),
  ]
}

/** Every started node must have joined, unless it was killed first. */
function completeness({ actions, views }: ViewTimeline): Finding[] {
  const started = new Set(
    actions.flatMap((action) => (action.kind === 'start' ? action.nodes : [])),
  )
  const joined = new Set(views.filter(({ kind }) => kind === 'joined').map(({ node }) => node))
  const missing = [...started].filter((id) => !joined.has(id))
  const ended = views.filter(({ kind }) => kind === 'refused' || kind === 'closed')
  return [
    {
      what: 'nodes that joined',
      measured: `${joined.size} of ${started.size}`,
      limit: 'all, and at least one',
      isKept: started.size > 0 && missing.length === 0,
    },
    {
      what: 'nodes that closed unexpectedly',
      measured: ended.map((entry) => `${entry.node}: ${JSON.stringify(entry)}`).join('; ') || '0',
      limit: '0',
      isKept: ended.length === 0,
    },
  ]
}

function rightness(timeline: ViewTimeline, withinMs: number): Finding[] {
  return settlings(timeline).map(({ what, tookMs }) => ({
    what,
    measured: tookMs === null ? 'never' : seconds(tookMs),
    limit: Number.isFinite(withinMs) ? seconds(withinMs) : 'no limit',
    isKept: tookMs !== null && tookMs <= withinMs,
  }))
}

/** Returns the convergence time after each action. */
export function settlings(timeline: ViewTimeline): { what: string; tookMs: number | null }[] {
  const { actions } = timeline
  return actions.flatMap((action, at) => {
    const what = expectation(actions, at)
    if (what === null) return []
    const toMs = actions[at + 1]?.atMs ?? Number.POSITIVE_INFINITY
    return { what, tookMs: timeline.rightAfterMs(lastStartMs(timeline, action, toMs), toMs) }
  })
}

/** Returns when the last node called `createNode`, which excludes Node.js startup time. */
function lastStartMs({ views }: ViewTimeline, action: ActionEntry, toMs: number): number {
  if (action.kind !== 'start') return action.atMs
  const starts = views.filter(
    ({ kind, node, atMs }) =>
      kind === 'starting' && action.nodes.includes(node) && atMs >= action.atMs && atMs < toMs,
  )
  return Math.max(action.atMs, ...starts.map(({ atMs }) => atMs))
}

/** Describes the convergence expected after an action; null if none is. */
function expectation(actions: readonly ActionEntry[], at: number): string | null {
  const action = actions[at]
  const next = actions[at + 1]
  if (action?.kind === 'start' && next?.kind !== 'start') {
    return `views converge after the start of ${action.nodes.length} nodes`
  }
  if (action?.kind === 'heal') return 'views converge after the network heals'
  if (action?.kind === 'continue') return 'views converge after a pause'
  return null
}

function detection(timeline: ViewTimeline): Finding[] {
  return detections(timeline).map(({ of, others, tookMs }) => ({
    what: `${of}, killed, declared dead by all ${others} others`,
    measured: tookMs === null ? 'never' : seconds(tookMs),
    limit: seconds(promises.detectedWithinMs),
    isKept: tookMs !== null && tookMs <= promises.detectedWithinMs && others > 0,
  }))
}

/** Returns the time until all other nodes declared each killed node dead. */
export function detections(
  timeline: ViewTimeline,
): { of: string; others: number; tookMs: number | null }[] {
  const found: { of: string; others: number; tookMs: number | null }[] = []
  const living = new Set<string>()
  for (const [at, action] of timeline.actions.entries()) {
    if (action.kind === 'start') for (const id of action.nodes) living.add(id)
    if (action.kind !== 'kill') continue
    for (const id of action.nodes) living.delete(id)
    const next = timeline.actions[at + 1]
    // A node that restarts immediately need not be declared dead.
    if (next?.kind === 'start') {
      if (next.atMs - action.atMs < promises.detectedWithinMs / 2) continue
    }
    for (const of of action.nodes) {
      const tookMs = timeline.detectedMs(of, action.atMs, [...living])
      found.push({ of, others: living.size, tookMs })
    }
  }
  return found
}

function falseDeaths({ deaths, actions }: ViewTimeline): Finding {
  const isLossy = actions.some(({ kind }) => kind === 'lose')
  const wrong = deaths.filter(({ excuse }) => excuse === null)
  const isHarmless = ({ takenBackMs }: Death): boolean =>
    isLossy && takenBackMs !== null && takenBackMs <= promises.takenBackWithinMs
  const bad = wrong.filter((death) => !isHarmless(death))
  const first = bad[0]
  const example = first === undefined ? '' : `, such as ${first.by} of ${first.of}`
  const count = `${wrong.length}${isLossy ? `, ${bad.length} not refuted in time` : ''}`
  return {
    what: falseDeathsCheck,
    measured: `${count}${example}`,
    limit: isLossy ? `each refuted within ${seconds(promises.takenBackWithinMs)}` : '0',
    isKept: bad.length === 0,
  }
}

/** A fault that never dropped a packet proves nothing. */
function faultsThatFired({ actions }: ViewTimeline): Finding[] {
  return actions.flatMap((action) =>
    action.kind !== 'heal'
      ? []
      : {
          what: 'packets dropped by the fault',
          measured: String(action.dropped),
          limit: 'above 0',
          isKept: action.dropped > 0,
        },
  )
}

/** A partition that no node detected does not test healing. */
function noticedPartitions({ actions, deaths }: ViewTimeline): Finding[] {
  return actions.flatMap((action) => {
    if (action.kind !== 'split') return []
    const pairs = action.sides.reduce((product, side) => product * side.length, 2)
    const across = deaths.filter(({ atMs, excuse }) => atMs > action.atMs && excuse === 'cut off')
    const noticed = new Set(across.map(({ by, of }) => `${by} ${of}`)).size
    const measured = `${noticed} of ${pairs}`
    const what = 'nodes declared dead across the partition, per observer'
    return { what, measured, limit: 'above 0', isKept: noticed > 0 }
  })
}

export function seconds(ms: number): string {
  return `${(ms / 1_000).toFixed(1)} s`
}
