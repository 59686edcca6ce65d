import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PassThrough } from 'node:stream'
import { contract, message, type Node, request } from 'nodosum'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { readable } from '../src/dev/log.ts'
import { withInvocation } from '../src/invocation.ts'
import { paint, table, toTerminal } from '../src/output.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const typed = '\x1b[32m\r\nOK\x9b\u2028\u202e'
const escaped = String.raw`\u001b[32m\r\nOK\u009b\u2028\u202e`
const voters = ['__proto__', 'constructor', 'prototype']
const names = [...voters, 'toString']
const patiently = { timeout: patienceMs, interval: 200 }
const folder = mkdtempSync(join(tmpdir(), 'nodosum-cli-text-'))

const contractOf = (name: string) =>
  contract(name, {
    fail: message({ payload: z.string() }),
    echo: request({ input: z.string(), output: z.string() }),
  })

function fail(text: string): never {
  throw new Error(text)
}

let cluster: TestCluster
let first: Node
let letterId: string

async function output(...argv: string[]): Promise<string> {
  const { stdout, stderr } = await nodosum([...argv, '--url', first.adminUrl ?? ''])
  return stdout + stderr
}

const get = async (path: string): Promise<string> => (await fetch(first.adminUrl + path)).text()

beforeAll(async () => {
  cluster = await startCluster(0, {
    voters,
    logLevel: 'silent',
    layers: { quorum: { leaseMs: 600_000, timeoutMs: 60_000 } },
  })
  const start = (name: string): Promise<Node> =>
    cluster.add(name, {
      dataDirectory: join(folder, name),
      tags: { zone: name, constructor: typed },
      applications: [contractOf(name).implement({ fail, echo: (text) => text })],
    })
  await Promise.all(names.map(start))
  first = cluster.nodes.find(({ id }) => id === 'toString') as Node
  for (const node of cluster.nodes) {
    const headers = { [node.id]: typed }
    const options = { guarantee: 'at-least-once', deliveriesMax: 1, headers } as const
    const id = await node.send(contractOf(node.id).fail, typed, options)
    if (node.id === '__proto__') letterId = String(id)
    await vi.waitUntil(() => node.metrics().stored?.dead === 1, patiently)
    await vi.waitFor(() => node.lock(node.id), patiently)
    node.schedule(node.id, { cron: '0 9 29 2 *' }, () => undefined)
  }
})
afterAll(async () => {
  await cluster[Symbol.asyncDispose]()
  rmSync(folder, { recursive: true })
})

describe('control characters', () => {
  test.each<[string, () => string[]]>([
    ['a table', () => ['dead-letters', 'list']],
    ['a description', () => ['dead-letters', 'show', letterId]],
    ['a failure', () => ['dead-letters', 'show', typed]],
    ['an error of a handler', () => ['call', 'prototype/fail', JSON.stringify(typed), '--message']],
  ])('are escaped in %s', async (_, argv) => {
    await vi.waitFor(async () => {
      const printed = await output(...argv())
      expect(printed).toContain(escaped)
      expect(printed.replaceAll(escaped, '')).not.toMatch(/OK|\\n/)
    }, patiently)
  })

  test('are escaped in JSON, which keeps its value', async () => {
    await vi.waitFor(async () => {
      const line = await output('call', '__proto__/echo', JSON.stringify(typed), '--json')
      const indented = await output('dead-letters', 'show', letterId, '--json')
      expect(line + indented).toMatch(/^[\n -~]+$/)
      expect(JSON.parse(line).reply).toBe(typed)
      expect(Object.entries(JSON.parse(indented).headers)).toEqual([['__proto__', typed]])
    }, patiently)
  })

  test("are escaped inside the CLI's own colours, and columns stay aligned", () => {
    const screen = Object.assign(new PassThrough(), { isTTY: true })
    const text = withInvocation({ env: {}, stdin: screen, stdout: screen, stderr: screen }, () => {
      const rows = [
        [paint('red', typed), 'שלום 👩‍💻'],
        ['', 'C:\\tea'],
      ]
      return toTerminal(table(['A', 'B'], rows))
    })
    expect(text.split('\n').slice(1)).toEqual([
      `\x1b[31m${escaped}\x1b[39m  שלום 👩‍💻`,
      `${' '.repeat(escaped.length)}  C:\\tea`,
    ])
  })

  test('are escaped in the log of dev', () => {
    const line = { level: 'warn', node_id: 'a', msg: typed, err: { message: typed } }
    expect(readable(JSON.stringify(line))).toContain(` ${escaped}: ${escaped}`)
  })
})

describe('names that objects inherit or payloads forbid', () => {
  test.each([
    ['members', '^NAME +alive .*%'],
    ['top', '^NAME +alive .*%'],
    ['applications', '^NAME +NAME '],
    ['connections', '^\\w+ +NAME '],
    ['locks', '^NAME .*NAME '],
    ['schedules', '^NAME +0 9 29 2'],
    ['jobs', '^NAME( +0){4} +1'],
    ['keys list', '^NAME +alive +(?!unknown)\\w'],
    ['dead-letters list', ' NAME .* NAME/fail '],
    ['dead-letters replay --dry-run', '1 on NAME'],
  ])('appear in %s', async (command, pattern) => {
    await vi.waitFor(async () => {
      const printed = await output(...command.split(' '))
      for (const name of names) {
        expect(printed).toMatch(new RegExp(pattern.replaceAll('NAME', name), 'm'))
      }
      expect(printed).not.toMatch(/NaN|undefined|native code|Skipped/)
    }, patiently)
  })

  test('appear in the cluster report and in metrics', async () => {
    await vi.waitFor(async () => {
      const { applications, links, sides } = JSON.parse(await get('/api/v1/cluster'))
      for (const name of names) expect(applications[name]).toMatchObject({ waiting: 0 })
      expect(Object.keys(links.toString).sort()).toEqual(voters)
      expect(sides).toEqual([])
      for (const { id, adminUrl } of cluster.nodes) {
        const metrics = await (await fetch(`${adminUrl}/metrics`)).text()
        expect(metrics).toMatch(new RegExp(`^nodosum_messages\\w+\\{.*application="${id}"`, 'm'))
      }
    }, patiently)
  })

  test('can become voters', async () => {
    await vi.waitFor(async () => {
      await output('voters', 'change', '__proto__', 'prototype', 'toString')
      expect(await output('voters', 'list')).toMatch(/^toString +voting/m)
    }, patiently)
  })
})
