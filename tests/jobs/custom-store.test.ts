import { join } from 'node:path'
import { openOutbox } from '@nodosum/jobs'
import { type MessageStore, openSqliteStore } from '@nodosum/store'
import { storeConformanceTests } from '@nodosum/store/conformance'
import { contract, job, PermanentError, type StoreSource } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { scratch } from '../support/start-nodes.ts'
import { customStore } from './custom-store.ts'

const mail = contract('mail', { send: job({ payload: z.string(), result: z.string() }) })

async function start(store: StoreSource) {
  const runs: string[] = []
  const cluster = await createTestCluster({
    nodes: ['web'],
    time: 'virtual',
    options: { store },
    applications: [
      mail.implement({
        send: (address, { attempt }) => {
          runs.push(`${address} ${attempt}`)
          if (address === 'invalid') throw new PermanentError('no such address')
          if (address === 'busy' && attempt === 1) throw new Error('try again')
          return `sent to ${address}`
        },
      }),
    ],
  })
  onTestFinished(() => cluster.close())
  return { cluster, runs }
}

describe('a custom store', () => {
  for (const { name, run } of storeConformanceTests)
    it(name, () => expect(run(customStore())).resolves.toBeUndefined())

  it('runs the jobs of a node, with retries, results and dead letters, across a crash', async () => {
    const { cluster, runs } = await start(customStore())
    const enqueue = async (address: string, delayMs = 0): Promise<string> =>
      (await cluster.run(cluster.node('web').enqueue(mail.send, address, { delayMs }))).id
    const [busy, late] = [await enqueue('busy'), await enqueue('late', 3_600_000)]
    const cancelled = await enqueue('cancelled', 3_600_000)
    await enqueue('invalid')
    await cluster.advance(10_000)
    await cluster.kill('web')
    await cluster.restart('web')
    const { jobs, deadLetters } = cluster.node('web')
    expect(await cluster.run(jobs.cancel(mail.send, cancelled))).toBe(true)
    await cluster.skip(3_600_000)
    expect(await cluster.run(jobs.result(mail.send, late))).toBe('sent to late')
    expect(await cluster.run(jobs.result(mail.send, busy))).toBe('sent to busy')
    expect(await cluster.run(deadLetters.list())).toMatchObject([{ attempts: 1 }])
    expect(runs.toSorted()).toEqual(['busy 1', 'busy 2', 'invalid 1', 'late 1'])
  })
})

describe('a store that lacks members', () => {
  const refusal = {
    code: 'ERR_NODOSUM_CONFIG_INVALID',
    message: expect.stringMatching(
      /lacks shared, records, appendAll, queues\.poll: .*@nodosum\/store\/conformance/,
    ),
  }

  function stripped(store: MessageStore): MessageStore {
    Object.assign(store.queues, { poll: undefined })
    return Object.assign(store, { shared: undefined, records: undefined, appendAll: undefined })
  }

  it('fails the start of a node', async () => {
    const open = async () => stripped(await customStore().open())
    await expect(start({ open })).rejects.toMatchObject(refusal)
  })

  it('is refused by an outbox, and releases its file', async () => {
    const path = join(scratch(), 'messages.db')
    const store = stripped(await openSqliteStore(path))
    expect(() => openOutbox({ store, deliver: () => undefined })).toThrow(
      expect.objectContaining(refusal),
    )
    await (await openSqliteStore(path)).close()
  })
})
