// @module-tag ci
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type Server } from 'node:http'
import { request as httpsRequest } from 'node:https'
import type { AddressInfo } from 'node:net'
import { gunzipSync } from 'node:zlib'
import { getRequestListener } from '@hono/node-server'
import type { FetchHandler } from '@nodosum/admin'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { developmentIdentity } from '@nodosum/security'
import express from 'express'
import fastify from 'fastify'
import { Hono } from 'hono'
import { adminHandler, createNode, type Node, type NodeOptions } from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { cluster, scratch } from '../support/start-nodes.ts'

const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }

async function start(
  nodeId: string,
  directory: string,
  more: Partial<NodeOptions> = {},
): Promise<Node> {
  const node = await createNode({
    cluster,
    nodeId,
    profile: 'development',
    developmentDirectory: directory,
    admin: { port: 0 },
    logLevel: 'silent',
    ...more,
  })
  onTestFinished(() => node.close())
  return node
}

async function json(url: string, init?: RequestInit): Promise<Record<string, never>> {
  return (await fetch(url, init)).json() as Promise<Record<string, never>>
}

it('any node serves the state of the whole cluster and can drain another node', async () => {
  const directory = scratch()
  const [a, b, c] = await Promise.all(['a', 'b', 'c'].map((id) => start(id, directory)))
  a?.application('shelf').onRequest((sku) => `${String(sku)} is here`)
  for (let each = 0; each < 20; each += 1) await b?.application('shelf').request('a', 'tea')
  const report = (): Promise<Record<string, never>> => json(`${c?.adminUrl}/api/v1/cluster`)
  await vi.waitFor(
    async () => {
      const { verdict, account, nodes, links } = await report()
      expect(verdict).toMatchObject({ level: 'well', title: 'All 3 nodes are healthy' })
      const measured = { rttMs: expect.any(Number) }
      expect(links).toMatchObject({ a: { b: measured }, b: { a: measured } })
      expect(account).toMatchObject({ accepted: 20, delivered: 20, unknown: 0 })
      expect(nodes).toMatchObject({
        a: { page: a?.adminUrl },
        b: { room: { busy: expect.any(Number) } },
      })
    },
    { timeout: patienceMs },
  )
  const streams = await json(`${c?.adminUrl}/debug/streams?node=b`)
  expect(JSON.stringify(streams)).toContain('"application":"shelf"')

  const drained = await fetch(`${c?.adminUrl}/api/v1/members/b/drain`, { method: 'POST' })
  expect(drained.status).toBe(202)
  await vi.waitFor(
    async () => expect(JSON.stringify((await report()).verdict)).toContain('has drained'),
    { timeout: patienceMs },
  )
  expect(b?.readiness().status).toBe('draining')
})

it('responds before the node has joined', async () => {
  const directory = scratch()
  const options = {
    cluster,
    profile: 'development',
    developmentDirectory: directory,
    join: { expect: 2 },
    logLevel: 'silent',
  } as const
  const first = createNode({ ...options, nodeId: 'a' })
  const handler = adminHandler(first)
  const ask = async (path: string): Promise<Response> =>
    handler(new Request(`http://localhost${path}`))
  await vi.waitFor(
    async () => {
      const response = await ask('/api/v1/cluster')
      expect(await response.json()).toMatchObject({
        verdict: { level: 'starting', title: 'a is starting' },
      })
    },
    { timeout: patienceMs },
  )
  expect([(await ask('/readyz')).status, (await ask('/livez')).status]).toEqual([503, 200])
  const second = createNode({ ...options, nodeId: 'b' })
  const nodes = await Promise.all([first, second])
  onTestFinished(async () => void (await Promise.all(nodes.map((node) => node.close()))))
  expect((await ask('/readyz')).status).toBe(200)
})

const keepGlobals = { overrideGlobalObjects: false }

function serverOf(handle: (request: Request) => Response | Promise<Response>): Server {
  const listener = getRequestListener(handle, keepGlobals)
  return createServer((asked, response) => void listener(asked, response))
}

/** The servers from the README of @nodosum/admin. */
const servers: Readonly<Record<string, (admin: FetchHandler) => Server>> = {
  'node:http': serverOf,
  Hono: (admin) => {
    const app = new Hono()
    app.all('/admin', ({ req }) => admin(req.raw))
    app.all('/admin/*', ({ req }) => admin(req.raw))
    return serverOf(app.fetch)
  },
  Express: (admin) => {
    const app = express()
    app.all('/admin{/*rest}', getRequestListener(admin, keepGlobals))
    app.use(express.json())
    return createServer(app)
  },
  Fastify: (admin) => {
    const listener = getRequestListener(admin, keepGlobals)
    const app = fastify()
    app.addHook('onRequest', async ({ raw }, reply) => {
      if (raw.url?.startsWith('/admin') !== true) return
      reply.hijack()
      await listener(raw, reply.raw)
    })
    void app.ready()
    return app.server
  },
}

it.each(Object.entries(servers))('can be mounted in a %s server', async (_, serve) => {
  const node = await start('a', scratch(), { admin: undefined })
  const server = serve(adminHandler(node, { tokens, path: '/admin' }))
  server.listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/admin`
  expect((await fetch(`${url}/livez`)).status).toBe(200)
  expect((await fetch(`${url}/metrics`)).status).toBe(401)
  const headers = { Authorization: `Bearer ${tokens.operate}` }
  const metrics = await fetch(`${url}/metrics`, { headers })
  expect(await metrics.text()).toContain('nodosum_cluster_size')
  const page = await fetch(url, { redirect: 'manual' })
  expect([page.status, page.headers.get('location')]).toEqual([308, 'admin/'])
  const body = JSON.stringify({ token: tokens.read })
  const signIn = await fetch(`${url}/api/v1/session`, { method: 'POST', body })
  expect(signIn.headers.get('set-cookie')).toContain('HttpOnly')
})

it('authenticates callers by client certificate', async () => {
  const directory = scratch()
  const identityOf = (name: string): ReturnType<typeof developmentIdentity> =>
    developmentIdentity({
      directory,
      cluster: parseClusterName(cluster),
      nodeId: parseNodeId(name),
      wallMs: Date.now(),
    })
  const operator = await identityOf('operator')
  const other = await identityOf('other')
  const clients = { operate: [operator.uri], read: ['other'] }
  const node = await start('a', directory, { admin: { port: 0, clients } })
  const ask = (path: string, identity?: typeof operator): Promise<number | undefined> => {
    const { promise, resolve, reject } = Promise.withResolvers<number | undefined>()
    const { hostname, port } = new URL(node.adminUrl ?? '')
    const given = identity && { cert: identity.certificatePem, key: identity.keyPem }
    // The certificate of a node names the node and not its address.
    const checked = { ca: operator.caPem, checkServerIdentity: () => undefined }
    httpsRequest({ hostname, port, path, method: 'POST', agent: false, ...given, ...checked })
      .once('response', (response) => resolve(response.resume().statusCode))
      .once('error', reject)
      .end()
    return promise
  }
  expect(node.adminUrl).toMatch(/^https:/)
  expect(await ask('/debug/drain')).toBe(401)
  expect(await ask('/debug/drain', other)).toBe(403)
  expect(await ask('/debug/drain', operator)).toBe(202)
})

it('exposes no secrets or payloads on any route', async () => {
  const directory = scratch()
  const marks = ['payload-e1f0', 'reply-e1f0', 'header-e1f0', 'error-data-e1f0']
  const [payload = '', reply = '', header = '', data = ''] = marks
  const node = await start('a', directory, { admin: { port: 0, tokens } })
  const shelf = node.application('shelf').onRequest((value) => {
    if (value === data) throw new Error('no such shelf')
    return reply
  })
  await shelf.request('a', payload, { headers: { header } })
  await shelf.request('a', data).catch(() => undefined)
  const headers = { Authorization: `Bearer ${tokens.operate}` }
  const document = await json(`${node.adminUrl}/openapi.json`)
  // These routes take long, or need a token with payload access. The routes for one
  // job are checked in admin-jobs.test.ts, and all routes in privacy/canary.test.ts.
  const isOpen = (path: string): boolean =>
    !/live|heap|profile|debug\/messages|stored-schedules|handler-errors|job-(by-id|events)|\{/.test(
      path,
    )
  const paths = Object.entries(document.paths ?? {})
    .filter(([path, operations]) => 'get' in (operations as object) && isOpen(path))
    .map(([path]) => (path.endsWith('canary') ? `${path}?id=1&tag=version&value=2` : path))
  expect(paths.length).toBeGreaterThan(15)
  const texts = await Promise.all(
    paths.map(async (path) => {
      const response = await fetch(`${node.adminUrl}${path}`, { headers })
      expect([path, response.status]).toEqual([path, 200])
      const bytes = Buffer.from(await response.arrayBuffer())
      return path.endsWith('bundle') ? gunzipSync(bytes).toString() : bytes.toString()
    }),
  )
  const { readFileSync } = await import('node:fs')
  const key = readFileSync(`${directory}/gossip-key`, 'utf8').trim()
  for (const secret of [...marks, tokens.read, tokens.operate, key, 'PRIVATE KEY']) {
    expect(texts.filter((text) => text.includes(secret))).toEqual([])
  }
})

it('serves a sampled heap profile, but no heap snapshot', async () => {
  const node = await start('a', scratch(), { admin: { port: 0, tokens } })
  const headers = { Authorization: `Bearer ${tokens.operate}` }
  const heap = (query: string) => fetch(`${node.adminUrl}/debug/heap?${query}`, { headers })
  const snapshot = await heap('format=heapsnapshot')
  expect(snapshot.status).toBe(400)
  expect(await snapshot.text()).toContain('--heapsnapshot-signal=SIGUSR2 --diagnostic-dir')
  const profile = await heap('format=pprof&seconds=0.1')
  expect(gunzipSync(await profile.arrayBuffer()).toString()).not.toContain(tokens.operate)
})

it('serves only the probes and metrics without a token outside development', async () => {
  await using node = await createNode({
    cluster,
    secret: randomBytes(32).toString('base64'),
    listen: { host: '127.0.0.1', port: 0 },
    join: { alone: true },
    admin: { port: 0 },
    logLevel: 'silent',
  })
  const get = (path: string) => fetch(`${node.adminUrl}${path}`)
  for (const path of ['/livez', '/readyz', '/metrics']) expect((await get(path)).status).toBe(200)
  for (const path of ['/api/v1/cluster', '/api/v1/live', '/debug/event-loop']) {
    const refusal = await get(path)
    expect(refusal.status).toBe(401)
    expect(await refusal.text()).toContain('openssl rand -hex 32')
  }
})

it('rejects a public address without tokens, and a token that is too short', async () => {
  const open = createNode({ cluster, profile: 'development', admin: { host: '0.0.0.0', port: 0 } })
  await expect(open).rejects.toMatchObject({ code: 'ERR_NODOSUM_CONFIG_INVALID' })
  const short = createNode({
    cluster,
    profile: 'development',
    admin: { tokens: { read: 'short' } },
  })
  await expect(short).rejects.toThrow('admin.tokens.read')
})
