// @module-tag ci
/** The CLI with only the production variables. `--via` keeps it from looking for other tests' admin ports. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { generateSecret } from '@nodosum/security'
import { postgresStore } from '@nodosum/store'
import { contract, createNode, event, job, type NodeOptions, request } from 'nodosum'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { z } from 'zod'
import { freePort } from '../../../tools/test-support/src/free-ports.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { runExecutable, startNodosum } from './executable.ts'
import { nodosum } from './in-process.ts'

const patiently = { timeout: patienceMs }
const postgres = onePostgres()
const secret = generateSecret()
const mail = contract('mail', {
  send: job({ payload: z.string(), attempts: 1 }),
  echo: request({ input: z.string(), output: z.string() }),
})
const worker = (send: (address: string) => void) => [mail.implement({ send, echo: (text) => text })]
const failing = worker(() => {
  throw new Error('mailbox full')
})

async function deployment(database: string) {
  const server = await postgres()
  await server.pool.query(`CREATE DATABASE ${database}`)
  const DATABASE_URL = server.url({ database })
  const pool = new pg.Pool({ connectionString: DATABASE_URL })
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-cli-'))
  onTestFinished(() => pool.end().then(() => rmSync(directory, { recursive: true })))
  const start = async (nodeId: string, options: Partial<NodeOptions> = {}) => {
    const node = await createNode({
      ...{ cluster: 'shop', nodeId, secret, store: postgresStore(pool), applications: failing },
      ...{ listen: { host: '127.0.0.1', port: 0 }, logLevel: 'error' as const, ...options },
    })
    onTestFinished(async () => void (await node.close()))
    return node
  }
  const env = { DATABASE_URL, NODOSUM_SECRET: secret }
  const alone = (line: string) =>
    nodosum([...line.split(' '), '--via', 'database'], { DATABASE_URL })
  const client = (line: string) => nodosum([...line.split(' '), '--via', 'client'], env)
  return { pool, directory, start, env, alone, client }
}

const prints = (text: RegExp) => ({ code: 0, stdout: expect.stringMatching(text) })
const says = (code: number, text: RegExp) => ({ code, stderr: expect.stringMatching(text) })

test('the database alone serves jobs, dead letters and schedules, and is never migrated', async () => {
  const { pool, start, alone } = await deployment('stopped')
  expect(await alone('jobs')).toMatchObject(says(69, /has no current Nodosum tables/))
  expect((await pool.query(`SELECT FROM pg_namespace WHERE nspname = 'nodosum'`)).rowCount).toBe(0)

  const node = await start('a')
  node.schedule('report', { cron: '0 0 1 1 *' }, () => undefined)
  const { id } = await node.enqueue(mail.send, 'ada')
  await node.enqueue(mail.send, 'bob', { id: 'v2' })
  await expect.poll(() => node.deadLetters.list(), patiently).toHaveLength(2)
  await expect.poll(() => node.schedules.list(), patiently).toMatchObject([{ cron: '0 0 1 1 *' }])
  await node.close()
  await pool.query('DELETE FROM nodosum.migrations WHERE number = 4')

  expect(await alone(`dead-letters show ${id}`)).toMatchObject(prints(/mailbox full.*"ada"/s))
  expect(await alone('jobs pause mial')).toMatchObject(says(64, /Did you mean mail\?/))
  expect(await alone('jobs pause mail.send')).toMatchObject(says(64, /mail with --method send\?/))
  expect(await alone('jobs pause mail --method sent')).toMatchObject(says(0, /Did you mean send\?/))
  expect(await alone('jobs show v2')).toMatchObject(prints(/own id +v2/))
  expect(await alone('jobs run v2')).toMatchObject(says(1, /instead of v2: .*mail.send, dead/))
  expect(await alone('check')).toMatchObject({ code: 3 })
  expect(await alone('jobs pause mail')).toMatchObject(prints(/are paused/))
  expect(await alone('dead-letters replay --all --rate 1')).toMatchObject(prints(/^2 jobs/))
  expect(await alone('schedules trigger report')).toMatchObject(says(0, /waits for a running node/))
  expect(await alone('members')).toMatchObject(says(69, /needs a connection to a node/))
  expect((await pool.query('SELECT FROM nodosum.migrations WHERE number = 4')).rowCount).toBe(0)

  const done: string[] = []
  const next = await start('b', { applications: worker((address) => void done.push(address)) })
  next.schedule('report', { cron: '0 0 1 1 *' }, () => done.push('tick'))
  await expect.poll(() => done, patiently).toEqual(['tick'])
  expect(await alone('jobs resume mail')).toMatchObject({ code: 0 })
  await expect.poll(() => done.toSorted(), patiently).toEqual(['ada', 'bob', 'tick'])

  await start('c', { cluster: 'blog' })
  expect(await alone('jobs')).toMatchObject(says(64, /several clusters.*blog, shop/))
})

test('finds the events of a cluster that has stopped with an empty queue', async () => {
  const { start, alone } = await deployment('finished')
  const placed = event('placed', { payload: z.string() })
  const billing = contract('billing', { invoice: job({ on: placed }) })
  const applications = [billing.implement({ invoice: () => undefined })]
  const node = await start('a', { applications, subscribers: [billing] })
  await node.emit(placed, 'tea', { id: 'A-1' })
  const state = async () => (await node.jobs.ofEvent(placed, 'A-1'))?.jobs[0]?.state
  await expect.poll(state, patiently).toBe('completed')
  await node.close()
  const found = { ...prints(/billing.*completed/), stderr: '' }
  expect(await alone('jobs event A-1')).toMatchObject(found)

  await start('b', { cluster: 'blog' })
  expect(await alone('jobs event A-1 --cluster shop')).toMatchObject(found)
  expect(await alone('jobs')).toMatchObject({ code: 0 })
})

test('the first command shows the load of a node that has recorded none so far', async () => {
  const { start, client } = await deployment('first_load')
  const node = await start('a')
  let answered = 0
  const call = () => void node.request(mail.echo, 'hi').then(() => answered++, String)
  const calls = setInterval(call, 10)
  onTestFinished(() => clearInterval(calls))
  // The calls of a node's first five seconds would still count toward its first sample.
  await expect.poll(() => answered, patiently).toBeGreaterThan(600)
  const [head = '', row = ''] = (await client('members')).stdout.split('\n')
  const rate = Number(row.slice(head.indexOf('REQ SENT/S'), head.indexOf('VERSION')))
  expect(rate).toBeGreaterThan(0)
  expect(rate).toBeLessThan(600)
})

test.each(['alone', 'client'] as const)(
  "answers what happened to a tenant's jobs (%s)",
  async (way) => {
    const { start, [way]: run } = await deployment(`history_${way}`)
    const photos = contract('photos', {
      sync: job({ payload: z.string(), keepMs: 3_600_000, keepPayload: true }),
    })
    const node = await start('a', {
      applications: [...failing, photos.implement({ sync: () => undefined })],
      logLevel: 'silent',
    })
    const [group, printed] = ['acme\x1b[2J\x9b', String.raw`acme\u001b[2J\u009b`]
    expect(await run('jobs list')).toMatchObject(says(0, /--state completed/))
    await node.jobs.setSchedule(photos.sync, group, { id: 'nightly', group, cron: '0 0 29 2 *' })
    const id = String(await node.jobs.runSchedule(photos.sync, 'nightly'))
    await node.jobs.result(photos.sync, id)
    await node.enqueue(mail.send, 'ada', { group, id: 'welcome' })
    for (const one of [group, 'other']) {
      await node.enqueue(mail.send, 'later', { group: one, delayMs: 3_600_000 })
      await node.enqueue(photos.sync, 'later', { group: one, delayMs: 3_600_000 })
    }
    await expect.poll(() => node.deadLetters.list(), patiently).toHaveLength(1)

    const { stdout } = await run('jobs list --schedule nightly --since yesterday --payloads')
    expect(stdout).toMatch(/FINISHED +DURATION .*\n.* completed .*Z +[\d.]+ m?s .*\n$/)
    expect(stdout).toContain(`${printed}  nightly   "${printed}"`)
    expect((await run(`jobs show ${id} --payload`)).stdout).toContain(`payload   "${printed}"`)
    expect(await run('jobs list --schedule nightly --until 2d')).toMatchObject(says(0, /keepMs/))
    expect((await run('jobs groups')).stdout).toContain(`\n${printed}  1\n`)
    expect(await run('jobs list --id welcome')).toMatchObject(
      prints(/dead .*mailbox full.* welcome /),
    )

    for (const line of [
      'cancel-all mail --yes --group ',
      'cancel-all --yes',
      'cancel-all --group other',
      'purge photos',
    ])
      expect(await run(`jobs ${line}`), line).toMatchObject({ code: 64 })
    expect(await run(`jobs cancel-all --group ${group} --yes`)).toMatchObject(
      prints(/^2 jobs cancelled/),
    )
    expect((await node.jobs.list()).jobs.map((one) => one.group)).toEqual(['other', 'other'])
    expect(await run(`jobs retry-all --group ${group}`)).toMatchObject(prints(/^1 job retried/))
    expect(await run('jobs purge photos --schedule nightly --yes')).toMatchObject(
      prints(/^1 job purged/),
    )
    expect(await node.jobs.get(photos.sync, id)).toBeNull()

    await node.enqueue(mail.send, 'bob', { group: 'other' })
    await expect.poll(() => node.deadLetters.list(), patiently).toHaveLength(2)
    expect(await run('jobs cancel-all photos --group other --yes')).toMatchObject(
      says(0, /jobs.removeSchedule.*still has jobs: 1 delayed, 1 dead/s),
    )
    expect(await run('jobs list --group other -n 1')).toMatchObject(prints(/ cancelled /))
    expect(await run(`jobs purge --group ${group} --yes`)).toMatchObject({
      ...prints(/^1 job purged/),
      ...says(0, /still has jobs: 1 dead/),
    })
    for (const flag of ['--dry-run', '--yes'])
      expect(await run(`jobs purge --group ${group} --state dead ${flag}`)).toMatchObject(
        prints(/^1 job /),
      )
    expect((await node.jobs.list({ state: 'dead' })).jobs).toMatchObject([{ group: 'other' }])
    expect(await run('jobs retry-all --group ohter')).toMatchObject(says(0, /spelling/))
    expect(await run('schedules run nightly')).toMatchObject(prints(/^Enqueued job/))
    await node.jobs.setSchedule(mail.send, 'ada', { id: 'nightly', cron: '0 0 29 2 *' })
    expect(await run('schedules run nightly')).toMatchObject(says(64, /Several schedules/))
  },
)

test('encrypted jobs are called encrypted, and a member reads them', async () => {
  const { start, alone, client } = await deployment('sealed')
  const key = new Uint8Array(32).fill(7)
  const node = await start('a', {
    payloadKeys: { current: async () => ({ id: 'k', secret: key }), byId: async () => key },
  })
  const { id } = await node.enqueue(mail.send, 'ada')
  await expect.poll(() => node.deadLetters.list(), patiently).toHaveLength(1)
  expect(await alone('dead-letters')).toMatchObject({
    ...prints(/\(encrypted\)/),
    ...says(0, /payloadKeys/),
  })
  expect(await alone('dead-letters purge --method send')).toMatchObject(says(69, /cannot match/))
  for (const line of ['jobs groups', 'jobs list --id v2', 'jobs cancel-all --group acme --yes'])
    expect(await alone(line)).toMatchObject(says(69, /cannot match/))
  expect(await client(`dead-letters show ${id}`)).toMatchObject(prints(/mailbox full.*"ada"/s))
})

test('with the secret it operates nodes without an admin port, under their rules and audit log', async () => {
  const { start, client, env, directory } = await deployment('running')
  const file = join(directory, 'audit.log')
  const a = await start('a', { audit: { file } })
  const b = await start('b')
  const beforeMs = Date.now()

  const events = startNodosum(['events', '--follow', '--json', '--via', 'client'], env)
  onTestFinished(() => void events.kill())
  const joined = () =>
    events
      .jsonLines()
      .map(Object)
      .find(({ event }) => event === 'member.joined')
  await expect.poll(() => joined()?.atMs, patiently).toBeLessThanOrEqual(beforeMs)
  expect(a.members().map(({ nodeId }) => nodeId)).toEqual(['a', 'b'])
  events.kill()

  expect(await client(`call mail/echo "${'x'.repeat(70_000)}"`)).toMatchObject(
    prints(/^"?x{70000}"?\n/),
  )
  expect(await client('jobs pause mail --method sent')).toMatchObject(
    says(64, /Did you mean send\?/),
  )
  expect(await client('drain b')).toMatchObject(prints(/b has drained/))
  expect(b.readiness().status).toBe('draining')
  const lines = readFileSync(file, 'utf8').split('\n')
  expect(lines.find((line) => line.includes('members/b/drain'))).toContain('cli-')
  expect(await nodosum(['audit', 'show', file])).toMatchObject(prints(/by cli-\S+: POST \S+drain/))

  // These commands could use the database, but a refusal must stand.
  const pause = ['jobs', 'pause', 'mail', '--cluster', 'shop']
  expect(await runExecutable(pause, { ...env, NODOSUM_SECRET: generateSecret() })).toMatchObject(
    says(77, /^NODOSUM_SECRET differs/),
  )
  for (const application of ['nodosum.jobs', 'nodosum.admin']) {
    for (const node of [a, b])
      await node.reconfigure({ access: { rules: [{ application, from: [] }] } })
    expect(await nodosum(pause, env)).toMatchObject(says(77, /ACL_DENIED/))
  }
  expect(await a.jobs.paused()).toEqual([])
})

test('access.cli leaves the secret only the status report, and the admin port all its rights', async () => {
  const { start, client, env, directory } = await deployment('switched')
  const [file, jobs] = [join(directory, 'audit.log'), 'j'.repeat(32)]
  const a = await start('a', { audit: { file }, admin: { port: 0, tokens: { jobs } } })
  const access = { cli: false, dryRun: true }
  await start('b', { access })
  expect(await client('jobs')).toMatchObject({ code: 0 })
  await a.reconfigure({ access })
  const refusal = says(77, /access.cli is false/)
  for (const line of ['drain b', 'dead-letters', 'jobs --member b'])
    expect(await client(line), line).toMatchObject(refusal)
  expect(await nodosum(['jobs', 'pause', 'mail', '--cluster', 'shop'], env)).toMatchObject(refusal)
  await expect.poll(() => readFileSync(file, 'utf8'), patiently).toContain('access.cli is false')

  const port = (line: string) =>
    nodosum([...line.split(' '), '--url', String(a.adminUrl)], {
      NODOSUM_ADMIN__TOKENS__JOBS: jobs,
    })
  for (const run of [client, port])
    expect(await run('check members --critical 2')).toMatchObject(prints(/OK/))
  expect(await port('jobs pause mail')).toMatchObject(prints(/are paused/))
  expect(await port('drain b')).toMatchObject(says(77, /requires the operate scope/))
})

test("in a node's environment, the secret and then the database stand in for its admin port", async () => {
  const { start, env: variables } = await deployment('beside')
  const port = await freePort()
  const node = await start('a', { admin: { port } })
  const env = { ...variables, NODOSUM_ADMIN__PORT: String(port) }
  const pause = ['jobs', 'pause', 'mail']
  expect(await nodosum(['members', '--url', String(node.adminUrl)], env)).toMatchObject(
    says(77, /openssl rand -hex 32/),
  )
  expect(await nodosum(pause, env)).toMatchObject({ code: 0 })
  await node.close()
  expect(await runExecutable(['jobs'], env)).toMatchObject(
    says(0, /database alone.*mail are paused/s),
  )
})

test('the secret reaches the very node whose port has no token', async () => {
  const { start, env: variables } = await deployment('tokenless')
  const port = await freePort()
  await start('a')
  await start('own', { admin: { port } })
  const env = { ...variables, NODOSUM_ADMIN__PORT: String(port) }
  expect(await nodosum(['members'], env)).toMatchObject(prints(/^own /m))
  expect(await nodosum(['drain'], env)).toMatchObject(prints(/^own has drained/))
})

test('the executable exits by itself after it has connected as a client or to the database', async () => {
  const { start, env } = await deployment('exits')
  const node = await start('a')
  await node.enqueue(mail.send, 'ada', { delayMs: 3_600_000 })
  for (const way of ['client', 'database']) {
    const ran = await runExecutable(['jobs', '--via', way], env)
    expect(ran, way).toMatchObject(prints(/^mail +0 +1 /m))
  }
})

test('the executable exits by itself after it has refused an outdated schema', async () => {
  const { pool, start, env } = await deployment('outdated')
  await (await start('a')).close()
  await pool.query(
    'DROP TABLE nodosum.known_clusters; DELETE FROM nodosum.migrations WHERE number > 10',
  )
  expect(
    await runExecutable(['jobs', '--via', 'database', '--cluster', 'shop'], env),
  ).toMatchObject(says(69, /011-clusters.sql/))
})

test('a wrong token, a mistyped subcommand and a malformed URL are named as such', async () => {
  const { start } = await deployment('mistakes')
  const node = await start('a', { admin: { port: 0, tokens: { read: 'r'.repeat(32) } } })
  const env = { NODOSUM_URL: String(node.adminUrl), NODOSUM_TOKEN: 'w'.repeat(32) }
  expect(await nodosum(['members'], env)).toMatchObject(says(77, /rejected the token/))
  expect(await nodosum(['jobs', 'lsit', '--state', 'dead'], env)).toMatchObject(
    says(64, /Did you mean list\?/),
  )
  const DATABASE_URL = `postgres://127.0.0.1:${await freePort()}/hunter2@127.0.0.1/shop`
  const ran = await nodosum(['jobs', '--via', 'database'], { DATABASE_URL })
  expect(ran).toMatchObject(says(69, /percent-encoded/))
  expect(ran.stderr).not.toContain('hunter2')
})
