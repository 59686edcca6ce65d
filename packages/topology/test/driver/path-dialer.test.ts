import { type Connection, type ErrorCode, NodosumError, parseNodeId } from '@nodosum/kernel'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it } from 'vitest'
import { DialTimes } from '../../src/core/dial-times.ts'
import { PathDialer } from '../../src/driver/path-dialer.ts'
import { topologyOptions } from '../../src/options.ts'

const peer = parseNodeId('c')

/** Ways that the test opens and closes. */
function dialing(
  given: {
    mayConnect?: boolean
    isFar?: boolean
    isQueued?: boolean
    hasRelays?: boolean
    knock?: 'open' | 'refused' | 'silent'
  } = {},
) {
  const scheduler = simulatedScheduler()
  const calls: string[] = []
  const way = (name: string) => {
    const pending: PromiseWithResolvers<Connection>[] = []
    const dial = (_: unknown, { signal }: { signal: AbortSignal }): Promise<Connection> => {
      calls.push(name)
      const dialed = Promise.withResolvers<Connection>()
      pending.push(dialed)
      const cancelled = new NodosumError('ERR_NODOSUM_CANCELLED', name)
      signal.addEventListener('abort', () => dialed.reject(cancelled))
      return dialed.promise
    }
    const open = (): Connection => {
      const connection = { name, close: async () => void calls.push(`${name} closed`) }
      pending.at(-1)?.resolve(connection as unknown as Connection)
      return connection as unknown as Connection
    }
    const fail = (code: ErrorCode, cause?: unknown): NodosumError => {
      const error = new NodosumError(code, name, { cause })
      pending.at(-1)?.reject(error)
      return error
    }
    return { dial, open, fail }
  }
  const [direct, relayed] = [way('direct'), way('relayed')]
  const dialer = new PathDialer({
    direct: direct.dial,
    relayed: relayed.dial,
    mayConnect: () => given.mayConnect ?? true,
    isFar: () => given.isFar ?? false,
    isQueued: () => given.isQueued ?? false,
    hasRelays: () => given.hasRelays ?? true,
    knock: async () => {
      calls.push('knock')
      return given.knock ?? 'silent'
    },
    times: new DialTimes(),
    options: topologyOptions.defaults(),
    scheduler,
  })
  const abort = new AbortController()
  const start = (): Promise<Connection> => dialer.dial(peer, { signal: abort.signal })
  /** Lets promises settle in between. */
  const pass = async (ms: number): Promise<void> => {
    for (let at = 0; at < 10; at++) {
      scheduler.runFor(ms / 10)
      await new Promise((resolve) => setImmediate(resolve))
    }
  }
  return { calls, direct, relayed, dialer, start, pass, abort }
}

describe('a dial', () => {
  it('asks nobody while the direct way is quick', async () => {
    const { calls, direct, start, pass } = dialing()
    const dialed = start()
    await pass(200)
    const connection = direct.open()
    expect(await dialed).toBe(connection)
    await pass(5_000)
    expect(calls).toEqual(['direct'])
  })

  it('does not ask the host of a member whose dial waits for its turn', async () => {
    const given = { isQueued: true }
    const { calls, relayed, start, pass } = dialing(given)
    const dialed = start()
    await pass(3_000)
    expect(calls).toEqual(['direct'])
    given.isQueued = false
    await pass(250)
    expect(calls).toEqual(['direct', 'knock', 'relayed'])
    relayed.open()
    await dialed
  })

  it('never goes directly to a member that only others connect with', async () => {
    const { calls, relayed, start, pass } = dialing({ mayConnect: false })
    const dialed = start()
    await pass(60_000)
    const connection = relayed.open()
    expect(await dialed).toBe(connection)
    expect(calls).toEqual(['relayed'])
  })

  it('goes through others when the member and its host are silent, and then first', async () => {
    const { calls, direct, relayed, dialer, start, pass } = dialing()
    const dialed = start()
    await pass(500)
    expect(calls).toEqual(['direct', 'knock', 'relayed'])
    const connection = relayed.open()
    expect(await dialed).toBe(connection)
    expect(dialer.isDetoured(peer)).toBe(true)
    const again = start()
    await pass(10)
    expect(calls.at(-1)).toBe('relayed')
    relayed.fail('ERR_NODOSUM_NO_ROUTE')
    await pass(10)
    expect(calls.at(-1)).toBe('direct')
    expect(dialer.isDetoured(peer)).toBe(false)
    direct.open()
    await again
  })

  it('goes directly to a far member only when no relay has answered in time', async () => {
    const { calls, direct, dialer, start, pass } = dialing({ isFar: true })
    const dialed = start()
    await pass(1_400)
    expect(calls).toEqual(['relayed'])
    await pass(200)
    expect(calls).toEqual(['relayed', 'direct'])
    direct.open()
    await dialed
    // It would be a relay to that member itself.
    expect(dialer.isDetoured(peer)).toBe(false)
  })

  it('looks for a way around a cut as soon as a far member is silent', async () => {
    const { calls, relayed, dialer, start, pass } = dialing({ isFar: true })
    const dialed = start()
    relayed.fail('ERR_NODOSUM_NO_ROUTE')
    await pass(400)
    expect(calls).toEqual(['relayed', 'direct', 'knock', 'relayed'])
    expect(dialer.isDetoured(peer)).toBe(true)
    const connection = relayed.open()
    expect(await dialed).toBe(connection)
  })

  it('asks relays that appear while the direct way gives no answer', async () => {
    const given = { hasRelays: false }
    const { calls, relayed, start, pass } = dialing(given)
    const dialed = start()
    await pass(2_000)
    expect(calls).toEqual(['direct'])
    given.hasRelays = true
    await pass(250)
    expect(calls).toEqual(['direct', 'knock', 'relayed'])
    const connection = relayed.open()
    expect(await dialed).toBe(connection)
  })

  it('asks no late relays for a member that is only busy', async () => {
    const given = { hasRelays: false, knock: 'open' as const }
    const { calls, direct, start, pass } = dialing(given)
    const dialed = start().catch((error: unknown) => error)
    await pass(1_000)
    given.hasRelays = true
    await pass(1_000)
    const error = direct.fail('ERR_NODOSUM_CONNECT_TIMEOUT')
    await pass(10)
    expect(calls).toEqual(['direct', 'knock'])
    expect(await dialed).toBe(error)
  })

  it('goes directly to a detoured member that is wanted as a relay', async () => {
    const given = { hasRelays: true }
    const { calls, direct, relayed, start, pass } = dialing(given)
    const first = start()
    await pass(500)
    relayed.open()
    await first
    given.hasRelays = false
    calls.length = 0
    const again = start()
    await pass(1_000)
    expect(calls).toEqual(['direct'])
    direct.open()
    await again
  })

  it('asks others again for as long as the direct way gives no answer', async () => {
    const { calls, direct, relayed, start, pass } = dialing()
    const dialed = start()
    await pass(500)
    for (const asked of [1, 2]) {
      expect(calls.filter((call) => call === 'relayed')).toHaveLength(asked)
      relayed.fail('ERR_NODOSUM_NO_ROUTE')
      await pass(1_000)
    }
    const connection = relayed.open()
    expect(await dialed).toBe(connection)
    direct.fail('ERR_NODOSUM_CONNECT_TIMEOUT')
  })

  it('waits for a member that is busy: its host answers', async () => {
    const { calls, direct, start, pass } = dialing({ knock: 'open' })
    const dialed = start()
    await pass(4_000)
    expect(calls).toEqual(['direct', 'knock'])
    direct.open()
    await dialed
  })

  it('goes through others when the direct way fails at once', async () => {
    const { calls, direct, relayed, start, pass } = dialing({ knock: 'refused' })
    const dialed = start()
    direct.fail('ERR_NODOSUM_CONNECTION_LOST')
    await pass(10)
    expect(calls).toContain('relayed')
    relayed.open()
    await dialed
  })

  it.each([
    'ERR_NODOSUM_CERT_UNTRUSTED',
    'ERR_NODOSUM_LIMIT_CONNECTIONS',
    'ERR_NODOSUM_SHUT_DOWN',
  ] as const)('asks nobody when one of the two nodes is the reason: %s', async (code) => {
    const { calls, direct, start, pass } = dialing()
    for (const isPaused of [false, true]) {
      const dialed = start().catch((error: unknown) => error)
      const reason = new NodosumError(code, 'before')
      const error = isPaused ? direct.fail('ERR_NODOSUM_NOT_CONNECTED', reason) : direct.fail(code)
      await pass(1_000)
      expect(await dialed).toBe(error)
    }
    expect(calls).not.toContain('relayed')
  })

  it('fails as the direct way does, and says what others have answered', async () => {
    const { direct, relayed, start, pass } = dialing()
    const dialed = start().catch((error: unknown) => error)
    await pass(500)
    relayed.fail('ERR_NODOSUM_NO_ROUTE')
    direct.fail('ERR_NODOSUM_CONNECT_TIMEOUT')
    expect(await dialed).toMatchObject({
      code: 'ERR_NODOSUM_CONNECT_TIMEOUT',
      message: 'direct; and relayed',
    })
  })

  it('fails as before where nobody can relay', async () => {
    const { calls, direct, start, pass } = dialing({ hasRelays: false })
    const dialed = start().catch((error: unknown) => error)
    await pass(1_000)
    const error = direct.fail('ERR_NODOSUM_CONNECT_TIMEOUT')
    expect(await dialed).toBe(error)
    expect(calls).toEqual(['direct'])
  })

  it('ends both ways when it is cancelled', async () => {
    const { start, pass, abort } = dialing()
    const dialed = start().catch((error: unknown) => error)
    await pass(500)
    abort.abort()
    expect(await dialed).toMatchObject({ code: 'ERR_NODOSUM_CANCELLED' })
  })
})
