/** The rules about single nodes that are still members. */
import type { NodeRow } from './cluster-report.ts'
import {
  byName,
  formatAgo,
  formatDuration,
  formatList,
  formatMegabytes,
  formatPercent,
  pluralize,
} from './format.ts'
import {
  blockedMs,
  busyRatio,
  byState,
  type Finding,
  type FoundProblem,
  hasCheck,
  heapFullRatio,
  present,
  type VerdictRule,
  withRunbook,
} from './verdict-rule.ts'

/** A shorter drain is a step of a rolling restart. */
const routineDrainMs = 300_000

/** A node that is busy for less time would make its row flicker. */
const burstMs = 5_000

export const suspected: VerdictRule = {
  name: 'a node is suspect',
  find: (evidence) =>
    byState(evidence, 'suspect').map(([node, { room, sinceMs }]) => {
      const blocked =
        room !== null && room.blockedMs > blockedMs
          ? `its event loop was blocked for ${formatDuration(room.blockedMs)}`
          : null
      const rerouted = 'New requests are routed elsewhere.'
      return {
        node,
        happened: blocked
          ? `is responding slowly: ${blocked}`
          : 'is not responding to its peers; new requests are routed elsewhere',
        next: [
          {
            text: `Wait a few seconds: ${node} will either recover or be declared failed.`,
            target: `node:${node}`,
          },
        ],
        problem: {
          id: 'suspect',
          check: 'members',
          title: `${node} is not responding`,
          detail: blocked ?? rerouted,
          sinceMs,
          shared: {
            title: 'are not responding',
            detail: rerouted,
            remedy: 'Wait a few seconds: they will either recover or be declared failed.',
          },
        },
      }
    }),
}

export const draining: VerdictRule = {
  name: 'a node is draining',
  find: (evidence) => {
    const rows = byState(evidence, 'draining')
    // The entry "No node accepts work" covers the drains of all nodes, and of an application's last ones.
    const isAll = rows.length === present(evidence).length
    return rows.map(([node, row]): Finding => {
      const found = describeDrain(row, evidence.atMs)
      if (found.isOver === true || isAll || row.lastFor !== undefined) return { node, ...found }
      const problem: FoundProblem = {
        id: 'draining',
        check: 'members',
        title: `${node} takes no work`,
        detail: `It ${found.happened}`,
        remedy: `Stop ${node} once it holds no work, or run "nodosum undrain ${node}".`,
        sinceMs: row.sinceMs,
        shared: {
          title: 'take no work',
          detail: 'Their drains began over five minutes ago, or left work behind.',
          remedy: 'Stop them once they hold no work, or run "nodosum undrain" for each.',
        },
      }
      return { node, ...found, problem }
    })
  },
}

function describeDrain({ sinceMs, running, drain, lastFor }: NodeRow, atMs: number): Finding {
  const isOver = atMs - sinceMs < routineDrainMs
  if (drain?.isOver === true && drain.left === 0) {
    const { stranded = 0, stateLost = 0 } = drain
    if (stranded + stateLost === 0) {
      const happened =
        lastFor === undefined
          ? 'has drained and can be stopped'
          : `has drained, but no other node accepts work for ${formatList(lastFor)}`
      return { happened, isOver }
    }
    const kept = [
      ...(stranded > 0 ? [pluralize(stranded, 'job')] : []),
      ...(stateLost > 0 ? [pluralize(stateLost, 'state entry', 'state entries')] : []),
    ]
    return { happened: `has drained, but no other node took ${formatList(kept)}` }
  }
  const left =
    running === null || running === 0 ? '' : `; ${pluralize(running, 'handler')} still running`
  return {
    happened: `is draining (requested ${formatAgo(atMs - sinceMs)})${left}`,
    isOver,
  }
}

export const silent: VerdictRule = {
  name: 'a node reports no stats',
  find: (evidence) => {
    const alive = evidence.silent.filter((node) => evidence.nodes[node]?.state === 'alive')
    const groups = Map.groupBy(alive, (node) => evidence.nodes[node]?.isDenied === true)
    return [...groups].map(([isDenied, nodes]) => {
      const off = nodes.filter((node) => evidence.nodes[node]?.isWithoutAdmin)
      const late = nodes.filter((node) => !off.includes(node))
      const cause = off.length === 0 ? '' : `; admin is not enabled on ${formatList(off)}`
      const text = isDenied
        ? `An access rule for nodosum.admin does not let ${evidence.by} read ${formatList(nodes)}. Use a node that the rule allows.`
        : `${formatList(nodes)} did not report stats and ${nodes.length === 1 ? 'is' : 'are'} excluded from the totals${cause}`
      const problem: FoundProblem = {
        id: isDenied ? 'denied' : 'silent',
        check: 'stats',
        severity: 'minor',
        title: `The health of ${nodes.length === 1 ? nodes[0] : `${nodes.length} nodes`} is unknown`,
        detail: isDenied
          ? `An access rule for nodosum.admin denies ${evidence.by} the stats.`
          : late.length === 0
            ? 'The admin option is not set there, so the stats are excluded from the totals.'
            : `The stats did not arrive in time, and are excluded from the totals${cause}.`,
        remedy: isDenied
          ? 'Use a node that the rule allows.'
          : late.length === 0
            ? 'Set the admin option on every node.'
            : 'If this lasts, check the load and the links, and that the admin option is set.',
        nodes: nodes.toSorted(byName),
      }
      return { canWait: { text, target: '#nodes' }, problem }
    })
  },
}

export const busy: VerdictRule = {
  name: 'a node is busy',
  find: (evidence) =>
    present(evidence)
      .filter(
        ([, { room, figuresAtMs }]) =>
          (figuresAtMs ?? evidence.atMs) - (room?.busySinceMs ?? Infinity) >= burstMs,
      )
      .map(([node, { room }]) => ({
        node,
        happened: `is ${formatPercent(room?.busy ?? 0)} busy, so its replies are delayed`,
        problem: {
          id: 'busy',
          check: 'event-loop',
          title: `${node} is overloaded`,
          detail: `It is ${formatPercent(room?.busy ?? 0)} busy, so its replies are delayed.`,
          sinceMs: room?.busySinceMs ?? null,
          shared: {
            title: 'are overloaded',
            detail: `They are over ${formatPercent(busyRatio)} busy, so their replies are delayed.`,
            remedy: 'Take a CPU profile of one to find the cause, or add instances.',
          },
        },
        next: withRunbook(
          `Take a CPU profile of ${node} to find the cause, or add another instance.`,
          'event loop lag',
          'NodosumEventLoopLag',
        ),
      })),
}

/** For nodes without the `heap` check, such as those of `openAdmin`. */
export const memory: VerdictRule = {
  name: 'memory is low',
  find: (evidence) =>
    present(evidence)
      .filter(([, row]) => !hasCheck(row, 'heap'))
      .filter(([, { room }]) => room !== null && room.heapBytes > heapFullRatio * room.heapBytesMax)
      .map(([node, { room }]) => ({
        node,
        happened: `is about to run out of memory: ${formatMegabytes(room?.heapBytes ?? 0)} of ${formatMegabytes(room?.heapBytesMax ?? 0)} MB`,
        problem: {
          id: 'memory',
          check: 'heap',
          title: `${node} is about to run out of memory`,
          detail: `Its heap is over ${formatPercent(heapFullRatio)} full.`,
          shared: {
            title: 'are about to run out of memory',
            detail: `Their heaps are over ${formatPercent(heapFullRatio)} full.`,
            remedy:
              'Drain and restart them one by one. A heap profile shows what is retaining memory.',
          },
        },
        next: withRunbook(
          `Drain and restart ${node} before it crashes. A heap profile shows what is retaining memory.`,
          'memory growth',
          'NodosumMemoryGrowth',
        ),
      })),
}
