// @module-tag alone
/** A lock held by real processes that are killed, paused and partitioned by firewalls. */
import { afterEach, expect, it } from 'vitest'
import { LockCluster } from '../src/locks/lock-cluster.ts'
import { percentile } from '../src/statistics.ts'

let cluster: LockCluster
afterEach(() => cluster?.end())

const holder = (): string => cluster.done().turns.at(-1)?.node ?? ''
const nextAfter = (former: string) => expect.poll(holder).not.toBe(former)

it('a lock has at most one holder among five nodes, under every fault', async () => {
  cluster = await LockCluster.start(['a', 'b', 'c', 'd', 'e'], 2_000)
  await cluster.work()
  await nextAfter('')

  // Pause the holder for longer than its lease. On resuming, it does not yet know that the lease has expired.
  const stopped = holder()
  cluster.signal(stopped, 'SIGSTOP')
  await nextAfter(stopped)
  cluster.signal(stopped, 'SIGCONT')
  await expect.poll(async () => (await cluster.look(stopped)).held).toEqual([])

  const cut = holder()
  const others = cluster.nodes.filter((node) => node !== cut)
  const [company = '', ...majority] = others
  cluster.split([cut, company], majority)
  const [many, few] = await Promise.all([
    cluster.time(majority[0] as string, 3_000),
    cluster.time(company, 3_000),
  ])
  expect(few.doneMs).toEqual([])
  // `npm run chaos -- locks` checks the tail latency, on an otherwise idle machine.
  expect(percentile(many.doneMs, 0.5)).toBeLessThan(500)
  expect(percentile(few.refusedMs, 0.5)).toBeLessThan(2_000)
  await nextAfter(cut)
  expect(majority).toContain(holder())
  expect(await cluster.try(company)).toBe('ERR_NODOSUM_NO_QUORUM')
  // On a busy machine, one of the three required voters may respond too late.
  const tried = () => cluster.try(majority[0] as string)
  await expect.poll(tried).toBe('done')

  // Two of five are killed and at most two remain on each side, so neither has a majority.
  cluster.heal()
  await expect.poll(async () => await cluster.try(company)).toBe('done')
  const killed = holder()
  cluster.signal(killed, 'SIGKILL')
  await nextAfter(killed)
  const [one, two, three, four] = cluster.nodes.filter((node) => node !== killed) as string[]
  cluster.split([one as string, two as string], [three as string, four as string])
  await expect.poll(async () => await cluster.try(one as string)).not.toBe('done')
  expect(await cluster.try(three as string)).not.toBe('done')

  const { turns, refused: late } = cluster.done()
  const nodeOf = new Map(turns.map(({ node, token }) => [token, node]))
  expect(turns).toHaveLength(nodeOf.size)
  // A partitioned holder stops by itself. Only a paused process may write with a stale token.
  expect(Object.keys(late).filter((node) => node !== stopped)).toEqual([])
}, 300_000)
