import type { Tracing } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import { failure, TestCluster } from '../cluster.ts'

/** A tracer that records its callbacks. */
function follower(name: string, told: string[]): Tracing {
  return {
    sending: ({ application }) => ({
      headers: { [name]: application },
      retried: () => undefined,
      ended: ({ reply }, failed) => told.push(`${name} reply ${failed?.type ?? reply}`),
    }),
    handling: ({ headers, payload }) => ({
      logFields: { [name]: 'yes' },
      run: (call) => call(),
      failed: ({ type }) => told.push(`${name} failed ${type}`),
      ended: () => told.push(`${name} handled ${payload} with ${Object.keys(headers)}`),
    }),
    refused: ({ kind, from, code }) => told.push(`${name} refused a ${kind} of ${from}: ${code}`),
  }
}

it('a tap observes calls alongside the tracer, which alone sets the trace headers', async () => {
  const cluster = new TestCluster()
  const [a, b] = [cluster.node('a'), cluster.node('b')]
  const told: string[] = []
  for (const { service } of [a, b]) {
    service.tracing = follower('tracer', told)
    service.tap = follower('tap', told)
  }
  let fields = {}
  b.service.application('echo').onRequest((payload, { logFields }) => {
    fields = logFields
    return payload
  })
  const ask = (application: string): Promise<unknown> =>
    a.service.application(application).request('b', 'tea')
  await ask('echo')
  expect(fields).toMatchObject({ tracer: 'yes' })
  expect(fields).not.toHaveProperty('tap')
  expect(told.splice(0)).toEqual([
    'tracer handled tea with tracer',
    'tap handled tea with tracer',
    'tracer reply tea',
    'tap reply tea',
  ])
  for (const { service } of [a, b]) service.tracing = null
  await failure(ask('none'))
  const code = 'ERR_NODOSUM_NO_HANDLER'
  expect(told.splice(0)).toEqual([`tap refused a request of a: ${code}`, `tap reply ${code}`])
  for (const { service } of [a, b]) service.tap = null
  await failure(ask('none'))
  expect(told).toEqual([])
})
