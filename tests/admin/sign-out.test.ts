import type { Node } from 'nodosum'
import { expect, it } from 'vitest'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../support/start-nodes.ts'

it('a sign-out ends the open streams of its session on another node, and holds on a new node', async () => {
  const token = 'r'.repeat(32)
  const developmentDirectory = scratch()
  const admin = { port: 0, tokens: { read: token } }
  const start = (nodeId: string) =>
    startNode({ nodeId, profile: 'development', developmentDirectory, admin })
  const session = (node: Node, init: RequestInit) => fetch(`${node.adminUrl}/api/v1/session`, init)
  const [a, b] = [await start('a'), await start('b')]
  await settled([a, b])
  const signedIn = await session(a, { method: 'POST', body: JSON.stringify({ token }) })
  const headers = { cookie: signedIn.headers.get('set-cookie')?.split(';')[0] ?? '' }
  const live = await fetch(`${b.adminUrl}/api/v1/live`, { headers })
  expect(live.status).toBe(200)
  await session(a, { method: 'DELETE', headers })
  expect(await live.text()).toContain('event: report')
  for (const node of [a, b, await start('c')]) {
    await expect.poll(async () => (await session(node, { headers })).status).toBe(401)
  }
})

it('a session outlasts a rolling deploy that no browser watches, and a sign-out outlasts a stop of all nodes', async () => {
  const token = 'r'.repeat(32)
  const developmentDirectory = scratch()
  const admin = { port: 0, tokens: { read: token } }
  const start = () => startNode({ profile: 'development', developmentDirectory, admin })
  const session = (node: Node, cookie: string, init?: RequestInit) =>
    fetch(`${node.adminUrl}/api/v1/session`, { ...init, headers: { cookie } })
  const signIn = async (node: Node) => {
    const { headers } = await session(node, '', { method: 'POST', body: JSON.stringify({ token }) })
    return headers.get('set-cookie')?.split(';')[0] ?? ''
  }
  const statuses = (node: Node, ...cookies: string[]) =>
    Promise.all(cookies.map(async (cookie) => (await session(node, cookie)).status))
  let node = await start()
  const [kept, ended] = [await signIn(node), await signIn(node)]
  await session(node, ended, { method: 'DELETE' })
  for (let deploy = 0; deploy < 2; deploy++) {
    const next = await start()
    await settled([node, next])
    await node.close()
    node = next
  }
  expect(await statuses(node, kept, ended)).toEqual([200, 401])

  await node.close()
  const [a, b] = [await start(), await start()]
  expect(await statuses(b, ended, await signIn(a))).toEqual([401, 200])
})
