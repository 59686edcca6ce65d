import type { NodeId } from '@nodosum/kernel'
import { expect, test } from 'vitest'
import { DepartureRelay } from '../../src/topics/departure-relay.ts'
import { Peer } from '../../src/topics/peer.ts'

function ring(own: string) {
  const peers = ['b', 'd', 'f'].map((id) => new Peer(id as NodeId, id, 0))
  for (const peer of peers) peer.topics.set('chat/said', null)
  const relay = new DepartureRelay(own)
  relay.update(peers)
  const owed = () => peers.filter((peer) => relay.owes(peer, 1)).map(({ nodeId }) => nodeId)
  return { relay, peers, owed }
}

test.each([
  ['a', 'b'],
  ['c', 'd'],
  ['g', 'b'],
])('node %s tells only %s of a departure', (own, next) => {
  expect(ring(own).owed()).toEqual([next])
})

test.each([
  ['nobody else if the next node knew of it', true, []],
  ['all others if it was news to the next node', false, ['d', 'f']],
])('a node tells %s', (_, knewAll, rest) => {
  const { relay, peers, owed } = ring('a')
  const next = peers[0] as Peer
  if (relay.told(next, 1, knewAll)) relay.update(peers)
  next.confirmedRevision = 1
  expect(owed()).toEqual(rest)
})
