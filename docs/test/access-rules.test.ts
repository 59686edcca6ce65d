/** Runs the example of the access page, and tries every way in which a web node could get at payments. */
import { readFileSync } from 'node:fs'
import { Readable } from 'node:stream'
import { inspect } from 'node:util'
import { parseClusterName, parseNodeId } from '@nodosum/kernel'
import { createAuthority, issueNodeCertificate } from '@nodosum/security'
import { createPostgresTables, postgresStore } from '@nodosum/store'
import {
  contract,
  createNode,
  generateGossipKey,
  job,
  type Node,
  type NodeOptions,
  request,
} from 'nodosum'
import { expect, it, onTestFinished, vi } from 'vitest'
import { parse } from 'yaml'
import { z } from 'zod'
import { scratch } from '../../tests/support/start-nodes.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { output } from './nodosum-command.ts'

const page = readFileSync(new URL('../production/access.md', import.meta.url), 'utf8')
/** The object literal of the example is also valid YAML. */
const access = parse(/^ {2}access: (\{.*?^ {2}\})/ms.exec(page)?.[1] ?? '')

const text = z.string()
const payments = contract('payments', {
  quote: request({ input: text, output: text }),
  refund: request({ input: text, output: text }),
  charge: job({ payload: text, result: text, attempts: 1 }),
})
const queue = { application: 'payments' }
const mark = 'card-4242'
const tokens = { operate: 'a1'.repeat(32), payloads: 'b2'.repeat(32) }
const patience = { timeout: patienceMs }
const postgres = onePostgres()

async function startShop(storeOf: () => Partial<NodeOptions>) {
  const authority = await createAuthority({ name: 'shop CA', days: 2, wallMs: Date.now() })
  const gossipKeys = [generateGossipKey()]
  const nodes: Node[] = []
  const ran: string[] = []
  const release = Promise.withResolvers<void>()
  onTestFinished(async () => {
    release.resolve()
    await Promise.all(nodes.map((node) => node.close()))
  }, patience.timeout)
  for (const nodeId of ['billing-1', 'checkout-1', 'ops-1', 'web-1']) {
    const own = await issueNodeCertificate({
      ...{ authority, trustDomain: 'example.org', days: 1, wallMs: Date.now() },
      cluster: parseClusterName('shop'),
      of: { node: parseNodeId(nodeId) },
    })
    const run = async (payload: string): Promise<string> => {
      ran.push(`${nodeId} ${payload}`)
      if (payload.startsWith('dead')) throw new Error(payload)
      if (payload.startsWith('running')) await release.promise
      return payload
    }
    const node = await createNode({
      ...{ cluster: 'shop', nodeId, gossipKeys, access, logLevel: 'silent', ...storeOf() },
      identity: { certificate: own.certificatePem, key: own.keyPem, ca: authority.certificatePem },
      listen: { host: '127.0.0.1', port: 0 },
      discovery: () => nodes.map(({ address }) => `${address.host}:${address.port}`),
      join: { alone: nodes.length === 0 },
      admin: { port: 0, tokens },
      applications: [payments.implement({ quote: () => nodeId, refund: run, charge: run })],
    })
    nodes.push(node)
  }
  await expect
    .poll(() => nodes.map((node) => node.members().length), patience)
    .toEqual([4, 4, 4, 4])
  const [, checkout, ops, web] = nodes as [Node, Node, Node, Node]
  return { checkout, ops, web, ran }
}

function libraryCalls(node: Node, ids: readonly string[]): (() => Promise<unknown>)[] {
  const { jobs, deadLetters } = node
  return [
    () => node.request(payments.refund, 'stolen'),
    () => node.request(payments.refund, 'stolen', { to: node.id }),
    () => node.enqueue(payments.charge, 'stolen'),
    () => jobs.setSchedule(payments.charge, 'stolen', { id: 'rent', everyMs: 1_000 }),
    () => jobs.getSchedule(payments.charge, 'rent'),
    () => jobs.listSchedules(),
    () => jobs.removeSchedule(payments.charge, 'rent'),
    () => jobs.list(),
    () => jobs.list({ state: 'dead' }),
    () => jobs.pause(queue),
    () => jobs.retryAll(queue),
    () => jobs.cancelAll(queue),
    () => deadLetters.list(),
    () => Readable.from(deadLetters.export()).toArray(),
    ...ids.flatMap((id) => [
      () => jobs.get(id),
      () => jobs.get(payments.charge, id),
      () => deadLetters.read(id),
      () => jobs.runNow(id),
      () => jobs.cancel(id),
      () => jobs.stop(id),
    ]),
    () => deadLetters.replay({}),
    () => deadLetters.purge({}),
    async () => node.removeMember('billing-1'),
    async () =>
      node
        .application('nodosum.admin')
        .request('billing-1', { get: 'job-data', messageId: ids[0] }),
  ]
}

function commands(ids: readonly string[]): string[] {
  return [
    ...['jobs list', 'dead-letters list', 'dead-letters export', 'call payments/refund "stolen"'],
    ...ids.flatMap((id) =>
      ['jobs show', 'dead-letters show', 'jobs run', 'jobs cancel', 'jobs stop'].map(
        (words) => `${words} ${id}`,
      ),
    ),
    ...['jobs pause payments', 'jobs retry-all payments', 'jobs cancel-all payments --yes'],
    ...['dead-letters replay --all', 'dead-letters purge --all', 'drain billing-1'],
  ]
}

const schedule = { application: 'payments', method: 'charge', id: 'rent' }

/** These stream without end, or show the node's own process, which all nodes of this test share. */
const skippedRoutes = /\/live$|^\/debug\/(heap|profile|bundle|event-loop)$/

/** Calls each route that the node documents, so that a new route is tried too. */
async function callRoutes(
  { adminUrl }: Node,
  ids: readonly string[],
  methods: RegExp,
): Promise<string[]> {
  const call = async (method: string, path: string, token: string, body: string | null = null) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
    const response = await fetch(`${adminUrl}${path}`, { method, headers, body })
    if (!response.headers.get('content-type')?.includes('event-stream'))
      return await response.text()
    await response.body?.cancel()
    return ''
  }
  const { paths } = JSON.parse(await call('GET', '/openapi.json', tokens.operate))
  const answers: string[] = []
  for (const [pattern, operations] of Object.entries<object>(paths)) {
    if (skippedRoutes.test(pattern)) continue
    const named = pattern.replace('{application}', 'payments').replace('{node}', 'billing-1')
    for (const path of new Set(
      ids.map((id) => named.replace(/\{\w+\}/g, encodeURIComponent(id))),
    )) {
      for (const method of Object.keys(operations).filter((one) => methods.test(one))) {
        if (method === 'get') answers.push(await call('GET', path, tokens.payloads))
        else
          for (const body of [{}, queue, schedule, { ...schedule, everyMs: 60_000 }])
            answers.push(
              await call(method.toUpperCase(), path, tokens.operate, JSON.stringify(body)),
            )
      }
    }
  }
  return answers
}

async function runCommands({ adminUrl }: Node, all: readonly string[]): Promise<string[]> {
  const texts: string[] = []
  onTestFinished(() => void vi.unstubAllEnvs())
  for (const words of all) {
    vi.stubEnv(
      'NODOSUM_TOKEN',
      /list|show|export|stored/.test(words) ? tokens.payloads : tokens.operate,
    )
    const { text } = await output(`${words} --url ${adminUrl}`)
    expect(text, words).not.toMatch(/unknown (option|command)/)
    texts.push(text)
  }
  return texts
}

it.each(['PostgreSQL', 'SQLite'])(
  'the example of access rules has no way around it on %s',
  { timeout: 300_000 },
  async (store) => {
    const pool = store === 'PostgreSQL' ? (await postgres()).pool : null
    if (pool !== null) await createPostgresTables(pool)
    const directories = [1, 2, 3, 4].map(() => scratch())
    const { checkout, ops, web, ran } = await startShop(() =>
      pool === null ? { dataDirectory: directories.pop() } : { store: postgresStore(pool) },
    )
    const states = ['dead', 'completed', 'running', 'delayed']
    const ids: string[] = []
    for (const state of states) {
      const options = { headers: { card: mark }, delayMs: state === 'delayed' ? 3_600_000 : 0 }
      ids.push((await checkout.enqueue(payments.charge, `${state} ${mark}`, options)).id)
    }
    if (pool !== null)
      await checkout.jobs.setSchedule(payments.charge, mark, { id: 'rent', cron: '0 0 29 2 *' })
    const statesNow = () =>
      Promise.all(ids.map(async (id) => (await checkout.jobs.get(payments.charge, id))?.state))
    await expect.poll(statesNow, patience).toEqual(states)
    expect(await web.request(payments.quote, '', { timeoutMs: patience.timeout })).toBe('billing-1')

    const seen: string[] = []
    for (const call of libraryCalls(web, ids))
      seen.push(inspect(await call().catch((error) => error), { depth: 10 }))
    seen.push(...(await callRoutes(web, ids, /./)), ...(await runCommands(web, commands(ids))))
    expect(seen.filter((one) => one.includes(mark))).toEqual([])

    expect(await statesNow()).toEqual(states)
    expect(ran.toSorted()).toEqual(
      ['completed', 'dead', 'running'].map((state) => `billing-1 ${state} ${mark}`),
    )
    expect(checkout.application('payments').nodes()).toEqual(['billing-1'])
    expect((await web.jobs.list()).isRestricted).toBe(true)
    expect(await checkout.jobs.list()).not.toHaveProperty('isRestricted')
    if (pool !== null) {
      for (const node of [web, checkout]) {
        for (const list of [await node.deadLetters.list(), await node.jobs.listSchedules()])
          expect(list.isRestricted).toBe(node === web || undefined)
      }
      const lists = ['jobs list', 'dead-letters list', 'schedules stored']
      const others = ['dead-letters export', 'dead-letters purge --all', 'jobs show x']
      for (const text of await runCommands(web, [...lists, ...others]))
        expect(text).toContain('Access rules may hide')
      for (const text of await runCommands(
        web,
        lists.map((one) => `${one} --json`),
      ))
        expect(text).toMatch(/"isRestricted": ?true/)
      expect((await checkout.jobs.count(queue))[0]).toMatchObject({ dead: 1 })
      const headers = { authorization: `Bearer ${tokens.payloads}` }
      const letter = await fetch(`${web.adminUrl}/api/v1/dead-letters/${ids[0]}/payload`, {
        headers,
      })
      expect(await letter.json()).toMatchObject({ status: 403, code: 'ERR_NODOSUM_ACL_DENIED' })
      await checkout.jobs.setSchedule(payments.charge, '', { id: 'water', cron: '0 0 29 2 *' })
      for (const list of [
        'dead-letters',
        'jobs',
        'job-overview',
        'job-methods',
        'job-search?id=x',
        'stored-schedules?limit=1',
      ]) {
        const page = await (await fetch(`${web.adminUrl}/api/v1/${list}`, { headers })).json()
        expect(page, list).toMatchObject({ isRestricted: true })
        expect(JSON.stringify(page)).not.toMatch(/rent|water/)
      }
      expect(await checkout.jobs.paused()).toEqual([])
      expect(await checkout.jobs.getSchedule(payments.charge, 'rent')).toMatchObject({
        payload: mark,
        everyMs: null,
      })
      await expect(web.deadLetters.read(ids[0] as string)).rejects.toMatchObject({
        code: 'ERR_NODOSUM_ACL_DENIED',
      })
    }

    // The same calls do show the data to a node with the right.
    expect(inspect(await checkout.deadLetters.list())).toContain(mark)
    expect((await callRoutes(ops, ids, /get/)).join()).toContain(mark)
    expect((await runCommands(ops, ['dead-letters export'])).join()).toContain(mark)
  },
)
