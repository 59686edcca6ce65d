import { join } from 'node:path'
import { NodosumError } from '@nodosum/kernel'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { until } from '../../../tools/test-support/src/patience.ts'
import { openSqliteStore } from '../../store/src/index.ts'
import { scratch } from '../../store/test/scratch.ts'
import { type OpenOutboxOptions, openOutbox } from '../src/index.ts'

const tea = { application: 'shop', payload: new TextEncoder().encode('tea') }

async function open(options: Omit<OpenOutboxOptions, 'store'>, directory = scratch()) {
  const store = await openSqliteStore(join(directory, 'messages.db'))
  const outbox = openOutbox({ store, ...options })
  const close = async (): Promise<void> => {
    await outbox.close()
    await store.close()
  }
  onTestFinished(close)
  return { store, outbox, close }
}

describe('openOutbox', () => {
  it('retries a message until deliver returns', async () => {
    const seen: [string, number][] = []
    const { outbox } = await open({
      deliver: ({ id, attempts }) => {
        if (seen.push([id, attempts]) === 1) throw new Error('busy')
      },
    })
    const id = await outbox.enqueue(tea)
    await until(() => outbox.snapshot().pending === 0)
    expect(seen).toEqual([1, 2].map((attempts) => [id, attempts]))
    expect(outbox.snapshot()).toMatchObject({ accepted: 1, failed: 1, delivered: 1, dead: 0 })
  })

  it('counts any error as an attempt, dead-letters the message and requeues it on replay', async () => {
    const deliver = vi.fn().mockRejectedValue(new NodosumError('ERR_NODOSUM_NO_TARGET', 'no tea'))
    const { outbox } = await open({ deliver, deliveriesMax: 2 })
    const messageId = await outbox.enqueue(tea)
    await until(() => outbox.snapshot().dead === 1)
    expect(await outbox.deadLetters.read(messageId)).toMatchObject({
      attempts: 2,
      reason: 'ERR_NODOSUM_REMOTE_ERROR',
      failures: [{ message: 'no tea' }, { message: 'no tea' }],
      payload: Buffer.from('tea'),
    })
    const detail = '0 jobs pending, 1 dead letter'
    expect(outbox.health()).toEqual({ name: 'store', status: 'ok', detail })
    deliver.mockResolvedValue(undefined)
    expect(await outbox.deadLetters.replay({})).toBe(1)
    await until(() => outbox.snapshot().delivered === 1)
  })

  it('delivers a delayed message from an earlier process, not before its time', async () => {
    const directory = scratch()
    const first = await open({ deliver: () => expect.unreachable() }, directory)
    const notBeforeMs = Date.now() + 1_000
    await first.outbox.enqueue({ ...tea, call: { deliveriesMax: 1, notBeforeMs } })
    await first.close()
    const times: number[] = []
    await open({ deliver: () => times.push(Date.now()) }, directory)
    await until(() => times.length === 1)
    expect(times[0]).toBeGreaterThanOrEqual(notBeforeMs - 1)
  })

  it('rejects an invalid option and a missing deliver function', async () => {
    const { store } = await open({ deliver: vi.fn() })
    expect(() => openOutbox({ store, deliver: vi.fn(), deliveriesMax: 0 })).toThrow(/deliveriesMax/)
    expect(() => openOutbox({ store } as never)).toThrow(/takes a function/)
  })
})

it("applies the queue's limit on attempts to a job that gives only a priority", async () => {
  const store = await openSqliteStore(`${scratch()}/messages.db`)
  const outbox = openOutbox({
    store,
    deliveriesMax: 1,
    deliver: () => Promise.reject(new Error('no')),
  })
  onTestFinished(() => outbox.close().then(() => store.close()))
  await outbox.enqueue({
    application: 'mail',
    payload: new Uint8Array(1),
    call: { priority: 1 } as never,
  })
  await expect.poll(() => outbox.deadLetters.list()).toMatchObject([{ attempts: 1 }])
})
