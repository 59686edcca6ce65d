// @module-tag release
// @module-tag isolated
import type { ClusterReport } from '@nodosum/admin'
import { adminHandler, type Node } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, onTestFinished, test, vi } from 'vitest'
import { ProcessMeter } from '../../../../packages/admin/src/adapters/process-meter.ts'
import { patienceMs } from '../../../../tools/test-support/src/patience.ts'
import { requirePrograms } from '../../../../tools/test-support/src/system-programs.ts'
import { formats } from '../../src/check/formats.ts'
import { rules } from '../../src/check/rules.ts'
import { fullFrame } from '../../src/top/frame.ts'
import { startCluster } from '../cluster.ts'
import { nodosum } from '../in-process.ts'
import type { BadState } from './bad-state.ts'
import { harmlessStates } from './harmless-states.ts'
import { realStates } from './real-states.ts'
import { runRuleTests, Scrapes } from './scrapes.ts'
import { stuckStates } from './stuck-states.ts'
import { enqueue, stockKeeper, type VirtualState, virtualStates, work } from './virtual-states.ts'

const token = 'r'.repeat(32)
const ruleTests: object[] = []

/** Virtual time keeps the process busy, and so may other tests. */
function hideLoad(): void {
  const idle = { busy: 0, blockedMs: 0, heapBytes: 1e8, heapBytesMax: 1e9, rssBytes: 2e8 }
  vi.spyOn(ProcessMeter.prototype, 'read').mockReturnValue(idle)
}

async function startVirtual({
  hasVoters,
  hasSharedStore,
  applications,
}: Partial<VirtualState> = {}) {
  hideLoad()
  const nodes = ['a', 'b', 'c']
  const routes = new Map<string, (path: string) => Promise<Response>>()
  const cluster = await createTestCluster({
    nodes,
    time: 'virtual',
    sharedStore: hasSharedStore,
    options: (id) => ({
      applications: [stockKeeper, ...(applications?.(id) ?? [])],
      voters: hasVoters ? nodes : undefined,
      layers: { messaging: { backlogToleratedMs: 30_000, handlerConcurrencyMax: 4 } },
    }),
    applications: async (node) => {
      const handler = adminHandler(node, { tokens: { read: token } })
      const headers = { authorization: `Bearer ${token}`, host: 'localhost' }
      routes.set(node.id, async (path) =>
        handler(new Request(`http://localhost${path}`, { headers })),
      )
    },
  })
  onTestFinished(() => cluster.close())
  const get = (path: string) => routes.get('a')?.(path) as Promise<Response>
  const report = async () =>
    (await (await cluster.run(get('/api/v1/cluster'))).json()) as ClusterReport
  const scrapes = new Scrapes()
  const scrape = async (): Promise<void> => {
    // Ages in metrics use the system clock.
    const now = vi.spyOn(Date, 'now').mockReturnValue(cluster.scheduler.wallMs())
    await scrapes.add(cluster.nodes).finally(() => now.mockRestore())
  }
  // Virtual time must not advance while the admin modules load.
  const loaded = () => Promise.all([...routes.values()].map((route) => route('/livez')))
  await loaded()
  await cluster.advance(3_000)
  await scrape()
  return { cluster, get, report, scrapes, scrape, loaded }
}

function checkOf(report: ClusterReport): string {
  return formats.nagios(
    Object.values(rules).map((rule) => rule(report, { warning: null, critical: null })),
  )
}

function expectReported(report: ClusterReport, { title, remedy, level }: BadState<never>): void {
  const { verdict } = report
  expect(verdict.title, JSON.stringify(verdict)).toMatch(title)
  expect(verdict.level).toBe('trouble')
  expect(verdict.next[0]?.text).toContain(remedy)
  expect(JSON.stringify(verdict)).not.toContain('private detail')
  expect(fullFrame(report)).toContain(verdict.headline)
  expect(fullFrame(report)).toContain(remedy)
  expect(checkOf(report)).toContain(`NODOSUM ${level}`)
}

function expectHealthy(report: ClusterReport): void {
  expect(report.verdict.level, JSON.stringify(report.verdict)).toBe('well')
}

async function expectProbes(
  get: (path: string) => Promise<Response>,
  readyStatus = 200,
): Promise<void> {
  expect((await get('/livez')).status).toBe(200)
  expect((await get('/readyz')).status).toBe(readyStatus)
}

test.for([...virtualStates, ...stuckStates])(
  'reports that $name, until it is fixed',
  async (state) => {
    const { cluster, get, report, scrapes, scrape, loaded } = await startVirtual(state)
    const fix = await state.provoke(cluster)
    await cluster.advance(state.afterMs ?? 60_000)
    const seen = await report()
    expectReported(seen, state)
    if (stuckStates.includes(state)) expect(seen.verdict.problems).toHaveLength(1)
    await expectProbes(get, state.readyStatus)
    await scrape()
    ruleTests.push(scrapes.toRuleTest(state.name, state.alert))
    await fix()
    await loaded()
    await cluster.converge()
    await cluster.advance(20_000)
    // A problem has a minute to clear.
    if ((await report()).verdict.level !== 'well') await cluster.advance(35_000)
    expectHealthy(await report())
  },
)

test.for(realStates)('reports that $name, until it is fixed', async (state) => {
  hideLoad()
  await using cluster = await startCluster(0, {
    logLevel: 'silent',
    admin: { port: 0, tokens: { read: token } },
  })
  const fix = await state.provoke((options) => cluster.add('a', options))
  const url = String((cluster.nodes[0] as Node).adminUrl)
  // A kept-alive connection could time out while the process is paused.
  const headers = { connection: 'close', authorization: `Bearer ${token}` }
  const get = (path: string) => fetch(url + path, { headers })
  const report = async () => (await (await get('/api/v1/cluster')).json()) as ClusterReport
  const eventually = { timeout: patienceMs, interval: 100 }
  try {
    await vi.waitFor(async () => expectReported(await report(), state), eventually)
    await expectProbes(get)
    const scrapes = new Scrapes()
    await scrapes.add(cluster.nodes)
    ruleTests.push(scrapes.toRuleTest(state.name, state.alert))
    if (state === realStates[0]) {
      await expect
        .poll(() => nodosum(['check', '--url', url], { NODOSUM_TOKEN: token }), eventually)
        .toMatchObject({ code: 1, stdout: expect.stringContaining(state.remedy) })
    }
  } finally {
    await fix()
  }
  const badChecks = () =>
    cluster.nodes[0]
      ?.health()
      .checks.filter(({ name, status }) => status !== 'ok' && name !== 'event-loop')
  await expect.poll(badChecks, eventually).toEqual([])
})

test('reports peers as unknown while an access rule hides them', async () => {
  const { cluster, report } = await startVirtual()
  const access = { rules: [{ application: 'nodosum.admin', from: ['c'] }] }
  for (const node of cluster.nodes) await cluster.run(node.reconfigure({ access }))
  await cluster.advance(3_000)
  const seen = await report()
  expect(seen.verdict.title).toBe('1 of 3 nodes is healthy, 2 are unknown')
  expect(checkOf(seen)).toContain('b (denied by an access rule)')
})

test('reports nothing for an idle cluster, delayed jobs, a few retries and a rolling restart', async () => {
  const { cluster, report, scrapes, scrape, loaded } = await startVirtual()
  const expectQuiet = async (ms: number): Promise<void> => {
    for (let leftMs = ms; leftMs > 0; leftMs -= 5_000) {
      await cluster.advance(5_000)
      const seen = await report()
      expectHealthy(seen)
      expect(checkOf(seen)).toMatch(/^NODOSUM OK/)
    }
    await scrape()
  }
  await expectQuiet(5_000)
  const attempts = [0, 0, 0, 0]
  work(cluster, 'b', (job) => {
    attempts[job] = (attempts[job] ?? 0) + 1
    if (attempts[job] < 4) throw new Error('try again')
  })
  await enqueue(cluster, 'c', 3, { notBefore: new Date(cluster.scheduler.wallMs() + 3_600_000) })
  await enqueue(cluster, 'a', 4, { redeliveryMinMs: 1_000 })
  await expectQuiet(35_000)
  expect(attempts).toEqual([4, 4, 4, 4])
  for (const id of ['c', 'b', 'a']) {
    await cluster.run(cluster.node(id).drain())
    await expectQuiet(5_000)
    await cluster.run(cluster.node(id).close())
    await (id === 'c' ? expectQuiet(40_000) : scrape())
    await cluster.restart(id)
    // Draining the only worker of an application is a problem.
    work(cluster, id)
    await loaded()
    await expectQuiet(5_000)
  }
  ruleTests.push(scrapes.toRuleTest('normal operation', null))
})

test('reports nothing for any harmless state, also after five minutes', async () => {
  const workloads = Object.values(harmlessStates)
  const { cluster, report, scrapes, scrape } = await startVirtual({
    hasSharedStore: true,
    applications: (id) => workloads.flatMap(({ applications }) => applications?.(id) ?? []),
  })
  for (const { start } of workloads) await start(cluster)
  for (let elapsedMs = 0; elapsedMs < 360_000; elapsedMs += 20_000) {
    await cluster.advance(20_000)
    const checks = cluster.nodes.flatMap((node) => node.health().checks)
    expect(checks.flatMap(({ problems = [] }) => problems)).toEqual([])
  }
  const seen = await report()
  expectHealthy(seen)
  expect(checkOf(seen)).toMatch(/^NODOSUM OK/)
  await scrape()
  ruleTests.push(scrapes.toRuleTest('harmless states', null))
})

test('the shipped alerts fire on the scrapes of each bad state above, and on no others', () => {
  requirePrograms('promtool')
  expect(ruleTests).not.toEqual([])
  expect(runRuleTests(ruleTests)).toBe('')
})
