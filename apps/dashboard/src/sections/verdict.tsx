import type { ClusterReport } from '@nodosum/admin'
import { dated } from '../format/times.ts'
import { NodeName, Sentence } from '../parts/node-name.tsx'
import { adviceParts, hrefOf } from '../summaries/advice.ts'
import { clusterSummary } from '../summaries/cluster.ts'

/** The status summary: impact, cause, next steps and low-priority notes. */
export function Verdict({ report, isStale }: { report: ClusterReport; isStale: boolean }) {
  const { verdict, nodes, atMs } = report
  const names = Object.keys(nodes)
  const say = (text: string) => <Sentence text={isStale ? dated(text, atMs) : text} names={names} />
  const { sentences, links } = adviceParts(verdict)
  const cluster = verdict.level === 'well' ? clusterSummary(report) : ''
  return (
    <div class="verdict">
      <h1>{isStale ? verdict.title.replace(/\bare\b/, 'were') : verdict.title}</h1>
      {verdict.happened.length > 0 && (
        <ul class="happened">
          {verdict.happened.map(({ node, text }) => (
            <li key={node ?? text}>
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
      <dl class="findings">
        {verdict.impact != null && <Finding term="Impact">{say(verdict.impact)}</Finding>}
        {verdict.why != null && <Finding term="Why">{say(verdict.why)}</Finding>}
        {verdict.next.length > 0 && (
          <Finding term="Next steps">
            {sentences.map((text) => (
              <p key={text}>{say(text)}</p>
            ))}
            {links.length > 0 && (
              <p class="buttons">
                {links.map(({ href, text }, index) => (
                  <a key={href} class={index === 0 ? 'button main' : 'button'} href={href}>
                    {text}
                  </a>
                ))}
              </p>
            )}
          </Finding>
        )}
        {verdict.canWait.length > 0 && (
          <Finding term="Low priority">
            {verdict.canWait.map(({ text, target }) => {
              const href = hrefOf(target)
              return <p key={text}>{href === null ? say(text) : <a href={href}>{say(text)}</a>}</p>
            })}
          </Finding>
        )}
        {cluster !== '' && <Finding term="Cluster">{say(cluster)}</Finding>}
      </dl>
      <Announcement report={report} />
    </div>
  )
}

function Finding({ term, children }: { term: string; children: preact.ComponentChildren }) {
  return (
    <>
      <dt>{term}</dt>
      <dd>{children}</dd>
    </>
  )
}

/** Announces changes to screen readers. Ages are omitted because they change every second. */
function Announcement({ report: { verdict } }: { report: ClusterReport }) {
  const facts = verdict.happened.map(({ node, text }) => `${node ?? ''} ${text}`)
  return (
    <p class="for-readers" role="status">
      {[`${verdict.title}.`, ...facts].join(' ').replace(/,?\s?(?<!\d)\d+\s(s|min|h) ago/g, '')}
    </p>
  )
}
