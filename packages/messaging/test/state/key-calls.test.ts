import { IdleWatch } from '@nodosum/kernel/internal'
import { simulatedScheduler } from '@nodosum/testkit'
import { describe, expect, it, vi } from 'vitest'
import { ContractError } from '../../src/contracts/contract-error.ts'
import { EntryTable } from '../../src/state/entry-table.ts'
import { type Caller, type KeyCall, KeyCalls, type KeyStatus } from '../../src/state/key-calls.ts'
import type { StateEntry } from '../../src/state/types.ts'
import { ValueSource } from '../../src/state/value-source.ts'
import { newCounters } from './fake-host.ts'

function increment(entry: StateEntry<unknown>): unknown {
  entry.value = Number(entry.value) + 1
  return entry.value
}

function setup(initial: KeyStatus = 'held') {
  const counters = newCounters()
  const load = vi.fn((): unknown => 0)
  const deps = {
    application: 'carts',
    counters,
    table: new EntryTable(2, counters),
    idleWatch: new IdleWatch(simulatedScheduler()),
    clock: simulatedScheduler(),
    source: new ValueSource('carts', { load, handover: false }),
    status: vi.fn(() => initial),
    checkAbsence: vi.fn(),
    isInDoubt: vi.fn(() => false),
    obstacle: () => 'a peer is silent',
    borrow: vi.fn(),
    discarded: vi.fn(),
  }
  const calls = new KeyCalls(deps)
  /** Resolves with the result or the error. */
  const use = (run: KeyCall['run'] = increment, key = 'cart', caller: Caller | null = null) =>
    new Promise((resolve) => calls.submit({ key, caller, run, resolve, reject: resolve }))
  /** Uses a key until the returned function is called. */
  const occupy = (key = 'cart'): (() => void) => {
    const { promise, resolve } = Promise.withResolvers<void>()
    void use(() => promise, key)
    return resolve
  }
  return { ...deps, load, calls, use, occupy }
}

describe('the calls of a key', () => {
  it('run one at a time and in order, without delaying other keys', async () => {
    const { calls, counters, use, occupy } = setup()
    const release = occupy()
    const results = Promise.all([use(), use(), use()])
    expect(await use(increment, 'other')).toBe(1)
    expect(calls.waiting).toBe(3)
    release()
    expect(await results).toEqual([1, 2, 3])
    expect([calls.waiting, counters.loads, counters.uses]).toEqual([0, 2, 5])
  })

  it('run after the synchronous callback that has made them', async () => {
    const { use } = setup()
    let inner: unknown
    await use((entry) => {
      inner = use()
      entry.value = 10
    })
    expect(await inner).toBe(11)
  })

  it("report a wait for the claim as not the handler's time, unlike one for an earlier call", async () => {
    const { calls, status, use, occupy } = setup('claiming')
    const caller = {
      isAborted: () => false,
      toError: (error: Error) => error,
      waitedSince: vi.fn(),
    }
    const first = use(increment, 'cart', caller)
    status.mockReturnValue('held')
    calls.review()
    await first
    const release = occupy()
    const second = use(increment, 'cart', caller)
    release()
    await second
    expect(caller.waitedSince).toHaveBeenCalledOnce()
  })

  it('wait for the claim, and are not overtaken when it ends', async () => {
    const { calls, status, load, use } = setup('claiming')
    const first = use()
    calls.review()
    expect(load).not.toHaveBeenCalled()
    status.mockReturnValue('held')
    const second = use()
    calls.review()
    expect([await first, await second]).toEqual([1, 2])
  })

  it.each([
    ['finish here', false, 1],
    [
      'are rejected if the entry is stale',
      true,
      expect.objectContaining({ code: 'ERR_NODOSUM_NOT_OWNER' }),
    ],
  ])('that are queued when it moves %s', async (_, isStale, outcome) => {
    const { status, table, use, occupy } = setup()
    const release = occupy()
    const queued = use()
    status.mockReturnValue('moved')
    table.invalidateWhere(() => isStale)
    expect(await use()).toMatchObject({ code: 'ERR_NODOSUM_NOT_OWNER' })
    release()
    expect(await queued).toEqual(outcome)
  })

  it('are rejected if it moves while they wait for the claim', async () => {
    const { calls, status, use } = setup()
    await use()
    status.mockReturnValue('claiming')
    const queued = use()
    status.mockReturnValue('moved')
    calls.review()
    expect(await queued).toMatchObject({ code: 'ERR_NODOSUM_NOT_OWNER' })
  })

  it.each([
    ['held', 'an earlier call is still using it'],
    ['claiming', 'a peer is silent'],
  ] as const)('give up on a %s key after ten seconds, because %s', async (status, reason) => {
    const { calls, clock, use, occupy } = setup(status)
    occupy()
    const queued = use()
    clock.runFor(9_999)
    calls.review()
    expect(calls.waiting).toBeGreaterThan(0)
    clock.runFor(1)
    calls.review()
    expect(await queued).toMatchObject({
      code: 'ERR_NODOSUM_STATE_UNAVAILABLE',
      message: expect.stringContaining(reason),
    })
  })

  it('are skipped once their caller has cancelled', async () => {
    const { use, occupy } = setup()
    const release = occupy()
    const cancelled = use(increment, 'cart', {
      isAborted: () => true,
      toError: (cause) => new Error('wrapped', { cause }),
    })
    release()
    expect(await cancelled).toMatchObject({ cause: { code: 'ERR_NODOSUM_CANCELLED' } })
    expect(await use()).toBe(1)
  })

  it('are rejected beyond 1,024 waiting ones, and at close', async () => {
    const { calls, use } = setup('claiming')
    const queued = Array.from({ length: 1_024 }, () => use())
    expect(await use()).toMatchObject({ code: 'ERR_NODOSUM_OVERLOAD' })
    calls.close()
    expect(await queued.at(-1)).toMatchObject({ code: 'ERR_NODOSUM_SHUT_DOWN' })
  })

  it('are rejected while all entries are in use', async () => {
    const { use, occupy } = setup()
    for (const key of ['one', 'two']) occupy(key)
    expect(await use()).toMatchObject({ code: 'ERR_NODOSUM_OVERLOAD' })
  })
})

describe('the value of a key', () => {
  const declared = (node: string | null) =>
    new ContractError({ application: 'carts', method: 'add', node }, 'FULL', null, 'full')

  it.each([
    ['is discarded after an unexpected error', new Error('broken'), 1],
    ['is discarded after the declared error of a nested call', declared('c'), 1],
    ['is kept after a declared error', declared(null), 2],
  ])('%s', async (_, error, next) => {
    const { use } = setup()
    await use()
    expect(await use(() => Promise.reject(error))).toBe(error)
    expect(await use()).toBe(next)
  })

  it('is loaded again after a delete, and after a failed load', async () => {
    const { load, use } = setup()
    await use((entry) => entry.delete())
    load.mockRejectedValueOnce(new Error('no database')).mockResolvedValueOnce(10)
    expect(await Promise.all([use(), use()])).toEqual([new Error('no database'), 11])
  })

  it('is loaded again if this node was away during the load', async () => {
    const { load, checkAbsence, table, use } = setup()
    load.mockResolvedValueOnce(10).mockResolvedValueOnce(20)
    checkAbsence.mockImplementationOnce(() => table.invalidateWhere(() => true))
    expect(await Promise.all([use(), use()])).toEqual([21, 22])
  })

  it('cannot be replaced by a callback that has ended', async () => {
    const { use } = setup()
    increment((await use((entry) => entry)) as StateEntry<unknown>)
    expect(await use()).toBe(1)
  })
})
