import type { HealthProblem } from '@nodosum/kernel'
import { healthCheck, type TableSizes } from '@nodosum/kernel/internal'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { mergeJobReports } from '../src/core/job-overview.ts'
import { readClusterLocks } from '../src/driver/cluster-locks.ts'
import type { AdminMember } from '../src/ports.ts'
import { FakeCluster } from './fake-cluster.ts'

let cluster: FakeCluster
beforeEach(async () => {
  cluster = new FakeCluster(['a', 'b', 'c'])
  await cluster.pass(5)
})
afterEach(() => cluster.close())

function lose(name: string, facts: Partial<AdminMember> = {}): void {
  cluster.node(name).memberOverrides = { isGone: true, ...facts }
  cluster.kill(name)
}

async function report(by = 'a') {
  await cluster.pass(3)
  return cluster.node(by).service.watch.report()
}

function problem(check: string, title: string, more: Partial<HealthProblem> = {}) {
  return healthCheck(check, '', [{ title, detail: 'detail', remedy: 'Fix it.', ...more }])
}

it.each([true, false])(
  'reports reduced capacity until a replacement starts (with admin: %s)',
  async (hasAdmin) => {
    lose('c')
    const { verdict } = await report()
    expect(verdict.level).toBe('trouble')
    expect(verdict.next[0]?.text).toContain('Capacity is reduced: start a replacement for c.')
    const next = cluster.add('d')
    next.hasAdmin = hasAdmin
    if (!hasAdmin) next.service.close()
    const after = await report(hasAdmin ? 'd' : 'a')
    expect(after.verdict).toMatchObject({ level: 'well', next: [] })
    expect(after.verdict.happened[0]?.text).toContain(
      'c failed 6 s ago and was replaced by a newer process',
    )
    expect(Object.keys(after.nodes).sort()).toEqual(['a', 'b', 'd'])
  },
)

it('needs one replacement with the same applications for each lost process', async () => {
  lose('b')
  lose('c')
  await cluster.pass(1)
  cluster.add('d')
  cluster.add('mailer').memberOverrides = { applications: ['mail'] }
  expect((await report()).verdict.title).toBe('3 of 4 nodes are healthy')
  lose('d')
  await cluster.pass(1)
  cluster.add('e')
  expect((await report()).verdict.title).toBe('3 of 4 nodes are healthy')
  cluster.add('f')
  expect((await report()).verdict.title).toBe('All 4 nodes are healthy')
})

it('needs no replacement for a process that ran no application or was draining', async () => {
  cluster.node('b').statsOverrides = { drain: { left: 1, isOver: false } }
  await report()
  lose('b')
  lose('c', { applications: [] })
  expect((await report()).verdict.level).toBe('alone')
})

it('misses only a member with a data directory, even beside a replacement', async () => {
  lose('b')
  lose('c', { hasDataDirectory: true })
  await cluster.pass(1)
  for (const name of ['d', 'e']) cluster.add(name)
  expect((await report()).verdict.next[0]?.text).toMatch(/^Restart c.*"nodosum remove c"/)
  const missing = [{ node: 'c', reason: 'failed' }]
  expect(mergeJobReports([], [], cluster.membersFor('a')).missing).toEqual(missing)
  expect(
    (await readClusterLocks(cluster.node('a'), cluster.scheduler, '', () => 4_000)).unknown,
  ).toEqual(missing)
  await cluster.pass(900)
  expect((await report()).verdict.canWait[0]?.text).toContain('c is still missing')
})

it.each([
  ['The cluster is split', 'critical', false],
  ['Processes keep crashing', 'major', true],
] as const)('makes "%s" the headline, and advises no restart', async (title, severity, isGone) => {
  lose('c', { isGone })
  const checks = [
    problem('quorum', 'A consequence', { severity }),
    problem('membership', title, { severity }),
  ]
  cluster.node('a').statsOverrides = { checks }
  const { verdict } = await report()
  expect(verdict.title).toContain(title)
  expect(JSON.stringify(verdict)).not.toContain('Restart')
})

it('ignores links to a client, but not a voter that is no member', async () => {
  const link = {
    kind: 'quic',
    rttMs: 1,
    sentPackets: 1,
    lostPackets: 0,
    sentMessages: 1,
    problem: null,
  }
  cluster.node('a').statsOverrides = {
    links: { b: link, script: link },
    checks: [
      problem('messaging', 'A breaker is open', { peers: ['script'] }),
      problem('quorum', 'A voter is down', { peers: ['voter'] }),
    ],
  }
  const { links, verdict } = await report()
  expect(Object.keys(links.a ?? {})).toEqual(['b'])
  expect(verdict.title).toBe('A voter is down')
})

it('shows the host and process id beside a generated name, except in a command', async () => {
  const name = 'node-0123456789ab'
  const facts = { process: { host: 'web-1', pid: 7 }, hasDataDirectory: true }
  cluster.add(name)
  lose(name, facts)
  const { nodes, verdict } = await report()
  expect(nodes[name]).toMatchObject(facts)
  expect(verdict.happened[0]?.text).toContain('(web-1, pid 7) failed')
  expect(verdict.next[0]?.text).toContain(`Restart ${name} (web-1, pid 7).`)
  expect(verdict.next[0]?.text).toContain(`"nodosum remove ${name}"`)
  const [event] = await cluster.node('a').service.watch.events()
  expect(event?.text).toBe(`${name} (web-1, pid 7) declared failed`)
})

it('does not grow with a thousand replacements, and names no former member', async () => {
  const replace = async (from: number, to: number) => {
    for (let count = from; count < to; count += 1) {
      const name = `pod-${count}`
      const pod = cluster.add(name)
      // Copying histories to every new process would take minutes.
      pod.hasAdmin = count % 100 === 0
      if (count % 100 < 2) await cluster.pass(3)
      lose(name)
      cluster.states.delete(name)
    }
    await cluster.pass(15)
    const tables: Record<string, number> = {}
    const add = (name: string, { size }: { size: number }) =>
      Object.assign(tables, { [name]: Math.max(size, tables[name] ?? 0) })
    for (const name of ['a', 'b', 'c'])
      cluster.node(name).service.countTables({ add } as unknown as TableSizes)
    // The history has fixed limits.
    const { remembered_events, history_copies, ...rest } = tables
    expect(remembered_events).toBeLessThanOrEqual(1_000)
    expect(history_copies).toBeLessThanOrEqual(128)
    return { tables: rest, report: await report() }
  }
  const first = await replace(0, 2)
  expect(first.report.account.forgotten).toBe(2)
  const last = await replace(2, 1_000)
  expect(last.tables).toEqual(first.tables)
  expect(JSON.stringify(last.report)).not.toContain('pod-')
  expect(JSON.stringify(last.report).length).toBeLessThan(1.1 * JSON.stringify(first.report).length)
})

it('reports a drained last node of an application until another starts or it stops', async () => {
  const drain = (name: string) => {
    cluster.node(name).memberOverrides = { applications: ['mail'] }
    cluster.states.set(name, 'draining')
  }
  const problems = async () => (await report()).verdict.problems.map(({ title }) => title)
  cluster.node('a').service.watch.watch(() => undefined)
  drain('c')
  expect(await problems()).toEqual(['No node accepts work for mail'])
  await cluster.pass(300)
  expect(await problems()).toEqual(['No node accepts work for mail'])
  cluster.add('d').memberOverrides = { applications: ['mail'] }
  expect(await problems()).toEqual(['c takes no work'])
  cluster.states.set('c', 'left')
  expect(await problems()).toEqual([])
  drain('d')
  expect(await problems()).toEqual(['No node accepts work for mail'])
  cluster.states.set('d', 'left')
  expect(await problems()).toEqual([])
})

it('keeps the age of a node through a suspicion, and its last report for 15 minutes after a crash', async () => {
  const { sinceMs } = (await report()).nodes.c ?? {}
  cluster.states.set('c', 'suspect')
  expect((await report()).nodes.c?.state).toBe('suspect')
  cluster.states.set('c', 'alive')
  cluster.node('a').emit('member.alive', 'c')
  const { watch } = cluster.node('a').service
  expect((await report()).nodes.c).toMatchObject({ state: 'alive', sinceMs })
  lose('c')
  cluster.states.delete('c')
  await cluster.pass(800)
  expect(await watch.ended('c')).toMatchObject({ isFinal: false, startedAtMs: sinceMs })
  await cluster.pass(120)
  expect(await watch.ended('c')).toBeNull()
})
