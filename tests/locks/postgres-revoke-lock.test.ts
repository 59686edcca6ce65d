// @module-tag ci

import { adminHandler, type Node, type NodeOptions } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../support/start-nodes.ts'

const server = onePostgres()
const eventually = { timeout: patienceMs }
const name = "Zoë's invoices/100%"
let clusters = 0

async function revoke(node: Node, body: object) {
  const request = new Request('http://localhost/api/v1/cluster/locks/revoke', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify({ name, ...body }),
  })
  const response = await adminHandler(node)(request)
  return { status: response.status, ...((await response.json()) as object) }
}

describe.each(['PostgreSQL', 'voters', 'SQLite'])('a lock on %s', (backend) => {
  async function setUp(leaseMs: number, more: Partial<NodeOptions> = {}) {
    const options = {
      ...{
        cluster: `shop-${++clusters}`,
        profile: 'development' as const,
        developmentDirectory: scratch(),
      },
      ...(backend === 'PostgreSQL' && { store: postgresStore((await server()).pool) }),
      ...(backend === 'voters' && { voters: ['operator'] }),
      layers: { quorum: { leaseMs, timeoutMs: 20_000 } },
      ...more,
    } as const
    const operator = await startNode({ ...options, nodeId: 'operator' })
    const holder = await startNode({ ...options, nodeId: 'holder', admin: { port: 0 } })
    await settled([operator, holder])
    return { operator, holder }
  }

  it('aborts its holder when revoked, and passes on at the release and not before', async () => {
    const { operator, holder } = await setUp(600_000)
    expect(await revoke(operator, {})).toMatchObject({ status: 409 })
    await using lease = await holder.lock(name)
    for (const stale of [{ holder: 'operator' }, { holder: 'holder', token: lease.token - 1 }])
      expect(await revoke(operator, stale)).toMatchObject({
        status: 409,
        code: 'ERR_NODOSUM_LOCK_LOST',
      })
    expect(lease.signal.aborted).toBe(false)

    for (const body of [{ holder: 'holder', token: lease.token }, {}])
      expect(await revoke(operator, body)).toEqual({ status: 200, name, holder: 'holder' })
    await expect
      .poll(() => String(lease.signal.reason), eventually)
      .toContain('an operator has revoked it')
    expect([await operator.tryLock(name), await holder.tryLock(name)]).toEqual([null, null])

    const waiting = operator.lock(name)
    await lease.release()
    await using next = await waiting
    expect(next.token).toBeGreaterThan(lease.token)
  })

  it('passes on at expiry if its holder hangs, whose late release frees nothing', async () => {
    const { operator, holder } = await setUp(5_000)
    const hung = await holder.lock(name)
    expect(await revoke(holder, {})).toMatchObject({ status: 200 })
    await using next = await operator.lock(name)
    expect(hung.signal.aborted).toBe(true)
    await hung.release()
    expect(await holder.tryLock(name)).toBeNull()
    expect(next.token).toBeGreaterThan(hung.token)
  })

  it('fails the attempt of a hung tick when revoked, instead of being taken again', async () => {
    const { operator, holder } = await setUp(600_000)
    const attempts: number[] = []
    holder.schedule('restock', { everyMs: 1_000 }, async ({ attempt }) => {
      if (attempts.push(attempt) === 1) await new Promise(() => {})
    })
    await expect.poll(() => attempts, eventually).toEqual([1])
    expect(await revoke(operator, { name: 'nodosum.schedule.run/restock' })).toMatchObject({
      status: 200,
    })
    await expect.poll(() => attempts, eventually).toContain(2)
  })

  it('cannot be revoked through a node that may not use locks', async () => {
    const access = { rules: [{ application: 'nodosum.locks', from: ['holder'] }] }
    const { operator, holder } = await setUp(600_000, { access })
    await using lease = await holder.lock(name)
    expect(await revoke(operator, {})).toMatchObject({
      status: 403,
      code: 'ERR_NODOSUM_ACL_DENIED',
    })
    expect(lease.signal.aborted).toBe(false)
  })
})
