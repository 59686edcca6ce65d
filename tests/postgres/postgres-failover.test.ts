import { contract, message } from 'nodosum'
import { describe, expect, it } from 'vitest'
import { z } from 'zod'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'

const server = onePostgres()
const job = message({ payload: z.number(), guarantee: 'at-least-once' })
const shop = contract('shop', { build: job, fail: job })

/** One node whose `build` handlers wait for `finish`; odd ones then throw. */
async function startShop() {
  const { pool } = await server()
  await createPostgresTables(pool)
  /** Resets the tables to the state of a standby that missed every commit. */
  const failOver = () =>
    pool.query('TRUNCATE nodosum.messages, nodosum.dead_letters RESTART IDENTITY')
  await failOver()
  const gate = Promise.withResolvers<void>()
  const node = await startNode({
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore(pool),
    applications: [
      shop.implement({
        build: async (number) => {
          await gate.promise
          if (number % 2 === 1) throw new Error('odd')
        },
        fail: () => {
          throw new Error('always')
        },
      }),
    ],
  })
  return { node, pool, failOver, finish: gate.resolve }
}

describe('after a PostgreSQL failover', () => {
  it('handlers that started earlier do not acknowledge, retry or dead-letter newer messages', async () => {
    const { node, pool, failOver, finish } = await startShop()
    await node.send(shop.build, 0)
    await node.send(shop.build, 1)
    await node.send(shop.build, 3, { deliveriesMax: 1 })
    await failOver()
    const notBefore = new Date(Date.now() + 3_600_000)
    for (const number of [4, 6, 8]) await node.send(shop.build, number, { notBefore })
    const rows = async () => (await pool.query('SELECT * FROM nodosum.messages ORDER BY 1')).rows
    const before = await rows()
    finish()
    await until(() => node.metrics().stored?.delivering === 0)
    expect(await rows()).toEqual(before)
    expect(node.metrics().stored?.deadLettered).toBe(0)
  })

  it('an export that started earlier does not pair a dead letter with a newer payload', async () => {
    const { node, failOver } = await startShop()
    const deadLetter = async (numbers: readonly number[]): Promise<void> => {
      for (const number of numbers) await node.send(shop.fail, number, { deliveriesMax: 1 })
      await expect.poll(() => node.deadLetters.list()).toHaveLength(2)
    }
    await deadLetter([1, 2])
    const letters = node.deadLetters.export()
    expect((await letters.next()).value).toMatchObject({ payload: 1 })
    await failOver()
    await deadLetter([3, 4])
    expect((await letters.next()).value).toBeUndefined()
  })
})
