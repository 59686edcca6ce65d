import type { MessageStore, SharedQueues } from '@nodosum/kernel'
import { sleep } from '@nodosum/kernel/internal'
import { describe, expect, it, vi } from 'vitest'
import { Lease } from '../../src/engine/lease.ts'
import { job, storeFailure } from '../fixtures.ts'
import { virtualTime } from '../virtual-time.ts'

const message = { ...job, attempts: 1, dueMs: 300 }
const other = { ...message, id: 'other', position: 2, payload: Uint8Array.of(2) }
const claimUntil = (untilMs: number) => ({ id: 'job', attempts: 1, untilMs })

function leasing(overrides: Partial<MessageStore> = {}) {
  const { scheduler, advance, nowMs } = virtualTime()
  const renew = vi.fn<SharedQueues['renew']>(async () => [])
  const settle = vi.fn<MessageStore['settle']>(async () => true)
  const store = {
    shared: { leaseMs: 300, queues: { renew } },
    settle,
    ...overrides,
  } as MessageStore
  const onError = vi.fn()
  const lease = new Lease({ store, scheduler, nowMs, onError })
  const runFor = (ms: number, held = message) => void lease.renewDuring(held, sleep(scheduler, ms))
  return { lease, scheduler, advance, renew, settle, onError, runFor }
}

describe('Lease', () => {
  it('never expires or renews in a store of one process', () => {
    const { lease, scheduler } = leasing({ shared: null })
    void lease.renewDuring(message, new Promise(() => {}))
    expect([lease.untilMs(5), scheduler.pendingTimers]).toEqual([Number.MAX_SAFE_INTEGER, 0])
    expect(() => lease.close()).not.toThrow()
  })

  it('renews all running jobs together, three times per lease, until they finish', async () => {
    const { runFor, advance, renew, scheduler } = leasing()
    runFor(250)
    runFor(150, other)
    await advance(300)
    expect(renew.mock.calls).toEqual([
      [[message, other], 400, []],
      [[message], 500, []],
    ])
    expect(scheduler.pendingTimers).toBe(0)
  })

  it('identifies a claim by its expiry, and after a renewal only by its attempt', async () => {
    const { lease, runFor, advance, settle } = leasing()
    await lease.settle(message, { kind: 'delivered' })
    runFor(150)
    await advance(150)
    await lease.settle({ ...message }, { kind: 'delivered' })
    expect(settle.mock.calls).toEqual(
      [300, Number.MAX_SAFE_INTEGER].map((ms) => [1, { kind: 'delivered', claim: claimUntil(ms) }]),
    )
  })

  it('reports a job that another node has taken, and stops renewing it', async () => {
    const { lease, runFor, advance, renew } = leasing()
    lease.onLost = vi.fn()
    renew.mockResolvedValue(['other'])
    runFor(250)
    runFor(250, other)
    await advance(200)
    expect(lease.onLost).toHaveBeenCalledExactlyOnceWith(other)
    expect(renew).toHaveBeenLastCalledWith([message], 500, [])
  })

  it('neither overlaps a slow renewal nor reports a job that finished during it', async () => {
    const { lease, runFor, advance, renew, scheduler } = leasing()
    lease.onLost = vi.fn()
    renew.mockImplementation(() => sleep(scheduler, 180).then(() => ['job']))
    runFor(250)
    await advance(300)
    expect(renew).toHaveBeenCalledOnce()
    expect(lease.onLost).not.toHaveBeenCalled()
  })

  it('is lapsing from the second failed renewal until one succeeds or no job runs', async () => {
    const { lease, runFor, advance, renew, onError } = leasing()
    const lapsesAfter = (ms: number) => advance(ms).then(() => lease.isLapsing)
    renew.mockRejectedValue(storeFailure())
    runFor(550)
    expect([await lapsesAfter(100), await lapsesAfter(100)]).toEqual([false, true])
    expect(onError).toHaveBeenCalledTimes(2)
    renew.mockResolvedValueOnce([])
    expect([await lapsesAfter(100), await lapsesAfter(200), await lapsesAfter(50)]).toEqual([
      false,
      true,
      false,
    ])
    await advance(50)
    runFor(100)
    expect(lease.isLapsing).toBe(false)
  })

  it('leaves no timer when it closes', async () => {
    const { lease, scheduler } = leasing()
    await lease.renewDuring(message, Promise.resolve())
    lease.close()
    expect(scheduler.pendingTimers).toBe(0)
  })
})
