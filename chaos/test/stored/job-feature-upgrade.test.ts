/** Real processes on PostgreSQL are upgraded from a release, rolled back and upgraded again. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import pg from 'pg'
import { expect, it, onTestFinished } from 'vitest'
import { loopbackEndpoints, ProcessHarness } from '../../src/process-harness.ts'
import {
  buildRelease,
  fourthRelease,
  releaseOptions,
  releasesFrom,
  thirdRelease,
} from '../../src/releases.ts'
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
const roles = { a: 'worker', b: 'worker', killed: 'stuck worker', sender: 'SQLite sender' } as const
type Name = keyof typeof roles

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
    const ran = new Set(this.runs('message', 'job', 'own id'))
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

const upgraded = releaseOptions(null)

async function setUp(commit: string) {
  const released = releaseOptions(buildRelease(commit))
  const database = await createDatabase()
  const harness = new ProcessHarness<UpgradeOrder>(program)
  onTestFinished(() => harness.end())
  const { directory } = harness
  const journal = new Journal(directory)
  const endpoints = await loopbackEndpoints(Object.keys(roles))
  await harness.provision(endpoints)
  const ask = (name: Name, order: UpgradeOrder['order']) => harness.get(name).ask({ order })
  const stop = (name: Name) => harness.get(name).stop({ order: 'stop' }, patiently.timeout)
  const start = (name: Name, release: typeof released) => {
    const endpoint = endpoints.find(({ nodeId }) => nodeId === name)
    const settings = {
      ...endpoint,
      directory,
      database,
      everyMs,
      role: roles[name],
    } as UpgradeSettings
    return harness.start(name, [settings], release)
  }
  const deploy = async (name: Name, release: typeof released) => {
    await stop(name)
    await start(name, release)
    await ask(name, 'load')
    await journal.nextTick('tick')
  }
  /** Continues from a cluster in which only `a` is upgraded, and checks that each job and tick ran once. */
  const finishAndRollBack = async () => {
    await deploy('b', upgraded)

    await deploy('a', released)
    // While no node has stored schedules, they may skip ticks, as in an outage.
    const rollbackMs = Date.now()
    await journal.nextTick('stored tick')
    await deploy('b', released)

    await deploy('a', upgraded)
    await Promise.all([ask('a', 'rest'), ask('b', 'rest'), journal.nextTick('stored tick')])
    await expect.poll(() => journal.waiting(), patiently).toEqual([])
    await expect
      .poll(() => journal.intervals('stored tick', rollbackMs), patiently)
      .toEqual([everyMs])
    expect(journal.intervals('stored tick', Date.now())).not.toContain(0)
    expect(journal.intervals('tick', Date.now())).toEqual([everyMs])
    expect(journal.runs('message', 'job', 'own id')).toEqual(
      journal
        .entries('accepted')
        .map(({ name }) => name)
        .sort(),
    )
  }
  await Promise.all([start('a', released), start('b', released)])
  return { database, harness, journal, ask, start, stop, deploy, finishAndRollBack }
}

it.for(releasesFrom(fourthRelease))(
  'shares jobs, own ids, pauses and stored schedules with %s',
  {
    timeout,
  },
  async (release) => {
    const { journal, ask, deploy, finishAndRollBack } = await setUp(release)
    await Promise.all([ask('a', 'load'), ask('b', 'load'), ask('b', 'setSchedule')])
    await journal.nextTick('stored tick')
    await deploy('a', upgraded)
    await expect
      .poll(() => ask('a', 'pause'), patiently)
      .toEqual({ ignoredBy: [], unconfirmed: [] })
    await ask('b', 'resume')
    await finishAndRollBack()
    expect(journal.kindsOnReleasedNodes()).toEqual(
      new Set(['message', 'job', 'own id', 'tick', 'stored tick']),
    )
  },
)

it('loses and doubles no job or tick of the third release, and keeps the new kinds of job for upgraded workers', {
  timeout,
}, async () => {
  const { database, harness, journal, ask, start, stop, deploy, finishAndRollBack } =
    await setUp(thirdRelease)
  const client = new pg.Client(database)
  await client.connect()
  harness.defer(() => client.end())

  // The kill comes before the load, because it may repeat any job that it interrupts.
  await Promise.all([start('killed', upgraded), start('sender', upgraded)])
  await ask('killed', 'enqueue')
  await ask('sender', 'enqueue')
  await expect.poll(() => journal.entries('stuck'), patiently).toHaveLength(3)
  await harness.get('killed').kill()
  await ask('sender', 'enqueue')
  // The released nodes rescue the two jobs in the database.
  const rescued = 'SELECT FROM nodosum.messages WHERE running IS NOT TRUE'
  await expect.poll(async () => (await client.query(rescued)).rowCount, patiently).toBe(2)
  await Promise.all([ask('a', 'load'), ask('b', 'load')])
  // Its drain offers the sender's jobs to the released nodes.
  await stop('sender')
  await start('sender', upgraded)
  await ask('sender', 'enqueue')
  await journal.nextTick('tick')
  expect(journal.runs('job', 'own id')).toEqual([])
  const held = journal.waiting().filter((name) => !name.startsWith('message'))

  await deploy('a', upgraded)
  await ask('a', 'setSchedule')
  await expect
    .poll(() => journal.waiting().filter((name) => held.includes(name)), patiently)
    .toEqual([])
  await stop('sender')
  await expect
    .poll(() => ask('a', 'pause'), patiently)
    .toEqual({ ignoredBy: ['b'], unconfirmed: [] })
  await ask('a', 'resume')
  await finishAndRollBack()
  expect(journal.kindsOnReleasedNodes()).toEqual(new Set(['message', 'tick']))
})
