// @module-tag ci
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { stripVTControlCharacters } from 'node:util'
import type { ClusterReport } from '@nodosum/admin'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import {
  requireAbilities,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import { frameOf, orders } from '../src/top/frame.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { commandLine, startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startCluster(2)
})
afterAll(() => cluster[Symbol.asyncDispose]())

const columns = 60
const rows = 10

/** Runs the command in a terminal of this size. */
function inTerminal(argv: readonly string[]): ChildProcess & { readonly screen: () => string[] } {
  requirePrograms('script')
  requireAbilities('the program script of Linux')
  const command = [...commandLine, ...argv].map((word) => `'${word}'`).join(' ')
  const sized = `stty cols ${columns} rows ${rows}; exec ${command}`
  const child = spawn('script', ['--quiet', '--return', '--command', sized, '/dev/null'])
  onTestFinished(() => void child.kill())
  let text = ''
  child.stdout.on('data', (chunk: Buffer) => {
    text += chunk.toString()
  })
  /** Returns the last complete frame. Each frame starts at the top and clears the lines below it. */
  const screen = (): string[] => {
    const frame = text.split('\x1b[J').at(-2)?.split('\x1b[H').at(-1) ?? ''
    return stripVTControlCharacters(frame).split(/\r+\n/)
  }
  return Object.assign(child, { screen })
}

test('prints the report once without a terminal', async () => {
  const seen = async () => (await nodosum(['top', '--url', cluster.url])).stdout
  await expect.poll(seen).toMatch(/^shop: All 2 nodes are healthy\n(.*\n)+shop-2 +alive +\d+ %/m)
  // This application makes no requests.
  expect((await seen()).split('\n')[1]).toMatch(/^0 failed\/s, reported by/)
})

test('fits the terminal, handles keys, fails over to another node and quits on q', async () => {
  const top = inTerminal(['top', '--url', cluster.url])
  const line = (at: number) => () => top.screen().at(at)
  await expect.poll(line(-1)).toContain('[busy]')
  top.stdin?.write('n')
  await expect.poll(line(-1)).toContain('[name]')
  expect(top.screen()).toHaveLength(rows)
  expect(Math.max(...top.screen().map(({ length }) => length))).toBeLessThanOrEqual(columns)

  await cluster.nodes[0]?.close()
  const all = () => top.screen().join('\n')
  await expect.poll(all).toContain('reported by shop-2')
  top.stdin?.write('q')
  expect(await once(top, 'exit')).toEqual([0, null])
})

test('streams JSON lines and exits when the pipe closes', async () => {
  const top = startNodosum(['top', '--json', '--url', cluster.nodes[1]?.adminUrl ?? ''])
  onTestFinished(() => void top.kill())
  await expect.poll(() => top.text().split('\n').length).toBeGreaterThan(2)
  const [first = '', second = ''] = top.text().split('\n')
  const atMs = (line: string): number => (JSON.parse(line) as ClusterReport).atMs
  expect(atMs(second)).toBeGreaterThan(atMs(first))
  top.stdout?.destroy()
  expect(await once(top, 'exit')).toEqual([0, null])
  expect(top.text()).not.toContain('EPIPE')
})

test('a frame fits every terminal size, with many members and a long summary', async () => {
  const answer = await fetch(`${cluster.nodes[1]?.adminUrl}/api/v1/cluster`)
  const report = (await answer.json()) as ClusterReport
  const [row] = Object.values(report.nodes)
  const nodes = Array.from({ length: 50 }, (_, at) => [`shop-${at}`, row])
  const problems = Array.from({ length: 12 }, (_, at) => ({
    id: String(at),
    check: 'jobs',
    severity: 'major' as const,
    title: `Queue ${at} is stuck`,
    detail: 'Nothing finishes. '.repeat(20),
    remedy: 'Stop its jobs.',
    sinceMs: report.atMs - 300_000,
    nodes: ['shop-7'],
    evidence: '#jobs',
    runbook: null,
  }))
  const large = {
    ...report,
    nodes: Object.fromEntries(nodes),
    verdict: { ...report.verdict, problems },
  }
  const textAt = (height: number): string =>
    stripVTControlCharacters(
      frameOf(large, { order: 'name', skipped: 0, note: null, columns: 100, rows: height }).join(
        '\n',
      ),
    )
  expect(textAt(60)).toContain(
    'major     Queue 11 is stuck  (for at least 5 min, on shop-7)\n          Stop its jobs.',
  )
  expect(textAt(24)).toMatch(/Queue 7 is stuck.*\n4 more: /)
  for (const width of [1, 20, 80, 300]) {
    for (const height of [1, 2, 3, 5, 24, 100]) {
      for (const order of orders) {
        const view = { order, skipped: 45, note: null, columns: width, rows: height }
        const lines = frameOf(large, view).map(stripVTControlCharacters)
        expect(lines).toHaveLength(height)
        expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(width)
      }
    }
  }
})
