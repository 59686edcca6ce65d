import { beforeEach, describe, expect, it } from 'vitest'
import type { Lease } from '../src/locks/lease.ts'
import { QuorumCluster, type TestNode } from './cluster.ts'

let cluster: QuorumCluster
let nodes: [TestNode, TestNode, TestNode]
beforeEach(async () => {
  cluster = new QuorumCluster(['a', 'b', 'c'])
  nodes = (await cluster.startAll()) as typeof nodes
})

const acquire = ({ locks }: TestNode, name = 'report'): Promise<Lease> =>
  cluster.settle(locks.acquire(name))

describe('a lock', () => {
  it('has one holder at a time, with an increasing fencing token', async () => {
    const [a, b] = nodes
    const first = await acquire(a)
    let isTaken = false
    const waiting = b.locks.acquire('report').then((lease) => {
      isTaken = true
      return lease
    })
    await cluster.pass(60_000)
    expect({ isTaken, isLost: first.signal.aborted }).toEqual({ isTaken: false, isLost: false })
    const releasedMs = cluster.scheduler.nowMs()
    await cluster.settle(first.release())
    const second = await cluster.settle(waiting)
    expect(cluster.scheduler.nowMs() - releasedMs).toBeLessThan(50)
    expect(second.token).toBeGreaterThan(first.token)
    expect(first.signal.aborted).toBe(true)
    expect(b.locks.held()).toMatchObject([{ name: 'report', token: second.token }])
    expect(a.locks.held()).toEqual([])
  })

  it('is lost by a partitioned node before another node acquires it', async () => {
    const [a, b, c] = nodes
    const lease = await acquire(a)
    let lostMs = 0
    lease.signal.addEventListener('abort', () => {
      lostMs = cluster.scheduler.nowMs()
    })
    cluster.split([b, c])
    const startMs = cluster.scheduler.nowMs()
    const next = await acquire(b)
    expect(lease.signal.aborted).toBe(true)
    expect(lostMs).toBeLessThan(cluster.scheduler.nowMs())
    expect(cluster.scheduler.nowMs() - startMs).toBeLessThan(15_000)
    expect(next.token).toBeGreaterThan(lease.token)
    await cluster.settle(lease.release())
    cluster.heal()
    await cluster.pass(60_000)
    expect(next.signal.aborted).toBe(false)
  })

  it('is rejected without a majority, and is not granted to cancelled callers', async () => {
    const [a, b, c] = nodes
    cluster.split([b, c])
    await expect(acquire(a)).rejects.toMatchObject({ code: 'ERR_NODOSUM_NO_QUORUM' })
    const lease = await acquire(b)
    const abort = new AbortController()
    const waiting = c.locks.acquire('report', abort.signal)
    await cluster.pass(100)
    abort.abort()
    await expect(cluster.settle(waiting)).rejects.toMatchObject({ code: 'ERR_NODOSUM_CANCELLED' })
    await cluster.settle(lease.release())
    await cluster.settle((await acquire(b)).release())
  })

  it('is granted to every waiter eventually', async () => {
    const order: string[] = []
    const work = async ({ id, locks }: TestNode): Promise<void> => {
      for (let turn = 0; turn < 5; turn++) {
        const lease = await locks.acquire('shared')
        order.push(`${id} in`)
        await new Promise<void>((resolve) => void cluster.scheduler.after(20, resolve))
        order.push(`${id} out`)
        await lease.release()
      }
    }
    await cluster.settle(Promise.all(nodes.map(work)))
    expect(order).toHaveLength(30)
    for (let at = 0; at < order.length; at += 2) {
      expect(order[at + 1]).toBe(order[at]?.replace('in', 'out'))
    }
  })
})

it('passes between callers on one node without flooding the voters', async () => {
  const [a] = nodes
  // New voters delay their first lock.
  await acquire(a, 'first')
  const startMs = cluster.scheduler.nowMs()
  let inside = 0
  const work = async (): Promise<void> => {
    const lease = await a.locks.acquire('shared')
    inside += 1
    expect(inside).toBe(1)
    await new Promise<void>((resolve) => void cluster.scheduler.after(1, resolve))
    inside -= 1
    await lease.release()
  }
  await cluster.settle(Promise.all(Array.from({ length: 100 }, work)))
  expect(cluster.scheduler.nowMs() - startMs).toBeLessThan(2_000)
})

describe('a singleton', () => {
  it('runs on one node, and fails over when that node stops or dies', async () => {
    const [a, b, c] = nodes
    const running: string[] = []
    const tokens: number[] = []
    const start = (node: TestNode) =>
      node.singleton('report', async ({ signal, token }) => {
        running.push(node.id)
        tokens.push(token)
        await new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()))
        running.splice(running.indexOf(node.id), 1)
      })
    const first = start(a)
    await cluster.until(() => running.length === 1)
    start(b)
    await cluster.pass(30_000)
    expect(running).toEqual(['a'])
    await cluster.settle(first.stop())
    await cluster.until(() => running.length === 1)
    expect(running).toEqual(['b'])
    start(c)
    cluster.split([a, c])
    await cluster.until(() => running.includes('c'))
    expect(running).toEqual(['c'])
    expect(tokens).toEqual(tokens.toSorted((one, other) => one - other))
  })

  it('does not run again after its function returns, and fails over when it throws', async () => {
    const [a, b] = nodes
    const ran: string[] = []
    a.singleton('once', () => void ran.push('a'))
    await cluster.until(() => ran.length === 1)
    b.singleton('once', () => void ran.push('b'))
    await cluster.pass(30_000)
    expect(ran).toEqual(['a'])
    a.singleton('broken', () => {
      ran.push('a broke')
      throw new Error('no paper')
    })
    await cluster.until(() => ran.length === 2)
    b.singleton('broken', () => void ran.push('b works'))
    await cluster.until(() => ran.includes('b works'))
  })
})
