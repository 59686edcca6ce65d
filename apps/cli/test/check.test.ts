import type { ClusterReport } from '@nodosum/admin'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { worstOf } from '../src/check/formats.ts'
import { rules } from '../src/check/rules.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startCluster(2)
})
afterAll(() => cluster[Symbol.asyncDispose]())

test('prints one line with performance data and exits with 0 for a healthy cluster', async () => {
  const seen = () => nodosum(['check', '--url', cluster.url])
  // `check` warns for a minute after any pause of the event loop, which a loaded machine can cause.
  await expect.poll(seen, { timeout: 90_000 }).toMatchObject({
    code: 0,
    stdout: expect.stringMatching(
      /^NODOSUM OK: 2 members; all nodes are healthy; all certificates are valid; .* \| members=2;;;0 certificate_days=[67][.\d]*;;;0 unknown=0;;;0\n$/,
    ),
  })
})

test.each([
  ['members --warning 3', 1, /^NODOSUM WARNING: 2 members \| members=2;3;;0$/m],
  ['certificates --critical 30 --format text', 2, /^certificates +critical +the next cert/m],
  ['unknown -c 5 --format prometheus', 0, /^nodosum_check_status\{check="unknown"\} 0$/m],
  ['members --critical 3 --json', 2, /"level": "critical"/],
  ['--warning 3', 3, /^NODOSUM UNKNOWN: error: --warning and --critical need one of members/],
  ['menbers', 3, /^NODOSUM UNKNOWN: error: .*menbers/],
])('%s exits with %i', async (argv, code, pattern) => {
  const ran = await nodosum(['check', ...argv.split(' '), '--url', cluster.url])
  expect(ran).toEqual({ code, stdout: expect.stringMatching(pattern), stderr: '' })
})

test('an unreachable cluster is critical', async () => {
  const { code, stdout } = await nodosum(['check', '--url', 'http://127.0.0.1:1'])
  expect({ code, stdout }).toEqual({
    code: 2,
    stdout: 'NODOSUM CRITICAL: Cannot reach http://127.0.0.1:1: ECONNREFUSED\n',
  })
})

test("derives the level from the nodes' reports when no thresholds are given", async () => {
  const answer = await fetch(`${cluster.url}/api/v1/cluster`)
  const report = (await answer.json()) as ClusterReport
  const none = { warning: null, critical: null }
  const [row] = Object.values(report.nodes)
  const withRow = (change: object): ClusterReport =>
    ({ ...report, nodes: { ...report.nodes, 'shop-9': { ...row, ...change } } }) as ClusterReport
  const levelOf = (name: keyof typeof rules, change: object) =>
    rules[name](withRow(change), none).level
  const { atMs } = report
  expect(levelOf('members', { state: 'failed', sinceMs: atMs - 60_000 })).toBe('critical')
  expect(levelOf('members', { state: 'failed', sinceMs: atMs - 3_600_000 })).toBe('ok')
  expect(levelOf('members', { state: 'suspect', sinceMs: atMs })).toBe('warning')
  const checks = (name: string, status: string) => ({ checks: [{ name, status, detail: 'x|y' }] })
  expect(levelOf('health', checks('event-loop', 'degraded'))).toBe('warning')
  expect(levelOf('health', checks('transport', 'fail'))).toBe('critical')
  expect(levelOf('health', checks('certificate', 'fail'))).toBe('ok')
  expect(levelOf('certificates', checks('certificate', 'degraded'))).toBe('warning')
  expect(levelOf('certificates', checks('certificate', 'fail'))).toBe('critical')
  const account = { ...report.account, unknownNew: 2 }
  expect(rules.unknown({ ...report, account }, none).level).toBe('critical')
  // A node without `admin` cannot date the outcomes from before the first command.
  const undated = { ...report.account, unknown: 3, unknownNew: 0 }
  expect(rules.unknown({ ...report, account: undated }, none)).toMatchObject({
    level: 'ok',
    text: '0 unknown outcomes in the last 15 min, and 3 that are older or have no recorded time',
  })
  expect(rules.unknown(report, none).text).toBe('0 unknown outcomes in the last 15 min')
  const result = { name: '', text: '', figure: null }
  const all = (['ok', 'unknown', 'warning'] as const).map((level) => ({ ...result, level }))
  expect(worstOf(all)).toBe('warning')
})

test('lists a problem below the first line, and in JSON', async () => {
  await Promise.all(cluster.nodes.map((node) => node.drain()))
  await expect
    .poll(() => nodosum(['check', '--url', cluster.url]))
    .toMatchObject({
      code: 2,
      stdout: expect.stringMatching(
        /^NODOSUM CRITICAL: .* \| members=2;.*\ncritical {2}No node accepts work {2}\(for at least \d+ \w+\)\n +Run "nodosum undrain shop-1".*\n.*\n +http:.*\/#nodes\n/,
      ),
    })
  const { stdout } = await nodosum(['check', 'health', '--json', '--url', cluster.url])
  expect(JSON.parse(stdout).problems[0]).toMatchObject({ title: 'No node accepts work', nodes: [] })
})
