import type { ClusterReport } from '@nodosum/admin'
import { dated, zoned } from '../format/times.ts'
import { NodeName, Sentence } from '../parts/node-name.tsx'
import { hrefOf } from '../summaries/advice.ts'
import { Problems } from './problems.tsx'
import { NodeRing } from './ring.tsx'
import { Running } from './running.tsx'

/** A longer list takes the width of the page, and the ring moves below it. */
const besideRingMax = 2

/** The top of the overview: the headline, the problems, what is over or harmless, and what is running. */
export function Verdict({
  report,
  isStale,
  hasRequests,
}: {
  report: ClusterReport
  isStale: boolean
  hasRequests: boolean
}) {
  const { verdict, nodes, atMs } = report
  const { headline, problems, notes } = verdict
  const names = Object.keys(nodes)
  const say = (text: string) => <Sentence text={isStale ? dated(text, atMs) : text} names={names} />
  const events = notes.filter(({ target }) => target == null)
  const hints = notes.filter(({ target }) => target != null)
  const facts = [
    ...problems.map((one) => `${one.title}.`),
    ...events.map(({ node, text }) => `${node ?? ''} ${text}`),
  ]
  return (
    <div class={problems.length > besideRingMax ? 'lead is-long' : 'lead'} id="now">
      <div class="verdict">
        <h1>{isStale ? headline.replace(/\bare\b/, 'were') : headline}</h1>
        {problems.length > 0 && <Problems {...{ problems, report, isStale }} />}
        {/* Ages are not announced, because they change every second. */}
        <p class="for-readers" role="status">
          {[...new Set([`${headline}.`, ...facts.map((fact) => zoned(fact))])]
            .join(' ')
            .replace(/,?\s?(?<!\d)\d+\s(s|min|h) ago/g, '')}
        </p>
      </div>
      <div class="context">
        {events.length > 0 && (
          <ul class="happened">
            {events.map(({ node, text }, index) => (
              <li key={index}>
                {node != null && (
                  <>
                    <NodeName name={node} state={nodes[node]?.state ?? 'left'} />{' '}
                  </>
                )}
                {say(text)}
              </li>
            ))}
          </ul>
        )}
        {problems.length > besideRingMax && <h2>In this cluster</h2>}
        <dl class="findings">
          {verdict.level !== 'starting' && <Running report={report} />}
          {hints.length > 0 && (
            <>
              <dt>Low priority</dt>
              <dd>
                {hints.map(({ text, target }, index) => (
                  <p key={index}>
                    <a href={hrefOf(target) ?? '#nodes'}>{say(text)}</a>
                  </p>
                ))}
              </dd>
            </>
          )}
          {problems.length === 0 && verdict.next[0] !== undefined && (
            <>
              <dt>Next step</dt>
              <dd>{say(verdict.next[0].text)}</dd>
            </>
          )}
        </dl>
      </div>
      {names.length > 1 && <NodeRing {...{ report, isStale, hasRequests }} />}
    </div>
  )
}
