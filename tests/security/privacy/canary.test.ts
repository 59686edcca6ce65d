// @module-tag ci
/** postgres-clients.test.ts repeats the part on jobs and database faults with every client library. */
import { InMemorySpanExporter } from '@opentelemetry/sdk-trace'
import { createJobClient, type JobClient, type Node, type NodeOptions } from 'nodosum'
import { expect, it } from 'vitest'
import { createPostgresTables, postgresStore } from '../../../packages/store/src/index.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { registerTracing } from '../../../tools/test-support/src/tracing.ts'
import { cluster, scratch } from '../../support/start-nodes.ts'
import { failDatabase } from './database-faults.ts'
import { leaksOf } from './exceptions.ts'
import { useJobHistory } from './job-history.ts'
import { canary, Outputs, tokens } from './outputs.ts'
import {
  failCalls,
  failCoordination,
  failJobs,
  failTopic,
  failWrites,
  fillStore,
  startShop,
} from './shop.ts'

const postgres = onePostgres()
const exporter = new InMemorySpanExporter()
registerTracing(exporter)

async function failEveryFeature(
  outputs: Outputs,
  options: () => Partial<NodeOptions>,
  client: JobClient | null,
) {
  exporter.reset()
  const a = await startShop(outputs, { ...options(), nodeId: 'a', join: { alone: true } })
  const discovery = { seeds: [`127.0.0.1:${a.address.port}`] }
  const b = await startShop(outputs, { ...options(), nodeId: 'b', discovery })
  await settled([a, b])
  for (const node of [a, b]) await failCalls(node)
  await failTopic(a, b)
  const ids = await failJobs(a, client)
  await failCoordination(a, outputs)
  for (const node of [a, b]) {
    await outputs.readNode(node)
    const statuses = await outputs.readRoutes(node, ids)
    // A new route that needs parameters fails here, until the canary passes them.
    const unread = [...statuses].filter(([, all]) => !all.includes(200) && !all.includes(403))
    expect(unread.map(([route]) => route)).toEqual(client ? [] : ['/api/v1/job-by-id'])
    for (const route of ['stored-schedules', 'handler-errors'])
      expect(statuses.get(`/api/v1/${route}`)).toEqual([403])
    const headers = { authorization: `Bearer ${tokens.payloads}` }
    const thrown = await fetch(`${node.adminUrl}/api/v1/handler-errors`, { headers })
    expect(await thrown.text()).toContain(canary('thrown'))
  }
  await useJobHistory(a, outputs, client !== null)
  await outputs.readNode(a)
  return { a, b, ids }
}

async function expectNoLeaks(outputs: Outputs, nodes: readonly Node[]): Promise<void> {
  await Promise.all(nodes.map((node) => node.close()))
  for (const { name, attributes, events, links, status } of exporter.getFinishedSpans()) {
    outputs.add('spans', JSON.stringify({ name, attributes, links }))
    for (const event of events) outputs.add(`span ${event.name}`, JSON.stringify(event))
    outputs.add('span status', status)
  }
  expect(leaksOf(outputs)).toEqual([])
  // The search works, and developers still get their own errors.
  expect([...outputs.found().keys()]).toEqual(
    expect.arrayContaining(['thrown in err of handler.failed', 'thrown in span status']),
  )
}

it('no output has application data after every feature has failed on SQLite', async () => {
  const outputs = new Outputs()
  const layers = { store: { bytesMax: 1_048_576 } }
  const options = () => ({ dataDirectory: scratch(), voters: ['a'], layers })
  const { a, b, ids } = await failEveryFeature(outputs, options, null)
  await fillStore(a, outputs)
  await outputs.readRoutes(a, ids)
  await expectNoLeaks(outputs, [a, b])
})

it('no output has application data after every feature has failed on PostgreSQL', async () => {
  const [outputs, server] = [new Outputs(), await postgres()]
  await createPostgresTables(server.pool)
  const options = () => ({ store: postgresStore(server.pool) })
  const client = createJobClient({ cluster, ...options(), logger: outputs.logger })
  const { a, b, ids } = await failEveryFeature(outputs, options, client)
  await failDatabase(server.pool, a, client, outputs)
  await outputs.readRoutes(a, ids)
  await server.crash()
  await failWrites(a, client, outputs)
  await outputs.readRoutes(b, ids)
  expect(outputs.textOf('errors of callers')).toMatch(/connect (ENOENT|ECONNREFUSED)/)
  await expectNoLeaks(outputs, [a, b])
})
