import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { Writable } from 'node:stream'
import { inspect } from 'node:util'
import { jsonLogger } from '@nodosum/kernel/node/internal'
import { InMemorySpanExporter } from '@opentelemetry/sdk-trace'
import {
  contract,
  fromVault,
  generateGossipKey,
  type IdentityOptions,
  message,
  metricsText,
  type Node,
  ownerOf,
  request,
  type Schema,
  streaming,
} from 'nodosum'
import { pino } from 'pino'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { settled } from '../../tools/test-support/src/settled.ts'
import { registerTracing } from '../../tools/test-support/src/tracing.ts'
import { certificateFor, rejection, scratch, startNode, until } from '../support/start-nodes.ts'
import { vaultServer } from './vault-server.ts'

/** A marker in every payload, header and key of these calls. */
const planted = 'planted-4711'

/** Quotes the rejected value in its error, as Valibot and ArkType schemas do. */
const quoting: Schema<string> = {
  '~standard': {
    version: 1,
    vendor: 'test',
    validate: (value) =>
      String(value).includes('good') || typeof value !== 'string'
        ? { value: String(value) }
        : { issues: [{ message: `expected something good but received ${value}` }] },
  },
}
const text = z.string()
const shop = contract('shop', {
  fail: request({ input: text, output: quoting, errors: { GONE: z.object({ card: text }) } }),
  relay: request({ input: text, output: text }),
  refuse: request({ input: quoting, output: text }),
  tell: message({ payload: text }),
  watch: streaming({ input: text, item: quoting }),
})

const failures: Readonly<Record<string, (card: string) => unknown>> = {
  'a reply that does not fit': (card) => card,
  'an error with data': (card) => {
    throw Object.assign(new Error('not paid'), { card, request: { headers: { card } } })
  },
  'an error with a cause': (card) => {
    throw new Error('not paid', { cause: Object.assign(new Error('refused'), { card }) })
  },
  'a declared error': (card) => {
    throw shop.fail.error('GONE', { card })
  },
  'no error': (card) => {
    throw { card }
  },
}

const implementation = shop.implement({
  fail: (given) => {
    const [kind = '', card = ''] = given.split('|')
    return failures[kind]?.(card) as string
  },
  relay: (given, { node }) => node.request(shop.fail, given),
  refuse: (card) => card,
  tell: (card) => {
    throw Object.assign(new Error('not heard'), { card })
  },
  async *watch(card) {
    yield `good ${card}`
    yield card
  },
})

/** Starts a mock Consul that rejects the token. */
async function startConsul(): Promise<string> {
  const server = createServer((_, response) => {
    response.writeHead(403).end('Permission denied: token with AccessorID is not known')
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`
}

async function lastOf(items: AsyncIterable<string>): Promise<string> {
  let last = ''
  for await (const item of items) last = item
  return last
}

/** Returns the forms in which a secret could leak: complete, or one of its lines. */
const linesOf = (pem: string): string[] =>
  pem.split('\n').filter((line) => /^[\w+/=]{20,}$/.test(line))

it('no failure leaks a secret or payload into debug logs, metrics, traces or health', async () => {
  const output: string[] = []
  const stream = new Writable({
    write: (chunk, _encoding, done) => {
      output.push(String(chunk))
      done()
    },
  })
  const loggers = [
    pino({ level: 'debug' }, stream),
    jsonLogger({ level: 'debug', write: (line) => void output.push(line) }),
  ]
  const exporter = new InMemorySpanExporter()
  registerTracing(exporter)
  const directory = scratch()
  const [gossipKey, nextKey, foreignKey] = [0, 1, 2].map(generateGossipKey) as [
    string,
    string,
    string,
  ]
  const token = 'planted-token-0815'
  const url = await startConsul()
  const vault = await vaultServer()
  const vaultToken = 'planted-vault-2342'
  vault.tokens.set(vaultToken, 3_600)
  vault.secrets.set('shop', { gossip: gossipKey })
  const inVault = { url: vault.url, path: 'shop', token: vaultToken }
  const payloadKey = 'planted-payload-key-of-32-bytes!'
  const identities: (IdentityOptions & { certificate: string; key: string })[] = []
  const identityOf = async (nodeId: string, from = directory): Promise<IdentityOptions> => {
    const identity = await certificateFor(nodeId, from)
    identities.push(identity)
    return identity
  }
  const common = {
    listen: { host: '127.0.0.1', port: 0 },
    gossipKeys: fromVault({ ...inVault, field: 'gossip' }),
    payloadKeys: {
      current: () => ({ id: 'k1', secret: Buffer.from(payloadKey) }),
      byId: () => null,
    },
    applications: [implementation],
    dataDirectory: undefined,
  }
  const a = await startNode({
    ...common,
    logger: loggers[0],
    identity: await identityOf('a'),
    join: { alone: true },
    discovery: { consul: { service: 'shop', url, token } },
  })
  const seeds = [`127.0.0.1:${a.address.port}`]
  const b = await startNode({
    ...common,
    logger: loggers[1],
    identity: await identityOf('b'),
    discovery: { seeds },
  })
  await settled([a, b])

  const errors: unknown[] = []
  const failing = async (call: Promise<unknown>): Promise<void> => {
    errors.push(
      await call.then(
        () => expect.fail('it did not fail'),
        (error: unknown) => error,
      ),
    )
  }
  const options = { headers: { authorization: planted }, to: ownerOf(planted) } as const
  for (const node of [a, b]) {
    for (const kind of Object.keys(failures)) {
      await failing(node.request(shop.fail, `${kind}|${planted}`, options))
      await failing(node.request(shop.relay, `${kind}|${planted}`, options))
    }
    await failing(node.request(shop.refuse, planted, options))
    await failing(node.send(shop.tell, planted, { ...options, confirm: 'handled' }))
    await node.broadcast(shop.tell, planted, { confirm: 'handled' })
    await failing(lastOf(node.stream(shop.watch, planted)))
    // A payload that the receiver's schema rejects.
    await failing(node.application('shop').request(options.to, { card: planted }))
  }
  const isOf = (error: unknown): boolean => String(error).includes(token)
  expect(errors.filter(isOf)).toEqual([])

  // Invalid secrets are rejected without being echoed.
  const secrets = [gossipKey, nextKey, foreignKey, token, vaultToken, payloadKey]
  await a.gossipKeys.install(nextKey)
  await failing(a.gossipKeys.install(`${foreignKey}x`))
  const [{ key } = { key: '' }] = identities
  const broken = key.replace('PRIVATE KEY-----\n', 'PRIVATE KEY-----\nAAAA')
  await failing(a.reloadCertificates({ ...(await identityOf('a')), key: broken }))
  const stranger = {
    ...common,
    discovery: { seeds },
    join: { timeoutMs: 2_000 },
    logger: loggers[1],
  }
  errors.push(
    await rejection({ ...stranger, identity: await identityOf('c', scratch()) }),
    await rejection({ ...stranger, identity: await identityOf('c'), gossipKeys: [foreignKey] }),
    await rejection({
      ...stranger,
      identity: await identityOf('c'),
      gossipKeys: [`${foreignKey}x`],
    }),
    await rejection({ ...stranger, identity: { ...(await identityOf('c')), key: broken } }),
    await rejection({
      ...stranger,
      identity: await identityOf('c'),
      gossipKeys: fromVault({ ...inVault, field: 'none' }),
    }),
    await rejection({
      ...stranger,
      identity: await identityOf('c'),
      gossipKeys: { read: () => `${foreignKey}x` },
    }),
  )

  const shown = (node: Node): string =>
    JSON.stringify([
      node.metrics(),
      node.health(),
      node.readiness(),
      node.streams(),
      node.members(),
    ])
  output.push(shown(a), shown(b), await metricsText(a), await metricsText(b))
  output.push(inspect([a, common], { depth: 9, showHidden: true }))
  for (const { name, attributes, events, status } of exporter.getFinishedSpans()) {
    output.push(JSON.stringify({ name, attributes, events, status }))
  }
  await b.close()
  await until(() => output.some((line) => line.includes('member.left')))
  await a.close()

  secrets.push(...identities.flatMap(({ certificate, key: own }) => linesOf(certificate + own)))
  const all = output.join('')
  expect(secrets.filter((secret) => all.includes(secret))).toEqual([])
  const told = errors.map((error) => JSON.stringify([String(error), error])).join('')
  expect(secrets.filter((secret) => told.includes(secret))).toEqual([])
  expect(output.filter((line) => line.includes(planted))).toEqual([])

  // Check that the expected events were captured.
  const events = new Set(output.flatMap((line) => line.match(/"event":"([a-z_.]+)"/)?.[1] ?? []))
  expect(output.some((line) => line.includes('rpc.method'))).toBe(true)
  for (const event of [
    'handler.failed',
    'connection.open',
    'connection.refused',
    'packet.refused',
  ]) {
    expect(events).toContain(event)
  }
})
