// @module-tag release
/** Signs in and out through a TLS proxy on loopback, and does support work with and without its scopes. */

import { once } from 'node:events'
import { request } from 'node:http'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { developmentIdentity } from '@nodosum/security'
import { contract, job, type Node } from 'nodosum'
import type { Page } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser } from './browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const tokens = { jobs: 'j'.repeat(32), payloads: 'p'.repeat(32) }
const admin = { port: 0, tokens }

const press = (page: Page, name: string | RegExp) =>
  page.getByRole('button', { name, exact: true }).click()

async function signIn(page: Page, token: string): Promise<void> {
  await page.getByLabel('Token').fill(token)
  await press(page, 'Sign in')
  await page.getByRole('button', { name: 'Sign out' }).waitFor()
}

/** Terminates TLS and sends each request to the next node. */
async function loadBalancer(nodes: Node[]) {
  const identity = await developmentIdentity({
    directory: scratch(),
    cluster: parseClusterName('proxy'),
    nodeId: parseNodeId('proxy'),
    wallMs: Date.now(),
  })
  const balancer = { url: '', nodes, refusesSignOut: false }
  let turn = 0
  const proxy = createServer(
    { cert: identity.certificatePem, key: identity.keyPem },
    (from, to) => {
      const { method, headers, url } = from
      const node = balancer.nodes[turn++ % balancer.nodes.length]
      if (!node || (balancer.refusesSignOut && method === 'DELETE'))
        return void to.writeHead(502).end()
      const forwarded = request(`${node.adminUrl}${url}`, { method, headers }, (response) => {
        response.on('error', () => to.destroy())
        response.pipe(to.writeHead(response.statusCode ?? 502, response.headers))
      })
      to.on('close', () => forwarded.destroy())
      from.pipe(forwarded.on('error', () => to.destroy()))
    },
  )
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void proxy.close().closeAllConnections())
  balancer.url = `https://127.0.0.1:${(proxy.address() as AddressInfo).port}/`
  return balancer
}

it('keeps a session through a rolling deploy, reports a failed sign-out, and ends it for good', async () => {
  const developmentDirectory = scratch()
  const start = () => startNode({ profile: 'development', developmentDirectory, admin })
  const startTwo = async () => [await start(), await start()]
  const old = await startTwo()
  const balancer = await loadBalancer(old)
  const page = await newPage({ ignoreHTTPSErrors: true })
  await page.goto(balancer.url)
  await signIn(page, tokens.jobs)
  const copy = await page.context().cookies()
  expect(copy).toContainEqual(expect.objectContaining({ name: 'nodosum_admin', secure: true }))

  await page.goto('about:blank')
  balancer.nodes = await startTwo()
  await settled([...old, ...balancer.nodes])
  for (const node of old) await node.close()
  await page.goto(balancer.url)

  balancer.refusesSignOut = true
  await press(page, 'Sign out')
  await page
    .getByRole('alert')
    .getByText(/sign-out failed.*502/)
    .waitFor()
  balancer.refusesSignOut = false
  await press(page, 'Sign out')
  await page.getByLabel('Token').waitFor()

  for (const node of balancer.nodes) await node.close()
  balancer.nodes = await startTwo()
  await page.context().addCookies(copy)
  await page.reload()
  await signIn(page, tokens.jobs)
})

it('names the scope that finding a tenant needs, and finds the tenant with it', async () => {
  const mail = contract('mail', { send: job({ payload: z.string(), attempts: 1 }) })
  const send = (): void => {
    throw new Error('unknown user')
  }
  const node = await startNode({
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore((await server()).pool),
    applications: [mail.implement({ send })],
    admin,
  })
  await node.enqueue(mail.send, 'ada', { group: 'acme' })
  await expect
    .poll(async () => (await node.jobs.count())[0], { timeout: patienceMs })
    .toMatchObject({ dead: 1 })
  const page = await newPage()
  await page.goto(`${node.adminUrl}/#jobs?find=acme`)
  await signIn(page, tokens.jobs)
  await page
    .getByText('Searching events, groups and schedules for "acme" needs the payloads scope.')
    .waitFor()
  await page.getByText('Seeing whose jobs are failing needs the payloads scope.').waitFor()
  expect(await page.getByText('Found nothing').count()).toBe(0)

  await press(page, /^Sign in to/)
  await signIn(page, tokens.payloads)
  await page.getByText('Found 1 job for "acme".').waitFor()
  expect(await page.getByText('needs the payloads scope').count()).toBe(0)
})
