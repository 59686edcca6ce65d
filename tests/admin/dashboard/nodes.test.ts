// @module-tag release
/** What the overview says in Chromium after a drain, a deploy and a kill of real nodes. */

import { anyNode, generateSecret, type Node } from 'nodosum'
import { expect, it } from 'vitest'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { startMember } from '../../support/member-process.ts'
import { startNode } from '../../support/start-nodes.ts'
import { oneBrowser } from './browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const patience = { timeout: patienceMs }
const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }
let clusters = 0

async function start() {
  const { pool, config } = await server()
  const shared = {
    cluster: `nodes-${++clusters}`,
    secret: generateSecret(),
    listen: { host: '127.0.0.1', port: 0 },
    admin: { port: 0, tokens },
  }
  const startRunning = async (nodeId: string, ...applications: string[]) => {
    const node = await startNode({ ...shared, nodeId, store: postgresStore(pool) })
    for (const name of applications) node.application(name).onRequest(() => 'done')
    return node
  }
  const web = await startRunning('web', 'shop')
  /** Starts a process with a random node id, which runs `stock`. */
  const startPod = async (port = 0) => {
    const listen = { ...shared.listen, port }
    const pod = startMember({ ...shared, listen, database: config }, 'pod.ts')
    const idOf = () => pod.facts.find((fact) => 'ready' in fact)?.ready as string | undefined
    await expect.poll(idOf, patience).toBeDefined()
    await expect.poll(() => web.application('stock').nodes(), patience).toContain(idOf())
    return { ...pod, id: idOf() as string }
  }
  const page = await newPage({ extraHTTPHeaders: { authorization: `Bearer ${tokens.operate}` } })
  const open = (hash = '') => page.goto(`${web.adminUrl}/${hash}`)
  const text = (selector: string) =>
    expect.poll(async () => {
      const texts = await page.locator(selector).allInnerTexts()
      return texts.join(' ').replaceAll(/\s+/g, ' ')
    }, patience)
  return { web, page, open, text, startRunning, startPod }
}

function portOf(observer: Node, id: string): number | undefined {
  return observer.members().find(({ nodeId }) => nodeId === id)?.addresses[0]?.udpPort
}

it('warns before the drain of an application’s last node, and reports it until that node stops', async () => {
  const { web, page, open, text, startRunning } = await start()
  const worker = await startRunning('worker', 'shop', 'mail')
  await settled([web, worker])
  await open('#node:worker')
  await text('.confirmed-action').toContain('No other node accepts work for mail:')
  await page.getByLabel('Type worker to confirm').fill('worker')
  await page.getByRole('button', { name: 'Drain', exact: true }).click()
  await text('h1').toBe('No node accepts work for mail')
  await text('#now').toContain('has drained, but no other node accepts work for mail')
  await text('#applications').toContain('mail runs only on draining nodes.')
  await expect(web.application('mail').request(anyNode(), null)).rejects.toMatchObject({
    code: 'ERR_NODOSUM_NO_TARGET',
  })

  // The application is removed on purpose.
  await worker.close()
  await text('h1').toBe('web is the only node')
  await text('.problems').toBe('')
})

it('reports no problem in a rolling deploy', async () => {
  const { web, open, text, startRunning } = await start()
  const old = await startRunning('old', 'mail')
  await settled([web, old, await startRunning('new', 'mail')])
  await open('#node:old')
  await text('.confirmed-action').toContain('2 nodes remain.')
  await text('.confirmed-action').not.toContain('No other node')
  await old.drain()
  await text('#now').toContain('has drained and can be stopped')
  await text('h1').toBe('All 3 nodes are healthy')
  await text('#applications').toContain('Both are running.')
})

it.each(['its own', 'the same'])(
  'tells of timeouts after a kill, and of a replacement with a random id and %s address',
  async (address) => {
    const { web, page, open, text, startPod } = await start()
    const killed = await startPod()
    const port = portOf(web, killed.id)
    const call = () => web.application('stock').request(killed.id, null, { timeoutMs: 200 })
    await expect.poll(call, patience).toBe('tea')
    await open()
    await text('h1').toBe('All 2 nodes are healthy')
    // A stopped process keeps its connection, so the request times out.
    killed.kill('SIGSTOP')
    await expect(call()).rejects.toMatchObject({ code: 'ERR_NODOSUM_REQUEST_TIMEOUT' })
    killed.kill('SIGKILL')
    await killed.ended
    await startPod(address === 'the same' ? port : 0)
    await text('#now').toMatch(new RegExp(`${killed.id}.* was replaced by a newer process`))
    await text('h1').toBe('All 2 nodes are healthy')
    await text('#now').toMatch(/\d+ calls? failed or timed out/)
    await text('#account').toMatch(/^Unknown outcomes 0 in 15 min/)
    await text('#events').not.toContain('for good')
    await page.locator('#events').getByRole('link', { name: 'its last report' }).first().click()
    await text('.drawer').toMatch(/as in a crash\. Last report, at .* Event loop/)
    await text('.drawer').toContain('Recent events')
  },
)

it('finds nodes as they are shown, and says so if there is none', async () => {
  const { web, page, open, text, startRunning } = await start()
  const stuck = await startRunning('stuck')
  stuck.application('stock').onRequest(() => 'tea')
  await settled([web, stuck])
  await expect.poll(() => web.application('stock').request('stuck', null), patience).toBe('tea')
  await open()
  const find = async (typed: string) => {
    await page.locator('header').getByLabel('Find a node').fill(typed)
    await page.keyboard.press('Enter')
  }
  await find('st…ck')
  await text('#drawer-title').toContain('stuck')
  await find(`pid ${process.pid}`)
  await text('.drawer').toContain('Alive for')
  await find('nobody')
  await text('.drawer').toContain('The cluster has no node with this name.')
})

it('counts every failed call although reports were missed, and says what is an estimate or stale', async () => {
  const { web, page, open, text, startRunning } = await start()
  const worker = await startRunning('worker')
  worker
    .application('stock')
    .onRequest((_, { signal }) => new Promise((end) => signal.addEventListener('abort', end)))
  await settled([web, worker])
  await page.route('**/api/v1/live*', () => undefined)
  await open()
  await text('h1').toBe('All 2 nodes are healthy')
  let reports = 0
  await page.route('**/api/v1/cluster', async (route) => {
    if (++reports % 3 === 0) return await route.continue()
    await route.abort()
  })
  for (let count = 0; count < 4; count++)
    await expect(
      web.application('stock').request('worker', null, { timeoutMs: 1_050 }),
    ).rejects.toThrow()
  await text('#signals').toMatch(/Failed calls 4 in/)
  await text('#applications').toContain('too few to tell 4 of 4 requests failed')
  const history = await fetch(`${web.adminUrl}/api/v1/history`, {
    headers: { authorization: `Bearer ${tokens.read}` },
  })
  const { p99Ms } = (await history.json()) as { p99Ms: number[] }
  expect(Math.max(...p99Ms)).toBeLessThan(2_000)
  await web.close()
  await expect.poll(() => page.title(), patience).toMatch(/^no current report/)
})
