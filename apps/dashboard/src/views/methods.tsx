import type { ClusterMethods } from '@nodosum/admin/internal'
import { list } from '../format/names.ts'
import { usePolled } from '../live/polled.ts'
import { Section } from '../parts/section.tsx'
import { Banner } from '../sections/banner.tsx'
import { queueName } from '../summaries/jobs.ts'
import { methodsTitle } from '../summaries/methods.ts'
import { ErrorTexts } from './methods/error-texts.tsx'
import { MethodTable, NodeTable } from './methods/method-table.tsx'
import { PollProblem, ViewLead, type ViewProps } from './view.tsx'

const note = 'Measured in the handlers. Percentiles are estimated from histograms.'

/** The calls, errors and durations of all methods, or of one method on each node. */
export function MethodsView({ report, query, canViewPayloads }: ViewProps) {
  const filter = new URLSearchParams(
    [...query].filter(([name]) => name === 'application' || name === 'method'),
  )
  const polled = usePolled<ClusterMethods>(`methods?${filter}`)
  const { data, error } = polled
  const { methods = [], missing = [] } = data ?? {}
  const fallback = error === null ? 'Loading methods…' : 'The state of the methods is unknown'
  const gap = `${list(missing)} did not report them, as a node without admin or of an earlier release does.`
  const noted = <p class="small soft">{note}</p>
  return (
    <>
      <ViewLead title={data === null || error !== null ? fallback : methodsTitle(data)}>
        {filter.size > 0 && (
          <p class="happened">
            Only {[...filter.values()].filter(Boolean).join('/')} is shown.{' '}
            <a href="#methods">Show all methods</a>
          </p>
        )}
        <PollProblem what="the methods" polled={polled} />
        {missing.length > 0 && <Banner notice={{ title: 'Calls are missing.', text: gap }} />}
      </ViewLead>
      <div class={error === null ? undefined : 'is-old'}>
        {methods.length > 0 && (
          <Section
            id="served"
            title="Methods"
            summary="In the last 15 minutes, on the nodes that still run."
            note={noted}
          >
            <MethodTable key={String(filter)} methods={methods} report={report} />
          </Section>
        )}
        {methods.map(
          (row) =>
            row.nodes && (
              <Section
                key={row.kind}
                id={`${row.kind}-nodes`}
                title="By node"
                summary={`${queueName(row)} on each node that has served it.`}
              >
                <NodeTable row={row} report={report} />
              </Section>
            ),
        )}
        {methods.some(({ errors }) => errors > 0) && (
          <ErrorTexts {...{ filter, report, canViewPayloads }} />
        )}
      </div>
    </>
  )
}
