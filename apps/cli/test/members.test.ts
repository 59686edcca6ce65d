import { afterAll, beforeAll, expect, test } from 'vitest'
import { nodeTable } from '../src/node-names.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await startCluster(2)
})
afterAll(() => cluster[Symbol.asyncDispose]())

test('lists every member as a table and as JSON', async () => {
  const argv = ['members', '--url', cluster.url]
  const seen = async () => (await nodosum(argv)).stdout
  await expect.poll(seen).toMatch(/^shop-1 +alive .*\nshop-2 +alive /m)
  const { code, stdout } = await nodosum([...argv, '--json'])
  expect(code).toBe(0)
  expect(JSON.parse(stdout)['shop-2']).toMatchObject({ state: 'alive', isAnswering: true })
})

test('names an unreachable URL and exits with 69', async () => {
  const { code, stdout, stderr } = await nodosum(['members', '--url', '127.0.0.1:1'])
  expect({ code, stdout }).toEqual({ code: 69, stdout: '' })
  expect(stderr).toContain('Cannot reach http://127.0.0.1:1: ECONNREFUSED')
})

test('an unknown command is a usage error with a suggestion', async () => {
  const { code, stderr } = await nodosum(['member'])
  expect(code).toBe(64)
  expect(stderr).toContain('Did you mean members?')
})

test("puts each process of a job's row beside its own name", () => {
  const [web, worker] = ['node-aaaaaaaaaaaa', 'node-bbbbbbbbbbbb'] as const
  const nodes = {
    [web]: { process: { host: 'w', pid: 1 } },
    [worker]: { process: { host: 'k', pid: 2 } },
  }
  expect(nodeTable(['NODE', 'ERROR'], [[web, `${worker}: no`]], nodes as never)).toMatch(
    /a \(w, pid 1\) +node-b+ \(k, pid 2\): no$/,
  )
})

test('keeps the host and process id in their columns after a short row', () => {
  const name = 'node-0123456789ab'
  const nodes = { [name]: { process: { host: 'pod-1', pid: 4321 } } } as never
  const [head = '', row = ''] = nodeTable(['NODE', 'PROBLEM'], [[name]], nodes).split('\n')
  expect([row.indexOf('pod-1'), row.indexOf('4321')]).toEqual([
    head.indexOf('HOST'),
    head.indexOf('PID'),
  ])
})
