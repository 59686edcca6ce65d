/**
 * Stores one fixture, prints its facts, and kills itself in the middle of some jobs. It runs in the checkout
 * of a release, so it imports nothing from this workspace but contents.ts.
 */
import { once } from 'node:events'
import { copyFileSync, existsSync, readFileSync, writeSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import {
  createNode,
  generateGossipKey,
  type JobContext,
  type Node,
  type NodeOptions,
  PermanentError,
  RetryAfterError,
} from 'nodosum'
import { createPostgresTables, postgresStore } from 'nodosum/postgres'
import pg from 'pg'
import {
  dayMs,
  type Facts,
  group,
  headers,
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

const [setUp, directory, databaseUrl] = process.argv.slice(2) as [SetUp, string, string?]
const pool = databaseUrl === undefined ? null : new pg.Pool({ connectionString: databaseUrl })
const facts: Facts = { writtenMs: 0, ids: {} }
const { ids } = facts
const hanging = new Set<string>()
const guarantee = 'at-least-once'

/** The caller of this program has the deadline. */
async function until(condition: () => unknown): Promise<void> {
  while (!(await condition())) await sleep(20)
}

function hang(name: string): Promise<never> {
  hanging.add(name)
  return new Promise(() => {})
}

async function runJob({ name }: { name: string }, context: JobContext<number>) {
  if (pool) await context.step('first', () => payloadOf(`step of ${name}`))
  if (name === 'dead job') throw new PermanentError(`${name} has failed`)
  if (name === 'retrying job') throw new RetryAfterError(dayMs)
  if (name === 'running job' && context.attempt === 1) throw new Error(`${name} has failed`)
  context.progress(50)
  return name.startsWith('running') ? hang(name) : payloadOf(`result of ${name}`)
}

const applications = [
  mail.implement({
    deliver: async ({ name }, context) => {
      if (name === 'dead message') throw new Error(`${name} has failed`)
      if (pool && name === 'running message') {
        const transaction = await pool.connect()
        await transaction.query('BEGIN')
        await context.firstTime(transaction)
        await transaction.query('COMMIT')
        transaction.release()
      }
      if (name.startsWith('running')) await hang(name)
    },
  }),
  work.implement({ run: runJob, keep: ({ name }) => payloadOf(`result of ${name}`) }),
]

async function storeDevelopment(node: Node): Promise<void> {
  const peer = await createNode({ ...optionsOf(setUp, directory), dataDirectory: undefined })
  const file = join(directory, 'data/membership')
  const peerPort = peer.address.port
  await until(() => existsSync(file) && readFileSync(file, 'utf8').includes(`"port":${peerPort}`))
  // A node that started with this copy would dial a port that the test does not own.
  copyFileSync(file, join(directory, 'membership-with-peer'))
  await peer.close()
  facts.development = { nodeId: node.id, peerPort }
}

async function storeGossipKeys({ gossipKeys }: Node): Promise<void> {
  const [first] = gossipKeys.list()
  const { keyId } = await gossipKeys.install(generateGossipKey())
  await gossipKeys.install(generateGossipKey())
  await gossipKeys.use(keyId)
  await gossipKeys.remove(String(first?.id))
  facts.gossipKeys = gossipKeys.list()
}

async function storeRevocations(node: Node): Promise<void> {
  const server = createServer((_, response) => response.end(readFileSync(join(directory, 'crl'))))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  await node.reconfigure({ revoked: { crl: [`http://127.0.0.1:${port}/`] } })
  await until(() => existsSync(join(directory, 'data/revocation-lists')))
  facts.revocations = true
}

async function storeLocks(node: Node): Promise<void> {
  await node.register('rates').compareAndSet(0, 'replaced')
  await node.register('rates').compareAndSet(1, registers.rates)
  await node.register('bytes').compareAndSet(0, registers.bytes)
  const take = async (name: string) => {
    for (let round = 0; round < 3; round += 1) await (await node.lock(name)).release()
    return node.lock(name)
  }
  const [released, held] = [await take('released'), await take('held')]
  const stored = () => Number(node.metrics().quorum?.vote?.registers)
  const before = stored()
  await released.release()
  // A voter deletes the released lock, so that only the floor remembers its token.
  if (setUp.startsWith('disk')) await until(() => stored() < before)
  facts.locks = { released: released.token, held: held.token }
}

async function storeMessages(node: Node): Promise<void> {
  const send = async (name: string, options = {}, { deliver }: typeof mail = mail) => {
    ids[name] = String(
      await node.send(deliver, payloadOf(name), { guarantee, headers, ...options }),
    )
  }
  const dueMs = Date.now() + dayMs
  await send('handled message', { idempotencyKey: 'order-7' })
  await send('dead message', { deliveriesMax: 2 })
  await until(() => node.deadLetters.read(String(ids['dead message'])))
  await send('waiting message', {}, unservedMail)
  await send('delayed message', { notBefore: new Date(dueMs) })
  await send('running message')
  await until(() => hanging.has('running message'))
  facts.messages = { dueMs }
}

async function storeBroadcast(node: Node): Promise<void> {
  await node.broadcastAtomic(mail.deliver, payloadOf('running broadcast'))
  await until(() => hanging.has('running broadcast'))
  facts.broadcast = true
}

async function storeSchedule(node: Node): Promise<void> {
  node.schedule('report', leapDays, () => {})
  await node.schedules.trigger('report')
  await until(async () => (await node.schedules.list())[0]?.last)
  await node.schedules.pause('report')
  facts.schedule = true
}

async function enqueue(node: Node, name: string, options = {}, method = work.run): Promise<string> {
  ids[name] = (await node.enqueue(method, payloadOf(name), { headers, ...options })).id
  return ids[name]
}

async function storeJobs(node: Node): Promise<void> {
  const dueMs = Date.now() + dayMs
  await node.jobs.result(work.run, await enqueue(node, 'completed job'))
  await node.jobs.cancel(work.run, await enqueue(node, 'cancelled job', { delayMs: dayMs }))
  await enqueue(node, 'waiting job', { priority: 7 }, unservedWork.run)
  await enqueue(node, 'delayed job', { notBefore: new Date(dueMs), priority: 7, attempts: 9 })
  for (const state of ['dead', 'retrying', 'running']) {
    const id = await enqueue(node, `${state} job`)
    await until(async () => {
      const status = await node.jobs.get(work.run, id)
      return status?.state === state && (state !== 'running' || status.progress === 50)
    })
  }
  facts.jobs = { dueMs }
}

async function storeHistory(node: Node): Promise<void> {
  const { id } = await node.enqueue(work.keep, payloadOf('kept job'), { group })
  await node.jobs.result(work.keep, id)
  ids['kept job'] = id
  facts.history = true
}

async function storePostgresJobs(node: Node): Promise<void> {
  await enqueue(node, 'job with own id', { id: 'ticket-7', delayMs: dayMs })
  await enqueue(node, 'running first in order', { orderingKey: 'account-7' })
  await enqueue(node, 'second in order', { orderingKey: 'account-7', priority: 7 })
  await node.jobs.pause(pausedWork)
  await enqueue(node, 'paused job', {}, pausedWork.run)
  await node.jobs.setSchedule(work.run, payloadOf('tick'), { id: 'acme', headers, ...leapDays })
  await until(() => hanging.has('running first in order'))
  facts.postgresJobs = {
    nextTickMs: Number((await node.jobs.getSchedule(work.run, 'acme'))?.nextMs),
  }
}

async function storeGroupLimit(node: Node): Promise<void> {
  const limited = { group: 'tenant-8', groupConcurrencyMax: 1 }
  await enqueue(node, 'running in its group', limited)
  await until(() => hanging.has('running in its group'))
  await enqueue(node, 'blocked by its group', limited)
  const blocked = 'SELECT FROM nodosum.messages WHERE due_ms = blocked_until_ms'
  await until(async () => (await pool?.query(blocked))?.rowCount)
  facts.groupLimit = true
}

async function storePausedSchedule(node: Node): Promise<void> {
  await node.jobs.setSchedule(work.run, payloadOf('paused tick'), { id: 'paused', ...leapDays })
  await node.jobs.pauseSchedule(work.run, 'paused')
  facts.pausedSchedule = true
}

const shared = optionsOf(setUp, directory)
const options: NodeOptions = {
  ...shared,
  ...(pool && { store: postgresStore(pool) }),
  applications,
  // The reader waits for this lease to expire.
  layers: { ...shared.layers, quorum: { leaseMs: 1_500, releasedKept: 0 } },
}
const jobParts = [storeMessages, storeBroadcast, storeSchedule, storeJobs, storeHistory]
const parts =
  setUp === 'development'
    ? [storeDevelopment, storeLocks]
    : pool
      ? [...jobParts, storePostgresJobs, storeGroupLimit, storePausedSchedule, storeLocks]
      : [storeGossipKeys, storeRevocations, ...jobParts, storeLocks]

if (pool) await createPostgresTables(pool)
const node = await createNode(options)
for (const store of parts) await store(node)
if (options.audit) facts.audit = true
if (!pool) await until(() => existsSync(join(directory, 'data/membership')))
// Otherwise the node's record would stay in the development directory, with a port to dial.
if (setUp === 'development') await node.close()
facts.writtenMs = Date.now()
writeSync(1, JSON.stringify(facts))
process.kill(process.pid, 'SIGKILL')
