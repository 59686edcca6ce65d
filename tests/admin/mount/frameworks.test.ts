// @module-tag ci
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { get } from 'node:http'
import { join } from 'node:path'
import {
  adminHandler,
  enableAdmin,
  expressAdmin,
  generateGossipKey,
  honoAdmin,
  type Node,
  nextAdmin,
} from 'nodosum'
import { expect, it } from 'vitest'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { certificateFor, scratch, startDevelopment, startNode } from '../../support/start-nodes.ts'
import { prefix, webApps } from './web-apps.ts'

const authorize = () => ({ user: 'ada', scopes: ['operate'] as const })
const startOne = async () => (await startDevelopment('a'))[0] as Node

it.each(Object.entries(webApps))(
  '%s passes on users, paths and bodies, and closes despite a stream',
  async (_, start) => {
    const app = await start(await startOne())
    const url = `http://127.0.0.1:${app.port}${prefix}/api/v1`
    const call = (user: string, path: string, body?: string) =>
      fetch(`${url}/${path}`, {
        headers: { cookie: `login=${user}`, 'content-type': 'application/json' },
        ...(body !== undefined && { method: 'POST', body }),
      })
    for (const [user, body, status] of [
      ['eve', '{}', 401],
      ['bob', '{}', 403],
      ['ada', '{"all":true}', 200],
      ['ada', '', 400],
      ['ada', JSON.stringify({ reason: 'x'.repeat(70_000) }), 413],
    ] as const) {
      expect((await call(user, 'dead-letters/purge', body)).status).toBe(status)
    }
    expect(await (await call('bob', 'members/x%2Fy%25')).text()).toContain('x/y%\\"')
    // More tabs come and go than the API has slots.
    for (let tab = 0; tab < 70; tab++) {
      const [response] = await once(
        get(`${url}/live`, { headers: { cookie: 'login=bob' } }),
        'response',
      )
      response.destroy()
    }
    const live = await call('bob', 'live')
    expect([live.status, live.headers.get('content-encoding')]).toEqual([200, null])
    await app.close()
    const events = await live.text()
    expect(events).toContain('event: report')
    expect(events).not.toContain('event: renew')
  },
)

it('operates a worker without admin options, and both audit logs name the user', async () => {
  const developmentDirectory = scratch()
  const file = (nodeId: string) => join(developmentDirectory, `${nodeId}.log`)
  const start = (nodeId: string) =>
    startNode({
      nodeId,
      profile: 'development',
      developmentDirectory,
      audit: { file: file(nodeId) },
    })
  const [web, worker] = [await start('web'), await start('worker')]
  await settled([web, worker])
  const { POST } = nextAdmin(() => web, { authorize })
  const params = Promise.resolve({ tenant: 'x', path: 'api/v1/members/worker/drain'.split('/') })
  const drain = new Request('http://shop.test/x/ops/api/v1/members/worker/drain', {
    method: 'POST',
  })
  await expect.poll(async () => (await POST(drain, { params })).status).toBe(202)
  expect(readFileSync(file('web'), 'utf8')).toContain(
    '"user":"ada","what":"POST /api/v1/members/worker/drain"',
  )
  expect(readFileSync(file('worker'), 'utf8')).toContain(
    '"nodeId":"web","user":"ada","what":"drain"',
  )
})

it('cannot operate a worker with its own certificate until the worker allows it', async () => {
  const [authority, gossipKeys] = [scratch(), [generateGossipKey()]]
  const optionsOf = async (nodeId: string) => ({
    gossipKeys,
    identity: await certificateFor(nodeId, authority),
    listen: { host: '127.0.0.1', port: 0 },
  })
  const web = await startNode({ ...(await optionsOf('web')), join: { alone: true } })
  const seeds = [`127.0.0.1:${web.address.port}`]
  const worker = await startNode({ ...(await optionsOf('worker')), discovery: { seeds } })
  await settled([web, worker])
  const handler = adminHandler(web, { authorize })
  const drain = () =>
    handler(new Request('http://shop.test/api/v1/members/worker/drain', { method: 'POST' }))
  expect(await (await drain()).json()).toMatchObject({ code: 'ERR_NODOSUM_NO_HANDLER' })
  enableAdmin(worker)
  await expect.poll(async () => (await drain()).status).toBe(202)
})

it("sends HSTS, except behind the application's login", async () => {
  const node = await startOne()
  const request = () => new Request('http://localhost/api/v1/members')
  const withTokens = await adminHandler(node, { tokens: { read: 'r'.repeat(32) } })(request())
  const withLogin = await adminHandler(node, { authorize })(request())
  expect(withTokens.headers.get('strict-transport-security')).toMatch(/^max-age=/)
  expect(withLogin.headers.get('strict-transport-security')).toBeNull()
})

it('ends its streams when the node closes', async () => {
  const node = await startOne()
  const handler = adminHandler(node, { authorize })
  const live = () => handler(new Request('http://shop.test/api/v1/live'))
  const events = (await live()).text()
  await node.close()
  expect(await events).not.toContain('event: renew')
  expect((await live()).status).toBe(503)
})

it('finds its path under another copy of Hono, and checks host names where it must', async () => {
  const node = await startOne()
  const context = { req: { raw: new Request(`http://shop.test${prefix}/api/v1/members/a`) } }
  for (const [options, status] of [
    [{ authorize }, 200],
    [{}, 403],
    [{ authorize, hosts: ['ops.test'] }, 403],
  ] as const) {
    expect((await honoAdmin(node, options)(context)).status).toBe(status)
  }
  expect(() => expressAdmin(node, { path: '/admin' } as object)).toThrow('remove path')
})
