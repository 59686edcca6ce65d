/** An application with a canary in everything that it passes to Nodosum, and whose handlers fail. */
import { Readable } from 'node:stream'
import { expect, vi } from 'vitest'
import { z } from 'zod'
import {
  contract,
  event,
  generateSecret,
  type JobClient,
  job,
  message,
  type Node,
  type NodeOptions,
  ownerOf,
  request,
  streaming,
  topic,
} from '../../../packages/nodosum/src/index.ts'
import { keyedState } from '../../../packages/nodosum/src/state/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { startNode, until } from '../../support/start-nodes.ts'
import { canary, type Outputs, tokens } from './outputs.ts'

const text = z.string()
/** Quotes the rejected value, as Valibot and ArkType do. */
const quoting = text.refine(() => false, { error: ({ input }) => `received ${input}` })

const named = z.object({ name: text })
const user = { name: 'Ada', passwordHash: canary('undeclared') }

const placed = event('placed', { payload: text })

const shop = contract('shop', {
  ask: request({ input: text, output: text }),
  misfit: request({ input: text, output: quoting }),
  relay: request({ input: text, output: text }),
  follow: request({ input: text, output: text }),
  load: request({ input: text, output: text }),
  tell: message({ payload: text }),
  watch: streaming({ input: text, item: text }),
  said: topic({ key: ['room'], payload: text }),
  deliver: message({ payload: text, guarantee: 'at-least-once', deliveriesMax: 1 }),
  misuse: job({ payload: text, result: text, attempts: 1 }),
  react: job({ on: placed, attempts: 1 }),
  greet: job({ payload: named, result: named, progress: named, keepPayload: true }),
  work: job({ payload: text, result: text, progress: text, attempts: 1, keepPayload: true }),
})

const payload = canary('payload')
const group = canary('group')
const headers = { authorization: canary('header') }
const patience = { timeout: patienceMs, interval: 50 }
const inAnHour = new Date(Date.now() + 3_600_000)
const secret = generateSecret()

/** Throws the handler's own words, followed by what its libraries would add. */
function fail(words = canary('thrown')): never {
  const url = `postgres://shop:${canary('password')}@db/shop`
  const cause = Object.assign(new Error(`cannot reach ${url}`), { config: { headers } })
  const error = new Error(`${words} at ${url}: Failed query: select $1\nparams: ${payload}`, {
    cause,
  })
  throw Object.assign(error, { params: [payload] })
}

export function startShop(outputs: Outputs, options: Partial<NodeOptions>): Promise<Node> {
  const state = keyedState<string>({ load: async () => fail() })
  const implementation = shop.implement(
    {
      ask: () => fail(),
      misfit: () => canary('result'),
      relay: (given, { node }) => node.request(shop.misfit, given),
      load: (key, context) => state.use(context, key, ({ value }) => value),
      tell: () => fail(),
      deliver: () => fail(),
      async *watch() {
        yield canary('result')
        fail()
      },
      follow: async (id) => (await started).jobs.result(shop.misuse, id),
      async misuse(fault, { step }) {
        const name = `mail "${canary('stepName')}"\n${fault}`
        await step(name, () => (fault === 'unstorable' ? fail : ''))
        return await step(name, () => '').catch((cause: Error) => {
          throw fault === 'cause' ? new Error('no mail', { cause }) : new Error(`no mail: ${cause}`)
        })
      },
      react: (given, { children }) =>
        children(canary('stepName'), shop.work, () => [given]).then(() => undefined),
      greet(_, { progress }) {
        progress(user)
        return user
      },
      async work(given, context) {
        context.progress(canary('progress'))
        if (options.store) await context.step(canary('stepName'), () => canary('step'))
        return given.endsWith('good') ? canary('result') : fail()
      },
    },
    { state },
  )
  const started: Promise<Node> = startNode({
    ...{ secret, logger: outputs.logger, applications: [implementation], subscribers: [shop] },
    listen: { host: '127.0.0.1', port: 0 },
    admin: { port: 0, tokens },
    ...options,
  })
  return started
}

async function rejects(call: Promise<unknown>, code = 'REMOTE_ERROR'): Promise<void> {
  await expect(call).rejects.toMatchObject({ code: `ERR_NODOSUM_${code}` })
}

export async function failCalls(node: Node): Promise<void> {
  const options = { headers, to: ownerOf(canary('routingKey')), timeoutMs: 60_000 }
  const once = { ...options, idempotencyKey: `${canary('idempotencyKey')}${node.id}` }
  await rejects(node.request(shop.ask, payload, once))
  await rejects(node.request(shop.ask, `${payload}2`, once), 'IDEMPOTENCY_KEY_REUSED')
  await rejects(node.request(shop.ask, payload, { ...once, headers: {} }), 'IDEMPOTENCY_KEY_REUSED')
  await rejects(node.request(shop.relay, payload, options))
  const key = canary('stateKey')
  await rejects(node.request(shop.load, key, { ...options, to: ownerOf(key) }))
  // One of them is not the owner.
  for (const to of ['a', 'b']) await expect(node.request(shop.load, key, { to })).rejects.toThrow()
  await rejects(node.send(shop.tell, payload, { headers, confirm: 'handled' }))
  await node.broadcast(shop.tell, payload, { headers, confirm: 'handled' })
  await rejects(Readable.from(node.stream(shop.watch, payload, { headers })).toArray())
}

export async function failTopic(publisher: Node, subscriber: Node): Promise<void> {
  const [key, handler] = [{ room: canary('topicKey') }, vi.fn(() => fail())]
  await subscriber.subscribe(shop.said, key, handler)
  await vi.waitFor(async () => {
    await publisher.publish(shop.said, key, payload, { headers })
    expect(handler).toHaveBeenCalled()
  }, patience)
}

export async function failCoordination(node: Node, outputs: Outputs): Promise<void> {
  await node.lock(canary('name'))
  await node.register(canary('name')).compareAndSet(0, canary('registerValue'))
  node.singleton('import', () => fail(canary('singletonError')))
  node.schedule('report', { cron: '0 0 1 1 *', deliveriesMax: 1 }, () => fail())
  await vi.waitFor(() => node.schedules.trigger('report'), patience)
  await node.broadcastAtomic(shop.tell, payload)
  await vi.waitUntil(async () => (await node.schedules.list())[0]?.last?.error, patience)
  await until(() => outputs.textOf('log singleton.failing') !== '', patience.timeout)
}

/** Leaves a completed job, and dead and delayed ones. Resolves with their message ids. */
export async function failJobs(node: Node, client: JobClient | null): Promise<string[]> {
  const ids: string[] = []
  for (const name of ['good', 'bad']) {
    const [caller, id] = [client ?? node, `${canary('jobId')}${name}`]
    // Own ids need a shared store.
    const added = await caller.enqueue(shop.work, payload + name, {
      headers,
      group,
      ...(client && { id }),
    })
    const outcome = await caller.jobs.result(shop.work, added.id).catch(String)
    expect(outcome).toContain(name === 'good' ? canary('result') : 'dead-lettered')
    ids.push(added.messageId)
  }
  // Not even those who may read payloads find an undeclared field.
  const greeted = await (client ?? node).enqueue(shop.greet, user)
  await (client ?? node).jobs.result(shop.greet, greeted.id)
  const url = `${node.adminUrl}/api/v1/jobs?state=completed&previews=true`
  const shown = await fetch(url, { headers: { authorization: `Bearer ${tokens.payloads}` } })
  expect(await shown.text()).toSatisfy(
    (all: string) => all.includes(user.name) && !all.includes(user.passwordHash),
  )
  for (const fault of client ? ['unstorable', 'cause', 'wrapped'] : []) {
    const id = `invoice ${canary('jobId')} ${fault}`
    await node.enqueue(shop.misuse, fault, { id, group })
    await expect(node.request(shop.follow, id, { timeoutMs: 60_000 })).rejects.toThrow(id)
    // The nodes of this test share their marks, so only the stored failure shows what another process gets.
    const failure = (await node.jobs.get(shop.misuse, id))?.failures[0]
    const hidden = failure?.privateRanges?.map((range) => failure.message.slice(...range))
    expect(hidden).toEqual(fault === 'cause' ? [] : [expect.stringContaining(canary('stepName'))])
  }
  if (client) {
    const [{ messageId = '' } = {}] = await node.emit(placed, payload, {
      id: `${canary('jobId')}event`,
    })
    await vi.waitUntil(async () => (await node.jobs.get(messageId))?.state === 'dead', patience)
    ids.push(messageId)
  }
  const keys = { to: ownerOf(canary('routingKey')), idempotencyKey: canary('idempotencyKey') }
  const dead = String(await node.send(shop.deliver, payload, { headers, ...keys }))
  await vi.waitUntil(async () => (await node.jobs.get(dead))?.state === 'dead', patience)
  const later = {
    headers,
    notBefore: inAnHour,
    ...(client && { orderingKey: canary('orderingKey') }),
  }
  await client?.jobs.setSchedule(shop.work, payload, {
    id: canary('scheduleId'),
    group,
    everyMs: 1_000,
  })
  const delayed = await node.enqueue(shop.work, payload, { group, notBefore: inAnHour })
  return [...ids, delayed.messageId, dead, String(await node.send(shop.deliver, payload, later))]
}

/** Writes in one batch to a store that fails. No caller's error may have a canary, not even its own. */
export async function failWrites(node: Node, client: JobClient, outputs: Outputs): Promise<void> {
  const calls: Promise<unknown>[] = [
    node.send(shop.deliver, payload, { headers }),
    node.send(shop.deliver, payload, { headers, orderingKey: canary('orderingKey') }),
    node.enqueue(shop.work, payload, { headers, group }),
    client.enqueue(shop.work, payload, { headers, group, id: canary('jobId') }),
    client.jobs.setSchedule(shop.work, payload, {
      id: canary('scheduleId'),
      group,
      everyMs: 9_000,
    }),
    node.register('stock').compareAndSet(0, canary('registerValue')),
  ]
  for (const outcome of await Promise.allSettled(calls)) {
    expect(outcome.status).toBe('rejected')
    outputs.add('errors of callers', outcome)
  }
  await outputs.readNode(node)
}

/** Sends 2 MB of delayed jobs, which must be more than the store takes. */
export async function fillStore(node: Node, outputs: Outputs): Promise<void> {
  const send = () =>
    node.send(shop.deliver, payload.padEnd(100_000), { headers, notBefore: inAnHour })
  outputs.add('errors of callers', await Promise.allSettled(Array.from({ length: 20 }, send)))
  expect(outputs.textOf('errors of callers')).toContain('ERR_NODOSUM_STORE_FULL')
  await outputs.readNode(node)
}
