// @module-tag ci
/** Tests register values and names just below, at and above each limit, with remote voters. */
import { join } from 'node:path'
import type { Node, NodeOptions } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, it } from 'vitest'
import { scratch, startNode } from '../support/start-nodes.ts'

const voters = ['a', 'b', 'c']
const mebibyte = 1_048_576
const tooLarge = { code: 'ERR_NODOSUM_MESSAGE_TOO_LARGE' }
const longestName = '€'.repeat(128)

function startVoters(layers: NodeOptions['layers']) {
  return createTestCluster({ nodes: voters, time: 'virtual', options: { voters, layers } })
}

describe('a register value', () => {
  it.each([
    { limit: 4_096, layers: {} },
    { limit: 524_288, layers: { quorum: { valueBytesMax: 524_288 } } },
    { limit: mebibyte - 2_048, layers: { quorum: { valueBytesMax: mebibyte } } },
    { limit: 2_048, layers: { streams: { messageBytesMax: 4_096 } } },
  ])('is stored up to $limit bytes and rejected above, with $layers', async ({ limit, layers }) => {
    await using cluster = await startVoters(layers)
    const written = cluster.node('a').register(longestName)
    const read = cluster.node('b').register(longestName)
    const textHeaderBytes = limit > 65_535 ? 5 : 3
    const kinds = [
      (size: number) => Buffer.alloc(size, 7),
      (size: number) => 'x'.repeat(size - textHeaderBytes),
    ]
    let version = 0
    for (const ofSize of kinds) {
      for (const size of [limit - 1, limit]) {
        const value = ofSize(size)
        await cluster.run(written.compareAndSet(version, value))
        version += 1
        const found = await cluster.run(read.get())
        expect(found.version).toBe(version)
        expect(found.value?.constructor).toBe(value.constructor)
        expect(String(found.value) === String(value)).toBe(true)
      }
      for (const size of [limit + 1, limit * 2]) {
        await expect(written.compareAndSet(version, ofSize(size))).rejects.toMatchObject({
          ...tooLarge,
          message: expect.stringContaining(`${limit}`),
        })
      }
    }
    expect((await cluster.run(read.get())).version).toBe(version)
  })

  it('is readable by a node with a lower limit, which does not share its memory', async () => {
    await using cluster = await createTestCluster({
      nodes: ['a', 'b'],
      time: 'virtual',
      options: (id) => ({
        voters: ['b'],
        layers: { quorum: { valueBytesMax: id === 'a' ? 4_096 : 256 } },
      }),
    })
    const value = { bytes: Buffer.alloc(1_000, 1) }
    await cluster.run(cluster.node('a').register('r').compareAndSet(0, value))
    const register = cluster.node('b').register('r')
    const first = (await cluster.run(register.get())).value as typeof value
    first.bytes.fill(0)
    expect((await cluster.run(register.get())).value).toEqual(value)
  })
})

it.each([
  { quorum: { valueBytesMax: 256 } },
  { quorum: { valueBytesMax: 256 }, streams: { messageBytesMax: 8_192 } },
])('many registers are written at once and handed to a new voter, with %j', async (layers) => {
  await using cluster = await startVoters(layers)
  const a = cluster.node('a')
  const names = Array.from({ length: 700 }, (_, index) => `register-with-a-long-name-${index}`)
  await cluster.run(a.register('ready').get())
  const value = Buffer.alloc(256)
  await cluster.run(Promise.all(names.map((name) => a.register(name).compareAndSet(0, value))))
  await cluster.run(a.changeVoters(['c']))
  expect((await cluster.run(a.register(names[699] as string).get())).version).toBe(1)
})

describe('a name', () => {
  function soloVoter(): () => Promise<Node> {
    const directory = scratch()
    return () =>
      startNode({
        nodeId: 'a',
        profile: 'development',
        developmentDirectory: join(directory, 'development'),
        dataDirectory: directory,
        voters: ['a'],
        layers: { quorum: { timeoutMs: 10_000 } },
      })
  }

  it('of up to 128 characters keeps its lock and its value through a restart', async () => {
    const start = soloVoter()
    const names = ['x', 'x\0y', 'x\0z', 'x'.repeat(127), longestName, '😀'.repeat(64)]
    const tokens: number[] = []
    const before = await start()
    for (const name of names) {
      await before.register(name).compareAndSet(0, name)
      tokens.push((await before.lock(name)).token)
    }
    await before.close()
    const after = await start()
    for (const [index, name] of names.entries()) {
      expect(await after.register(name).get()).toEqual({ version: 1, value: name })
      expect((await after.lock(name)).token).toBeGreaterThan(tokens[index] as number)
    }
  })

  it('is rejected if it is empty or too long', async () => {
    const node = await soloVoter()()
    const invalid = expect.objectContaining({ code: 'ERR_NODOSUM_CONFIG_INVALID' })
    for (const name of ['', 'x'.repeat(129)]) {
      await expect(node.lock(name)).rejects.toEqual(invalid)
      expect(() => node.register(name)).toThrow(invalid)
      expect(() => node.singleton(name, () => undefined)).toThrow(invalid)
    }
  })
})
