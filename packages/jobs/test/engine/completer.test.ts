import { describe, expect, it, vi } from 'vitest'
import { noTarget, storeFailure, threw, thrown } from '../fixtures.ts'
import { claimedJob } from './claimed-job.ts'

const queue = { application: 'mail', route: 'any' }
const noHandler = { ...noTarget, code: 'ERR_NODOSUM_NO_HANDLER' }

describe('Completer', () => {
  it('deletes a completed job', async () => {
    const { completer, message, stored, placed } = await claimedJob()
    await completer.ack(message)
    expect(await stored()).toBeNull()
    expect(placed).not.toHaveBeenCalled()
  })

  it.each([
    [{}, 200],
    [{ redeliveryMinMs: 500 }, 1_000],
    [{ redeliveryMinMs: 500, redeliveryMaxMs: 700 }, 700],
    [{ redeliveryMinMs: 7_200_000 }, 7_200_000],
  ])(
    'retries a job with %o %i ms after its second failure, at its priority',
    async (options, waitMs) => {
      const { completer, message, call, stored, placed, store, state, claimer } = await claimedJob({
        attempts: 2,
        call: { ...options, priority: 2 },
      })
      await completer.fail(message, call, threw)
      const runAtMs = 1_000 + waitMs
      expect(await stored()).toMatchObject({
        state: 'retrying',
        attempts: 2,
        runAtMs,
        failures: [thrown],
      })
      expect((await store.queues.poll(runAtMs)).ready).toMatchObject([{ ...queue, priority: 2 }])
      expect(placed.mock.calls).toEqual([[queue, runAtMs, 2]])
      expect(state.snapshot().jobs).toMatchObject([{ retried: 1 }])
      expect(state.activity.report(undefined)).toMatchObject([{ errors: [{ count: 1 }] }])
      expect(claimer.pause).not.toHaveBeenCalled()
    },
  )

  it.each([
    ['backs off for as long as this node has found no worker', noTarget, () => true, 1_600],
    ['backs off if a worker lacks the handler', noHandler, undefined, 1_600],
    [
      'retries at once in a queue without the worker that lacks the handler',
      noHandler,
      () => true,
      0,
    ],
  ])('%s, and counts no attempt', async (_, failure, isSetAside, runAtMs) => {
    const { completer, message, call, stored, workers, claimer } = await claimedJob()
    workers.isSetAside = isSetAside
    await completer.fail(message, call, { ...failure, atMs: 1_300 })
    expect(await stored()).toMatchObject({ attempts: 0, runAtMs })
    expect(claimer.pause.mock.calls).toEqual(runAtMs === 0 ? [] : [[1]])
  })

  it('tells the workers which job and attempt to route', async () => {
    const { completer, message, call, workers } = await claimedJob()
    workers.routeOf = ({ id, application, attempts, route }) =>
      `${id} ${application} ${attempts} ${route}`
    expect(completer.routeOf(message, call, 2, 'old')).toBe('job mail 2 old')
  })

  it('leaves a job that it may not deliver to the other nodes', async () => {
    const { completer, message, call, stored, claimer, state } = await claimedJob()
    await completer.fail(message, call, { ...noHandler, needsOtherNode: true })
    expect(await stored()).toMatchObject({ state: 'waiting', attempts: 0 })
    expect(claimer.pause.mock.calls).toEqual([[750]])
    expect(state.activity.report(undefined)).toEqual([])
  })

  it('dead-letters a job after its last attempt, and reports it once', async () => {
    const onDeadLetter = vi.fn()
    const { completer, message, call, stored, state, logger } = await claimedJob({
      attempts: 3,
      onDeadLetter,
    })
    await completer.fail(message, call, threw)
    await completer.fail(message, call, threw)
    const letter = { reason: thrown.code, attempts: 3, failures: [thrown] }
    expect(await stored()).toMatchObject(letter)
    expect(onDeadLetter.mock.calls).toMatchObject([
      [{ ...letter, messageId: 'job' }, message.envelope],
    ])
    expect(state.snapshot()).toMatchObject({ deadLettered: 1, jobs: [{ deadLettered: 1 }] })
    expect(logger.lines).toMatchObject([{ event: 'message.dead', message_id: 'job' }])
  })

  it('repeats a write every second until the store works again', async () => {
    const { completer, message, store, stored, state, advance } = await claimedJob()
    store.settle = vi
      .fn(store.settle)
      .mockRejectedValueOnce(storeFailure())
      .mockRejectedValueOnce(storeFailure())
    void completer.ack(message)
    await advance(1_999)
    expect([await stored(), state.problem]).toMatchObject([{ state: 'running' }, storeFailure()])
    await advance(1)
    expect([await stored(), state.problem]).toEqual([null, null])
  })

  it('counts a dead letter whose write took effect although its response was lost', async () => {
    const { completer, message, call, store, state, advance } = await claimedJob({ attempts: 3 })
    store.settle = vi.fn().mockRejectedValueOnce(storeFailure()).mockResolvedValue(false)
    await Promise.all([completer.fail(message, call, threw), advance(1_000)])
    expect(state.snapshot().deadLettered).toBe(1)
  })

  it('stops repeating a write once the outbox is closed', async () => {
    const { completer, message, store, state } = await claimedJob()
    store.settle = () => Promise.reject(storeFailure())
    state.isClosed = true
    await expect(completer.ack(message)).rejects.toThrow(storeFailure())
  })
})
