import { expect, it, onTestFinished, vi } from 'vitest'
import { z } from 'zod'
import { contract, job, message } from '../../src/index.ts'
import { createTestCluster } from '../../src/testing/index.ts'

const billing = contract('billing', { charge: job({ payload: z.null(), result: z.number() }) })

it.each([{ sharedStore: true }, { sharedStore: true, idempotencyKey: 'order-1' }])(
  'firstTime finds duplicates, and forgets a failed attempt: %o',
  async ({ sharedStore, idempotencyKey }) => {
    const transaction = { query: vi.fn() }
    const answers: boolean[] = []
    const worker = billing.implement({
      charge: async (_, { firstTime, attempt }) => {
        answers.push(await firstTime(transaction), await firstTime(transaction))
        if (attempt === 1) throw new Error('the card was declined')
        return attempt
      },
    })
    const cluster = await createTestCluster({
      nodes: ['a'],
      time: 'virtual',
      sharedStore,
      applications: [worker],
    })
    onTestFinished(() => cluster.close())
    const node = cluster.node('a')
    const { id } = await cluster.run(
      node.enqueue(billing.charge, null, { transaction, idempotencyKey }),
    )
    expect(await cluster.run(node.jobs.result(billing.charge, id))).toBe(2)
    expect(answers).toEqual([true, false, true, false])
    expect(transaction.query).not.toHaveBeenCalled()
  },
)

it('a cluster without job methods accepts a mocked transaction too', async () => {
  const audit = contract('audit', { note: message({ payload: z.null() }) })
  const note = vi.fn()
  const cluster = await createTestCluster({
    nodes: ['a'],
    time: 'virtual',
    applications: [audit.implement({ note })],
  })
  onTestFinished(() => cluster.close())
  await cluster.run(cluster.node('a').send(audit.note, null, { transaction: { query: vi.fn() } }))
  await cluster.until('the note', () => note.mock.calls.length > 0)
  expect(note).toHaveBeenCalledOnce()
})
