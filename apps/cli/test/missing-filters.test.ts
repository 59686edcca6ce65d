// @module-tag ci

import { once } from 'node:events'
/**
 * Crosses each call that selects jobs, dead letters or schedules with each way in which its filter can be missing,
 * through a node, a job client, the admin API and the CLI. No such call may show or change anything.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { contract, createJobClient, job, type Node, PermanentError } from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const shop = contract('shop', { pack: job({ payload: z.string(), keepMs: 3_600_000 }) })
const { pack } = shop
const worker = shop.implement({
  pack: (item) => {
    if (item === 'broken') throw new PermanentError('no such product')
  },
})
const postgres = onePostgres()
const folder = mkdtempSync(join(tmpdir(), 'nodosum-missing-filters-'))
const clusters: TestCluster[] = []
const later = new Date(Date.now() + 86_400_000)
const states = ['delayed', 'dead', 'completed'] as const

let node: Node
let sqlite: Node
let client: ReturnType<typeof createJobClient>
let untouched: unknown

async function start(options: Parameters<typeof startCluster>[1]): Promise<Node> {
  const cluster = await startCluster(1, { applications: [worker], logLevel: 'silent', ...options })
  clusters.push(cluster)
  return cluster.nodes[0] as Node
}

async function addDeadLetter(to: Node): Promise<void> {
  const { messageId } = await to.enqueue(pack, 'broken')
  await vi.waitUntil(() => to.deadLetters.read(messageId), { timeout: patienceMs })
}

async function everything() {
  return {
    jobs: (await node.jobs.list({ state: states })).jobs.map(({ messageId, state, runAtMs }) => ({
      messageId,
      state,
      runAtMs,
    })),
    schedules: (await node.jobs.listSchedules()).schedules,
    paused: await node.jobs.paused(),
    letters: await sqlite.deadLetters.list(),
  }
}

beforeAll(async () => {
  const { pool } = await postgres()
  await createPostgresTables(pool)
  const store = postgresStore(pool)
  node = await start({ store })
  sqlite = await start({ dataDirectory: folder })
  client = createJobClient({ cluster: node.cluster, store })
  await node.enqueue(pack, 'tea', { id: 'done', group: 'north' })
  await node.jobs.result(pack, 'done')
  await node.enqueue(pack, 'tea', { id: 'later', group: 'north', notBefore: later })
  await node.jobs.setSchedule(pack, 'tea', { id: 'yearly', cron: '0 0 1 1 *' })
  await Promise.all([node, sqlite].map(addDeadLetter))
  await vi.waitFor(
    async () => expect((await everything()).jobs.map((one) => one.state)).toEqual(states),
    { timeout: patienceMs },
  )
  untouched = await everything()
})
afterAll(async () => {
  await Promise.all(clusters.map((cluster) => cluster[Symbol.asyncDispose]()))
  rmSync(folder, { recursive: true })
})

const queueFilters = ['application', 'method']
const labels = ['id', 'group', 'scheduleId']
const letterFilters = ['messageId', ...queueFilters, 'reason', 'beforeMs']

/** The call's name, the filter's name, and the call with a value for that filter. */
type Row = readonly [call: string, filter: string, run: (value: never) => Promise<unknown>]

function rows(call: string, filters: string[], run: (filter: never) => Promise<unknown>): Row[] {
  return filters.map((name) => [call, name, (value) => run({ [name]: value } as never)])
}

/** The calls that a node shares with a job client. */
function lookupRows(who: string, jobs: () => typeof client.jobs): Row[] {
  const pages = [
    {},
    { newestFirst: true },
    { state: states },
    ...states.map((state) => ({ state })),
  ]
  const byMessageId = ['get', 'cancel', 'runNow'] as const
  const verbs = ['get', 'remove', 'run', 'pause', 'resume'] as const
  const byId = [
    ...byMessageId,
    'result',
    ...verbs.map((verb) => `${verb}Schedule` as const),
  ] as const
  return [
    ...pages.flatMap((page) =>
      rows(`${who}.jobs.list(${JSON.stringify(page)})`, labels, (filter: object) =>
        jobs().list({ ...page, ...filter }),
      ),
    ),
    ...[false, true].flatMap((withKept) =>
      rows(`${who}.jobs.count, withKept ${withKept}`, ['group'], (filter: object) =>
        jobs().count({ withKept, ...filter }),
      ),
    ),
    ...byId.map(
      (name): Row => [
        `${who}.jobs.${name}`,
        'id',
        (id) => (jobs()[name] as (...given: unknown[]) => Promise<unknown>)(pack, id),
      ],
    ),
    ...byMessageId.map(
      (name): Row => [`${who}.jobs.${name}`, 'messageId', (id) => jobs()[name](id)],
    ),
    [`${who}.jobs.reschedule`, 'id', (id) => jobs().reschedule(pack, id, new Date())],
    [`${who}.jobs.reschedule`, 'messageId', (id) => jobs().reschedule(id, new Date())],
  ]
}

function letterRows(who: string, letters: () => Node['deadLetters']): Row[] {
  return [
    ...rows(`${who}.deadLetters.list`, ['messageId'], (page) => letters().list(page)),
    ...rows(`${who}.deadLetters.export`, ['messageId'], (query) =>
      Array.fromAsync(letters().export(query)),
    ),
    [`${who}.deadLetters.read`, 'messageId', (id) => letters().read(id)],
    ...(['replay', 'purge'] as const).flatMap((verb): Row[] => [
      ...rows(`${who}.deadLetters.${verb}`, letterFilters, (query) => letters()[verb](query)),
      [`${who}.deadLetters.${verb}`, 'query', (query) => letters()[verb](query)],
    ]),
  ]
}

const calls: Row[] = [
  ...lookupRows('node', () => node.jobs),
  ...lookupRows('client', () => client.jobs),
  ...letterRows('node', () => node.deadLetters),
  ...letterRows('sqlite', () => sqlite.deadLetters),
  ['node.jobs.stop', 'id', (id) => node.jobs.stop(pack, id)],
  ['node.jobs.stop', 'messageId', (id) => node.jobs.stop(id)],
  ...(['retryAll', 'cancelAll', 'purge', 'pause', 'resume'] as const).flatMap((verb): Row[] => [
    [`node.jobs.${verb}`, 'queue', (queue) => node.jobs[verb](queue)],
    ...rows(`node.jobs.${verb}`, queueFilters, (filter: object) =>
      node.jobs[verb]({ application: 'shop', ...filter }),
    ),
  ]),
  ...(['retryAll', 'cancelAll'] as const).flatMap((verb) =>
    rows(`node.jobs.${verb}`, ['group', 'state'], (filter) => node.jobs[verb](shop, filter)),
  ),
  ...rows('node.jobs.purge', [...labels, 'since', 'until', 'state'], (filter) =>
    node.jobs.purge(shop, filter),
  ),
  ...rows('node.jobs.purge of the dead', [...labels, 'since', 'until'], (filter: object) =>
    node.jobs.purge(shop, { state: 'dead', ...filter }),
  ),
  ...(['trigger', 'pause', 'resume'] as const).map(
    (verb): Row => [`node.schedules.${verb}`, 'name', (name) => node.schedules[verb](name)],
  ),
]

const schedule = { application: 'shop', method: 'pack', id: 'yearly' }
/** Each route with a valid input, and its filters. A route that starts with `?` reads. */
const routes: (readonly [route: string, valid: object, filters: string[]])[] = [
  ['?jobs', {}, [...queueFilters, ...labels, 'state', 'sinceMs', 'untilMs']],
  ['?job-counts', {}, ['application', 'group']],
  ['?job-groups', {}, [...queueFilters, 'state']],
  ['?job-by-id', { ...schedule, id: 'later' }, [...queueFilters, 'id']],
  ['?dead-letters', {}, [...letterFilters, 'errorId']],
  ['?stored-schedules', {}, queueFilters],
  ['dead-letters/replay', {}, [...letterFilters, 'errorId']],
  ['dead-letters/purge', { all: true }, [...letterFilters, 'errorId', 'all']],
  ['queues/shop/pause', {}, ['method']],
  ['queues/shop/resume', {}, ['method']],
  ['queues/shop/retry-all', {}, ['method', 'group', 'state']],
  ['queues/shop/cancel-all', {}, ['method', 'group', 'state']],
  ['queues/shop/purge', {}, ['method', ...labels, 'state', 'sinceMs', 'untilMs']],
  ...['run', 'pause', 'resume', 'remove', 'edit'].map(
    (verb) => [`stored-schedules/${verb}`, schedule, Object.keys(schedule)] as const,
  ),
]

async function api(route: string, input?: object): Promise<{ status: number; text: string }> {
  const url = `${node.adminUrl}/api/v1/`
  const response = await (route.startsWith('?')
    ? fetch(`${url}${route.slice(1)}?${new URLSearchParams({ ...input })}`)
    : fetch(url + route, {
        method: 'POST',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify(input),
      }))
  return { status: response.status, text: await response.text() }
}

const withEach = (command: string, flags: string): string[] =>
  flags.split(' ').map((flag) => `${command} --${flag} $EMPTY`)
const selection = 'method state id group schedule since until'
const letterFlags = 'application method reason older-than'
const commands = [
  ...withEach('jobs list', `application ${selection}`),
  ...withEach('jobs count', 'application group'),
  ...withEach('jobs groups', 'application method state'),
  ...withEach('jobs purge shop --yes', selection),
  ...withEach('jobs retry-all shop', 'method state group'),
  ...withEach('jobs cancel-all shop --yes', 'method state group'),
  ...['retry-all', 'cancel-all --yes', 'purge --yes'].flatMap((verb) => [
    `jobs ${verb}`,
    `jobs ${verb} $EMPTY`,
    `jobs ${verb} $EMPTY --group north`,
    `jobs ${verb} --group $EMPTY`,
  ]),
  ...['pause', 'resume'].map((verb) => `jobs ${verb} shop --method $EMPTY`),
  ...['show', 'cancel', 'run', 'stop', 'pause', 'resume'].map((verb) => `jobs ${verb} $EMPTY`),
  'jobs reschedule $EMPTY 1h',
  'jobs show $EMPTY --application shop --method pack',
  ...['list', 'export', 'replay', 'purge', 'replay --all', 'purge --all'].flatMap((verb) =>
    withEach(`dead-letters ${verb}`, letterFlags),
  ),
  ...['show', 'replay', 'purge', 'purge --all'].map((verb) => `dead-letters ${verb} $EMPTY`),
  'dead-letters replay',
  'dead-letters purge',
  ...withEach('schedules stored', 'application method search'),
  ...['run', 'pause-stored', 'resume-stored'].flatMap((verb) => [
    `schedules ${verb} $EMPTY`,
    ...withEach(`schedules ${verb} yearly`, 'application method'),
  ]),
  ...['trigger', 'pause', 'resume'].map((verb) => `schedules ${verb} $EMPTY`),
]

function cli(line: string, url = String(node.adminUrl)) {
  const argv = line.split(' ').map((word) => (word === '$EMPTY' ? '' : word))
  return nodosum([...argv, '--url', url])
}

describe('a missing filter selects nothing', () => {
  afterEach(async () => expect(await everything()).toEqual(untouched))
  const refusal = { code: 'ERR_NODOSUM_CONFIG_INVALID' }

  it.each(calls)('%s refuses a missing %s', async (_call, _filter, run) => {
    for (const value of [undefined, null, []])
      await expect(run(value as never), String(value)).rejects.toMatchObject(refusal)
    // An empty text may also count as a name that nothing has.
    const outcome = await run('' as never).catch(({ code }) => ({ code }))
    expect([refusal, null, false, 0, []]).toContainEqual(outcome)
  })

  it.each([false, true])('an empty list of states, with newestFirst %s', async (newestFirst) => {
    for (const { jobs } of [node, client])
      expect(await jobs.list({ state: [], newestFirst })).toEqual({ jobs: [], next: null })
  })

  it.each(routes)('the route %s refuses each empty filter', async (route, valid, filters) => {
    for (const name of filters)
      for (const value of route.startsWith('?') ? [''] : ['', null, []])
        expect(await api(route, { ...valid, [name]: value }), name).toMatchObject({
          status: 400,
          text: expect.stringContaining(`at ${name}`),
        })
  })

  it.each([{}, { all: false }])('the route dead-letters/purge refuses %j', async (body) => {
    const refused = { status: 400, text: expect.stringContaining('all: true') }
    expect(await api('dead-letters/purge', body)).toMatchObject(refused)
  })

  it.each(commands)('nodosum %s fails as a usage error', async (line) => {
    const { code, stdout, stderr } = await cli(line)
    expect({ code, stdout }).toEqual({ code: 64, stdout: '' })
    expect(stderr).toMatch(line.includes('$EMPTY') ? /empty|is invalid/ : /application/)
  })
})

describe('a caller that means everything', () => {
  it('may pass undefined for the optional filters of a page', async () => {
    const queue = { application: undefined, method: undefined }
    const times = { since: undefined, until: undefined }
    for (const { jobs } of [node, client]) {
      expect((await jobs.list({ ...queue, ...times, state: undefined })).jobs).toHaveLength(1)
      expect(await jobs.count({ application: undefined })).toHaveLength(1)
      expect((await jobs.listSchedules(queue)).schedules).toHaveLength(1)
    }
    expect((await node.jobs.countGroups({ ...queue, state: undefined })).groups).toHaveLength(1)
    const query = { ...queue, reason: undefined, beforeMs: undefined }
    expect(await node.deadLetters.list(query)).toHaveLength(1)
    expect(await Array.fromAsync(node.deadLetters.export(query))).toHaveLength(1)
  })

  it.each(['retry-all', 'cancel-all', 'purge'])('selects a whole queue for %s', async (verb) => {
    const counted = { status: 200, text: '{"count":1}' }
    expect(await api(`queues/shop/${verb}`, { dryRun: true })).toEqual(counted)
  })

  it.each([
    ['a node', () => node.deadLetters.purge({})],
    ['the admin API', () => api('dead-letters/purge', { all: true })],
    ['the CLI', () => cli('dead-letters purge --all')],
  ])('purges all dead letters through %s', async (_way, purge) => {
    await addDeadLetter(node)
    await purge()
    expect(await node.deadLetters.list()).toEqual([])
  })

  it('purges them with the CLI through a node of the last release, which rejects all: true', async () => {
    const answer = async (request: IncomingMessage, response: ServerResponse): Promise<void> => {
      const isKnown = Object.keys((await json(request)) as object).length === 0
      const problem = { code: 'ERR_NODOSUM_PAYLOAD_INVALID', detail: 'Unrecognized key: "all"' }
      response.statusCode = isKnown ? 200 : 400
      response.end(JSON.stringify(isKnown ? { count: 2, nodes: {}, silent: {} } : problem))
    }
    await using server = createServer((request, response) => void answer(request, response))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
    const purged = { code: 0, stdout: '2 jobs deleted\n' }
    expect(await cli('dead-letters purge --all', url)).toMatchObject(purged)
  })
})
