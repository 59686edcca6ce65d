// @module-tag ci
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, onTestFinished, test } from 'vitest'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { startCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

describe('while the reports lag behind the node', () => {
  const row = (state: string, drain: object | null) => ({ state, drain, isAnswering: true })
  const working = row('alive', null)
  const busy = row('draining', { left: 1, isOver: false })
  const done = row('draining', { left: 0, isOver: true })
  // The state comes from gossip and the progress from the node's cached stats, so they can disagree.
  const mixed = row('draining', null)
  const left = { state: 'left', drain: null, isAnswering: false }
  const absent = undefined

  /** Drains b through an admin port whose reports have these rows for b. `stops` closes it afterwards. */
  async function drainWith(rows: readonly (object | undefined)[], { stops = false } = {}) {
    const server = createServer(({ url }, response) => {
      if (url === '/api/v1/members/b' && rows[0] === absent)
        return void response
          .writeHead(404, { 'content-type': 'application/problem+json' })
          .end('{"code":"ERR_NODOSUM_PEER_UNKNOWN","detail":"Unknown member"}')
      if (url?.startsWith('/api/v1/members/')) return void response.end('{}')
      response.writeHead(200, { 'content-type': 'text/event-stream' })
      for (const b of rows)
        response.write(`event: report\ndata: ${JSON.stringify({ by: 'a', nodes: { b } })}\n\n`)
      if (stops) response.end(() => server.close().closeAllConnections())
    })
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
    onTestFinished(() => void server.close().closeAllConnections())
    const { port } = server.address() as { port: number }
    return await nodosum(['drain', 'b', '--url', `http://127.0.0.1:${port}`])
  }

  test.each([
    ['it is reported at once', [busy, busy, done]],
    ['the node leaves', [busy, left]],
    ['gossip shows it before the stats do', [working, mixed, busy, done]],
  ])('reports the end of a drain if %s', async (_when, rows) => {
    expect(await drainWith(rows)).toMatchObject({
      code: 0,
      stdout: 'b has drained and can be stopped\n',
    })
  })

  test.each([
    ['joined', [absent, absent]],
    ['restarted', [left]],
  ])('waits for a node that %s after the first report', async (_what, stale) => {
    const timedOut = row('draining', { left: 2, isOver: true })
    expect(await drainWith([...stale, busy, timedOut])).toMatchObject({
      code: 1,
      stdout: expect.stringContaining('Drain of b timed out with 2 requests'),
    })
  })

  test.each([
    ['before', [busy, working, working, working]],
    ['after', [busy, mixed, working, working]],
  ])('fails if gossip shows an undrain %s the stats do', async (_when, rows) => {
    expect(await drainWith(rows)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining('b is no longer draining'),
    })
  })

  test('gives up if the last reachable node stops', async () => {
    expect(await drainWith([busy, busy], { stops: true })).toMatchObject({
      code: 69,
      stdout: '',
      stderr: expect.stringContaining('no node is reporting the progress of the drain'),
    })
  })
})

/** Drains a child process, and sends it the signal while it holds a request. SIGTERM ends the request. */
async function drainUntil(signal: NodeJS.Signals) {
  const developmentDirectory = mkdtempSync(join(tmpdir(), 'nodosum-cli-'))
  const shared = { developmentDirectory, logLevel: 'silent', admin: { port: 0 } } as const
  const cluster = await startCluster(1, shared)
  // Otherwise b is the last node of stock, which the result names if b has not left yet.
  cluster.nodes[0]?.application('stock').onRequest(() => 'unused')
  const options = { ...shared, cluster: 'shop', profile: 'development', nodeId: 'b' }
  const program = `import('nodosum').then(async ({ createNode }) => {
    const node = await createNode(${JSON.stringify(options)})
    const stock = node.application('stock')
    stock.onRequest(() => new Promise((resolve) => process.once('SIGTERM', resolve)))
    await stock.request(node.id, 'tea', { timeoutMs: 600_000 })
    await node.close()
  })`
  const child = spawn(process.execPath, [...packageFlags, '-e', program], {
    cwd: import.meta.dirname,
    stdio: 'ignore',
  })
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await cluster[Symbol.asyncDispose]()
    rmSync(developmentDirectory, { recursive: true, force: true })
  })
  const row = async () => (await fetch(`${cluster.url}/api/v1/members/b`)).json()
  await settled(cluster.nodes, { others: ['b'], beforeKill: true })
  await expect.poll(row).toMatchObject({ running: 1 })

  const drain = nodosum(['drain', 'b', '--url', cluster.url])
  await expect.poll(row).toMatchObject({ drain: { isOver: false } })
  child.kill(signal)
  return await drain
}

test('succeeds if the node finishes its request and leaves', async () => {
  requireAbilities('signals')
  expect(await drainUntil('SIGTERM')).toMatchObject({
    code: 0,
    stdout: 'b has drained and can be stopped\n',
  })
})

test('fails if the node is killed while it holds a request', async () => {
  expect(await drainUntil('SIGKILL')).toMatchObject({
    code: 1,
    stdout: '',
    stderr: expect.stringContaining('b failed while draining'),
  })
})

describe('the last node of an application', () => {
  const warning = 'No other node accepts work for mail: after this drain, requests fail'

  /** Both nodes run `shop`, and only shop-2 runs `mail`. */
  async function start() {
    const cluster = await startCluster(2)
    onTestFinished(() => cluster[Symbol.asyncDispose]())
    for (const node of cluster.nodes) node.application('shop').onRequest(() => 'done')
    cluster.nodes[1]?.application('mail').onRequest(() => 'done')
    const row = async () => (await fetch(`${cluster.url}/api/v1/members/shop-2`)).json()
    await expect.poll(row).toMatchObject({ lastFor: ['mail'] })
    const drain = (argv: readonly string[], typed?: string, env = {}) =>
      nodosum(['drain', ...argv, '--no-wait', '--url', cluster.url], env, typed)
    const isDraining = () => cluster.nodes[1]?.readiness().status === 'draining'
    return { drain, isDraining }
  }

  test('is drained from a terminal only if the user agrees', async () => {
    const { drain, isDraining } = await start()
    for (const typed of ['\n', 'n\n', '']) {
      expect(await drain(['shop-2'], typed)).toMatchObject({
        code: 1,
        stderr: expect.stringContaining(warning),
      })
    }
    expect(isDraining()).toBe(false)
    expect(await drain(['shop-2'], 'y\n')).toMatchObject({ code: 0 })
    await expect.poll(isDraining).toBe(true)
  })

  test.each([
    ['by a script', [], undefined, {}],
    ['by a CI job that has a terminal', [], '', { CI: 'true' }],
    ['with --yes', ['--yes'], '', {}],
  ])('is drained %s after a warning', async (_how, flags, typed, env) => {
    const { drain, isDraining } = await start()
    expect(await drain(['shop-2', ...flags], typed, env)).toMatchObject({
      code: 0,
      stdout: 'shop-2 is draining\n',
      stderr: expect.stringContaining(warning),
    })
    await expect.poll(isDraining).toBe(true)
  })

  test('does not make the drain of another node ask', async () => {
    const { drain } = await start()
    expect(await drain(['shop-1'], '')).toMatchObject({ code: 0, stderr: '' })
  })
})
