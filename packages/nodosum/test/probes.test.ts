// @module-tag ci
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, it, onTestFinished, vi } from 'vitest'
import { cluster, scratch, startNode } from '../../../tests/support/start-nodes.ts'
import { issue } from '../../security/test/certificates.ts'
import { createNode, generateGossipKey, type NodeOptions, type StartingNode } from '../src/index.ts'
import { createTestCluster } from '../src/testing/index.ts'

const minute = 60_000
const day = 86_400_000

/** Serves liveness and readiness probes as in the README. */
async function probeServer(node: StartingNode): Promise<(path: string) => Promise<number>> {
  const server = createServer(({ url }, response) => {
    const probe = url === '/livez' ? node.liveness() : node.readiness()
    response.writeHead(probe.status === 'ok' ? 200 : 503).end(JSON.stringify(probe))
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  return async (path) => (await fetch(`http://127.0.0.1:${port}${path}`)).status
}

it('probes respond from the createNode call until the node closes', async () => {
  const starting = createNode({ cluster, profile: 'development', developmentDirectory: scratch() })
  const answer = await probeServer(starting)
  const statuses = (): object =>
    Object.fromEntries(starting.readiness().checks.map(({ name, status }) => [name, status]))
  expect(starting.readiness().status).toBe('starting')
  expect(await answer('/livez')).toBe(200)

  const node = await starting
  const ok = { node: 'ok', listener: 'ok', certificate: 'ok', membership: 'ok' }
  expect(statuses()).toEqual(ok)
  expect(node.readiness()).toEqual(starting.readiness())
  expect([await answer('/readyz'), await answer('/livez')]).toEqual([200, 200])

  const before = Date.now()
  await node.drain()
  expect(statuses()).toEqual({ ...ok, node: 'draining' })
  expect([await answer('/readyz'), await answer('/livez')]).toEqual([503, 200])
  const drains = node.readiness().checks.find(({ name }) => name === 'node')
  expect(drains?.since.getTime()).toBeGreaterThanOrEqual(before)
  expect(drains?.since.getTime()).toBeLessThanOrEqual(Date.now())

  await node.close()
  expect(statuses()).toEqual({ ...ok, node: 'fail', listener: 'fail', membership: 'fail' })
  expect([await answer('/readyz'), await answer('/livez')]).toEqual([503, 200])
})

it('a node that failed to start reports why it is not ready', async () => {
  const starting = createNode({ cluster: 'not a name' } as unknown as NodeOptions)
  const error = await starting.catch((reason: Error) => reason)
  expect(starting.readiness().status).toBe('fail')
  expect(starting.readiness().checks[0]?.detail).toBe((error as Error).message)
  expect(starting.liveness().status).toBe('ok')
})

it('a node stays live and ready when all others are gone', async () => {
  await using nodes = await createTestCluster({ time: 'virtual', nodes: ['a', 'b', 'c'] })
  const a = nodes.node('a')
  const before = [a.liveness(), a.readiness()]
  await nodes.kill('b')
  await nodes.kill('c')
  await nodes.converge()
  expect(a.health().status).toBe('degraded')
  expect([a.liveness(), a.readiness()]).toEqual(before)
  expect(before.map(({ status }) => status)).toEqual(['ok', 'ok'])
})

it('a blocked event loop fails liveness, then recovers, and stays in health for a minute', async () => {
  await using nodes = await createTestCluster({ time: 'virtual', nodes: ['a', 'b', 'c'] })
  const a = nodes.node('a')
  const loop = (): string | undefined =>
    a.health().checks.find(({ name }) => name === 'event-loop')?.status
  const stoodStill = new Date(a.liveness().checks[0]?.since.getTime() ?? 0)
  nodes.pause('a')
  await nodes.advance(20_000)
  expect(a.liveness()).toMatchObject({ status: 'fail', checks: [{ name: 'event-loop' }] })
  nodes.resume('a')
  await nodes.advance(1)
  expect(a.liveness().status).toBe('ok')
  const [{ since } = { since: stoodStill }] = a.liveness().checks
  expect(since.getTime() - stoodStill.getTime()).toBeGreaterThanOrEqual(20_000)
  expect(loop()).toBe('degraded')
  await nodes.advance(61_000)
  expect(loop()).toBe('ok')
})

it.each([
  ['of an hour', 60 * minute, 7 * minute, 5 * minute],
  ['of 90 days', 90 * day, 10 * day, 8 * day],
  ['of ten years', 3_650 * day, 15 * day, 13 * day],
])(
  'a certificate %s is rated by its remaining share of lifetime',
  async (_, lifetimeMs, fineMs, lateMs) => {
    const notBeforeMs = Math.floor(Date.now() / 1_000) * 1_000 - minute
    const dates = { notBeforeMs, notAfterMs: notBeforeMs + lifetimeMs }
    // The CA must outlive the certificate, or its own earlier warning would apply.
    const notAfterMs = dates.notAfterMs + lifetimeMs
    const ca = await issue({ notBeforeMs, notAfterMs, ca: true, subject: 'CN=CA' })
    const uris = [`spiffe://example.org/nodosum/${cluster}/a`]
    const leaf = await issue({ ...dates, uris, subject: 'CN=a', issuer: ca })
    const node = await startNode({
      listen: { host: '127.0.0.1', port: 0 },
      join: { alone: true },
      gossipKeys: [generateGossipKey()],
      identity: { certificate: leaf.pem, key: leaf.keyPem, ca: ca.pem },
    })
    /** Returns the node's health when this much of the lifetime is left. */
    const whenLeft = (leftMs: number): (string | undefined)[] => {
      const clock = vi.spyOn(Date, 'now').mockReturnValue(dates.notAfterMs - leftMs)
      const check = node.health().checks.find(({ name }) => name === 'certificate')
      const ready = node.readiness()
      clock.mockRestore()
      return [check?.status, ready.status]
    }
    expect(whenLeft(lifetimeMs - minute)).toEqual(['ok', 'ok'])
    expect(whenLeft(fineMs)).toEqual(['ok', 'ok'])
    expect(whenLeft(lateMs)).toEqual(['degraded', 'ok'])
    expect(whenLeft(0)).toEqual(['fail', 'fail'])
  },
)
