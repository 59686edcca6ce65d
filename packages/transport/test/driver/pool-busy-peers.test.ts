import { parseNodeId } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import type { PoolDependencies, PoolOptions, PortState } from '../../src/index.ts'
import { codeOf, pass, poolWorld, settle } from '../pool-world.ts'

const a = parseNodeId('a')

/** How a host and its process treat a TCP probe. A proxy that cannot reach the process acts like `paused`. */
type Behaviour = 'running' | 'paused' | 'silent' | 'refusing'

/** A pool with one suspected peer, whose TCP port the test controls. */
function worldWith(
  behaviour: Behaviour,
  options: PoolOptions = {},
  more: { relayed?: PoolDependencies['relayed']; seed?: string } = {},
) {
  const open = new Set<(state: PortState) => void>()
  const peer = { behaviour, isSuspected: true, probes: 0, open }
  const world = poolWorld(options, {
    ...more,
    addresses: [{ host: '10.0.0.1', udpPort: 1, tcpPort: 1 }],
    watchPort: (_, onChange) => {
      peer.probes += 1
      open.add(onChange)
      queueMicrotask(() => {
        if (peer.behaviour === 'refusing') onChange('failed')
        else if (peer.behaviour !== 'silent') onChange('accepted')
        if (peer.behaviour === 'running') onChange('answered')
      })
      return () => void open.delete(onChange)
    },
  })
  const resume = (): void => {
    peer.behaviour = 'running'
    for (const onChange of [...open]) onChange('answered')
  }
  const connectSilently = async () => {
    const connected = await world.connected('a')
    connected.connection.answersPings = false
    world.pool.isSuspected = () => peer.isSuspected
    return connected
  }
  return { world, peer, resume, connectSilently }
}

describe('a silent connection', () => {
  it.each(['reported', 'silent', 'stuck'] as const)(
    'stays open while its peer is paused for 20 s and then reads its backlog: %s',
    async (cause) => {
      const { world, peer, resume, connectSilently } = worldWith('paused')
      const { connection, use } = await connectSilently()
      if (cause === 'reported') world.pool.probe(a)
      if (cause === 'stuck') use.waitingBytes = 100
      await pass(world, 20_000)
      resume()
      await pass(world, 3_000)
      connection.receivedBytes += 1
      use.waitingBytes = 0
      use.movedBytes += 100
      await pass(world, 2_000)
      expect([use.abandonedWith, world.warnings, peer.open.size]).toEqual([[], [], 0])
      expect(peer.probes).toBeLessThanOrEqual(4)
      expect(world.pool.snapshot().counters).toMatchObject({ stalled: 0, keptForBusyPeer: 1 })
    },
  )

  it.each(['running', 'silent', 'refusing'] as const)(
    'is closed after probeTimeoutMs if its peer is %s',
    async (behaviour) => {
      const { world, peer, connectSilently } = worldWith(behaviour)
      const { use } = await connectSilently()
      world.pool.probe(a)
      await pass(world, 1_000)
      expect([use.abandonedWith.length, peer.open.size]).toEqual([1, 0])
    },
  )

  it('is closed within stallTimeoutMs if a proxy holds the probe while the cluster reaches the peer', async () => {
    const { world, peer, connectSilently } = worldWith('paused')
    const { use } = await connectSilently()
    peer.isSuspected = false
    world.pool.probe(a)
    await pass(world, 5_500)
    expect(use.abandonedWith).toHaveLength(1)
  })

  it('stays open for 30 s in a slow cluster, which takes long to suspect a paused peer', async () => {
    const { world, peer, connectSilently } = worldWith('paused')
    const { use } = await connectSilently()
    peer.isSuspected = false
    world.pool.expectedDelayMs = () => 3_000
    world.pool.probe(a)
    await pass(world, 29_000)
    expect(use.abandonedWith).toEqual([])
    await pass(world, 3_000)
    expect(use.abandonedWith).toHaveLength(1)
  })

  it('stays open during a second pause, even if the peer is not suspected this time', async () => {
    const { world, peer, resume, connectSilently } = worldWith('paused')
    const { connection, use } = await connectSilently()
    world.pool.probe(a)
    await pass(world, 3_000)
    resume()
    connection.receivedBytes += 1
    await pass(world, 1_000)
    Object.assign(peer, { behaviour: 'paused', isSuspected: false })
    await pass(world, 20_000)
    expect(use.abandonedWith).toEqual([])
  })

  it('is closed once a later probe passes a proxy that has lost the first', async () => {
    const { world, peer, connectSilently } = worldWith('paused')
    const { use } = await connectSilently()
    world.pool.probe(a)
    await pass(world, 4_000)
    peer.behaviour = 'running'
    await pass(world, 3_000)
    expect(use.abandonedWith).toHaveLength(1)
  })

  it('is closed after 30 s at the latest, however often the peer is reported', async () => {
    const { world, connectSilently } = worldWith('paused')
    const { use } = await connectSilently()
    for (let second = 0; second < 32; second++) {
      world.pool.probe(a)
      await pass(world, 1_000)
    }
    expect(use.abandonedWith).toHaveLength(1)
  })

  it('is closed after a stallTimeoutMs that was lowered, even if its peer is paused', async () => {
    const { world, connectSilently } = worldWith('paused', { stallTimeoutMs: 2_000 })
    const { use } = await connectSilently()
    await pass(world, 4_000)
    expect(use.abandonedWith).toMatchObject([{ details: { verdict: 'silent' } }])
  })

  it.each([
    [true, 0],
    [false, 1],
  ])(
    'through relays is replaced only if others reach its peer (suspected: %s)',
    async (isSuspected, closed) => {
      const relayed = { mayProbe: () => false }
      const { world, peer, connectSilently } = worldWith('running', {}, { relayed })
      const { use } = await connectSilently()
      peer.isSuspected = isSuspected
      world.pool.probe(a)
      await pass(world, 10_000)
      expect([use.abandonedWith.length, peer.probes]).toEqual([closed, 0])
    },
  )
})

describe('a dial to a suspected peer', () => {
  it('waits while the peer is paused, and then starts after a random delay', async () => {
    const delaysMs = new Set<number>()
    for (const seed of ['a', 'b', 'c', 'd', 'e']) {
      const { world, resume } = worldWith('paused', {}, { seed })
      world.pool.isSuspected = () => true
      const dials = [world.pool.dial(a), world.pool.dial(a)]
      await settle()
      await pass(world, 12_000)
      expect(world.transport.dials).toEqual([])
      resume()
      let delayMs = 0
      for (; world.transport.dials.length === 0 && delayMs <= 2_000; delayMs += 100) {
        await pass(world, 100)
      }
      delaysMs.add(delayMs)
      const connection = world.transport.dials[0]?.succeed()
      expect(await Promise.all(dials)).toEqual([connection, connection])
      expect(world.pool.snapshot().counters).toMatchObject({ dialed: 1, dialsHeld: 1 })
    }
    expect(delaysMs.size).toBeGreaterThan(2)
  })

  it.each([
    ['running', 0],
    ['refusing', 0],
    ['silent', 250],
    ['paused', 30_000],
  ] as const)('starts if the peer is %s, after %i ms', async (behaviour, afterMs) => {
    const { world, peer } = worldWith(behaviour)
    world.pool.isSuspected = () => true
    void world.pool.dial(a)
    await settle()
    await pass(world, afterMs)
    expect([world.transport.dials.length, peer.open.size]).toEqual([1, 0])
  })

  it('stops waiting when it is cancelled, the peer restarts or the pool closes', async () => {
    const { world, peer } = worldWith('paused')
    world.pool.isSuspected = () => true
    const abort = new AbortController()
    const cancelled = codeOf(world.pool.dial(a, abort))
    const closed = codeOf(world.pool.dial(parseNodeId('b')))
    const restarted = codeOf(world.pool.dial(parseNodeId('c')))
    await settle()
    await pass(world, 1_000)
    abort.abort()
    world.pool.forget(parseNodeId('c'))
    await settle()
    world.transport.dials[0]?.succeed()
    expect([await cancelled, await restarted]).toEqual(['ERR_NODOSUM_CANCELLED', 'resolved'])
    await world.pool.close()
    expect([await closed, peer.open.size]).toEqual(['ERR_NODOSUM_SHUT_DOWN', 0])
  })
})

describe('the backoff after a dial that timed out', () => {
  it('is eight times as long if the peer had responded', async () => {
    const backoffMs = async (hasResponded: boolean): Promise<number> => {
      const { pool, transport } = poolWorld(
        {},
        { addresses: [{ host: '10.0.0.1', udpPort: 1, tcpPort: 0 }] },
      )
      const outcome = codeOf(pool.dial(a))
      await settle()
      if (hasResponded) transport.dials[0]?.options.onPeerHeard?.()
      transport.dials[0]?.fail()
      expect(await outcome).toBe('ERR_NODOSUM_CONNECT_TIMEOUT')
      return pool.snapshot().breakers[0]?.retryInMs ?? 0
    }
    expect((await backoffMs(true)) / (await backoffMs(false))).toBeCloseTo(8, 0)
  })
})
