import type { ClusterReport } from '@nodosum/admin'
import type { MethodFigures, MethodRow } from '@nodosum/admin/internal'
import { processOf } from '../../cluster/members.ts'
import { plural } from '../../format/names.ts'
import { duration } from '../../format/quantities.ts'
import { moment } from '../../format/times.ts'
import { Amount, Count, Rate } from '../../parts/amount.tsx'
import { nodeHash } from '../../parts/node-hash.ts'
import { useRowLimit } from '../../parts/row-limit.tsx'
import { queueName } from '../../summaries/jobs.ts'
import { failureText, methodHash, slownessText } from '../../summaries/methods.ts'

const slowNodesShown = 3

export function MethodTable({
  methods,
  report,
}: {
  methods: readonly MethodRow[]
  report: ClusterReport
}) {
  const { shown, more } = useRowLimit(methods, 30)
  return (
    <>
      <table>
        <Head first="Method" />
        <tbody>
          {shown.map((row) => (
            <tr key={`${queueName(row)} ${row.kind}`}>
              <td>
                <a href={methodHash(row)}>{queueName(row)}</a>{' '}
                <span class="soft">{`${row.kind}, on ${plural(row.nodeCount, 'node')}`}</span>
                {row.slowOn.slice(0, slowNodesShown).map((one) => (
                  <small
                    key={one.node}
                    class="failed"
                  >{`Slow on ${one.node} ${slownessText(one, report.atMs)}`}</small>
                ))}
                {row.errors > 0 && <small class="failed">{failureText(row, report.atMs)}</small>}
              </td>
              <Figures of={row} />
            </tr>
          ))}
        </tbody>
      </table>
      {more}
    </>
  )
}

export function NodeTable({ row, report }: { row: MethodRow; report: ClusterReport }) {
  const { shown, more } = useRowLimit(row.nodes ?? [])
  return (
    <>
      <table>
        <Head first="Node" />
        <tbody>
          {shown.map((own) => {
            const slow = row.slowOn.find(({ node }) => node === own.node)
            return (
              <tr key={own.node}>
                <td>
                  <a href={nodeHash(own.node)}>{own.node}</a>{' '}
                  <span class="soft">{processOf(report.nodes[own.node])}</span>
                  {slow && <small class="failed">Slow {slownessText(slow, report.atMs)}</small>}
                  {own.failingSinceMs !== undefined && (
                    <small class="failed">
                      Errors since {moment(own.failingSinceMs, report.atMs)}
                    </small>
                  )}
                </td>
                <Figures of={own} />
              </tr>
            )
          })}
        </tbody>
      </table>
      {more}
    </>
  )
}

function Head({ first }: { first: string }) {
  return (
    <thead>
      <tr>
        <th>{first}</th>
        <th class="number wide-only">Rate</th>
        <th class="number">Calls</th>
        <th class="number">Errors</th>
        <th class="number wide-only">Mean</th>
        <th class="number">p99</th>
      </tr>
    </thead>
  )
}

function Figures({ of: { callsPerS, calls, errors, meanMs, p99Ms } }: { of: MethodFigures }) {
  return (
    <>
      <td class="number wide-only">
        <Rate of={callsPerS} />
      </td>
      <td class="number">
        <Count of={calls} />
      </td>
      <td class={errors > 0 ? 'number failed' : 'number'}>
        <Count of={errors} />
      </td>
      <td class="number wide-only">
        <Amount of={duration(meanMs)} />
      </td>
      <td class="number">
        <Amount of={duration(p99Ms)} />
      </td>
    </>
  )
}
