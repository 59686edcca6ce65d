// @module-tag release
import { once } from 'node:events'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { PGlite } from '@electric-sql/pglite'
import { contract, job } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { createPostgresTables, postgresStore } from '../../../packages/store/src/index.ts'
import { freePorts } from '../../../tools/test-support/src/free-ports.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { startNodosum } from './executable.ts'

const patiently = { timeout: 300_000 }
const eventually = { timeout: 120_000 }

test('dev runs a production program on an embedded PostgreSQL', patiently, async () => {
  requireAbilities('signals')
  const [adminPort] = await freePorts(1)
  const program = join(import.meta.dirname, 'programs/outbox.ts')
  const dev = startNodosum(['dev', '--postgres', '--no-watch', '-n', '2', program], {
    HOST: '127.0.0.1',
    PORT: '22000',
    NODE_ENV: 'production',
    NODOSUM_ADMIN__PORT: String(adminPort),
  })
  onTestFinished(() => void dev.kill('SIGKILL'))
  await expect.poll(dev.text, eventually).toContain('formed a cluster')
  expect(dev.text()).toContain(`Dashboard: http://127.0.0.1:${adminPort}\n`)
  expect(dev.text()).not.toMatch(/settings are ignored|has the development profile/)
  const pool = new pg.Pool({ connectionString: /PostgreSQL: (postgres\S+)/.exec(dev.text())?.[1] })
  pool.on('error', () => undefined)
  const notes = async () =>
    (await pool.query('TABLE notes ORDER BY 1')).rows.map(({ note }) => note)
  const committed = ['COMMIT outbox-1', 'COMMIT outbox-2']
  await expect.poll(notes, eventually).toEqual(committed)

  // Queries that queue up behind a lost client's transaction each get their own result or error.
  const divideAll = () =>
    Promise.all(
      [1, 0, 2, 0, 3, 4].map((divisor) =>
        pool.query(`SELECT $1::int / ${divisor} AS n`, [12]).then(
          ({ rows }) => rows[0].n,
          ({ code }) => code,
        ),
      ),
    )
  const quotients = [12, '22012', 6, '22012', 4, 3]
  expect(await divideAll()).toEqual(quotients)
  const lost = await pool.connect()
  await lost.query('BEGIN; DELETE FROM notes')
  const waiting = Promise.all([divideAll(), notes()])
  await lost.query('SELECT 1')
  lost.release(true)
  expect(await waiting).toEqual([quotients, committed])

  await pool.end()
  dev.kill('SIGTERM')
  expect(await once(dev, 'close')).toEqual([143, null])
})

test('dev says how to install PGlite', patiently, async () => {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-dev-test-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'app.js'), '')
  const dev = startNodosum(['dev', '--postgres', '--no-watch', join(folder, 'app.js')], {
    NODE_PATH: '',
  })
  expect(await once(dev, 'close')).toEqual([64, null])
  expect(dev.text()).toContain('npm install --save-dev @electric-sql/pglite')
})

test('a test cluster on PGlite runs only the jobs that were committed', patiently, async () => {
  const database = await PGlite.create()
  onTestFinished(() => database.close())
  await createPostgresTables(database)
  const notes = contract('notes', { add: job({ payload: z.null(), result: z.boolean() }) })
  const cluster = await createTestCluster({
    nodes: ['a'],
    applications: [notes.implement({ add: (_, { firstTime }) => database.transaction(firstTime) })],
    options: { store: postgresStore(database) },
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('a')
  for (const id of ['dropped', 'kept']) {
    await database.transaction(async (transaction) => {
      await node.enqueue(notes.add, null, { id, transaction })
      if (id === 'dropped') await transaction.rollback()
    })
  }
  expect(await node.jobs.result(notes.add, 'kept')).toBe(true)
  expect(await node.jobs.get(notes.add, 'dropped')).toBeNull()
})
