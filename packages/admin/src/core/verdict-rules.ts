import { clusterProblems } from './cluster-problems.ts'
import type { NodeRow } from './cluster-report.ts'
import {
  formatAgo,
  formatDuration,
  formatList,
  formatMegabytes,
  formatPercent,
  pluralize,
} from './format.ts'
import { failed, recovered, unknownOutcomes } from './loss-rules.ts'
import { crashLoopTitle, explainsFailures } from './membership-problems.ts'
import { isPresent } from './node-report.ts'
import {
  blockedMs,
  busyRatio,
  byState,
  type Evidence,
  type Finding,
  heapFullRatio,
  type VerdictRule,
  withRunbook,
} from './verdict-rule.ts'

function present(evidence: Evidence): [string, NodeRow][] {
  return Object.entries(evidence.nodes).filter(([, row]) => isPresent(row))
}

function hasCheck({ checks }: NodeRow, name: string): boolean {
  return checks.some((check) => check.name === name)
}

/** A shorter drain is a step of a rolling restart. */
const routineDrainMs = 300_000

const runbooksByCheck: ReadonlyMap<string, readonly [topic: string, alert: string]> = new Map([
  ['certificate', ['certificate expiry', 'NodosumCertificateExpiring']],
  ['transport', ['connection failures', 'NodosumConnectionFailuresHigh']],
  ['event-loop', ['event loop lag', 'NodosumEventLoopLag']],
  ['dead-letters', ['dead letters', 'NodosumDeadLetters']],
  ['heap', ['memory growth', 'NodosumMemoryGrowth']],
])

function runbookOf(
  check: string,
  title: string,
  isCritical: boolean,
): readonly [topic: string, alert: string] {
  if (title === crashLoopTitle) return ['node failure', 'NodosumMembersFailing']
  const alert = isCritical ? 'NodosumHealthCheckFailing' : 'NodosumHealthCheckWarning'
  return runbooksByCheck.get(check) ?? ['health checks', alert]
}

/** Reports every health check of every layer. A new check needs no rule of its own. */
const healthChecks: VerdictRule = {
  name: 'a health check has a problem',
  find: (evidence) => {
    const down = new Set(
      [failed, suspected].flatMap((rule) => rule.find(evidence)).map(({ node }) => node),
    )
    // A failed node outranks warnings, except its cause, and stranded jobs, whose title names that node.
    const hasFailure = failed.find(evidence).some(({ isOver }) => isOver !== true)
    return clusterProblems(evidence.nodes)
      .filter(({ peers }) => peers.length === 0 || !peers.every((peer) => down.has(peer)))
      .map(
        ({ check, title, text, remedy, severity }): Finding =>
          severity === 'minor'
            ? { canWait: { text: `${text}. ${remedy}`, target: '#nodes' } }
            : {
                ...((!hasFailure ||
                  severity === 'critical' ||
                  check === 'stranded-jobs' ||
                  explainsFailures(title)) && {
                  title,
                }),
                happened: text,
                next: withRunbook(remedy, ...runbookOf(check, title, severity === 'critical')),
              },
      )
  },
}

const suspected: VerdictRule = {
  name: 'a node is suspect',
  find: (evidence) =>
    byState(evidence, 'suspect').map(([node, { room }]) => ({
      node,
      happened:
        room !== null && room.blockedMs > blockedMs
          ? `is responding slowly: its event loop was blocked for ${formatDuration(room.blockedMs)}`
          : 'is not responding to its peers; new requests are routed elsewhere',
      next: [
        {
          text: `Wait a few seconds: ${node} will either recover or be declared failed.`,
          target: `node:${node}`,
        },
      ],
    })),
}

const draining: VerdictRule = {
  name: 'a node is draining',
  find: (evidence) =>
    byState(evidence, 'draining').map(([node, { sinceMs, running, drain }]) => {
      const isOver = evidence.atMs - sinceMs < routineDrainMs
      if (drain?.isOver === true && drain.left === 0) {
        const { stranded = 0, stateLost = 0 } = drain
        if (stranded + stateLost === 0)
          return { node, happened: 'has drained and can be stopped', isOver }
        const kept = [
          ...(stranded > 0 ? [pluralize(stranded, 'job')] : []),
          ...(stateLost > 0 ? [pluralize(stateLost, 'state entry', 'state entries')] : []),
        ]
        return { node, happened: `has drained, but no other node took ${formatList(kept)}` }
      }
      const left =
        running === null || running === 0 ? '' : `; ${pluralize(running, 'request')} still running`
      return {
        node,
        happened: `is draining (requested ${formatAgo(evidence.atMs - sinceMs)})${left}`,
        isOver,
      }
    }),
}

const disagreement: VerdictRule = {
  name: 'the nodes disagree',
  find: ({ sides }) => {
    const [own, other] = sides
    if (own === undefined || other === undefined) return []
    return [
      {
        happened: `Nodes disagree on membership: ${formatList(own)} ${own.length === 1 ? 'sees' : 'see'} different members than ${formatList(other)}`,
        why: 'This is normal for a few seconds after a membership change. If it persists, the network is partitioned.',
        next: [{ text: 'Check the links between the nodes.', target: '#links' }],
      },
    ]
  },
}

const silent: VerdictRule = {
  name: 'a node reports no stats',
  find: (evidence) => {
    const alive = evidence.silent.filter((node) => evidence.nodes[node]?.state === 'alive')
    const groups = Map.groupBy(alive, (node) => evidence.nodes[node]?.isDenied === true)
    return [...groups].map(([isDenied, nodes]) => {
      const text = isDenied
        ? `An access rule for nodosum.admin does not let ${evidence.by} read ${formatList(nodes)}. Use a node that the rule allows.`
        : `${formatList(nodes)} did not report stats and ${nodes.length === 1 ? 'is' : 'are'} excluded from the totals`
      return { canWait: { text, target: '#nodes' } }
    })
  },
}

const busy: VerdictRule = {
  name: 'a node is busy',
  find: (evidence) =>
    present(evidence)
      .filter(([, { room }]) => (room?.busy ?? 0) > busyRatio)
      .map(([node, { room }]) => ({
        node,
        happened: `is ${formatPercent(room?.busy ?? 0)} busy, so its replies are delayed`,
        next: withRunbook(
          `Take a CPU profile of ${node} to find the cause, or add another instance.`,
          'event loop lag',
          'NodosumEventLoopLag',
        ),
      })),
}

/** For nodes without the `heap` check, such as those of older versions. */
const memory: VerdictRule = {
  name: 'memory is low',
  find: (evidence) =>
    present(evidence)
      .filter(([, row]) => !hasCheck(row, 'heap'))
      .filter(([, { room }]) => room !== null && room.heapBytes > heapFullRatio * room.heapBytesMax)
      .map(([node, { room }]) => ({
        node,
        happened: `is about to run out of memory: ${formatMegabytes(room?.heapBytes ?? 0)} of ${formatMegabytes(room?.heapBytesMax ?? 0)} MB`,
        next: withRunbook(
          `Drain and restart ${node} before it crashes. A heap snapshot shows what is retaining memory.`,
          'memory growth',
          'NodosumMemoryGrowth',
        ),
      })),
}

/** For nodes without the `messaging` check, such as those of `openAdmin`. */
const errorBudget: VerdictRule = {
  name: 'an error budget is exhausted',
  find: (evidence) =>
    Object.entries(
      present(evidence).some(([, row]) => hasCheck(row, 'messaging')) ? {} : evidence.applications,
    )
      .filter(([, { budgetUsed }]) => budgetUsed >= 1)
      .map(([name, { failed: failures }]) => ({
        happened: `${name} has exhausted its error budget (${pluralize(failures, 'failed request')} so far)`,
        next: [
          {
            text: `Check which errors ${name} returns, and on which node.`,
            target: '#applications',
          },
        ],
      })),
}

const poorLinks: VerdictRule = {
  name: 'a link is degraded',
  find: ({ links }) => {
    const reportedPairs = new Set<string>()
    return Object.entries(links).flatMap(([from, peers]) =>
      Object.entries(peers)
        .filter(([, { isPoor, problem }]) => isPoor && problem === null)
        // Both directions share a network path, so report each pair once.
        .filter(([to]) => !reportedPairs.has(`${to} ${from}`) && reportedPairs.add(`${from} ${to}`))
        .map(([to, { rttMs, usualRttMs, lost }]) => {
          const why =
            lost !== null && lost > 0.01
              ? `is losing ${formatPercent(lost)} of its packets`
              : `is slow: ${rttMs?.toFixed(1)} ms, usually ${usualRttMs?.toFixed(1)} ms`
          return { canWait: { text: `The link from ${from} to ${to} ${why}`, target: '#links' } }
        }),
    )
  },
}

const versions: VerdictRule = {
  name: 'versions differ',
  find: (evidence) => {
    const found = new Set(present(evidence).flatMap(([, { version }]) => version ?? []))
    if (found.size < 2) return []
    const text = `Nodes run versions ${formatList([...found].toSorted())}`
    return [{ canWait: { text, target: '#nodes' } }]
  },
}

/** All rules, in display order. */
export const verdictRules: readonly VerdictRule[] = [
  failed,
  unknownOutcomes,
  healthChecks,
  disagreement,
  memory,
  busy,
  errorBudget,
  suspected,
  draining,
  recovered,
  silent,
  poorLinks,
  versions,
]
