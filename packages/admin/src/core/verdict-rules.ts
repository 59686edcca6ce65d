import { formatList, formatPercent, pluralize } from './format.ts'
import { failed, recovered, unknownOutcomes } from './loss-rules.ts'
import { crashLoopTitle, explainsFailures, mergeProblems, splitTitle } from './merge-problems.ts'
import { slowMethod } from './method-rules.ts'
import { busy, draining, memory, silent, suspected } from './node-rules.ts'
import { healthEntry } from './problem-list.ts'
import {
  type Finding,
  hasCheck,
  present,
  runbookUrl,
  type VerdictRule,
  withRunbook,
} from './verdict-rule.ts'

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
    return mergeProblems(evidence.nodes)
      .filter(({ peers }) => peers.length === 0 || !peers.every((peer) => down.has(peer)))
      .map((merged): Finding => {
        const { check, title, text, remedy, severity } = merged
        const isCritical = severity === 'critical'
        const [topic, alert] = runbookOf(check, title, isCritical)
        const problem = { ...healthEntry(merged, evidence.nodes), runbook: runbookUrl(alert) }
        if (severity === 'minor')
          return { canWait: { text: `${text}. ${remedy}`, target: '#nodes' }, problem }
        const canLead =
          !hasFailure || isCritical || check === 'stranded-jobs' || explainsFailures(title)
        return {
          ...(canLead && { title }),
          happened: text,
          next: withRunbook(remedy, topic, alert),
          problem,
        }
      })
  },
}

const disagreement: VerdictRule = {
  name: 'the nodes disagree',
  find: ({ sides, nodes }) => {
    const [own, other] = sides
    if (own === undefined || other === undefined) return []
    const title = 'Nodes disagree on membership'
    const views = `${formatList(own)} ${own.length === 1 ? 'sees' : 'see'} different members than ${formatList(other)}`
    const why =
      'This is normal for a few seconds after a membership change. If it persists, the network is partitioned.'
    const isSplit = mergeProblems(nodes).some((problem) => problem.title === splitTitle)
    return [
      {
        happened: `${title}: ${views}`,
        why,
        next: [{ text: 'Check the links between the nodes.', target: '#links' }],
        ...(!isSplit && {
          problem: { id: 'disagreement', check: 'members', title, detail: `${views}. ${why}` },
        }),
      },
    ]
  },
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
        problem: {
          id: `error-budget ${name}`,
          check: 'messaging',
          title: `${name} has exhausted its error budget`,
          detail: `${pluralize(failures, 'request')} failed so far.`,
        },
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
  slowMethod,
  errorBudget,
  suspected,
  draining,
  recovered,
  silent,
  poorLinks,
  versions,
]
