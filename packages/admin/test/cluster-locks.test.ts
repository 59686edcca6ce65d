import type { LockActivity } from '@nodosum/kernel/internal'
import { systemScheduler } from '@nodosum/kernel/node'
import { expect, it } from 'vitest'
import type { LocksRequest } from '../src/core/peer-protocol.ts'
import { answerLocks, readClusterLocks } from '../src/driver/cluster-locks.ts'
import type { AdminNode } from '../src/index.ts'

type Peer = (request: object) => unknown

const idle = { lease: null, waiters: 0, waitingSinceMs: null, blockedBy: null, problem: null }
const held = (name: string, token: number) => ({ ...idle, name, lease: { token, sinceMs: token } })

function peerWith(...locks: LockActivity[]): Peer {
  const quorum: AdminNode['quorum'] = {
    activity: () => ({ locks, problem: null }),
    probe: async () => ({ store: 'PostgreSQL', voters: [], problem: null }),
    revoke: async () => null,
  }
  return (request) => answerLocks({ quorum } as AdminNode, request as LocksRequest)
}

/** Reads through a node that has no locks itself. A null peer has failed. */
function read(peers: Record<string, Peer | null>, search = '') {
  const node = {
    members: () =>
      ['web', ...Object.keys(peers)].map((nodeId) => ({
        nodeId,
        state: peers[nodeId] === null ? 'failed' : 'alive',
      })),
    ask: async (peer: string, request: object) => peers[peer]?.(request),
  }
  return readClusterLocks(node as unknown as AdminNode, systemScheduler(), search, () => 4_000)
}

it('lists the newest holder of a lock, and names each node without a report', async () => {
  const report = await read({
    dead: null,
    frozen: () => Promise.reject(new Error('timeout')),
    worker: peerWith(held('invoices', 1)),
    next: peerWith(held('invoices', 2)),
  })
  expect(report).toMatchObject({
    backend: { by: 'worker', store: 'PostgreSQL' },
    locks: [{ name: 'invoices', holder: { node: 'next', token: 2 } }],
    unknown: [{ node: 'dead' }, { node: 'frozen' }],
  })
})

it('lists a contended lock first among thousands, and finds any other by name', async () => {
  const peers = {
    a: peerWith(...Array.from({ length: 3_000 }, (_, at) => held(`order/${at}`, at))),
    b: peerWith({ ...idle, name: 'order/2999', waiters: 2, waitingSinceMs: 1, blockedBy: 'a' }),
  }
  const report = await read(peers)
  expect(report).toMatchObject({ held: 3_000, isTruncated: true, locks: { length: 200 } })
  expect(report.locks[0]).toMatchObject({ name: 'order/2999', holder: { node: 'a' }, waiters: 2 })
  expect(await read(peers, '2998')).toMatchObject({ locks: [{ holder: { token: 2_998 } }] })
})
