import { type NodeId, NodosumError } from '@nodosum/kernel'
import { PayloadCodec } from '@nodosum/kernel/codec'
import type { JobTerms } from '@nodosum/kernel/internal'
import { sleep } from '@nodosum/kernel/internal'
import { contract, type JobMethod, job as jobOf } from '@nodosum/messaging'
import { describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import type { Attempt, Work } from '../../src/attempts/attempt.ts'
import { RunningJobs } from '../../src/attempts/running-jobs.ts'
import { WorkerDrain } from '../../src/attempts/worker-drain.ts'
import { RecentResults } from '../../src/waiters/recent-results.ts'
import type { JobChannel } from '../../src/workers/job-channel.ts'
import { job } from '../fixtures.ts'
import { virtualTime } from '../virtual-time.ts'

const never = () => new Promise<never>(() => {})
const holder = { peer: 'web' as NodeId, closed: false }
const usualTerms = { hasSlot: true, isolation: 0, sentMs: 0, startWithinMs: 9, timeoutMs: 0 }
const shutDown = new NodosumError('ERR_NODOSUM_SHUT_DOWN', 'this node is closed')

const mail = contract('mail', {
  send: jobOf({ payload: z.unknown() }),
  render: jobOf({ payload: z.unknown(), result: z.unknown().refine((one) => one !== 'invalid') }),
})

interface Start extends Partial<Pick<Work, 'withKey' | 'afterFailure'>> {
  readonly terms?: Partial<JobTerms> | null
  readonly number?: number
  readonly method?: JobMethod
}

/** A worker with a shared store that has one job. `start` runs an attempt of that job. */
async function worker() {
  const { scheduler, advance } = virtualTime()
  const store = await sharedMemoryStore(30_000)(() => false).open()
  await store.append(job)
  const drain = new WorkerDrain(() => false)
  const slots = { taken: 0 }
  const send = vi.fn(async () => {})
  const running = new RunningJobs({
    ...{ scheduler, drain, store: () => store, results: new RecentResults() },
    codec: new PayloadCodec({ depthMax: 8, itemsMax: 100, bytesMax: 1_000 }),
    channel: { send } as unknown as JobChannel,
    directory: { self: 'worker' as NodeId, isPresent: () => true },
    ...{ sessionOf: () => null, isLosingLeases: () => false },
    takeSlot: () => {
      slots.taken += 1
      return () => {
        slots.taken -= 1
      }
    },
  })
  const start = (handler: (attempt: Attempt) => unknown, given: Start = {}) => {
    const { number = 1, method = mail.send, withKey = null, afterFailure = () => null } = given
    const terms = given.terms === null ? null : { ...usualTerms, sender: null, ...given.terms }
    const attempt = running.create({ ...job, method: 'send', number, terms, holder })
    const handle = () => attempt.runHandler(method, () => handler(attempt))
    const ending = Promise.resolve(running.run(attempt, {}, { handle, withKey, afterFailure }))
    return { attempt, ending }
  }
  return { running, drain, slots, send, start, scheduler, advance }
}

describe('Attempt', () => {
  it('holds its slot until its handler returns', async () => {
    const { start, slots, scheduler, advance } = await worker()
    const { attempt, ending } = start(() => sleep(scheduler, 10))
    await advance(9)
    expect([attempt.state, slots.taken]).toEqual(['running', 1])
    await advance(1)
    expect([attempt.state, slots.taken, await ending]).toEqual(['ended', 0, { kind: 'done' }])
  })

  it('fails with the error of its handler, but only after the clean-up', async () => {
    const { start, scheduler, advance } = await worker()
    const error = new Error('no such user')
    const afterFailure = () => sleep(scheduler, 10)
    const { attempt, ending } = start(() => Promise.reject(error), { afterFailure })
    await advance(9)
    expect(attempt.state).toBe('running')
    await advance(1)
    expect(await ending).toEqual({ kind: 'failed', error })
  })

  it('at its timeout fails, aborts and frees the slot and the key, although its handler hangs', async () => {
    const { start, slots, advance } = await worker()
    const freed = vi.fn()
    const withKey = (handle: () => unknown) => Promise.resolve(handle()).finally(freed)
    const { attempt, ending } = start(never, { terms: { timeoutMs: 50 }, withKey })
    await advance(49)
    expect([attempt.signal.aborted, freed.mock.calls.length]).toEqual([false, 0])
    await advance(1)
    expect(await ending).toMatchObject({ kind: 'failed', error: { name: 'TimeoutError' } })
    expect([attempt.signal.aborted, slots.taken, freed.mock.calls.length]).toEqual([true, 0, 1])
  })

  it('ends once: a handler that returns after a stop changes nothing', async () => {
    const { start, running, slots, scheduler, advance } = await worker()
    const { attempt } = start(() => sleep(scheduler, 10))
    expect(running.stop({ ...job, method: 'send' })).toBe(true)
    await advance(10)
    expect(await attempt.ending).toMatchObject({ kind: 'stopped' })
    expect([attempt.signal.aborted, slots.taken]).toEqual([true, 0])
    await expect(running.attach(job.id, holder.peer)).rejects.toThrow('stopped')
  })

  it.each([
    ['returned', 'has taken its signal', (own: Attempt) => own.signal],
    ['done', 'has not taken its signal', () => undefined],
  ])('ends as %s after a lost lease if its handler %s, and returns', async (kind, _, take) => {
    const { start, running, scheduler, advance } = await worker()
    const { ending } = start(async (own) => {
      take(own)
      await own.step('page', () => sleep(scheduler, 10))
    })
    await advance(5)
    running.abort(job.id, holder.peer)
    await advance(5)
    expect(await ending).toMatchObject({ kind })
  })

  it('stays postponed if its handler catches the postponement', async () => {
    const { start, scheduler, advance } = await worker()
    const { attempt, ending } = start(async (own) => {
      await (async () => own.postpone(500))().catch(() => sleep(scheduler, 10))
    })
    expect(attempt.state).toBe('moving')
    await advance(10)
    expect(await ending).toMatchObject({ kind: 'postponed', why: 'requested', delayMs: 500 })
  })

  it('in a drain finishes its step, and moves before the next, which another run then starts with', async () => {
    const { start, running, drain, scheduler, advance } = await worker()
    const [first, second] = [vi.fn(() => sleep(scheduler, 10)), vi.fn()]
    const handler = async (own: Attempt) => {
      await own.step('first', first)
      await own.step('second', second)
    }
    const { ending } = start(handler)
    await advance(5)
    running.drain()
    await advance(5)
    expect(await ending).toMatchObject({ kind: 'postponed', why: 'drain' })
    expect(second).not.toHaveBeenCalled()
    drain.isDraining = false
    expect(await start(handler).ending).toEqual({ kind: 'done' })
    expect([first.mock.calls.length, second.mock.calls.length]).toEqual([1, 1])
  })

  it.each([
    [false, 'failed'],
    [true, 'returned'],
  ])('an error of a shutdown, with a drain: %s, ends it as %s', async (isDraining, kind) => {
    const { start, drain } = await worker()
    drain.isDraining = isDraining
    expect(await start(() => Promise.reject(shutDown)).ending).toMatchObject({ kind })
  })

  it("does not take its own abort's cause for an error of the drain", async () => {
    const { start, running, drain } = await worker()
    drain.isDraining = true
    const { attempt, ending } = start(
      ({ signal }) =>
        new Promise((_, reject) =>
          signal.addEventListener('abort', () => reject(signal.reason as Error)),
        ),
    )
    running.close()
    expect(attempt.signal.reason).toMatchObject({ cause: { code: 'ERR_NODOSUM_SHUT_DOWN' } })
    expect(await ending).toMatchObject({ kind: 'failed' })
  })

  it.each<[string, (running: RunningJobs) => void]>([
    ['ERR_NODOSUM_JOB_LEASE_LOST', (running) => running.abort(job.id, holder.peer)],
    ['ERR_NODOSUM_JOB_LEASE_LOST', (running) => running.giveUpBefore(job.id, 2, holder.peer)],
    ['ERR_NODOSUM_JOB_CANCELLED', (running) => running.abort(job.id, holder.peer, true)],
  ])('names %s when its holder aborts it, and keeps that cause', async (code, abort) => {
    const { start, running } = await worker()
    const { attempt } = start(never)
    abort(running)
    running.close()
    expect(attempt.signal.reason).toMatchObject({ name: 'AbortError', cause: { code } })
  })

  it.each([
    ['hangs', never],
    [
      'returns',
      ({ signal }: Attempt) => new Promise((end) => signal.addEventListener('abort', end)),
    ],
  ])("is returned at a drain's deadline if its handler then %s", async (_, handler) => {
    const { start, running, advance } = await worker()
    const { ending } = start(handler)
    void running.returnAll(20)
    await advance(20)
    expect(await ending).toMatchObject({ kind: 'returned', why: 'shutdown' })
    expect(running.has(job.id, 1)).toBe(false)
  })

  it("does not use up its key if its handler returns because of the drain's deadline", async () => {
    const { start, running, advance } = await worker()
    const recordKey = vi.fn()
    const { ending } = start(
      ({ signal }) => new Promise((end) => signal.addEventListener('abort', end)),
      { withKey: (handle) => Promise.resolve(handle()).then(recordKey) },
    )
    void running.returnAll(20)
    await advance(20)
    expect(await ending).toMatchObject({ kind: 'returned', why: 'shutdown' })
    expect(recordKey).not.toHaveBeenCalled()
  })

  it('is no longer the last once the drain has interrupted its handler, and then moves', async () => {
    const { start, running } = await worker()
    const seen: boolean[] = []
    const { ending } = start(
      async (own) => {
        await new Promise((resolve) => own.draining.addEventListener('abort', resolve))
        try {
          own.draining.throwIfAborted()
        } catch {
          seen.push(own.isLast)
          throw new Error('an error of its own')
        }
      },
      { terms: { isLast: true } },
    )
    running.drain()
    expect(await ending).toMatchObject({ kind: 'postponed', why: 'drain' })
    expect(seen).toEqual([false])
  })

  it.each([
    ['sent', { kind: 'done' }, expect.any(String)],
    ['invalid', { kind: 'failed', error: { name: 'PermanentError' } }, undefined],
  ])('reports the result %s before it ends, if that is valid', async (value, expected, result) => {
    const { start, send } = await worker()
    const terms = { features: { isKept: true, id: '', plannedMs: 0 } }
    const { ending } = start(() => value, { terms, method: mail.render })
    expect(await ending).toMatchObject(expected)
    expect((send.mock.lastCall as { result: string }[] | undefined)?.[1]?.result).toEqual(result)
  })
})

describe('RunningJobs', () => {
  it.each([{}, null])(
    'runs a redelivered job again only after a failure (terms: %j)',
    async (terms) => {
      const { start, scheduler, advance } = await worker()
      const handler = vi.fn(async () => {})
      handler.mockImplementationOnce(() =>
        sleep(scheduler, 10).then(() => Promise.reject(shutDown)),
      )
      const both = [start(handler, { terms }).ending, start(handler, { terms }).ending]
      await advance(10)
      expect(await Promise.all(both)).toMatchObject([{ kind: 'failed' }, { kind: 'failed' }])
      for (const _ of both) expect(await start(handler, { terms }).ending).toEqual({ kind: 'done' })
      expect(handler).toHaveBeenCalledTimes(2)
    },
  )

  it('gives an attempt up for a later one, which gets its slot and its key', async () => {
    const { start, slots, advance } = await worker()
    const freed = vi.fn()
    const first = start(never, { withKey: (handle) => Promise.resolve(handle()).finally(freed) })
    const second = start(never, { number: 2 })
    await advance()
    expect(await first.ending).toMatchObject({ kind: 'returned' })
    expect([first.attempt.isAborted, second.attempt.state, slots.taken]).toEqual([
      true,
      'running',
      1,
    ])
    expect(freed).toHaveBeenCalledOnce()
  })

  it('does not start a job whose stop has overtaken it', async () => {
    const { start, running, slots } = await worker()
    const handler = vi.fn()
    expect(running.stop({ ...job, method: 'send' })).toBe(false)
    expect(await start(handler).ending).toMatchObject({ kind: 'stopped' })
    expect([handler.mock.calls, slots.taken]).toEqual([[], 0])
  })
})
