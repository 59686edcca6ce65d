import { parseNodeId, seededRandom, silentLogger } from '@nodosum/kernel'
import { expect, it } from 'vitest'
import type { PaxosRequest } from '../src/core/voter.ts'
import { Locks } from '../src/locks/locks.ts'
import { quorumOptions } from '../src/options.ts'
import { Registers } from '../src/voters/registers.ts'
import { QuorumCluster, type TestNode } from './cluster.ts'

it('a renewal counts as new when a failed renewal had the same version', async () => {
  const cluster = new QuorumCluster(['a', 'b', 'c'])
  const nodes = await cluster.startAll()
  const { scheduler } = cluster
  const common = {
    scheduler,
    options: quorumOptions.defaults(),
    random: seededRandom(1),
    logger: silentLogger,
  }
  let startMs = Number.POSITIVE_INFINITY
  const locksOf = (
    name: string,
    reaches: (atMs: number, question: PaxosRequest) => string,
  ): Locks => {
    const registers = new Registers({
      ...common,
      voters: (nodes[0] as TestNode).voters,
      process: name,
      ask: async (voter, question) => {
        const node = nodes.find(({ id }) => id === voter)
        if (!node || !reaches(scheduler.nowMs() - startMs, question).includes(voter)) {
          throw new Error('lost')
        }
        return await node.voters.vote(question)
      },
    })
    const self = parseNodeId(name)
    return new Locks({ ...common, self, process: name, registers, onReleased: () => undefined })
  }
  // The first renewal reaches only a, where the waiter sees it. The second reaches only b and c.
  const holder = locksOf('holder', (atMs) => {
    if (atMs < 0) return 'abc'
    if (atMs < 6_000) return 'a'
    return atMs < 8_000 ? 'bc' : ''
  })
  const waiter = locksOf('waiter', (atMs, { kind }) => {
    if (atMs > 6_900) return 'abc'
    return kind === 'prepare' ? 'ab' : ''
  })
  const first = await cluster.settle(holder.acquire('report'))
  startMs = scheduler.nowMs()
  await cluster.pass(5_800)
  const second = waiter.acquire('report').then(() => ({ wasFirstLost: first.signal.aborted }))
  await cluster.pass(3_000)
  expect(first.signal.aborted, 'the second renewal has succeeded').toBe(false)
  expect(await cluster.settle(second)).toEqual({ wasFirstLost: true })
})
