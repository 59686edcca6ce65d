import { describe, expect, it } from 'vitest'
import type { Lease } from '../src/locks/lease.ts'
import { QuorumCluster, type TestNode } from './cluster.ts'

const leaseMs = 8_000

async function startWithHolder() {
  const cluster = new QuorumCluster(['a', 'b', 'c'], { leaseMs })
  const voters = await cluster.startAll()
  const holder = await cluster.start('holder')
  const lease = await cluster.settle(holder.locks.acquire('report'))
  return { cluster, voters, holder, lease }
}

describe.each([
  { callers: 'one node with a timeout of 5 s', timeoutMs: 5_000, isNewEachTime: false },
  { callers: 'one node that only tries', timeoutMs: 50, isNewEachTime: false },
  { callers: 'a new node each time', timeoutMs: 500, isNewEachTime: true },
])('for calls from $callers', ({ timeoutMs, isNewEachTime }) => {
  async function retry(cluster: QuorumCluster, first: TestNode, forMs: number) {
    const endMs = cluster.scheduler.nowMs() + forMs
    let lease: Lease | null = null
    while (lease === null && cluster.scheduler.nowMs() < endMs) {
      const { locks } = isNewEachTime ? await cluster.start('caller') : first
      lease = await cluster.tryLock(locks, 'report', timeoutMs)
    }
    return lease
  }

  it('the lock of a dead holder is free after one lease', async () => {
    const { cluster, voters, lease } = await startWithHolder()
    cluster.split([...voters, await cluster.start('caller')])
    const next = await retry(cluster, voters[0] as TestNode, leaseMs * 1.25)
    expect(next?.token).toBeGreaterThan(lease.token)
    expect(lease.signal.aborted).toBe(true)
  })

  it('the lock of a live holder stays taken', async () => {
    const { cluster, voters, lease } = await startWithHolder()
    expect(await retry(cluster, voters[0] as TestNode, leaseMs * 3)).toBeNull()
    expect(lease.signal.aborted).toBe(false)
  })
})

it('the first call long after the holder died acquires the lock immediately', async () => {
  const { cluster, voters } = await startWithHolder()
  cluster.split(voters)
  await cluster.pass(leaseMs * 2)
  expect(await cluster.tryLock((voters[0] as TestNode).locks, 'report', 50)).not.toBeNull()
})

it('short calls get the lock of a dead holder from voters that report no ages', async () => {
  const { cluster, voters } = await startWithHolder()
  for (const { voters: service } of voters) {
    const vote = service.vote.bind(service)
    service.vote = async (question) => ({ ...(await vote(question)), ageMs: undefined })
  }
  cluster.split(voters)
  const { locks } = voters[0] as TestNode
  expect(await cluster.tryLock(locks, 'report', 5_000)).toBeNull()
  expect(await cluster.tryLock(locks, 'report', 5_000)).not.toBeNull()
})

it('voters that restart do not shorten a lease', async () => {
  const { cluster, voters, lease } = await startWithHolder()
  await cluster.pass(leaseMs * 2)
  cluster.split(voters)
  const [a] = await cluster.startAll()
  await cluster.settle((a as TestNode).locks.acquire('report'))
  expect(lease.signal.aborted).toBe(true)
})
