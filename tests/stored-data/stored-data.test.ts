// @module-tag ci
/** Today's code opens what each release has stored. `npm run fixture -- COMMIT` adds a release. */
import { execFileSync } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { snapshotFile } from '@nodosum/membership/internal'
import { parseAuditKey, verifyAuditLog } from '@nodosum/security/audit/internal'
import { createNode, type JobContext, type MessageContext, type Node } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import pg from 'pg'
import { afterAll, beforeAll, describe, expect, it, type TestContext, vi } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import {
  cluster,
  dayMs,
  type Facts,
  group,
  headers,
  identityOf,
  leapDays,
  mail,
  optionsOf,
  pausedWork,
  payloadOf,
  registers,
  type SetUp,
  unservedMail,
  unservedWork,
  work,
} from './contents.ts'
import { writeFixtures } from './write-fixtures.ts'

const releases = join(import.meta.dirname, 'releases')
const postgres = onePostgres()
let databases = 0

interface Run {
  readonly name: string
  readonly payload: unknown
  readonly headers: unknown
  readonly messageId: string
  readonly attempt: number
  readonly step?: unknown
  readonly isFirstTime?: boolean
}

interface Opened {
  readonly node: Node
  readonly facts: Facts
  readonly directory: string
  readonly isPostgres: boolean
  readonly runs: readonly Run[]
  readonly poll: typeof expect.poll
}

function factsIn(folder: string): [SetUp, Facts][] {
  const facts = JSON.parse(readFileSync(join(folder, 'facts.json'), 'utf8'))
  return Object.entries(facts) as [SetUp, Facts][]
}

/** Jobs, results and certificates expire, so the nodes' clock continues an hour after the fixtures were written. */
function setClockAfter(folder: string): void {
  const startMs = Math.max(...factsIn(folder).map(([, { writtenMs }]) => writtenMs)) + 3_600_000
  const offsetMs = startMs - performance.now()
  vi.spyOn(Date, 'now').mockImplementation(() => Math.floor(offsetMs + performance.now()))
}

async function loadDump(file: string): Promise<pg.Pool> {
  const server = await postgres()
  const config = { ...server.config, database: `fixture_${databases++}` }
  await server.pool.query(`CREATE DATABASE ${config.database}`)
  // A dump changes the settings of its connection.
  const client = new pg.Client(config)
  await client.connect()
  await client.query(readFileSync(file, 'utf8'))
  await client.end()
  const pool = new pg.Pool(config)
  await createPostgresTables(pool)
  return pool
}

function recordingApplications(runs: Run[], pool: pg.Pool | null) {
  const record = (payload: { name: string }, context: MessageContext, more: Partial<Run>) => {
    const { headers, messageId, attempt } = context
    runs.push({ name: payload.name, payload, headers, messageId, attempt, ...more })
  }
  const deliver = async (payload: { name: string }, context: MessageContext) => {
    if (pool === null) return record(payload, context, {})
    const transaction = await pool.connect()
    await transaction.query('BEGIN')
    const isFirstTime = await context.firstTime(transaction)
    await transaction.query('COMMIT')
    transaction.release()
    record(payload, context, { isFirstTime })
  }
  const run = async (payload: { name: string }, context: Omit<JobContext, 'progress'>) => {
    record(payload, context, pool ? { step: await context.step('first', () => 'ran now') } : {})
    return payload
  }
  return [
    mail.implement({ deliver }),
    unservedMail.implement({ deliver }),
    work.implement({ run, keep: run }),
    unservedWork.implement({ run }),
    pausedWork.implement({ run }),
  ]
}

async function checkFixture(folder: string, [setUp, facts]: [SetUp, Facts], test: TestContext) {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-fixture-'))
  test.onTestFinished(() => rmSync(directory, { recursive: true }))
  const archive = readFileSync(join(folder, `${setUp}.tar.gz`))
  execFileSync('tar', ['--no-same-owner', '-xzf', '-'], { cwd: directory, input: archive })
  const pool = setUp.startsWith('postgres') ? await loadDump(join(folder, `${setUp}.sql`)) : null
  test.onTestFinished(() => pool?.end())
  // Only the saved list can revoke anything while its server is down.
  const crlServer = createServer((_, response) => response.writeHead(503).end())
  await once(crlServer.listen(0, '127.0.0.1'), 'listening')
  test.onTestFinished(() => crlServer.close().closeAllConnections())
  const crl = [`http://127.0.0.1:${(crlServer.address() as AddressInfo).port}/`]
  const read = (file: string) => readFileSync(join(directory, file), 'utf8')
  const keyFiles = ['development/ca.pem', 'development/ca-key.pem', 'development/gossip-key']
  const lasting = facts.development ? keyFiles : facts.audit ? ['audit.log'] : []
  const before = lasting.map(read)
  const membership = snapshotFile(join(directory, 'data/membership'), { cluster })
  const { snapshot } = await membership.load()

  const runs: Run[] = []
  const errors: unknown[] = []
  const ignore = () => {}
  const logger = {
    ...{ debug: ignore, info: ignore, warn: ignore },
    error: (...line: unknown[]) => void errors.push(line),
    child: () => logger,
  }
  const options = optionsOf(setUp, directory)
  const node = await createNode({
    ...options,
    ...(pool && { store: postgresStore(pool) }),
    // The list was saved from another port, so this URL has none.
    ...(facts.revocations && { revoked: { crl, crlRequired: false } }),
    applications: recordingApplications(runs, pool),
    logger,
  })
  test.onTestFinished(() => node.close())

  const opened = { node, facts, directory, isPostgres: pool !== null, runs, poll: test.expect.poll }
  await checkIdentity(opened)
  await checkLocks(opened)
  await checkSchedule(opened)
  if (facts.messages) {
    await checkStoredJobs(opened)
    await checkHistory(opened)
    await runTheRest(opened)
  }
  await checkRevocations(opened)
  await node.close()

  checkRuns(opened)
  expect(errors).toEqual([])
  const files = readdirSync(directory, { recursive: true, encoding: 'utf8' })
  expect(files.filter((file) => /\.(damaged|foreign|newer)/.test(file))).toEqual([])
  expect(lasting.map((file, index) => read(file).slice(0, before[index]?.length))).toEqual(before)
  if (pool === null)
    expect((await membership.load()).snapshot?.epoch).toBeGreaterThan(Number(snapshot?.epoch))
  if (facts.audit) {
    const keyFile = options.audit?.keyFile
    const keys = keyFile ? [parseAuditKey(readFileSync(keyFile), keyFile)] : []
    const verdict = await verifyAuditLog([join(directory, 'audit.log')], { keys })
    expect(verdict).toMatchObject({ faults: [], first: { line: 1 }, isClosed: true })
    expect(verdict.lines).toBeGreaterThan(String(before[0]).split('\n').length)
  }
}

async function checkIdentity({ node, facts, directory }: Opened): Promise<void> {
  if (facts.development) {
    expect(node.id).toBe(facts.development.nodeId)
    const file = snapshotFile(join(directory, 'membership-with-peer'), { cluster })
    const peers = [{ host: '127.0.0.1', port: facts.development.peerPort }]
    expect(await file.load()).toMatchObject({ snapshot: { peers }, problem: null })
  }
  if (facts.gossipKeys) expect(node.gossipKeys.list()).toEqual(facts.gossipKeys)
}

async function checkRevocations({ node, facts, directory, poll }: Opened): Promise<void> {
  if (!facts.revocations) return
  const health = () => JSON.stringify(node.health())
  expect(health()).not.toContain('certificate is revoked')
  await node.reloadCertificates(identityOf('revoked', directory))
  await poll(health).toContain('certificate is revoked')
}

async function checkLocks({ node, facts }: Opened): Promise<void> {
  if (!facts.locks) return
  for (const [name, token] of Object.entries(facts.locks)) {
    const lease = await node.lock(name)
    await lease.release()
    expect(lease.token, name).toBeGreaterThan(token)
  }
  expect(await node.register('rates').get()).toEqual({ version: 2, value: registers.rates })
  expect(await node.register('bytes').get()).toEqual({ version: 1, value: registers.bytes })
  expect(await node.register('rates').compareAndSet(2, 0)).toMatchObject({ isSet: true })
}

async function checkSchedule({ node, facts }: Opened): Promise<void> {
  if (!facts.schedule) return
  node.schedule('report', leapDays, () => {})
  expect(await node.schedules.list()).toMatchObject([
    { name: 'report', ...leapDays, isPaused: true, unfinished: [], last: { outcome: 'succeeded' } },
  ])
}

async function unfinishedOf(node: Node): Promise<Record<string, string>> {
  const state = ['waiting', 'delayed', 'retrying', 'running', 'dead'] as const
  const { jobs } = await node.jobs.list({ state, withPayloads: true })
  return Object.fromEntries(jobs.map((job) => [Object(job.payload).name, job.state]))
}

/** The jobs that were ready or running finish by themselves, and the others keep their state. */
async function checkStoredJobs({ node, facts, poll }: Opened): Promise<void> {
  const { ids, messages, jobs, postgresJobs } = facts
  await poll(() => unfinishedOf(node)).toEqual({
    'delayed message': 'delayed',
    'dead message': 'dead',
    ...(jobs && { 'delayed job': 'delayed', 'retrying job': 'retrying', 'dead job': 'dead' }),
    ...(postgresJobs && { 'job with own id': 'delayed', 'paused job': 'waiting' }),
  })
  const failureOf = (name: string) => ({ message: expect.stringContaining(`${name} has failed`) })
  const expectDead = async (name: string, attempts: number) => {
    const failures = Array(attempts).fill(failureOf(name))
    const letter = await node.deadLetters.read(String(ids[name]))
    expect(letter).toMatchObject({ attempts, failures, headers, payload: payloadOf(name) })
  }
  await expectDead('dead message', 2)
  const delayed = await node.jobs.get(String(ids['delayed message']))
  expect(delayed).toMatchObject({ runAtMs: messages?.dueMs, attempts: 0 })
  if (!jobs) return

  const statusOf = (name: string) => node.jobs.get(work.run, String(ids[name]))
  await expectDead('dead job', 1)
  const delay = { runAtMs: jobs.dueMs, priority: 7, deliveriesMax: 9 }
  expect(await statusOf('delayed job')).toMatchObject(delay)
  const retrying = await statusOf('retrying job')
  expect(retrying).toMatchObject({ attempts: 1, failures: [{}] })
  expect(retrying?.runAtMs).toBeGreaterThan(facts.writtenMs + dayMs / 2)
  expect((await statusOf('running job'))?.failures[0]).toMatchObject(failureOf('running job'))
  expect(await statusOf('cancelled job')).toMatchObject({ state: 'cancelled' })
  expect(await statusOf('completed job')).toMatchObject({ state: 'completed', progress: 50 })
  const result = await node.jobs.result(work.run, String(ids['completed job']))
  expect(result).toEqual(payloadOf('result of completed job'))
  if (!postgresJobs) return

  expect(await node.jobs.paused()).toEqual([{ application: 'paused-work' }])
  const again = await node.enqueue(work.run, payloadOf('duplicate'), { id: 'ticket-7' })
  expect(again.status).toBe('kept')
  expect((await node.jobs.listSchedules()).schedules).toMatchObject([
    { id: 'acme', ...leapDays, nextMs: postgresJobs.nextTickMs, payload: payloadOf('tick') },
    ...(facts.pausedSchedule ? [{ id: 'paused', ...leapDays, isPaused: true }] : []),
  ])
}

async function checkHistory({ node, facts: { ids, jobs, history } }: Opened): Promise<void> {
  const listed = async (state: 'completed' | 'cancelled') =>
    (await node.jobs.list({ state })).jobs.map(({ id }) => id)
  if (jobs) {
    expect(await listed('completed')).toContain(ids['completed job'])
    expect(await listed('cancelled')).toEqual([ids['cancelled job']])
  }
  if (history) {
    const kept = await node.jobs.list({ state: 'completed', group, withPayloads: true })
    expect(kept.jobs).toMatchObject([{ id: ids['kept job'], payload: payloadOf('kept job') }])
  }
}

async function runTheRest({ node, facts, poll }: Opened): Promise<void> {
  const { jobs } = await node.jobs.list({ state: ['delayed', 'retrying'] })
  for (const { messageId } of jobs) expect(await node.jobs.runNow(messageId)).toBe(true)
  await node.jobs.retryAll(mail, { state: 'dead' })
  await node.jobs.retryAll(work, { state: 'dead' })
  // The stored key keeps this copy from running.
  const repeat = { guarantee: 'at-least-once', idempotencyKey: 'order-7', headers } as const
  await node.send(mail.deliver, payloadOf('handled message'), repeat)
  if (facts.postgresJobs) {
    await node.jobs.resume(pausedWork)
    await node.jobs.runSchedule(work.run, 'acme')
  }
  await poll(() => unfinishedOf(node)).toEqual({})
}

function checkRuns({ facts, runs, isPostgres }: Opened): void {
  const finished = ['handled message', 'completed job', 'cancelled job', 'kept job']
  const expected = [
    ...Object.keys(facts.ids).filter((name) => !finished.includes(name)),
    ...(facts.broadcast ? ['running broadcast'] : []),
    ...(facts.postgresJobs ? ['tick'] : []),
  ]
  const names = runs.map(({ name }) => name)
  expect(names.toSorted()).toEqual(expected.sort())
  for (const { name, ...run } of runs) {
    expect(run.payload, name).toEqual(payloadOf(name))
    if (name !== 'running broadcast') expect(run.headers, name).toEqual(headers)
    if (/^(waiting|delayed|retrying|running) (job|message)/.test(name))
      expect(run.messageId, name).toBe(facts.ids[name])
    if (name === 'running message') expect(run.attempt, name).toBe(2)
    if (name === 'running job') expect(run.attempt, name).toBe(3)
    if (!isPostgres) continue
    const hasRun = /^(running|retrying|dead)/.test(name)
    if (/message|broadcast/.test(name))
      expect(run.isFirstTime, name).toBe(name !== 'running message')
    else expect(run.step, name).toEqual(hasRun ? payloadOf(`step of ${name}`) : 'ran now')
  }
  if (facts.postgresJobs) {
    const ordered = names.filter((name) => name.endsWith('in order'))
    expect(ordered).toEqual(['running first in order', 'second in order'])
  }
}

afterAll(() => void vi.restoreAllMocks())

describe.for(readdirSync(releases))('what %s has stored', (release) => {
  const folder = join(releases, release)
  beforeAll(() => setClockAfter(folder))

  for (const fixture of factsIn(folder))
    it.concurrent(`opens whole: ${fixture[0]}`, (test) => checkFixture(folder, fixture, test))
})

it('opens the fixtures that the next release would write', { tags: ['release'] }, async (test) => {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-fixtures-'))
  test.onTestFinished(() => rmSync(folder, { recursive: true }))
  await writeFixtures(join(import.meta.dirname, 'writer.ts'), folder)
  setClockAfter(folder)
  await Promise.all(factsIn(folder).map((fixture) => checkFixture(folder, fixture, test)))
})
