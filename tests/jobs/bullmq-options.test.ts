import { contract, job } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'

it('the error for an option of BullMQ names its equivalent', async () => {
  const payload = z.string()
  const mail = contract('mail', { send: job({ payload }) })
  expect(() => job({ payload, removeOnComplete: true } as never)).toThrow(/BullMQ.*keepMs/)
  expect(() => mail.implement({ send() {} }, { limiter: {} } as never)).toThrow(
    /BullMQ.*clusterRate/,
  )
  const cluster = await createTestCluster({ nodes: ['a'], time: 'virtual', sharedStore: true })
  onTestFinished(() => cluster.close())
  const node = cluster.node('a')
  await expect(node.enqueue(mail.send, '', { jobId: '1' } as never)).rejects.toThrow(
    /BullMQ.*{ id }/,
  )
  await expect(node.jobs.setSchedule(mail.send, '', { tz: 'UTC' } as never)).rejects.toThrow(
    /BullMQ.*timeZone/,
  )
})
