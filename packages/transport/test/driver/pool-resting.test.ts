import { describe, expect, it, vi } from 'vitest'
import type { PoolOptions } from '../../src/index.ts'
import { FakeUse, type PoolWorld, pass, poolWorld } from '../pool-world.ts'

/** Connects a peer whose session reports its traffic. */
async function connect(world: PoolWorld, peer: string) {
  const { connection, use } = await world.connected(peer)
  let wake = (): void => undefined
  Object.assign(use, {
    allowsBackoff: true,
    onNextActivity: (next: () => void) => {
      wake = next
    },
  })
  const call = (): void => {
    use.activityCount += 1
    use.isBusy = true
    use.isUnacknowledged = true
    wake()
  }
  return { connection, use, call }
}

async function restingFor(ms: number, options: PoolOptions = {}) {
  const world = poolWorld(options)
  const link = await connect(world, 'a')
  await pass(world, ms)
  return { world, ...link }
}

describe('an idle connection whose session reports its traffic', () => {
  it('is looked at only a few times a minute', async () => {
    const { world, use } = await restingFor(70_000)
    const activity = vi.spyOn(use, 'activity')
    await pass(world, 60_000)
    expect(activity.mock.calls.length).toBeLessThanOrEqual(7)
  })

  it.each([7_000, 18_000, 33_000, 75_000])(
    'is abandoned 7 s after a call on a dead path if no port can be probed, after %i ms of rest',
    async (ms) => {
      const { world, connection, use, call } = await restingFor(ms)
      connection.answersPings = false
      call()
      await pass(world, 5_000)
      expect(use.abandonedWith).toEqual([])
      await pass(world, 2_100)
      expect(use.abandonedWith).toMatchObject([{ details: { verdict: 'silent' } }])
    },
  )

  it('is closed on time', async () => {
    const { connection } = await restingFor(8_000, { idleTimeoutMs: 7_000 })
    expect(connection.isGone).toBe(true)
  })

  it('is replaced at the next sweep after a reload of the credentials', async () => {
    const { world } = await restingFor(7_000)
    world.pool.reloadCredentials({ certificatePem: '', keyPem: '', caPem: '' })
    await pass(world, 1_500)
    expect(world.transport.dialing).toHaveLength(1)
  })

  it('is left to the keep-alives of its transport if there is no failure detector', async () => {
    const { connection } = await restingFor(60_000)
    expect(connection.keepAlives).toBe(0)
  })

  it('costs one ping in 20 s, in a wake-up that it shares with others', async () => {
    const world = poolWorld()
    world.pool.isSuspected = () => false
    for (const peer of 'abcdefg') {
      await connect(world, peer)
      await pass(world, 3_000)
    }
    await pass(world, 60_000)
    const pings = (): number => [...world.transport.live].reduce((sum, one) => sum + one.pings, 0)
    const before = pings()
    const totals = new Set([before])
    for (let second = 0; second < 60; second++) {
      await pass(world, 1_000)
      totals.add(pings())
    }
    expect(pings() - before).toBe(7 * 3)
    expect(totals.size - 1).toBeLessThanOrEqual(6)
  })

  it('is not pinged by the accepting end until the pings of the dialer stop', async () => {
    const world = poolWorld()
    world.pool.isSuspected = () => false
    await world.pool.listen(() => undefined)
    const connection = world.transport.accept('10.0.0.1', 'a')
    const use = Object.assign(new FakeUse('a', connection), { allowsBackoff: true })
    world.pool.takeIntoUse(connection, use)
    for (let round = 0; round < 6; round++) {
      await pass(world, 20_000)
      connection.receivedBytes += 17
    }
    expect(connection.pings).toBe(1)
    connection.answersPings = false
    await pass(world, 45_000)
    expect(use.abandonedWith).toHaveLength(1)
  })
})

describe('an idle connection that the kernels can keep alive', () => {
  async function start({ isMember = true, acceptsKernel = true } = {}) {
    const world = poolWorld()
    world.pool.isSuspected = () => false
    world.pool.isMember = () => isMember
    const link = await connect(world, 'a')
    link.connection.acceptsKernel = acceptsKernel
    await pass(world, 2_000)
    const pingsIn = async (ms: number): Promise<number> => {
      const before = link.connection.pings
      await pass(world, ms)
      return link.connection.pings - before
    }
    return { world, pingsIn, ...link }
  }

  it('costs one ping in just under four minutes', async () => {
    const { pingsIn } = await start()
    expect([await pingsIn(210_000), await pingsIn(25_000)]).toEqual([0, 1])
  })

  it.each([
    ['is a client', { isMember: false }],
    ['is behind a proxy or makes no offer', { acceptsKernel: false }],
  ])('is still pinged every 20 s if its peer %s', async (_, peer) => {
    const { pingsIn } = await start(peer)
    expect(await pingsIn(100_000)).toBe(5)
  })

  it('rests once its peer is known as a member, and tells the peer at once', async () => {
    const { world, pingsIn } = await start({ isMember: false })
    world.pool.isMember = () => true
    expect([await pingsIn(10_000), await pingsIn(100_000)]).toEqual([1, 0])
  })

  it('has its round trip measured again after it was used', async () => {
    const { use, pingsIn } = await start()
    use.activityCount += 1
    expect([await pingsIn(70_000), await pingsIn(100_000)]).toEqual([1, 0])
  })

  it('is abandoned as soon as any other after a call on a dead path', async () => {
    const { world, connection, use, call } = await start()
    await pass(world, 100_000)
    connection.answersPings = false
    call()
    await pass(world, 7_100)
    expect(use.abandonedWith).toMatchObject([{ details: { verdict: 'silent' } }])
  })
})
