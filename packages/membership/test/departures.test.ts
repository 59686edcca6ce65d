import { describe, expect, it, vi } from 'vitest'
import { PeersWithPorts } from './peers-with-ports.ts'
import { bootOf, recordOf, stateOf } from './scripted-peers.ts'

const answering = ['b', 'c']

function fail(peers: PeersWithPorts): void {
  peers.say('b', { kind: 'gossip' }, stateOf('a', 'failed', { counter: 1 }))
  peers.run(1_500, { answering })
  expect(peers.stateOf('a')).toBe('failed')
}

function failDraining(peers: PeersWithPorts): void {
  peers.say('a', { kind: 'gossip' }, stateOf('a', 'draining', { counter: 1 }))
  fail(peers)
}

function renew(peers: PeersWithPorts): void {
  const atMs = peers.nowMs
  const row = { nodeId: 'a', bootId: bootOf('a'), host: 'a', isMember: true, renewedMs: atMs }
  peers.core.registryRead(atMs, { atMs, unbrokenSinceMs: 0, rows: [row] })
}

/** Each lets `a` fail with one kind of evidence that its process has ended. */
const endings: Readonly<Record<string, (peers: PeersWithPorts) => void>> = {
  'whose port keeps refusing connections'(peers) {
    peers.answers.set('a', 'refused')
    fail(peers)
  },
  'that was draining'(peers) {
    renew(peers)
    failDraining(peers)
  },
  'whose address another member has taken'(peers) {
    fail(peers)
    const addresses = [{ host: 'a', udpPort: 1, tcpPort: 2 }]
    peers.say('c', { kind: 'gossip' }, recordOf('c', { addresses }))
  },
}

describe.each(Object.entries(endings))('a failed member %s', (_, end) => {
  /** Returns what is known of `a` after eight more seconds, which is too soon for its row to count as abandoned. */
  function observe({ isRenewing }: { isRenewing: boolean }) {
    const peers = new PeersWithPorts({}, { handles: ['checkPort', 'departure'] })
    peers.join('a', 'b')
    peers.run(10_000, { answering: ['a', 'b'] })
    peers.answers.set('a', 'silent')
    end(peers)
    const endedMs = peers.nowMs
    for (let second = 0; second < 8; second++) {
      peers.run(1_000, { answering })
      if (isRenewing) renew(peers)
    }
    const lost = peers.core.lost(peers.nowMs).find(({ nodeId }) => nodeId === 'a')
    return { lost, endedMs, nowMs: peers.nowMs }
  }

  it('is gone for good', () => {
    const { lost, endedMs } = observe({ isRenewing: false })
    expect(lost?.isGone).toBe(true)
    expect(lost?.mayRunUntilMs).toBeLessThanOrEqual(endedMs)
  })

  it('may still be running while it renews its row in the table of nodes', () => {
    const { lost, nowMs } = observe({ isRenewing: true })
    expect(lost).toMatchObject({ isGone: false, mayHaveRunApart: true, mayRunUntilMs: nowMs })
  })
})

it('without a table of nodes, a draining member may run behind a partition for three minutes', () => {
  const peers = new PeersWithPorts({}, { handles: ['checkPort', 'departure'] })
  const lost = () => peers.core.lost(peers.nowMs).find(({ nodeId }) => nodeId === 'a')
  peers.join('a', 'b')
  peers.run(10_000, { answering: ['a', 'b'] })
  peers.answers.set('a', 'silent')
  failDraining(peers)
  peers.run(20_000, { answering })
  expect(lost()).toMatchObject({ isGone: false, mayRunUntilMs: peers.nowMs })
  peers.run(160_000, { answering })
  expect(lost()?.isGone).toBe(true)
})

describe('a failed member whose host is silent', () => {
  function createPeers(): PeersWithPorts {
    const peers = new PeersWithPorts({}, { handles: ['checkPort', 'departure'] })
    peers.join('a', 'b')
    peers.run(10_000, { answering: ['a', 'b'] })
    peers.answers.set('a', 'silent')
    fail(peers)
    peers.run(30_000, { answering })
    return peers
  }

  it('costs no wake-ups beside those of the probes and the attempts to reconnect', () => {
    const peers = createPeers()
    const ticks = vi.spyOn(peers.core, 'tick')
    peers.run(60_000, { answering })
    expect(ticks.mock.calls.length).toBeLessThan(75)
  })

  it('is gone after three minutes, and its port is probed every ten seconds until then', () => {
    const peers = createPeers()
    const isGone = (): boolean => peers.core.get('a')?.isGone === true
    const from = peers.checked.length
    peers.run(140_000, { answering })
    expect(peers.checked.slice(from)).toEqual(Array.from({ length: 14 }, () => 'a'))
    peers.run(8_000, { answering })
    expect(isGone()).toBe(false)
    peers.run(1_500, { answering })
    expect(isGone()).toBe(true)
  })
})
