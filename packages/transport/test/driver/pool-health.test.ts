import { parseNodeId } from '@nodosum/kernel'
import { describe, expect, it } from 'vitest'
import { pass, poolWorld, settle } from '../pool-world.ts'

describe('the health of a connection', () => {
  it('is checked with pings, whose round-trip times appear in the snapshot', async () => {
    const world = poolWorld({ pingMs: 2_000 })
    const { connection } = await world.connected('a')
    await pass(world, 10_000)
    expect(connection.pings).toBeGreaterThanOrEqual(4)
    expect(connection.pings).toBeLessThanOrEqual(5)
    expect(world.pool.snapshot().connections[0]?.pings).toMatchObject({
      lastRttMs: 2,
      smoothedRttMs: 2,
      minRttMs: 2,
      unanswered: 0,
    })
  })

  it('fails when a ping gets no reply: the connection is closed and reopened', async () => {
    const world = poolWorld({ pingMs: 1_000, stallTimeoutMs: 5_000 })
    const { connection, use } = await world.connected('a')
    connection.answersPings = false
    await pass(world, 5_000)
    expect(use.abandonedWith).toEqual([])
    await pass(world, 2_500)
    expect(use.abandonedWith).toMatchObject([
      { code: 'ERR_NODOSUM_CONNECTION_LOST', details: { verdict: 'silent', peer: 'a' } },
    ])
    await settle()
    expect([connection.isGone, world.warnings]).toEqual([true, ['connection.stalled']])
    expect(world.pool.snapshot().counters.stalled).toBe(1)
  })

  it('stays good while bytes arrive, even if the ping reply is late', async () => {
    const world = poolWorld({ pingMs: 1_000, stallTimeoutMs: 2_000 })
    const { connection, use } = await world.connected('a')
    connection.answersPings = false
    for (let second = 0; second < 20; second++) {
      connection.receivedBytes += 1
      await pass(world, 1_000)
    }
    expect(use.abandonedWith).toEqual([])
    // Only one ping is outstanding at a time.
    expect(connection.pings).toBe(1)
  })

  it('fails when control bytes make no progress', async () => {
    const world = poolWorld({ stallTimeoutMs: 3_000 })
    const { use } = await world.connected('a')
    use.waitingBytes = 100
    for (let second = 0; second < 10; second++) {
      use.movedBytes += 1
      await pass(world, 1_000)
    }
    expect(use.abandonedWith).toEqual([])
    await pass(world, 5_000)
    expect(use.abandonedWith).toMatchObject([{ details: { verdict: 'stuck' } }])
  })

  it('is also checked before the connection is in use', async () => {
    const world = poolWorld({ pingMs: 1_000, stallTimeoutMs: 2_000 })
    await world.pool.listen(() => undefined)
    const connection = world.transport.accept('10.0.0.1')
    connection.answersPings = false
    await pass(world, 6_000)
    expect(connection.isGone).toBe(true)
  })
})

describe('an idle connection', () => {
  async function idleFor(ms: number, options: Parameters<typeof poolWorld>[0] = {}) {
    const world = poolWorld(options)
    const { connection, use } = await world.connected('a')
    use.allowsBackoff = true
    await pass(world, ms)
    return { world, connection, use }
  }

  it.each([1_000, 4_999, 5_000, 5_001])(
    'is pinged once a minute with a pingMs of %i',
    async (pingMs) => {
      const { world, connection } = await idleFor(10_000, { pingMs })
      const before = connection.pings
      await pass(world, 120_000)
      expect(connection.pings - before).toBe(2)
    },
  )

  it('is measured on demand, once for many readers', async () => {
    const { world, connection } = await idleFor(30_000)
    const ageMs = () => world.pool.snapshot().connections[0]?.rttAgeMs
    expect(ageMs()).toBeGreaterThan(20_000)
    const before = connection.pings
    for (let reader = 0; reader < 5; reader++) {
      world.pool.measure()
      await pass(world, 1_000)
    }
    expect(connection.pings).toBe(before + 1)
    expect(ageMs()).toBeLessThanOrEqual(5_000)
  })

  it('is not pinged for calls that complete', async () => {
    const { world, connection, use } = await idleFor(30_000)
    const before = connection.pings
    use.activityCount += 1
    await pass(world, 10_000)
    expect(connection.pings).toBe(before)
  })

  it('is abandoned within stallTimeoutMs and two sweeps of its first call on a dead path', async () => {
    const { world, connection, use } = await idleFor(30_000)
    connection.answersPings = false
    use.activityCount += 1
    use.isUnacknowledged = true
    await pass(world, 7_100)
    expect(use.abandonedWith).toMatchObject([{ details: { verdict: 'silent' } }])
  })

  it('is pinged within pingMs once the layer above forbids backoff, even without traffic', async () => {
    const { world, connection, use } = await idleFor(30_000)
    const before = connection.pings
    use.allowsBackoff = false
    await pass(world, 5_000)
    expect(connection.pings).toBe(before + 1)
  })
})

describe('a connection to a peer that is reported as failed', () => {
  const a = parseNodeId('a')

  it('is abandoned when a ping gets no reply in time, and other connections are not', async () => {
    const world = poolWorld({ probeTimeoutMs: 1_000, pingMs: 600_000 })
    const failed = await world.connected('a')
    const other = await world.connected('b')
    await pass(world, 2_000)
    for (const { connection } of [failed, other]) connection.answersPings = false
    const before = failed.connection.pings
    world.pool.probe(a)
    world.pool.probe(a)
    expect(failed.connection.pings).toBe(before + 1)
    await pass(world, 900)
    expect(failed.use.abandonedWith).toEqual([])
    await pass(world, 200)
    expect(failed.use.abandonedWith).toMatchObject([
      { code: 'ERR_NODOSUM_CONNECTION_LOST', details: { verdict: 'failed', peer: 'a' } },
    ])
    expect(other.use.abandonedWith).toEqual([])
    expect([failed.connection.isGone, world.warnings]).toEqual([true, ['connection.stalled']])
  })

  it('is kept when the ping is answered or any other data arrives', async () => {
    const world = poolWorld({ probeTimeoutMs: 1_000, pingMs: 600_000 })
    const { connection, use } = await world.connected('a')
    world.pool.probe(a)
    await pass(world, 2_000)
    connection.answersPings = false
    world.pool.probe(a)
    await pass(world, 600)
    connection.receivedBytes += 1
    await pass(world, 2_000)
    expect(use.abandonedWith).toEqual([])
  })

  it('is kept after the event loop was blocked, until the full timeout has been observed', async () => {
    const world = poolWorld({ probeTimeoutMs: 1_000, pingMs: 600_000 })
    const { connection, use } = await world.connected('a')
    // The first ping of a connection is answered; this one is not.
    await pass(world, 2_000)
    connection.answersPings = false
    world.pool.probe(a)
    await pass(world, 900)
    // The next poll is late, and data that arrived in the meantime is read after it.
    const clock = world.scheduler.nowMs.bind(world.scheduler)
    world.scheduler.nowMs = () => clock() + 10_000
    await pass(world, 200)
    expect(use.abandonedWith).toEqual([])
    await pass(world, 300)
    expect(use.abandonedWith).toHaveLength(1)
  })

  it('is not reported as stalled when the pool closes during the probe', async () => {
    const world = poolWorld({ probeTimeoutMs: 1_000, pingMs: 600_000 })
    const { connection, use } = await world.connected('a')
    connection.answersPings = false
    world.pool.probe(a)
    const closing = world.pool.close()
    await pass(world, 2_000)
    await closing
    expect([use.abandonedWith, world.warnings]).toEqual([[], []])
  })
})
