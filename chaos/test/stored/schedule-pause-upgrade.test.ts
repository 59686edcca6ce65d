// @module-tag ci
/** The last release cannot pause a stored schedule, but must keep a pause that it finds. */
import { randomBytes } from 'node:crypto'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { emptyDatabases } from '../guarantees/databases.ts'
import { releasedLibrary, workspaceLibrary } from '../guarantees/libraries.ts'

const createDatabase = emptyDatabases()

it('the last release runs no tick of a paused schedule, even after it has set it again', async () => {
  const pool = new pg.Pool(await createDatabase())
  // `end` resolves before the connections have closed, and the server may stop first.
  pool.on('error', () => undefined)
  onTestFinished(() => pool.end())
  const { nodosum, store } = releasedLibrary()
  const mail = nodosum.contract('mail', { digest: nodosum.job({ payload: z.string() }) })
  const ran: string[] = []
  const old = await nodosum.createNode({
    ...{ cluster: 'shop', secret: randomBytes(32).toString('base64'), logLevel: 'silent' },
    store: store.postgresStore(pool),
    listen: { host: '127.0.0.1', port: 0 },
    applications: [mail.implement({ digest: (id) => void ran.push(id) })],
  })
  onTestFinished(() => old.close())
  const set = (id: string, timing: { everyMs: number } | { cron: string }) =>
    old.jobs.setSchedule(mail.digest, id, { id, ...timing })
  await set('paused', { cron: '0 9 29 2 *' })

  const current = workspaceLibrary.nodosum
  const { digest } = current.contract('mail', { digest: current.job({ payload: z.string() }) })
  const { jobs } = current.createJobClient({
    cluster: 'shop',
    store: workspaceLibrary.store.postgresStore(pool),
  })
  expect(await jobs.pauseSchedule(digest, 'paused')).toBe(true)
  for (const id of ['paused', 'paused', 'active']) await set(id, { everyMs: 1_000 })
  await expect.poll(() => ran.length).toBeGreaterThanOrEqual(2)
  expect(ran).not.toContain('paused')
  expect((await old.jobs.listSchedules()).schedules).toHaveLength(2)

  expect(await jobs.resumeSchedule(digest, 'paused')).toBe(true)
  await expect.poll(() => ran).toContain('paused')
})
