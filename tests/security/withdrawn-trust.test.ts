// @module-tag ci
/** Crosses every way of withdrawing trust with every path that a node can use. */
import { writeFileSync } from 'node:fs'
import { request } from 'node:https'
import { join } from 'node:path'
import { type Logger, silentLogger } from '@nodosum/kernel'
import { generateGossipKey, type Node } from 'nodosum'
import { describe, expect, it, type TestContext, vi } from 'vitest'
import { issueRevocationList } from '../../packages/security/test/certificates.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { until } from '../support/start-nodes.ts'
import { ask, hourMs, outcomeOf, type Shop, startShop, stateOf, uriOf } from './trusted-shop.ts'

interface Way {
  /** Runs on each node but c, which is not under the operator's control. */
  readonly withdraw: (node: Node, shop: Shop) => Promise<unknown>
  readonly state: 'left' | 'failed'
  /** `admin.clients`, not `access`, names the clients of the admin port. */
  readonly keepsAdminPort?: true
}

const bySerial: Way = {
  state: 'left',
  withdraw: (node, { stolen }) =>
    node.reconfigure({ revoked: { serialNumbers: [stolen.certificate.serialNumber] } }),
}

const byDroppedCa: Way = {
  state: 'failed',
  withdraw: async (node, { ca, freshIdentity }) =>
    node.reloadCertificates({ ...(await freshIdentity(node.id)), ca: ca.pem }),
}

const ways: Record<string, Way> = {
  'a revoked id': {
    state: 'left',
    withdraw: (node) => node.reconfigure({ revoked: { nodeIds: ['c'] } }),
  },
  'a revoked URI': {
    state: 'left',
    withdraw: (node) => node.reconfigure({ revoked: { uris: [uriOf('c')] } }),
  },
  'a revoked serial number': bySerial,
  'a CRL': {
    state: 'left',
    withdraw: async (node, { oldCa, stolen, directory }) => {
      const file = join(directory, `${node.id}.crl`)
      const serials = [stolen.certificate.serialNumber]
      writeFileSync(
        file,
        (await issueRevocationList(oldCa, serials, { thisUpdateMs: Date.now() })).der,
      )
      await node.reconfigure({ revoked: { crl: [file] } })
    },
  },
  'a dropped CA': byDroppedCa,
  'a changed access.join': {
    state: 'left',
    keepsAdminPort: true,
    withdraw: (node) => node.reconfigure({ access: { join: ['a', 'b'] } }),
  },
}

function readsAdminPort({ a, ca, stolen }: Shop): Promise<boolean> {
  const tls = {
    ca: ca.pem,
    cert: stolen.pem,
    key: stolen.keyPem,
    checkServerIdentity: () => undefined,
  }
  return new Promise((resolve) => {
    request(`${a.adminUrl}/metrics`, { agent: false, ...tls }, (response) =>
      resolve(response.resume().statusCode === 200),
    )
      .on('error', () => resolve(false))
      .end()
  })
}

async function closesEveryPath(context: TestContext, way: Way): Promise<void> {
  const { expect } = context
  const excluding = new Set<string>()
  const loggerOf = (nodeId: string): Logger => ({
    ...silentLogger,
    child: () => loggerOf(nodeId),
    warn: ({ event }) => void (event === 'peer.excluded' && excluding.add(nodeId)),
  })
  // c has a direct connection to b, and reaches a through b.
  const shop = await startShop(context, (nodeId, directory) => ({
    cohort: nodeId === 'c' ? 'us' : 'eu',
    gateway: nodeId !== 'a',
    connectAheadMax: 0,
    // A busy gateway refuses new connections, and here it shares its event loop with all nodes.
    layers: { topology: { relayLoadMax: 1 } },
    logger: loggerOf(nodeId),
    voters: ['b'],
    dataDirectory: join(directory, nodeId),
    ...(nodeId === 'a' && { admin: { port: 0, clients: { operate: [uriOf('c')] } } }),
    // This rule makes c ignore its own removal, as a thief would.
    ...(nodeId === 'c' && {
      access: {
        rules: [{ application: 'nodosum.cluster', methods: ['removeMember'], from: ['c'] }],
      },
    }),
  }))
  const { a, b, c } = shop
  const works = async (call: Promise<string>) => (await call) === 'ok'
  const paths = async (timeoutMs: number, register: string = crypto.randomUUID()) => {
    const [direct, toIt, relay, votes, adminPort] = await Promise.all([
      works(ask(c, 'b', timeoutMs)),
      works(ask(b, 'c', timeoutMs)),
      works(ask(c, 'a', timeoutMs)),
      works(outcomeOf(c.register(register).compareAndSet(0, 'set'))),
      readsAdminPort(shop),
    ])
    const { keyId } = await c.gossipKeys.install(generateGossipKey(), { timeoutMs })
    const keys = b.gossipKeys.list().some(({ id }) => id === keyId)
    return Object.entries({ direct, toIt, relay, votes, keys, adminPort }).flatMap(
      ([path, isOpen]) => (isOpen ? path : []),
    )
  }
  await expect.poll(() => ask(c, 'a')).toBe('ok')
  await expect.poll(() => outcomeOf(c.register('any').get())).toBe('ok')
  await expect
    .poll(() => paths(20_000), { timeout: 40_000, interval: 2_000 })
    .toEqual(['direct', 'toIt', 'relay', 'votes', 'keys', 'adminPort'])
  expect(a.metrics().relays.relayed.map(({ peer }) => peer)).toEqual(['c'])

  await Promise.all([a, b].map((node) => way.withdraw(node, shop)))
  // The state is not enough: a sees c fail once b cuts it off, and nodes try to reach failed members.
  await until(() =>
    [a, b].every((node) => excluding.has(node.id) && stateOf(node, 'c') === way.state),
  )
  for (const node of [b, c]) await node.reconfigure({ tags: { changed: 'yes' } })
  expect(await paths(500, 'after')).toEqual(way.keepsAdminPort ? ['adminPort'] : [])
  c.removeMember('a')

  const hasTag = (node: Node, peer: string) =>
    node.members().some(({ nodeId, tags }) => nodeId === peer && 'changed' in tags)
  await until(() => hasTag(a, 'b'))
  const key = generateGossipKey()
  const { keyId } = await a.gossipKeys.install(key)
  expect((await a.gossipKeys.use(keyId)).acknowledged).toEqual(['a', 'b'])
  expect(c.gossipKeys.list().map(({ id }) => id)).not.toContain(keyId)
  expect([hasTag(b, 'c'), hasTag(c, 'b')]).toEqual([false, false])

  await c.close()
  expect(await outcomeOf(shop.start('c', { gossipKeys: [key], dataDirectory: undefined }))).toMatch(
    /_CERT_|_JOIN_REFUSED/,
  )
  await settled([a, b])
  expect((await a.register('after').get()).value).toBeUndefined()
}

describe('a node loses every path', () => {
  it.for(Object.entries(ways))('after %s', ([, way], context) => closesEveryPath(context, way))

  it('after its certificate expires', (context) => {
    const { now } = Date
    context.onTestFinished(() => void vi.restoreAllMocks())
    const withdraw = async () => vi.spyOn(Date, 'now').mockImplementation(() => now() + 2 * hourMs)
    return closesEveryPath(context, { state: 'failed', withdraw })
  })
})

describe.concurrent('an excluded node', () => {
  it.for([
    ['quic', 'CERT_REVOKED', bySerial],
    ['h2', 'CERT_REVOKED', bySerial],
    ['auto', 'CERT_UNTRUSTED', byDroppedCa],
  ] as const)(
    'is told why, and returns with a new certificate: %s, %s',
    async ([transport, code, way], context) => {
      const shop = await startShop(context, () => ({ transport }))
      const { a, b, c } = shop
      for (const node of [a, b]) await way.withdraw(node, shop)
      await until(() => stateOf(a, 'c') === way.state)
      // A call that began in the grace period ends with DELIVERY_UNKNOWN.
      await until(() => c.streams().sessions.length === 0)
      expect([await ask(a, 'c'), await ask(c, 'a')]).toEqual(Array(2).fill(`ERR_NODOSUM_${code}`))
      expect(a.health().checks.find(({ name }) => name === 'transport')).toMatchObject({
        status: way.state === 'left' ? 'ok' : 'degraded',
        detail: expect.stringContaining(`c is not trusted: ERR_NODOSUM_${code}`),
      })

      await c.reloadCertificates(await shop.freshIdentity('c'))
      await settled([a, b, c])
      expect([await ask(a, 'c'), await ask(c, 'b')]).toEqual(['ok', 'ok'])
    },
  )

  it('is also excluded by a node whose gateway has cut it off first', async (context) => {
    const shop = await startShop(context, (nodeId) => ({
      cohort: nodeId === 'c' ? 'us' : 'eu',
      gateway: nodeId !== 'a',
      connectAheadMax: 0,
    }))
    const { a, b, c } = shop
    await context.expect.poll(() => ask(c, 'a')).toBe('ok')
    await bySerial.withdraw(b, shop)
    await until(() => stateOf(b, 'c') === 'left' && a.metrics().relays.relayed.length === 0)
    await bySerial.withdraw(a, shop)
    await until(() => stateOf(a, 'c') === 'left')
  })

  it('is also excluded by nodes that have no connection to it', async (context) => {
    const shop = await startShop(
      context,
      () => ({ connectAheadMax: 0, layers: { pool: { idleTimeoutMs: 1_000, sweepMs: 100 } } }),
      ['d'],
    )
    await until(() => shop.c.metrics().connections.connections.length === 0)
    const others = shop.nodes.filter(({ id }) => id !== 'c')
    await Promise.all(others.map((node) => bySerial.withdraw(node, shop)))
    await until(() => others.every((node) => stateOf(node, 'c') === 'left'))
  })
})
