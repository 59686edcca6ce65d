import { silentLogger } from '@nodosum/kernel'
import { silentAudit } from '@nodosum/kernel/internal'
import { systemRandom } from '@nodosum/kernel/node'
import { describe, expect, it } from 'vitest'
import { sharedMemoryStore } from '../../../store/src/memory/memory-store.ts'
import { simulatedScheduler } from '../../../testkit/src/index.ts'
import { Outbox } from '../../src/engine/outbox.ts'

describe('Outbox.close', () => {
  it('leaves no lease or poll timer that would keep the process alive', async () => {
    const scheduler = simulatedScheduler()
    const outbox = new Outbox({
      store: await sharedMemoryStore(30_000)(() => false).open(),
      self: 'a',
      options: {
        expiresInMs: 60_000,
        deliveriesMax: 1,
        redeliveryMaxMs: 1_000,
        deliveringMax: 1,
        deadLettersMax: 1,
        deadLettersTolerated: 0,
        backlogToleratedMs: 300_000,
        deadLettersKeptMs: 60_000,
        idempotencyWindowMs: 60_000,
      },
      scheduler,
      random: systemRandom(),
      logger: silentLogger,
      audit: silentAudit,
      format: { describe: (summary) => summary, decode: (payload) => payload },
      deliver: async () => undefined,
      endingOf: () => expect.unreachable(),
    })
    await outbox.enqueue({ application: 'shop', payload: new Uint8Array(1) })
    const delivered = () => {
      scheduler.runFor(10)
      return outbox.snapshot().delivered
    }
    await expect.poll(delivered).toBe(1)
    await outbox.close()
    // The simulator also counts an immediate as a timer, and the last claim leaves one.
    scheduler.runFor(0)
    expect(scheduler.pendingTimers).toBe(0)
  })
})
