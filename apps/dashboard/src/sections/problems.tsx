import type { ClusterReport, VerdictProblem } from '@nodosum/admin'
import { Fragment } from 'preact'
import { capital, splitAtNames } from '../format/names.ts'
import { age, text } from '../format/quantities.ts'
import { moment } from '../format/times.ts'
import { nodeHash } from '../parts/node-hash.ts'
import { Name, Sentence } from '../parts/node-name.tsx'
import { useRowLimit } from '../parts/row-limit.tsx'
import { SeverityMark } from '../parts/state-mark.tsx'
import { evidenceLabel, hrefOf } from '../summaries/advice.ts'

const namedNodesMax = 3

interface Context {
  readonly report: ClusterReport
  readonly isStale: boolean
}

/** One row for each problem: how severe it is, since when, what to do and where to look. */
export function Problems({
  problems,
  ...context
}: Context & { problems: readonly VerdictProblem[] }) {
  const { shown, more } = useRowLimit(problems)
  return (
    <>
      <ul class="happened problems" aria-label="Problems">
        {shown.map((problem) => (
          <Row key={problem.id} problem={problem} {...context} />
        ))}
      </ul>
      {more}
    </>
  )
}

function Row({ problem, report, isStale }: Context & { problem: VerdictProblem }) {
  const { severity, title, detail, remedy, sinceMs, nodes, evidence } = problem
  const names = Object.keys(report.nodes)
  const runbook = hrefOf(problem.runbook)
  const isHeadline = title === report.verdict.headline
  const named = splitAtNames(`${title} ${detail}`, nodes).map((piece) => piece.text)
  const isNamed = nodes.every((node) => named.includes(node))
  return (
    <li class={isHeadline ? `${severity} is-headline` : severity}>
      <b class={isHeadline ? 'for-readers' : 'title'}>
        <Sentence text={title} names={names} />
      </b>{' '}
      {sinceMs != null && (
        <p class="since">
          {!isStale && <span>{describeAge(problem, report.atMs - sinceMs)} </span>}
          <small>
            since {moment(sinceMs, report.atMs)}
            {problem.id !== 'failed' && ' or earlier'}
          </small>
        </p>
      )}
      <p class="severity">
        <SeverityMark severity={severity} />
        {capital(severity)}
      </p>
      <p class="detail">
        <Sentence text={detail} names={names} />
        {!isNamed && <AffectedNodes nodes={nodes} />}
      </p>
      <p class="remedy">
        {remedy
          .split(/"(nodosum [^"]+)"/)
          .map((part, index) =>
            index % 2 === 1 ? (
              <code key={index}>{part}</code>
            ) : (
              <Sentence key={index} text={part} names={names} />
            ),
          )}
      </p>
      <p class="links">
        <a href={hrefOf(evidence) ?? '#nodes'}>{evidenceLabel(evidence)}</a>
        {runbook !== null && (
          <a href={runbook} rel="noreferrer">
            Runbook
          </a>
        )}
      </p>
    </li>
  )
}

/** A node's failure is a moment. Every other problem lasts, and may be older than the processes that report it. */
function describeAge({ id }: VerdictProblem, ageMs: number): string {
  return id === 'failed' ? `${text(age(ageMs))} ago` : `for ≥\u00a0${text(age(ageMs))}`
}

function AffectedNodes({ nodes }: { nodes: readonly string[] }) {
  return (
    <>
      {' Affects '}
      {nodes.slice(0, namedNodesMax).map((node, index) => (
        <Fragment key={node}>
          {index > 0 && (index === nodes.length - 1 ? ' and ' : ', ')}
          <a href={nodeHash(node)}>
            <Name name={node} />
          </a>
        </Fragment>
      ))}
      {nodes.length > namedNodesMax && ` and ${nodes.length - namedNodesMax} more`}.
    </>
  )
}
