import type { MethodStats, MetricsSnapshot } from '../ports.ts'
import { inSeconds, type Labels, type Metric, perPart, single } from './metric.ts'

export function methodsOf({ applications = {} }: MetricsSnapshot): [Labels, MethodStats][] {
  return Object.entries(applications).flatMap(([application, { methods }]) =>
    methods.map((one): [Labels, MethodStats] => [
      { application, method: one.method ?? '(untyped)', kind: one.kind },
      one,
    ]),
  )
}

export const methodMetrics: readonly Metric[] = perPart(
  ['application', 'method', 'kind'],
  methodsOf,
  [
    {
      name: 'nodosum_method_calls_total',
      type: 'counter',
      help: 'Requests, streams, messages and runs of jobs whose handler has ended on this node.',
      samples: ({ calls }) => single(calls),
    },
    {
      name: 'nodosum_method_errors_total',
      type: 'counter',
      help: 'Errors of the handler on this node, other than those that its contract declares.',
      samples: ({ errors }) => single(errors),
    },
    {
      name: 'nodosum_method_duration_seconds',
      type: 'histogram',
      help: 'Duration of the handler on this node, from its first call on. Above about 300 calls a second, it is sampled.',
      samples: ({ calls, durationMs }) => (calls === 0 ? [] : single(inSeconds(durationMs))),
    },
  ],
)
