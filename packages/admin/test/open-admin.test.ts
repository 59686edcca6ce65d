// @module-tag ci
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openMessaging } from '@nodosum/messaging'
import { developmentTls } from '@nodosum/security'
import { openSessions } from '@nodosum/streams'
import { createH2Transport } from '@nodosum/transport-h2'
import { expect, it, onTestFinished } from 'vitest'
import { freePort } from '../../../tools/test-support/src/free-ports.ts'
import { type ClusterReport, openAdmin } from '../src/index.ts'

it('reports, drains and detects the failure of fixed peers without the facade', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-open-admin-'))
  onTestFinished(() => rmSync(directory, { recursive: true }))
  const host = '127.0.0.1'
  const peers = { a: { host, port: await freePort() }, b: { host, port: await freePort() } }
  const operate = 'o'.repeat(32)
  const start = async (nodeId: keyof typeof peers) => {
    const tls = await developmentTls({ cluster: 'shop', nodeId, directory })
    const transport = createH2Transport({ ...peers[nodeId], ...tls })
    const sessions = await openSessions({ cluster: 'shop', nodeId, transport, peers })
    const messaging = openMessaging({ sessions })
    const { credentials } = tls
    const admin = await openAdmin({
      sessions,
      messaging,
      credentials,
      port: 0,
      tokens: { operate },
    })
    const close = () => admin.close().then(() => messaging.close())
    return { messaging, url: admin.url, close }
  }
  const b = await start('b')
  const a = await start('a')
  onTestFinished(a.close)
  const call = (path: string, method = 'GET') =>
    fetch(`${a.url}/api/v1/${path}`, { method, headers: { Authorization: `Bearer ${operate}` } })
  const report = async () => (await (await call('cluster')).json()) as ClusterReport

  expect((await report()).sides).toEqual([])
  b.messaging.application('echo').onRequest((payload) => payload)
  await a.messaging.application('echo').request('b', 'hello')
  await expect.poll(report).toMatchObject({
    verdict: { title: 'All 2 nodes are healthy' },
    nodes: { b: { isAnswering: true } },
    account: { accepted: 1, delivered: 1 },
  })
  expect((await call('diagnosis', 'POST')).status).toBe(400)

  expect((await call('members/b/drain', 'POST')).status).toBe(202)
  await expect.poll(report).toMatchObject({ nodes: { b: { drain: { left: 0, isOver: true } } } })
  await expect(a.messaging.application('echo').request('b', 'hello')).rejects.toMatchObject({
    code: 'ERR_NODOSUM_PEER_DRAINING',
  })

  await b.close()
  await expect.poll(report).toMatchObject({ verdict: { title: '1 of 2 nodes are healthy' } })
})
