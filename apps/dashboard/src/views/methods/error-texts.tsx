import type { HandlerErrors } from '@nodosum/admin/internal'
import { list, plural } from '../../format/names.ts'
import { moment } from '../../format/times.ts'
import { usePolled } from '../../live/polled.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { Section } from '../../parts/section.tsx'
import { queueName } from '../../summaries/jobs.ts'
import { methodHash } from '../../summaries/methods.ts'
import { PollProblem, type ViewProps } from '../view.tsx'

/** Each read is audited. */
const intervalMs = 10_000

interface ErrorTextsProps extends Pick<ViewProps, 'report' | 'canViewPayloads'> {
  readonly filter: URLSearchParams
}

/** What the handlers have thrown, where, and since when. */
export function ErrorTexts({ filter, report: { atMs }, canViewPayloads }: ErrorTextsProps) {
  const polled = usePolled<HandlerErrors>(
    canViewPayloads ? `handler-errors?${filter}` : null,
    intervalMs,
  )
  const { errors = [], missing = [] } = polled.data ?? {}
  const { shown, more } = useRowLimit(errors)
  const summary = canViewPayloads
    ? 'What the handlers have thrown, the most frequent first.'
    : 'The texts of errors may quote application data, so they require the payloads scope.'
  return (
    <Section id="thrown" title="Errors" summary={summary}>
      <PollProblem what="the errors" polled={polled} />
      {shown.map((error) => (
        <div key={`${queueName(error)} ${error.text}`} class="thrown">
          <p class="user-text failed">{error.text}</p>
          <small>
            <a href={methodHash(error)}>{queueName(error)}</a>, {plural(error.count, 'time')} on{' '}
            {list(error.nodes)}; first at {moment(error.firstMs, atMs)}, last at{' '}
            {moment(error.lastMs, atMs)}
          </small>
        </div>
      ))}
      {more}
      {[...Map.groupBy(missing, ({ reason }) => reason)].map(([reason, nodes]) => (
        <p
          key={reason}
          class="soft"
        >{`Without those of ${list(nodes.map(({ node }) => node))}: ${reason}.`}</p>
      ))}
    </Section>
  )
}
