import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type pg from 'pg'
import { describe, expect, it } from 'vitest'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { claimDue, message } from '../src/conformance/messages.ts'
import { createPostgresTables, postgresStore, type SqlClient } from '../src/index.ts'
import { postgresSchema } from '../src/postgres/postgres-schema.ts'

const server = onePostgres()

/** Returns a pool for a database with empty tables. */
async function emptied(): Promise<pg.Pool> {
  const { pool } = await server()
  await createPostgresTables(pool)
  await pool.query('TRUNCATE nodosum.messages, nodosum.dead_letters, nodosum.handled, nodosum.keys')
  return pool
}

describe('the PostgreSQL store', () => {
  it('explains how to create missing tables, and lets several nodes create them concurrently', async () => {
    const { pool } = await server()
    await expect(postgresStore(pool).open()).rejects.toMatchObject({
      code: 'ERR_NODOSUM_STORE_FAILED',
      message: expect.stringContaining('createPostgresTables(client)'),
    })
    await Promise.all([pool, pool, pool].map(createPostgresTables))
    await createPostgresTables(pool)
    const file = readFileSync(join(import.meta.dirname, '../postgres/schema.sql'), 'utf8')
    expect(file).toBe(`${postgresSchema};\n`)
  })

  it('lets only one of several nodes claim each message', async () => {
    const pool = await emptied()
    const stores = await Promise.all(
      [pool, pool, pool].map((client) => postgresStore(client).open()),
    )
    await Promise.all(
      Array.from({ length: 300 }, async (_, index) => stores[0]?.append(message(`id ${index}`))),
    )
    const taken: string[] = []
    const wanted = { nowMs: 1_000, untilMs: 9_000, limit: 20, bytesMax: 1_000_000 }
    await Promise.all(
      stores.map(async (store) => {
        for (;;) {
          const due = await claimDue(store, wanted)
          if (due.length === 0 && taken.length === 300) return
          taken.push(...due.map(({ id }) => id))
        }
      }),
    )
    expect(new Set(taken).size).toBe(300)
    for (const store of stores) await store.close()
  })

  it('deduplicates a message within a transaction', async () => {
    const pool = await emptied()
    const store = await postgresStore(pool).open()
    const first = async (id: string) => store.transactions?.firstTime(pool, 'shop', id)
    expect([await first('a'), await first('a'), await first('b')]).toEqual([true, false, true])
    const concurrent = await Promise.all(Array.from({ length: 20 }, () => first('c')))
    expect(concurrent.filter(Boolean)).toHaveLength(1)
    await store.close()
  })

  it('deletes deduplication records older than handledKeptMs', async () => {
    const pool = await emptied()
    await pool.query(
      "INSERT INTO nodosum.handled VALUES ('shop', 'old', $1), ('shop', 'new', $2)",
      [Date.now() - 120_000, Date.now()],
    )
    const store = await postgresStore(pool, { handledKeptMs: 60_000 }).open()
    await store.forgetKeys(0)
    const left = async () => (await pool.query('SELECT id FROM nodosum.handled')).rows
    await expect.poll(left).toEqual([{ id: 'new' }])
    await store.close()
    expect(() => postgresStore(pool, { handledKeptMs: 5 })).toThrow(/handledKeptMs takes/)
  })

  it('keeps an old deduplication record while its job or dead letter exists', async () => {
    const pool = await emptied()
    const store = await postgresStore(pool, { handledKeptMs: 60_000 }).open()
    await store.append(message('pending'))
    const death = { kind: 'dead', diedMs: 1, reason: 'test', failures: [] } as const
    await store.settle(await store.append(message('dead')), death)
    await pool.query(
      "INSERT INTO nodosum.handled SELECT 'shop', unnest(ARRAY['pending', 'dead', 'finished']), 1",
    )
    await store.forgetKeys(0)
    const { rows } = await pool.query('SELECT id FROM nodosum.handled ORDER BY id')
    expect(rows).toEqual([{ id: 'dead' }, { id: 'pending' }])
    await store.close()
  })

  it('deletes all expired records, even more than one batch', async () => {
    const pool = await emptied()
    await pool.query(
      `INSERT INTO nodosum.handled SELECT 'shop', 'id ' || n, n FROM generate_series(1, 2500) n`,
    )
    await pool.query(
      `INSERT INTO nodosum.keys SELECT 'shop', 'key ' || n, '', n FROM generate_series(1, 2500) n`,
    )
    await pool.query(`INSERT INTO nodosum.keys VALUES ('shop', 'new', 'tea', ${Date.now()})`)
    const store = await postgresStore(pool).open()
    await store.forgetKeys(0)
    const left = async (): Promise<unknown> =>
      (await pool.query('SELECT id FROM nodosum.handled UNION ALL SELECT key FROM nodosum.keys'))
        .rows
    await expect.poll(left).toEqual([{ id: 'new' }])
    await store.close()
  })

  it('explains how to replace a table that was dropped', async () => {
    const pool = await emptied()
    const store = await postgresStore(pool).open()
    await pool.query('DROP TABLE nodosum.keys')
    await expect(postgresStore(pool).open()).rejects.toThrow(/missing: keys.*001-tables\.sql/)
    await store.append(message('a'))
    await expect(store.fingerprintOf('shop', 'a', 0)).rejects.toMatchObject({
      code: 'ERR_NODOSUM_STORE_FAILED',
      message: expect.stringContaining('call createPostgresTables(client) again'),
    })
    await createPostgresTables(pool)
    expect(await store.fingerprintOf('shop', 'a', 0)).toBeNull()
    await store.close()
  })

  it('rejects a value that is not a SQL client', () => {
    expect(() => postgresStore({} as SqlClient)).toThrow(/a pg pool or client/)
  })
})
