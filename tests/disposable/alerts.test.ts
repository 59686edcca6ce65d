// @module-tag release
import { silentLogger } from '@nodosum/kernel'
import { contract, generateSecret, type Node, topic } from 'nodosum'
import pg from 'pg'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { nodeConfig } from '../../packages/nodosum/src/config/node-config.ts'
import { startNode } from '../../packages/nodosum/src/start/start-node.ts'
import { systemPorts } from '../../packages/nodosum/src/wiring/node-ports.ts'
import { postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { requirePrograms } from '../../tools/test-support/src/system-programs.ts'
import { scaledRules, serveMetrics, startPrometheus } from '../monitoring/prometheus-server.ts'
import { ready, startMember } from '../support/member-process.ts'
import { aliveOf } from '../support/start-nodes.ts'

beforeAll(() => requirePrograms('prometheus'))
const server = onePostgres()
const eventually = { timeout: 120_000, interval: 200 }
/** The rules run faster than the nodes, which makes silence harder to achieve. */
const minuteMs = 5_000

async function setUp(cluster: string) {
  const database = { ...(await server()).config, max: 4 }
  const listen = { host: '127.0.0.1', port: 0 }
  const options = { cluster, secret: generateSecret(), listen, logLevel: 'silent' } as const
  const pool = new pg.Pool(database)
  // `end` resolves before the connections have closed, and the server may stop first.
  pool.on('error', () => undefined)
  onTestFinished(() => pool.end())
  let cut = () => {}
  const onBegin = (listener: () => void) => {
    cut = listener
    return () => {}
  }
  const partition = { isActive: false, onBegin }
  const nodes: Node[] = []
  for (const ports of [systemPorts(), systemPorts(partition)]) {
    const config = nodeConfig({ ...options, store: postgresStore(pool) }, undefined)
    const { node } = await startNode(config, silentLogger, ports)
    onTestFinished(() => node.close())
    node.application('stock').onRequest(() => 'tea')
    nodes.push(node)
  }
  await settled(nodes)
  const targets = await Promise.all(nodes.map(serveMetrics))
  const { query } = await startPrometheus(targets, scaledRules(minuteMs))
  await expect.poll(() => query('nodosum_cluster_size'), eventually).toHaveLength(2)
  const first = nodes[0] as Node
  const spawn = (more = {}) => startMember({ ...options, database, ...more }, 'pod.ts')
  let peers = nodes.length - 1
  const startPod = async () => {
    const pod = spawn()
    await ready(pod)
    const id = pod.facts[0]?.ready as string
    for (const node of nodes)
      await expect.poll(() => node.application('stock').request(id, null), eventually).toBe('tea')
    // A refusal counts soonest from a port that was once open. The table takes 20 s, which these rules read as 4 minutes.
    peers += 1
    for (const node of nodes)
      await expect.poll(() => node.metrics().membership.checkedPorts, eventually).toBe(peers)
    const end = async (signal: NodeJS.Signals) => {
      pod.kill(signal)
      await pod.ended
      await expect.poll(() => nodes.flatMap(aliveOf), eventually).not.toContain(id)
    }
    return { end }
  }
  const split = (isActive: boolean) => {
    partition.isActive = isActive
    if (isActive) cut()
  }
  const alerts = async (text: string) => (await query(text)).map(({ metric }) => metric.alertname)
  return { first, spawn, startPod, split, alerts }
}

it('no alert fires for a kill with a replacement, a scale-in and twenty scripts, but one does for a crash loop', {
  timeout: 480_000,
}, async () => {
  const { first, spawn, startPod, alerts } = await setUp('calm')
  const events: unknown[] = []
  const record = (event: unknown) => void events.push(event)
  await first.subscribe(contract('news', { said: topic({}) }).said, {}, record, { onGap: record })
  await (await startPod()).end('SIGKILL')
  await (await startPod()).end('SIGTERM')
  events.length = 0
  for (let script = 0; script < 20; script++)
    expect(await spawn({ client: true }).ended).toBe('exit 0')
  // Once no alert is pending, none can fire later. The load of the test machine is not the subject.
  const own =
    'alertname!~"NodosumEventLoopLag|NodosumTargetDown|NodosumAllTargetsDown",check!="event-loop"'
  await expect.poll(() => alerts(`ALERTS{${own}}`), eventually).toEqual([])
  expect(await alerts(`max_over_time(ALERTS{alertstate="firing",${own}}[1h])`)).toEqual([])
  expect(events).toEqual(Array(20).fill('hello'))

  for (let crash = 0; crash < 3; crash++) await (await startPod()).end('SIGKILL')
  await expect
    .poll(() => alerts('ALERTS{alertstate="firing",check="membership"}'), eventually)
    .not.toEqual([])
})

it('a critical alert fires for as long as a split lasts', { timeout: 300_000 }, async () => {
  const { split, alerts } = await setUp('split')
  const critical = () =>
    alerts('ALERTS{alertstate="firing",severity="critical",check="membership"}')
  split(true)
  await expect.poll(critical, eventually).toHaveLength(1)
  split(false)
  await expect.poll(critical, eventually).toEqual([])
})
