// @module-tag ci
/** Real processes on PostgreSQL are upgraded from the last release, rolled back and upgraded again. */
import { randomBytes } from 'node:crypto'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { createPostgresTables } from '@nodosum/store'
import pg from 'pg'
import { describe, expect, it, onTestFinished } from 'vitest'
import { loopbackEndpoints, ProcessHarness } from '../../src/process-harness.ts'
import { buildRelease, releaseOptions } from '../../src/releases.ts'
import type {
  UpgradeEntry,
  UpgradeOrder,
  UpgradeSettings,
} from '../../src/stored/upgrade-process.ts'
import { emptyDatabases } from '../guarantees/databases.ts'

const createDatabase = emptyDatabases()
const program = join(import.meta.dirname, '../../src/stored/upgrade-process.ts')
const timeout = 600_000
const patiently = { timeout: 120_000, interval: 200 }
const everyMs = 1_000
const names = ['a', 'b'] as const
type Name = (typeof names)[number]
const jobKinds = ['message', 'job', 'delayed job', 'own id', 'rated job'] as const

class Journal {
  readonly #file: string

  constructor(directory: string) {
    this.#file = join(directory, 'journal')
    writeFileSync(this.#file, '')
  }

  entries(event: UpgradeEntry['event']): UpgradeEntry[] {
    const lines = readFileSync(this.#file, 'utf8').split('\n').slice(0, -1)
    return lines
      .map((line) => JSON.parse(line) as UpgradeEntry)
      .filter((one) => one.event === event)
  }

  runs(...kinds: UpgradeEntry['kind'][]): string[] {
    return this.entries('ran')
      .flatMap(({ kind, name }) => (kinds.includes(kind) ? name : []))
      .sort()
  }

  waiting(): string[] {
    const ran = new Set(this.runs(...jobKinds))
    return this.entries('accepted').flatMap(({ name }) => (ran.has(name) ? [] : name))
  }

  kindsOnReleasedNodes(): Set<string> {
    return new Set(this.entries('ran').flatMap(({ kind, isUpgraded }) => (isUpgraded ? [] : kind)))
  }

  async nextTick(kind: 'tick' | 'stored tick'): Promise<void> {
    await expect.poll(() => Number(this.runs(kind).at(-1)), patiently).toBeGreaterThan(Date.now())
  }

  /** The distinct intervals between the ticks that were planned up to a time. */
  intervals(kind: 'tick' | 'stored tick', untilMs: number): number[] {
    const ticks = this.runs(kind)
      .map(Number)
      .filter((ms) => ms <= untilMs)
    return [...new Set(ticks.slice(1).map((ms, index) => ms - Number(ticks[index])))]
  }
}

/** Sets a database up as the release's manual says under "A role without CREATE". Resolves with that role's login. */
async function restrictedLogin(owner: pg.Pool, database: pg.PoolConfig): Promise<pg.PoolConfig> {
  const read = (file: string) => readFileSync(join(buildRelease(), file), 'utf8')
  const grants = read('docs/production/postgresql.md').match(/^GRANT .* TO shop;$/gm) ?? []
  const login = { ...database, user: `shop_${database.database}`, password: 'secret' }
  await owner.query(read('packages/store/postgres/schema.sql'))
  await owner.query(`CREATE ROLE ${login.user} LOGIN PASSWORD '${login.password}'`)
  await owner.query(grants.join('\n').replaceAll('TO shop', `TO ${login.user}`))
  const client = new pg.Client(login)
  await client.connect()
  onTestFinished(() => client.end())
  for (const ddl of ['CREATE TABLE nodosum.more ()', 'ALTER TABLE nodosum.messages ADD more int'])
    await expect(client.query(ddl)).rejects.toMatchObject({ code: '42501' })
  return login
}

async function deployBothWays(role: 'owner' | 'restricted', discovery: 'seeds' | 'table') {
  const [released, upgraded] = [releaseOptions(buildRelease()), releaseOptions(null)]
  const owned = await createDatabase()
  const owner = new pg.Pool(owned)
  // `end` resolves before the connections have closed, and the server may stop first.
  owner.on('error', () => undefined)
  onTestFinished(() => owner.end())
  const database = role === 'owner' ? owned : await restrictedLogin(owner, owned)
  const secret = discovery === 'table' ? randomBytes(32).toString('base64') : undefined
  const harness = new ProcessHarness<UpgradeOrder>(program)
  onTestFinished(() => harness.end())
  const { directory } = harness
  const journal = new Journal(directory)
  const endpoints = await loopbackEndpoints(names)
  await harness.provision(endpoints)
  const ask = (name: Name, order: UpgradeOrder['order']) => harness.get(name).ask({ order })
  const start = (name: Name, release: typeof released) => {
    const endpoint = endpoints.find(({ nodeId }) => nodeId === name)
    const settings = { ...endpoint, directory, database, secret, everyMs } as UpgradeSettings
    return harness.start(name, [settings], release)
  }
  const deploy = async (name: Name, release: typeof released) => {
    await harness.get(name).stop({ order: 'stop' }, patiently.timeout)
    await start(name, release)
    await ask(name, 'load')
    await journal.nextTick('tick')
  }

  await Promise.all([start('a', released), start('b', released)])
  await Promise.all([ask('a', 'load'), ask('b', 'load'), ask('b', 'setSchedule')])
  await journal.nextTick('stored tick')
  await deploy('a', upgraded)
  await expect.poll(() => ask('a', 'pause'), patiently).toMatchObject({ unconfirmed: [] })
  await ask('b', 'resume')
  await deploy('b', upgraded)
  await deploy('a', released)
  await deploy('b', released)
  await deploy('a', upgraded)
  // The owner may migrate at any time, and a rollback still works afterwards.
  await createPostgresTables(owner)
  await deploy('b', upgraded)
  await deploy('a', released)
  await Promise.all([ask('a', 'rest'), ask('b', 'rest'), journal.nextTick('stored tick')])

  await expect.poll(() => journal.waiting(), patiently).toEqual([])
  const endMs = Date.now()
  for (const kind of ['tick', 'stored tick'] as const)
    await expect.poll(() => journal.intervals(kind, endMs), patiently).toEqual([everyMs])
  expect(journal.runs(...jobKinds)).toEqual(
    journal
      .entries('accepted')
      .map(({ name }) => name)
      .sort(),
  )
  expect(journal.kindsOnReleasedNodes()).toEqual(new Set([...jobKinds, 'tick', 'stored tick']))
}

describe('both releases share jobs, own ids, pauses and schedules, and each job and tick runs once', {
  timeout,
}, () => {
  it('with a role that may not migrate', () => deployBothWays('restricted', 'table'))

  it('with such a role and seeds', { tags: ['release'] }, () =>
    deployBothWays('restricted', 'seeds'),
  )

  it('with a role that migrates', { tags: ['release'] }, () => deployBothWays('owner', 'seeds'))
})
