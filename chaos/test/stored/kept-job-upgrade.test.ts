/** A release that keeps jobs and the workspace take turns on the same store. */
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { fourthRelease, releasesFrom } from '../../src/releases.ts'
import { emptyDatabases } from '../guarantees/databases.ts'
import { type Library, releasedLibrary, workspaceLibrary } from '../guarantees/libraries.ts'

const createDatabase = emptyDatabases()
const key = randomBytes(32)
const payloadKeys = { current: () => ({ id: 'k', secret: key }), byId: () => key }

const cases = releasesFrom(fourthRelease).flatMap((release) =>
  ['SQLite', 'PostgreSQL'].map((kind) => [release, kind] as const),
)

it.each(cases)(
  'lists its own kept jobs and those of %s in %s, and rolls back',
  { timeout: 300_000 },
  async (release, kind) => {
    const dataDirectory = mkdtempSync(join(tmpdir(), 'nodosum-kept-'))
    onTestFinished(() => rmSync(dataDirectory, { recursive: true, force: true }))
    const pool = new pg.Pool(await createDatabase())
    // `end` resolves before the connections have closed, and the server may stop first.
    pool.on('error', () => undefined)
    onTestFinished(() => pool.end())
    const secret = randomBytes(32).toString('base64')
    const start = async ({ nodosum, store }: Library) => {
      const photos = nodosum.contract('photos', {
        fetch: nodosum.job({ payload: z.string(), result: z.string() }),
      })
      const node = await nodosum.createNode({
        ...{ cluster: 'shop', nodeId: 'a', secret, payloadKeys, logLevel: 'silent' },
        ...(kind === 'SQLite'
          ? { dataDirectory, join: { alone: true } }
          : { store: store.postgresStore(pool) }),
        listen: { host: '127.0.0.1', port: 0 },
        applications: [photos.implement({ fetch: (name) => name })],
      })
      onTestFinished(() => node.close())
      const finish = async (name: string, options = {}) => {
        const { id } = await node.enqueue(photos.fetch, name, options)
        await node.jobs.result(photos.fetch, id)
        return id
      }
      return { node, photos, finish }
    }

    let app = await start(releasedLibrary(release))
    // The table grows so large that an index that the release lacks has to be built concurrently.
    const first = await Promise.all(Array.from({ length: 600 }, () => app.finish('first')))
    await app.node.close()

    app = await start(workspaceLibrary)
    const second = await app.finish('second', { group: 'tenant-7' })
    expect(await app.node.jobs.purge(app.photos, { dryRun: true })).toBe(601)
    const migration = async () =>
      (await pool.query('SELECT FROM nodosum.migrations WHERE number = 8')).rowCount
    if (kind === 'PostgreSQL') await expect.poll(migration).toBe(1)
    await app.node.close()

    app = await start(releasedLibrary(release))
    expect(await app.node.jobs.result(app.photos.fetch, String(first[0]))).toBe('first')
    const status = await app.node.jobs.get(app.photos.fetch, second)
    expect(status?.result).toBe('second')
    // That release's admin API would show the group to every caller.
    if (release === fourthRelease) expect(JSON.stringify(status)).not.toContain('tenant-7')
    const third = await app.finish('third')
    await app.node.close()

    app = await start(workspaceLibrary)
    const { jobs } = await app.node.jobs.list({ state: 'completed', limit: 1_000 })
    expect(jobs.slice(0, 2)).toMatchObject([{ id: third }, { id: second, group: 'tenant-7' }])
    expect(
      jobs
        .slice(2)
        .map(({ id }) => id)
        .sort(),
    ).toEqual(first.sort())
  },
)
