import type { NodeRow } from './cluster-report.ts'
import { sumIncidentsAround } from './delivery-incidents.ts'
import {
  formatAgo,
  formatDuration,
  formatList,
  formatMegabytes,
  formatPercent,
  pluralize,
} from './format.ts'
import { earliest, mergeProblems, splitTitle } from './merge-problems.ts'
import { isDisposed, type ResourceUsage } from './node-report.ts'
import { isGeneratedName, processPrefix } from './process-names.ts'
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

/** How long to report a failed member, which may never rejoin. */
const failureShownMs = 900_000

/** How long a recovered node is reported, so that an operator who arrives late still sees it. */
const recoveryShownMs = 300_000

/** A member that left this long before a failure was detected has lost no calls to it. */
const detectionMs = 60_000

/** Names a cause only if the node's last report shows one. */
function describeCause(room: ResourceUsage | null): string {
  if (room === null) return 'Unknown: no node has its last report. Check its logs.'
  const { heapBytes, heapBytesMax } = room
  if (heapBytes > heapFullRatio * heapBytesMax) {
    return `Probably out of memory: its heap was at ${formatMegabytes(heapBytes)} of ${formatMegabytes(heapBytesMax)} MB when it last reported.`
  }
  if (room.blockedMs > blockedMs) {
    return `Unknown, but its event loop had been blocked for ${formatDuration(room.blockedMs)} when it last reported. Check its logs and exit code.`
  }
  return 'Unknown: its memory and event loop were healthy when it last reported. Its logs and exit code show whether it crashed, was killed or lost its network.'
}

function describeCauseBriefly(room: ResourceUsage | null): string {
  const hasClue =
    room !== null &&
    (room.heapBytes > heapFullRatio * room.heapBytesMax || room.blockedMs > blockedMs)
  return hasClue
    ? describeCause(room).replace(/^Unknown/, 'The cause is unknown')
    : 'The cause is unknown: check its logs and exit code.'
}

function describeCapacity(evidence: Evidence): string {
  const { busiest, busiestNode } = evidence.signals
  const who =
    busiestNode === null ? '' : `; the busiest, ${busiestNode}, is ${formatPercent(busiest)} busy`
  return busiest < busyRatio
    ? `The remaining nodes have spare capacity${who}.`
    : `The remaining nodes are near capacity${who}.`
}

/**
 * Describes what happened to the calls to a failed node. It never claims that nothing was lost: only the failed
 * process knew which of its own calls were still buffered.
 */
function describeLostWork(
  { incidents, account, silent, nodes, leftAtMs }: Evidence,
  node: string,
  failedAtMs: number,
): string {
  const { resent, failed: failures } = sumIncidentsAround(incidents, failedAtMs)
  const moved = resent === 0 ? '' : `; ${pluralize(resent, 'request')} rerouted to other nodes`
  if (account.unknownNew > 0) return moved
  const gaps = new Set([...silent, ...account.missing, ...account.incomplete])
  gaps.delete(node)
  for (const name of gaps) {
    const isBack = (nodes[name]?.state ?? 'left') !== 'left'
    const leftMs = leftAtMs?.get(name)
    if (isBack || leftMs === undefined) continue
    // The stats of a member that left much later include the outcomes of its calls to the failed node.
    const hasReported = leftMs > failedAtMs + detectionMs && !account.missing.includes(name)
    if (hasReported || leftMs < failedAtMs - detectionMs) gaps.delete(name)
  }
  if (account.forgotten) gaps.add(pluralize(account.forgotten, 'former member'))
  // The samples do not say which node a call went to.
  const harm =
    failures === 0
      ? ''
      : `; ${pluralize(failures, 'call')} failed or timed out around that time, from any cause`
  if (gaps.size > 0)
    return `${moved}${harm}; the outcomes of calls from ${formatList([...gaps])} are unavailable`
  return moved + (harm || '; no call to it is known to be lost')
}

function describeRemedy(node: string, row: NodeRow): string {
  if (row.hasDataDirectory)
    return `Restart ${node}. Its data directory may hold jobs; if that is lost, run "nodosum remove ${node}".`
  if (isDisposed(row)) return `Capacity is reduced: start a replacement for ${node}.`
  return isGeneratedName(node)
    ? `Start a replacement for ${node}, or check its network if it is still running.`
    : `Restart ${node}.`
}

export const failed: VerdictRule = {
  name: 'a node failed',
  find: (evidence) => {
    const isSplit = mergeProblems(evidence.nodes).some(({ title }) => title === splitTitle)
    return byState(evidence, 'failed')
      .filter(([, { sinceMs }]) => evidence.atMs - sinceMs < failureShownMs)
      .map(([node, row]): Finding => {
        const lostWork = describeLostWork(evidence, node, row.sinceMs)
        const when = `${formatAgo(evidence.atMs - row.sinceMs)}${lostWork}`
        // It is probably running on the other side, and the split has its own remedy.
        if (isSplit && !row.isGone) return { node, happened: `became unreachable ${when}` }
        return {
          node,
          happened: `failed ${when}`,
          why: describeCause(row.room),
          problem: {
            id: 'failed',
            check: 'members',
            severity: 'critical',
            title: `${node} failed`,
            detail: [lostWork.slice('; '.length), describeCauseBriefly(row.room)]
              .filter((text) => text !== '')
              .join('. '),
            remedy: describeRemedy(node, row),
            sinceMs: row.sinceMs,
            shared: {
              title: 'failed',
              detail: describeCapacity(evidence),
              remedy:
                'Check their logs, hosts and network. Restart those with a data directory, and replace the others.',
            },
          },
          next: withRunbook(
            `${describeRemedy(node, row)} ${describeCapacity(evidence)}`,
            'node failure',
            'NodosumMembersFailing',
          ),
        }
      })
      .concat(findLongMissing(evidence))
  },
}

/** A member with a data directory needs a decision, however long ago it failed. */
function findLongMissing(evidence: Evidence): readonly Finding[] {
  return byState(evidence, 'failed')
    .filter(
      ([, row]) =>
        row.isGone && row.hasDataDirectory && evidence.atMs - row.sinceMs >= failureShownMs,
    )
    .map(([node, row]) => ({
      isOver: true,
      canWait: {
        text: `${node} is still missing. ${describeRemedy(node, row)}`,
        target: `node:${node}`,
      },
    }))
}

/** Lists the failures that no longer reduce capacity, the latest first. */
function describePastFailures(evidence: Evidence): readonly Finding[] {
  return (evidence.pastFailures ?? []).toReversed().map(({ member, failedAtMs, successor }) => {
    const { nodeId: node } = member
    // After a deploy, nothing tells which of the new processes was meant for this one.
    const outcome = successor === null ? 'needs no replacement' : 'was replaced by a newer process'
    // The finding names no node, because the report has no row to link to.
    const happened = `${node} ${processPrefix(node, member.process)}failed ${formatAgo(evidence.atMs - failedAtMs)} and ${outcome}${describeLostWork(evidence, node, failedAtMs)}`
    return { happened, isOver: true }
  })
}

export const recovered: VerdictRule = {
  name: 'a node recovered',
  find: (evidence) =>
    evidence.failures
      .flatMap(({ node, failedAtMs, backAtMs }): readonly Finding[] => {
        const isBack = backAtMs !== null && evidence.nodes[node]?.state === 'alive'
        if (!isBack || evidence.atMs - backAtMs > recoveryShownMs) return []
        const away = formatDuration(backAtMs - failedAtMs)
        const happened = `has recovered: it failed ${formatAgo(evidence.atMs - failedAtMs)} and was down for ${away}${describeLostWork(evidence, node, failedAtMs)}`
        return [{ node, happened, isOver: true }]
      })
      .concat(describePastFailures(evidence)),
}

export const unknownOutcomes: VerdictRule = {
  name: 'outcomes are unknown',
  find: ({ account: { unknownNew: unknown }, incidents }) => {
    if (unknown === 0) return []
    const has = unknown === 1 ? 'has' : 'have'
    const happened = `${pluralize(unknown, 'message')} ${has} an unknown outcome`
    const impact =
      'The receiving node was lost before it confirmed them. The senders got DELIVERY_UNKNOWN.'
    return [
      {
        happened,
        impact,
        problem: {
          id: 'unknown-outcomes',
          check: 'outcomes',
          severity: 'critical',
          title: happened,
          detail: impact,
          sinceMs: earliest(incidents.filter((one) => one.unknown > 0).map(({ atMs }) => atMs)),
          evidence: '#account',
        },
        next: withRunbook(
          'Check on the receiver which ones were processed, or make the calls idempotent so that they are retried automatically.',
          'unknown delivery outcomes',
          'NodosumMessagesLost',
        ),
      },
    ]
  },
}
