import { setImmediate } from 'node:timers/promises'
import { silentAudit } from '@nodosum/kernel/internal'
import { beforeEach, expect, it } from 'vitest'
import { Access } from '../src/adapters/access.ts'
import { httpApi } from '../src/adapters/http-api.ts'
import { PageFiles } from '../src/adapters/page-files.ts'
import { FakeCluster } from './fake-cluster.ts'

const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }

let cluster: FakeCluster
beforeEach(() => {
  cluster = new FakeCluster(['a', 'b'])
  return () => cluster.close()
})

function browserAt(nodeId: string, payloads = 'p'.repeat(32)) {
  const handler = httpApi({
    service: cluster.node(nodeId).service,
    access: new Access({
      tokens: { ...tokens, payloads },
      withoutToken: [],
      wallMs: () => cluster.scheduler.wallMs(),
    }),
    path: '',
    hosts: [],
    audit: silentAudit,
    page: new PageFiles(new Map()),
  })
  const call = (init: RequestInit) => handler(new Request('http://localhost/api/v1/session', init))
  return {
    signIn: async (token = tokens.read, cookie = '') => {
      const { headers } = await call({
        method: 'POST',
        headers: { cookie },
        body: JSON.stringify({ token }),
      })
      return headers.get('set-cookie')?.split(';')[0] ?? ''
    },
    session: async (cookie: string) => (await call({ headers: { cookie } })).json(),
    signOut: (cookie: string) => call({ method: 'DELETE', headers: { cookie } }),
    status: async (cookie: string) => (await call({ headers: { cookie } })).status,
  }
}

it('a sign-out ends one session on all nodes at once, however its cookie is spelled', async () => {
  const [a, b] = [browserAt('a'), browserAt('b')]
  const other = await a.signIn()
  const cookie = await a.signIn()
  await a.signOut(`${cookie}0`)
  expect(await b.status(cookie)).toBe(200)
  await a.signOut(cookie)
  for (const copy of [cookie, `${cookie}.x`, cookie.replace('.', '.0')])
    expect(await b.status(copy)).toBe(401)
  for (const valid of [other, await a.signIn()]) expect(await b.status(valid)).toBe(200)
})

it.each(['when it next asks', 'from a node that leaves'])(
  'a node learns of a sign-out that it missed %s',
  async (how) => {
    const [a, b] = [browserAt('a'), browserAt('b')]
    const cookie = await a.signIn()
    cluster.node('b').isAnswering = false
    expect(await b.status(cookie)).toBe(200)
    expect((await a.signOut(cookie)).status).toBe(204)
    cluster.node('b').isAnswering = true
    if (how === 'when it next asks') cluster.scheduler.runFor(10_000)
    else await cluster.node('a').service.handOff()
    expect(await b.status(cookie)).toBe(401)
  },
)

it.each([
  ['one token', tokens.operate],
  ['two tokens', 'p'.repeat(32)],
])(
  'a person holds several scopes with %s, until one sign-out ends them all',
  async (_, payloads) => {
    const [a, b] = [browserAt('a', payloads), browserAt('b', payloads)]
    const first = await a.signIn(tokens.operate)
    const cookie = payloads === tokens.operate ? first : await b.signIn(payloads, first)
    expect(await b.session(cookie)).toMatchObject({ scopes: ['read', 'operate', 'payloads'] })
    await a.signOut(cookie)
    expect([await b.status(cookie), await b.status(first)]).toEqual([401, 401])
    expect(await b.session(await b.signIn(tokens.read, cookie))).toMatchObject({ scopes: ['read'] })
  },
)

it('a frozen member does not stall a signed-in dashboard', async () => {
  const a = browserAt('a')
  cluster.node('a').ask = () => new Promise(() => undefined)
  const cookie = await a.signIn()
  for (const idleMs of [0, 10_000]) {
    cluster.scheduler.runFor(idleMs)
    const status = a.status(cookie)
    await setImmediate()
    cluster.scheduler.runFor(100)
    expect(await status).toBe(200)
  }
})

it('a full table revives no session, and affects neither new sessions nor other scopes', async () => {
  const [a, b] = [browserAt('a'), browserAt('b')]
  const [first, operator] = [await a.signIn(), await a.signIn(tokens.operate)]
  await a.signOut(first)
  for (let count = 0; count < 300; count++) await a.signOut(await a.signIn())
  expect(await Promise.all([first, operator, await a.signIn()].map(b.status))).toEqual([
    401, 200, 200,
  ])
  const known = { operate: [Number.NaN, 'x', 2 ** 50], payloads: 1 }
  const table = await cluster.node('a').ask('b', { get: 'sign-outs', known })
  expect(table).toMatchObject({ operate: [], payloads: [] })
  expect(table).toHaveProperty('read.length', 256)
})

/** Adds a node whose dashboard takes tokens, a second later. */
async function deploy(nodeId: string) {
  cluster.scheduler.runFor(1_000)
  cluster.add(nodeId).service.signOuts.enable()
  await setImmediate()
  return browserAt(nodeId)
}

it('sessions and sign-outs outlast a rolling deploy by kills, but no cookie outlasts all nodes', async () => {
  const a = browserAt('a')
  const [kept, ended] = [await a.signIn(), await a.signIn()]
  await a.signOut(ended)
  const c = await deploy('c')
  for (const name of ['a', 'b']) cluster.kill(name)
  expect([await c.status(kept), await c.status(ended)]).toEqual([200, 401])
  cluster.kill('c')
  const d = await deploy('d')
  expect(await Promise.all([kept, ended, await d.signIn()].map(d.status))).toEqual([401, 401, 200])
})

it('a new node waits for the slow member that knows an older session', async () => {
  const cookie = await browserAt('a').signIn()
  cluster.scheduler.runFor(1_000)
  cluster.add('c')
  const d = cluster.add('d')
  const slow = Promise.withResolvers<void>()
  const ask = d.ask.bind(d)
  d.ask = async (peer, request) => {
    if (peer !== 'c') await slow.promise
    return ask(peer, request)
  }
  const status = browserAt('d').status(cookie)
  await cluster.pass(1)
  slow.resolve()
  expect(await status).toBe(200)
})

it('a sign-out holds although it reaches a node that does not know the session yet', async () => {
  const a = browserAt('a')
  const cookie = await a.signIn()
  cluster.scheduler.runFor(1_000)
  cluster.add('c')
  await browserAt('c').signOut(cookie)
  expect(await a.status(cookie)).toBe(401)
})

it('a node that has not joined asks for a retry of an older session', async () => {
  const cookie = await browserAt('a').signIn()
  cluster.scheduler.runFor(1_000)
  const node = cluster.add('c')
  node.node = null
  const c = browserAt('c')
  expect(await c.session(cookie)).toMatchObject({
    status: 401,
    detail: expect.stringContaining('Retry'),
  })
  node.join()
  expect(await c.status(cookie)).toBe(200)
})

it.each([
  ['a table that reaches back to it', { read: [], completeFromMs: 0 }, 200],
  ['a table without a time', { read: [], operate: [], payloads: [] }, 401],
  ['a malformed table', { read: [], completeFromMs: 'x' }, 401],
  ['no table', null, 401],
])('judges an older session if its only peer responds with %s', async (_, table, status) => {
  const cookie = await browserAt('a').signIn()
  cluster.kill('b')
  cluster.node('a').answer(() => table)
  expect(await (await deploy('c')).status(cookie)).toBe(status)
})
