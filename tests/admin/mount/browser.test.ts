// @module-tag ci
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import express from 'express'
import { contract, expressAdmin, job, PermanentError } from 'nodosum'
import { type Browser, chromium, type Page } from 'playwright-core'
import { beforeAll, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { buildPage } from '../../../apps/dashboard/src/build-page.ts'
import { startNginx } from '../../../tools/test-support/src/nginx.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { pathOf, requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { scratch, startDevelopment, startNode, until } from '../../support/start-nodes.ts'
import { prefix, running, webApps } from './web-apps.ts'

const mail = contract('mail', { receipt: job({ payload: z.string() }) })

let browser: Browser
beforeAll(async () => {
  requirePrograms('chromium', 'nginx')
  await buildPage()
  browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    chromiumSandbox: process.getuid?.() !== 0,
    // Unlike localhost, such a name gets no Sec-Fetch headers over plain HTTP.
    args: ['--host-resolver-rules=MAP *.test 127.0.0.1', '--no-proxy-server'],
  })
  return () => browser.close()
})

/** Starts two nodes with a dead job, which succeeds when it is retried. */
async function startShop() {
  const directory = scratch()
  let runs = 0
  const receipt = (): void => {
    if (++runs === 1) throw new PermanentError('the template is missing')
  }
  const auditFile = (nodeId: string) => join(directory, `${nodeId}.log`)
  const start = (nodeId: string) =>
    startNode({
      nodeId,
      profile: 'development',
      developmentDirectory: directory,
      dataDirectory: scratch(),
      audit: { file: auditFile(nodeId) },
      applications: [mail.implement({ receipt })],
    })
  const nodes = [await start('a'), await start('b')] as const
  await settled(nodes)
  await nodes[0].enqueue(mail.receipt, 'tea')
  await expect.poll(() => nodes[0].deadLetters.list()).toHaveLength(1)
  const retryJob = async (page: Page): Promise<void> => {
    await page.getByRole('navigation').getByRole('link', { name: 'Jobs' }).click()
    await page.locator('#job-errors a[href*="job="]').click()
    const drawer = page.getByRole('dialog')
    await drawer.getByText('the template is missing').first().waitFor()
    await drawer.getByRole('button', { name: 'Retry', exact: true }).click()
    await until(() => runs === 2)
  }
  return {
    nodes,
    retryJob,
    audit: () => nodes.map(({ id }) => readFileSync(auditFile(id))).join(''),
  }
}

async function proxy(options: Parameters<typeof startNginx>[0]): Promise<string> {
  const { port, stop } = await startNginx(options)
  onTestFinished(stop)
  return `${options.hasTls ? 'https' : 'http'}://shop.test:${port}`
}

async function newPage(): Promise<Page> {
  const page = await browser.newPage({ ignoreHTTPSErrors: true })
  onTestFinished(() => page.close())
  return page
}

const logIn = (page: Page, value: string) =>
  page.context().addCookies([{ name: 'login', value, domain: 'shop.test', path: '/' }])

it.each(Object.entries(webApps))(
  'a user of two %s servers behind nginx reads an error and retries the job',
  async (_, start) => {
    const { nodes, retryJob, audit } = await startShop()
    const apps = await Promise.all(nodes.map(start))
    const url = await proxy({ ports: apps.map(({ port }) => port) })
    const page = await newPage()
    const missing: string[] = []
    page.on('response', (response) => response.status() === 404 && missing.push(response.url()))
    await page.goto(url + prefix)
    await page.getByText('Sign in to the application').waitFor()
    await logIn(page, 'ada')
    await page.getByRole('button', { name: 'Reload' }).click()
    await page.getByText('Signed in as ada').waitFor()
    expect([page.url(), missing]).toEqual([`${url}${prefix}/`, []])
    await retryJob(page)
    expect(audit()).toContain('"user":"ada","what":"POST /api/v1/')
    await Promise.all(apps.map(({ close }) => close()))
  },
)

it('two tokens add up behind a proxy that terminates TLS, strips the prefix and buffers the stream', async () => {
  const { nodes, retryJob } = await startShop()
  const tokens = { operate: 'o'.repeat(32), payloads: 'p'.repeat(32) }
  const apps = await Promise.all(
    nodes.map((node) =>
      running(express().use(expressAdmin(node, { tokens })).listen(0, '127.0.0.1')),
    ),
  )
  const locations = `location /ops {
    rewrite ^/ops/?(.*) /$1 break; proxy_pass http://app;
    proxy_ignore_headers X-Accel-Buffering; proxy_buffer_size 1m; proxy_buffers 8 1m;
  }`
  const url = await proxy({ ports: apps.map(({ port }) => port), locations, hasTls: true })
  const page = await newPage()
  await page.goto(`${url}/ops#nodes`, { waitUntil: 'commit' })
  await page.getByLabel('Token').fill(tokens.operate)
  expect(page.url()).toBe(`${url}/ops/#nodes`)
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Sign in to see payloads' }).click()
  await page.getByLabel('Token').fill(tokens.payloads)
  await page.keyboard.press('Enter')
  await page.getByRole('button', { name: 'Sign out' }).waitFor()
  await retryJob(page)
  expect(await page.context().cookies()).toContainEqual(
    expect.objectContaining({ name: 'nodosum_admin', secure: true }),
  )
})

it.each([false, true])(
  "a sibling site cannot use the user's login, despite CORS (TLS: %s)",
  async (hasTls) => {
    const [node = {}] = await startDevelopment('a')
    const statuses: number[] = []
    const app = express().get('/', (_, response) => void response.send('A blog'))
    app.use('/admin', (request, response, next) => {
      response.set({
        'access-control-allow-origin': request.get('origin'),
        'access-control-allow-headers': request.get('access-control-request-headers'),
        'access-control-allow-credentials': 'true',
      })
      if (request.method === 'OPTIONS') return void response.end()
      response.once('close', () => statuses.push(response.statusCode))
      next()
    })
    app.use(
      '/admin',
      expressAdmin(node, { authorize: () => ({ user: 'ada', scopes: ['operate'] }) }),
    )
    const url = await proxy({ ports: [(await running(app.listen(0, '127.0.0.1'))).port], hasTls })
    const page = await newPage()
    await page.goto(url.replace('shop', 'blog.shop'))
    await page.evaluate(`Promise.allSettled([
    fetch('${url}/admin/debug/drain', { method: 'POST', mode: 'no-cors' }),
    fetch('${url}/admin/debug/drain', { method: 'POST', headers: { 'x-nodosum-csrf': '1', 'x-forwarded-host': location.host } }),
    fetch('${url}/admin/api/v1/cluster'),
    fetch('${url}/admin/debug/bundle', { mode: 'no-cors' }),
  ])`)
    await expect.poll(() => statuses).toEqual([403, 403, 403, 403])
  },
)
