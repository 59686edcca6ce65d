// @module-tag release
import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { type KeyProvider, type NodeOptions, ownerOf } from 'nodosum'
import { createTestCluster, type TestNodeOptions } from 'nodosum/testing'
import { describe, expect, it, onTestFinished } from 'vitest'
import { createPostgresTables, postgresStore } from '../../packages/store/src/index.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode, until } from '../support/start-nodes.ts'
import {
  answerPaths,
  atomicPath,
  callPaths,
  causeOf,
  type Extras,
  mirror,
  type Path,
  Receiver,
  type Route,
  storedBroadcastPath,
  storedPaths,
  transactionPath,
} from './payload-paths.ts'

const mebibyte = 1_048_576
const livePaths = [...callPaths, ...answerPaths]
const allPaths = [...livePaths, ...storedPaths, storedBroadcastPath, atomicPath]
const noise = randomBytes(16 * mebibyte + 1)
const halfEmoji = '😀'.slice(0, 1)

/** A value and its expected outcome. */
interface Case {
  readonly name: string
  readonly value: unknown
  readonly extras?: Extras
  /** Default: the value. */
  readonly arrives?: unknown
  /** The code with which the call rejects. */
  readonly rejected?: string
}

/** Cases just below, at and above a limit. */
function around(
  name: string,
  limit: number,
  rejected: string,
  make: (size: number) => Omit<Case, 'name'>,
): Case[] {
  return [limit - 1, limit, limit + 1].map((size) => ({
    name: `${name}: ${size}`,
    ...make(size),
    ...(size > limit && { rejected }),
  }))
}

function sizes({ overhead }: Path, messageBytesMax: number): Case[] {
  const limit = messageBytesMax - overhead
  // The encoded headers of an array and of the byte string in it.
  const heads = limit > 65_536 ? 6 : 4
  return [
    ...around('bytes', limit, 'MESSAGE_TOO_LARGE', (size) => ({ value: noise.subarray(0, size) })),
    ...around('CBOR', limit, 'MESSAGE_TOO_LARGE', (size) => ({
      value: [noise.subarray(0, size - heads)],
    })),
  ]
}

function shapes(depthMax: number, itemsMax: number): Case[] {
  const nested = (depth: number): unknown => (depth === 0 ? 1 : [nested(depth - 1)])
  return [
    ...around('depth', depthMax, 'PAYLOAD_INVALID', (depth) => ({ value: nested(depth) })),
    ...around('items', itemsMax, 'PAYLOAD_INVALID', (items) => ({
      value: new Array(items - 1).fill(0),
    })),
  ]
}

const detached = new Uint8Array(1)
structuredClone(detached.buffer, { transfer: [detached.buffer] })
const texts = ['', '\0', 'a\0b', '\uFEFFa', '\uFFFD', halfEmoji, `\uDE00${halfEmoji}😀`]
const values: readonly Case[] = [
  ...[0, 2, 200_000].flatMap((length) => {
    const arrives = noise.subarray(0, length)
    const value = new Uint8Array(arrives)
    return [
      { name: `${length} bytes`, value, arrives },
      { name: `${length} nested bytes`, value: { a: [value] }, arrives: { a: [arrives] } },
    ]
  }),
  { name: 'texts', value: [...texts, ...texts.map((text) => text.repeat(70))] },
  { name: 'keys', value: { '': 1, '\0': 2, '\uFEFFa': 3, '😀': -0, toString: 5 } },
  { name: 'numbers', value: [-0, 0, Number.NaN, -Infinity, 2 ** 53, -(2 ** 32), 5e-324] },
  { name: 'big integers', value: [0n, -(2n ** 64n), 2n ** 64n, 2n ** 8_192n - 1n] },
  { name: 'dates', value: [-1, 1, 8.64e15, 4_406_179_275_339_688].map((ms) => new Date(ms)) },
  { name: 'undefined', value: undefined },
  {
    name: 'a hole',
    value: [{ a: undefined }, new Array(1)],
    arrives: [{ a: undefined }, [undefined]],
  },
  ...Object.entries({
    'a larger big integer': 2n ** 8_192n,
    'keys that differ only in half a pair': { [halfEmoji]: 1, '\uFFFD': 2 },
    'the key __proto__': JSON.parse('{"__proto__":1}'),
    'detached bytes': detached,
    'another typed array': new Uint8ClampedArray(1),
  }).map(([name, value]) => ({ name, value, rejected: 'PAYLOAD_INVALID' })),
]

const beside = (extras: Extras): Omit<Case, 'name'> => ({ value: null, extras })
const manyHeaders = (count: number, value: string): Record<string, string> =>
  Object.fromEntries(Array.from({ length: count }, (_, at) => [`${at}`.padEnd(64, '-'), value]))
/** Builds a string of `bytes` UTF-8 bytes and fewer characters. */
const textOf = (bytes: number): string => `€${'x'.repeat(bytes - 3)}`
const headers: readonly Case[] = [
  ...around('headers', 32, 'CONFIG_INVALID', (count) =>
    beside({ headers: manyHeaders(count, textOf(1_024)) }),
  ),
  ...around('header name', 64, 'CONFIG_INVALID', (n) =>
    beside({ headers: { ['h'.repeat(n)]: '' } }),
  ),
  ...around('header value', 1_024, 'CONFIG_INVALID', (n) => beside({ headers: { h: textOf(n) } })),
  ...around('correlation id', 128, 'CONFIG_INVALID', (n) => beside({ correlationId: textOf(n) })),
  { name: 'odd headers', ...beside({ headers: JSON.parse('{"__proto__":"\\ufeff\\u0000"}') }) },
  {
    name: 'a Headers object',
    ...beside({ headers: new Headers({ h: 'dropped' }) as object as Record<string, string> }),
    rejected: 'CONFIG_INVALID',
  },
]

/** A route, and a way to wait on its clock. */
interface Setup extends Route {
  readonly run: <Value>(work: Promise<Value>) => Promise<Value>
}

async function outcomeOf(path: Path, route: Route, one: Case): Promise<string> {
  const { value, arrives = value, extras } = one
  try {
    const arrival = await path.carry(route, value, extras)
    const { headers: sent = {}, correlationId = arrival.correlationId } = extras ?? {}
    const got = [arrival.value, { ...arrival.headers }, arrival.correlationId]
    // Unlike toEqual, this is fast for megabytes. It tells a Buffer from a Uint8Array too.
    return isDeepStrictEqual(got, [arrives, sent, correlationId]) ? 'arrives' : 'changes'
  } catch (error) {
    return causeOf(error)
  }
}

async function check(
  setup: Setup,
  paths: readonly Path[],
  casesOf: (path: Path) => readonly Case[],
): Promise<void> {
  const wrong: string[] = []
  for (const path of paths) {
    for (const one of casesOf(path)) {
      const outcome = await setup.run(outcomeOf(path, setup, one)).catch(String)
      if (outcome !== (one.rejected ?? 'arrives'))
        wrong.push(`${path.name}, ${one.name}: ${outcome}`)
    }
  }
  expect(wrong).toEqual([])
}

type Layers = NonNullable<TestNodeOptions['layers']>

/** Sets up a route from a to another node or to itself, in virtual time. Node c only has a store. */
async function inMemory(to: 'a' | 'b', layers: Layers = {}, layersOfB: Layers = layers) {
  const receiver = new Receiver()
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'c'],
    time: 'virtual',
    options: (id) => ({
      voters: ['c'],
      applications: id === to ? [receiver.application] : [],
      layers: id === 'b' ? layersOfB : layers,
    }),
  })
  onTestFinished(() => cluster.close())
  const setup: Setup = {
    ...{ from: cluster.node('a'), to, receiver },
    tick: () => new Promise<void>((resolve) => void cluster.scheduler.after(10, resolve)),
    run: (work) => cluster.run(work, { withinMs: 60_000 }),
  }
  return { ...setup, cluster }
}

type Options = Partial<NodeOptions>

/** Sets up a route from a to b over sockets. */
async function overSockets(optionsOf: (id: string) => Options, others: string[] = []) {
  const receiver = new Receiver()
  const developmentDirectory = scratch()
  const start = (nodeId: string) =>
    startNode({
      ...{ nodeId, profile: 'development', developmentDirectory },
      applications: nodeId === 'b' ? [receiver.application] : [],
      ...optionsOf(nodeId),
    })
  // Start sequentially: nodes that start together connect before they know each other's cohort.
  const nodes = []
  for (const id of others) nodes.push(await start(id))
  const from = await start('a')
  await settled([...nodes, from, await start('b')])
  await until(() => from.application('mirror').nodes().length === 1)
  return { from, to: 'b', receiver, tick: () => delay(5), run: (work) => work } satisfies Setup
}

const everything = (path: Path): readonly Case[] => [
  ...sizes(path, mebibyte),
  ...shapes(128, 250_000),
  ...values,
  ...(answerPaths.includes(path) || path === atomicPath ? [] : headers),
]

const secret = randomBytes(32)
const payloadKeys: KeyProvider = { current: () => ({ id: 'k', secret }), byId: () => secret }
const server = onePostgres()

describe('a payload arrives unchanged, or its call rejects', () => {
  it('in an in-memory test cluster', async () => {
    await check(await inMemory('b'), allPaths, everything)
  })

  it('on the same node', async () => {
    await check(await inMemory('a'), allPaths, everything)
  })

  it.each(['quic', 'h2'] as const)('over %s', async (transport) => {
    await check(await overSockets(() => ({ transport })), livePaths, everything)
  })

  it('through a relay', async () => {
    const cohortOf = (id: string): Options => ({
      cohort: id === 'b' ? 'us' : 'eu',
      ...(id === 'gateway' && { gateway: true }),
    })
    const setup = await overSockets(cohortOf, ['gateway'])
    await check(setup, livePaths, (path) => [...sizes(path, mebibyte).slice(1, 3), ...values])
    expect(setup.from.metrics().relays.relayed).toMatchObject([{ peer: 'b' }])
  })

  it.each([
    ['SQLite', {}],
    ['encrypted SQLite', { payloadKeys }],
  ])('from %s', async (_store, options) => {
    const directory = scratch()
    const setup = await overSockets((id) => ({
      ...{ dataDirectory: join(directory, id), voters: ['a'] },
      ...options,
    }))
    const [stored, , dead] = storedPaths as [Path, Path, Path]
    await check(setup, [stored, dead, atomicPath], everything)
    await check(setup, storedPaths.slice(1, 2), (path) => sizes(path, mebibyte))
  })

  it('from PostgreSQL', async () => {
    const { pool } = await server()
    await createPostgresTables(pool)
    const setup = await overSockets((id) => (id === 'a' ? { store: postgresStore(pool) } : {}))
    const [stored, requeued, dead] = storedPaths as [Path, Path, Path]
    await check(setup, [stored, dead, transactionPath(pool)], everything)
    await check(setup, [requeued], (path) => sizes(path, mebibyte).slice(1, 3))
  })

  it('with the lowest limits', async () => {
    const messaging = { payloadDepthMax: 1, payloadItemsMax: 3 }
    const setup = await inMemory('b', { streams: { messageBytesMax: 1_024 }, messaging })
    await check(setup, allPaths, (path) => [...sizes(path, 1_024), ...shapes(1, 3)])
  })

  it('with the highest limits', async () => {
    const messaging = { payloadDepthMax: 128, payloadItemsMax: 1_000_000 }
    const setup = await inMemory('a', { streams: { messageBytesMax: 16 * mebibyte }, messaging })
    await check(setup, allPaths, (path) => [
      ...sizes(path, 16 * mebibyte).slice(1, 3),
      ...shapes(128, 1_000_000).slice(1, path.name === 'remembered reply' ? 6 : 3),
    ])
  })

  it.each([4_096, 200_000])('when the receiver has a limit of %i bytes', async (bytes) => {
    const low = { streams: { messageBytesMax: bytes } }
    const setup = await inMemory('b', {}, low)
    await check(setup, allPaths, (path) => sizes(path, bytes))
    const tooLarge = setup.from.send(mirror.note, noise.subarray(0, mebibyte / 2))
    await expect(setup.run(tooLarge)).rejects.toThrow(`messageBytesMax (${bytes} on b)`)
  })

  it('when the caller has a lower limit than the node that answers', async () => {
    const setup = await inMemory('b', { streams: { messageBytesMax: 200_000 } }, {})
    await check(setup, answerPaths, (path) => sizes(path, 200_000))
  })

  it('when the receiver allows fewer levels and values', async () => {
    const setup = await inMemory('b', {}, { messaging: { payloadDepthMax: 2, payloadItemsMax: 5 } })
    const confirmed = callPaths.filter(({ name }) =>
      ['request', 'input of a stream'].includes(name),
    )
    await check(setup, [...confirmed, atomicPath], () => shapes(2, 5))
    // Only the receiver knows these limits, and a plain send does not wait for it.
    const undelivered = new Promise((resolve) => setup.from.on('undelivered', resolve))
    await setup.run(setup.from.send(mirror.note, [[[1]]]))
    expect(await setup.run(undelivered)).toMatchObject({ code: 'ERR_NODOSUM_PAYLOAD_INVALID' })
  })

  it('when every buffer and budget is smaller than a message', async () => {
    const small = 65_536
    const setup = await inMemory('b', {
      streams: {
        ...{ messageBytesMax: 2 * mebibyte, laneBufferBytesMax: small, laneWindowBytes: small },
        ...{ sessionBufferBytesMax: mebibyte, sessionWindowBytes: mebibyte },
        ...{ nodeBufferBytesMax: mebibyte, nodeWindowBytes: mebibyte },
        controlBufferBytesMax: mebibyte,
      },
      messaging: { memoryBytesMax: small, streamWindowBytes: 1_024 },
    })
    await check(setup, allPaths, (path) => sizes(path, 2 * mebibyte).slice(0, 3))
  })
})

describe('a payload of the largest size', () => {
  const largest = noise.subarray(0, mebibyte - (callPaths[0] as Path).overhead)

  it('is handed off by a draining node', async () => {
    const { cluster, from, receiver } = await inMemory('b')
    const notBefore = new Date(cluster.scheduler.wallMs() + 60_000)
    // JSON escapes each NUL as six bytes.
    const extras = { headers: manyHeaders(32, '\0'.repeat(1_024)) }
    const payload = largest.subarray(0, -(32 * (3 + 65 + 1_026) + 2))
    const options = { to: 'b', guarantee: 'at-least-once', notBefore, ...extras } as const
    const tooLarge = from.send(mirror.note, largest.subarray(0, payload.length + 1), options)
    expect(await tooLarge.catch(causeOf)).toBe('MESSAGE_TOO_LARGE')
    const { value } = await cluster.run(
      receiver.arrivalOf(async () => {
        await from.send(mirror.note, payload, options)
        await from.drain()
        await from.close()
      }),
    )
    expect(isDeepStrictEqual(value, payload)).toBe(true)
  })

  it('is the reply to many requests at once', async () => {
    const { cluster, from } = await inMemory('b')
    const allStarted = Promise.withResolvers<void>()
    let started = 0
    const reply = noise.subarray(0, mebibyte - 64)
    cluster
      .node('b')
      .application('plain')
      .onRequest(async () => {
        if (++started === 24) allStarted.resolve()
        await allStarted.promise
        return reply
      })
    const ask = async () =>
      reply.equals((await from.application('plain').request('b', 1)) as Buffer)
    const replies = Promise.all(Array.from({ length: 24 }, ask))
    expect(await cluster.run(replies)).not.toContain(false)
  })

  it('that waits for a paused caller frees its handler slot at the deadline', async () => {
    const { cluster, from } = await inMemory('b')
    const b = cluster.node('b')
    const allStarted = Promise.withResolvers<void>()
    let started = 0
    b.application('plain').onRequest(async () => {
      started += 1
      await allStarted.promise
      return largest
    })
    const running = () => b.metrics().applications.plain?.requestsRunning
    const ask = () => from.application('plain').request('b', 1, { timeoutMs: 1_000 })
    void Promise.allSettled(Array.from({ length: 24 }, ask))
    await cluster.until('all handlers run', () => started === 24)
    cluster.pause('a')
    allStarted.resolve()
    await cluster.advance(500)
    expect(running()).toBeGreaterThan(0)
    await cluster.advance(600)
    expect(running()).toBe(0)
  })

  it('is sent again by a retry, which has more headers', async () => {
    const { cluster, from } = await inMemory('b')
    cluster
      .node('b')
      .application('plain')
      .onRequest((payload, { attempt }) => {
        if (attempt > 1) return (payload as Buffer).length
        throw Object.assign(new Error('again'), { retryable: true })
      })
    const payload = noise.subarray(0, mebibyte - 64)
    const reply = from.application('plain').request('b', payload, { idempotent: true })
    expect(await cluster.run(reply)).toBe(payload.length)
  })
})

describe('delivered bytes', () => {
  it('match the Uint8Array that was sent, in the assertions of a test cluster', async () => {
    const { cluster, from } = await inMemory('b')
    const payload = { bytes: Uint8Array.of(1) }
    await cluster.run(from.send(mirror.note, payload))
    await cluster.expectDelivered('mirror', { payload })
    await cluster.expectNothingLost()
  })

  it.each(['a', 'b'] as const)(
    'share no memory with the sender or later calls: to %s',
    async (to) => {
      const setup = await inMemory(to)
      const arrived: unknown[] = []
      for (const path of allPaths) {
        const bytes = Buffer.from(path.name)
        arrived.push((await setup.run(path.carry(setup, bytes))).value)
        bytes.fill(0)
      }
      await check(setup, allPaths, () => [{ name: 'noise', value: noise.subarray(0, 60_000) }])
      expect(arrived.map(String)).toEqual(allPaths.map(({ name }) => name))
    },
  )
})

describe('a key', () => {
  const keys = (limit: number): Case[] => [
    ...around('bytes', limit, 'CONFIG_INVALID', (bytes) => ({ value: textOf(bytes) })),
    { name: 'a byte order mark and NUL', value: '\uFEFFa\0b' },
    { name: 'half a pair', value: halfEmoji, arrives: '\uFFFD' },
  ]
  const pathsOf = (optionsOf: (key: string) => object): Path[] =>
    (
      [
        ['request', (from, options) => from.request(mirror.take, null, options)],
        ['message', (from, options) => from.send(mirror.note, null, options)],
        [
          'stored message',
          (from, options) =>
            from.send(mirror.note, null, { ...options, guarantee: 'at-least-once' }),
        ],
      ] as [string, (from: Route['from'], options: object) => Promise<unknown>][]
    ).map(([name, call]) => ({
      name,
      overhead: 0,
      carry: async ({ from, receiver }, key) => {
        const arrival = await receiver.arrivalOf(() => call(from, optionsOf(key as string)))
        return { value: arrival.key }
      },
    }))

  it('of ownerOf arrives unchanged, or its call rejects', async () => {
    const paths = pathsOf((key) => ({ to: ownerOf(key) }))
    await check(await inMemory('b'), paths, () => keys(1_024))
  })

  it('for idempotency arrives unchanged, or its call rejects', async () => {
    for (const path of pathsOf((idempotencyKey) => ({ idempotencyKey }))) {
      await check(await inMemory('b'), [path], () => keys(255))
    }
  })

  it('for idempotency may have a NUL in PostgreSQL', async () => {
    const { pool } = await server()
    await createPostgresTables(pool)
    const setup = await overSockets(() => ({ store: postgresStore(pool) }))
    const stored = pathsOf((idempotencyKey) => ({ idempotencyKey })).slice(-1)
    await check(setup, stored, () => ['a\0b', 'a\0c'].map((value) => ({ name: value, value })))
  })

  it('of a register has at most 128 characters', async () => {
    const { from, run } = await inMemory('b')
    const set = async (name: string) => (await from.register(name).compareAndSet(0, 1)).isSet
    const names = ['€'.repeat(127), '€'.repeat(128), '€'.repeat(129), halfEmoji]
    const outcomes = await run(Promise.all(names.map((name) => set(name).catch(causeOf))))
    expect(outcomes).toEqual([true, true, 'CONFIG_INVALID', true])
  })
})
