// @module-tag ci
import type { ControlChannel } from '@nodosum/kernel'
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { openQuorum, type Quorum } from '../src/index.ts'

type Handler = (payload: unknown, context: { readonly from: string }) => unknown

/** Three voters with default dependencies, on channels within this process. */
async function start(network = { isCut: false }): Promise<[Quorum, Quorum, Quorum]> {
  const requests = new Map<string, Handler>()
  const messages = new Map<string, Handler>()
  const open = async (from: string): Promise<Quorum> => {
    const channel: ControlChannel = {
      request: async (to, payload) => {
        if (network.isCut) throw new Error('unreachable')
        return requests.get(to)?.(payload, { from })
      },
      trySend: (to, payload) => {
        messages.get(to)?.(payload, { from })
        return 'accepted'
      },
      onRequest: (handler) => requests.set(from, handler),
      onMessage: (handler) => messages.set(from, handler),
    }
    const options = { leaseMs: 60_000, waitMaxMs: 60_000, attemptMs: 20, timeoutMs: 10_000 }
    const voters = ['a', 'b', 'c']
    const isFirstEpoch = async (): Promise<boolean> => true
    const quorum = await openQuorum({ channel, nodeId: from, voters, options, isFirstEpoch })
    onTestFinished(() => quorum.close())
    return quorum
  }
  return await Promise.all([open('a'), open('b'), open('c')])
}

describe('openQuorum', () => {
  it('wakes a waiter on another voter when a lock is released', async () => {
    const [a, b] = await start()
    const first = await a.lock('invoices')
    const second = b.lock('invoices')
    await expect.poll(() => b.snapshot().pending).toBe(0)
    expect(b.snapshot().held).toEqual([])
    await first.release()
    expect((await second).token).toBeGreaterThan(first.token)
  })

  it('cancels a wait at once without a majority, and leaves the lock free', async () => {
    const network = { isCut: false }
    const [a, b] = await start(network)
    await (await a.lock('warm-up')).release()
    network.isCut = true
    const controller = new AbortController()
    const waiting = a.lock('invoices', { signal: controller.signal })
    controller.abort()
    await expect(waiting).rejects.toMatchObject({ code: 'ERR_NODOSUM_CANCELLED' })
    // The abandoned attempt is still in flight, and succeeds once the voters are back.
    expect(a.snapshot().pending).toBe(1)
    network.isCut = false
    await expect.poll(() => a.snapshot().pending).toBe(0)
    await b.lock('invoices')
    expect(a.snapshot().held).toEqual([])
  })

  it('shares typed registers', async () => {
    const [a, b] = await start()
    await a.register<{ count: number }>('visits').compareAndSet(0, { count: 1 })
    const { value } = await b.register<{ count: number }>('visits').get()
    expectTypeOf(value).toEqualTypeOf<{ count: number } | undefined>()
    expect(value).toEqual({ count: 1 })
  })

  it('reports missing voters and votes without a disk as degraded', async () => {
    const [a] = await start()
    await a.lock('invoices')
    expect(a.health(['a', 'b'])).toEqual({
      name: 'quorum',
      status: 'degraded',
      detail:
        '2 of 3 voters present, 1 locks held; missing: c; votes are not persisted: set dataDirectory',
      problems: [
        expect.objectContaining({ peers: ['c'] }),
        expect.objectContaining({ severity: 'minor' }),
      ],
    })
  })

  it('rejects an invalid name, and atomic broadcasts without the option', async () => {
    const [a] = await start()
    await expect(a.lock('')).rejects.toThrow('takes a name of 1 to')
    await expect(a.outcomeOf('id')).rejects.toThrow('need the option atomic')
  })
})
