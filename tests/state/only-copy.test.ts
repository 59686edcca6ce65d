import { isDeepStrictEqual } from 'node:util'
import { contract, request } from 'nodosum'
import { type KeyedStateOptions, keyedState } from 'nodosum/state'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { attach, virtualCluster } from './counters.ts'

const shop = contract('shop', {
  add: request({ input: z.string(), output: z.number(), errors: { FULL: z.null() } }),
})

class Room {
  readonly names: string[] = []
}

/** `move` hands the key over from node a to node b. */
async function start<T>(options: KeyedStateOptions<T>) {
  const cluster = await virtualCluster({ nodes: ['a', 'b'], seed: 1 })
  let local = attach(cluster, 'a', options)
  const use = <R>(run: (entry: { value: T; delete(): void }) => R) =>
    cluster.run(local.use('x', run))
  return {
    use,
    read: () => use(({ value }) => value),
    fail: (change: (value: T) => unknown, error: Error = new Error('failed')) =>
      expect(
        use(async ({ value }) => {
          change(value)
          throw error
        }),
      ).rejects.toBe(error),
    async move() {
      local = attach(cluster, 'b', options)
      await cluster.converge()
      expect(await cluster.run(cluster.node('a').drain())).toMatchObject({ stateLost: 0 })
    },
  }
}

const refused = (text: string): object => ({
  code: 'ERR_NODOSUM_CONFIG_INVALID',
  message: expect.stringContaining(text),
})

const undone = (text: string): object => ({
  name: 'PermanentError',
  message: expect.stringContaining(text),
})

test('a synchronous load needs handover', async () => {
  // @ts-expect-error handover is missing
  const { read } = await start({ load: () => 0 })
  await expect(read()).rejects.toMatchObject(refused('handover schema'))
})

test('maps and sets move, and a callback that throws is undone on either node', async () => {
  const handover = z.map(z.number(), z.object({ names: z.set(z.string()), at: z.array(z.date()) }))
  const room = () => ({ names: new Set(['ada']), at: [new Date(1)] })
  const { use, read, fail, move } = await start<z.infer<typeof handover>>({
    load: () => new Map(),
    handover,
  })
  await use(({ value }) => value.set(1, room()))
  await fail((value) => [value.get(1)?.names.clear(), value.get(1)?.at[0]?.setTime(2)])
  await move()
  await fail((value) => value.clear())
  expect(await read()).toEqual(new Map([[1, room()]]))
  await fail((value) => value.set(2, room()), shop.add.error('FULL', null))
  expect((await read()).size).toBe(2)
})

test('an undo restores bytes', async () => {
  const { read, fail } = await start({ load: () => Buffer.of(1), handover: z.instanceof(Buffer) })
  await fail((value) => value.fill(2))
  expect(await read()).toEqual(Buffer.of(1))
})

test('an undo also covers delete() and a failing expiresAt', async () => {
  const { use, read } = await start({
    load: () => 0,
    handover: z.number(),
    expiresAt: (value) => (value > 1 ? Number.NaN : Infinity),
  })
  await use((entry) => ++entry.value)
  await expect(use((entry) => ++entry.value)).rejects.toThrow('expiresAt')
  await expect(use((entry) => Promise.reject(entry.delete()))).rejects.toBeUndefined()
  expect(await read()).toBe(1)
})

test('an only copy that could not move is refused, from load and from a callback', async () => {
  const loaded = await start({ load: () => new Room(), handover: z.instanceof(Room) })
  await expect(loaded.read()).rejects.toMatchObject(refused('an instance of Room'))
  const { use, read } = await start({ load: (): unknown[] => [1], handover: z.array(z.unknown()) })
  await expect(use(({ value }) => value.push(new Room()))).rejects.toMatchObject(undone('Room'))
  await expect(use(({ value }) => value.push(value))).rejects.toMatchObject(undone('a cycle'))
  expect(await read()).toEqual([1])
})

test('state with another copy may hold classes, and is loaded again after a throw', async () => {
  for (const options of [
    { load: () => Promise.resolve(new Room()) },
    { load: () => new Room(), handover: false as const },
  ]) {
    const { use, read, fail } = await start<Room>(options)
    await use(({ value }) => value.names.push('ada'))
    await fail(() => null)
    expect(await read()).toStrictEqual(new Room())
  }
})

test('a node that has only received entries reads the database after a throw', async () => {
  let stored = 1
  const { read, fail, move } = await start({
    load: () => Promise.resolve(stored),
    handover: z.number(),
    onThrow: 'reload',
  })
  await read()
  await move()
  await fail(() => ++stored)
  expect(await read()).toBe(2)
})

test('a state whose truth could be in either place must choose onThrow', async () => {
  const choose = refused("set onThrow: 'reload' if")
  const handover = z.number()
  // @ts-expect-error onThrow is missing
  expect(() => keyedState({ load: async () => 0, handover })).toThrow(
    expect.objectContaining(choose),
  )
  for (const onThrow of [undefined, 'reload'] as const) {
    const options = { load: async () => 0, unload() {}, onThrow }
    // @ts-expect-error unsaved changes would be discarded
    expect(() => keyedState(options)).toThrow("'undo' or 'keep'")
  }
  // @ts-expect-error onThrow is missing
  const { read } = await start({ load: () => Promise.resolve(0), handover })
  await expect(read()).rejects.toMatchObject(choose)
})

const loads = { synchronous: (): string[] => [], asynchronous: async (): Promise<string[]> => [] }

test.each(
  (['synchronous', 'asynchronous'] as const).flatMap((load) => [
    ['undo', load, ['kept']] as const,
    ['keep', load, ['kept', 'half done']] as const,
    ['reload', load, []] as const,
  ]),
)('onThrow %s with a %s load leaves %j on either node', async (onThrow, load, left) => {
  for (const moves of [false, true]) {
    const handover = z.array(z.string())
    const { use, read, fail, move } = await start<string[]>({
      load: loads[load],
      handover,
      onThrow,
    })
    await use(({ value }) => value.push('kept'))
    if (moves) await move()
    await fail((value) => value.push('half done'))
    expect(await read()).toEqual(left)
  }
})

test('keep neither copies nor checks a value', async () => {
  let reads = 0
  const load = () => ({
    get cells() {
      return ++reads
    },
  })
  const { use } = await start({ load, handover: z.object({ cells: z.number() }), onThrow: 'keep' })
  await use(() => null)
  const before = reads
  await use(() => null)
  expect(reads).toBe(before)
})

const cart = z.object({ cents: z.int().min(1) })

test.each([
  ['synchronous', cart],
  [
    'asynchronous',
    z.custom<z.infer<typeof cart>>().refine(async (one) => cart.safeParse(one).success),
  ],
])(
  'a change that the %s schema rejects is undone, but an incomplete value can be read',
  async (_, handover) => {
    const { use, read, fail, move } = await start({ load: () => ({ cents: 0 }), handover })
    expect(await read()).toEqual({ cents: 0 })
    await use(({ value }) => (value.cents = 455))
    await expect(use(({ value }) => (value.cents *= 0.9))).rejects.toMatchObject(
      undone('schema rejects'),
    )
    await fail((value) => (value.cents = 0.5), shop.add.error('FULL', null))
    await move()
    expect(await read()).toEqual({ cents: 455 })
  },
)

test('a value moves in pieces up to 64 MiB, and a change that could not move is undone', async () => {
  const handover = z.array(z.unknown())
  const { use, read, move } = await start({ load: (): unknown[] => [], handover })
  const mebibytes = (count: number) => 'x'.repeat(count * 2 ** 20)
  const parts = [mebibytes(3), Buffer.from('0123456789'.repeat(99_999)), Array(300_000).fill(1)]
  await use(({ value }) => value.push(...parts))
  await expect(use(({ value }) => value.push(mebibytes(61)))).rejects.toMatchObject(
    undone('64 MiB'),
  )
  await expect(use(({ value }) => value.push(JSON.parse('{"__proto__":1}')))).rejects.toMatchObject(
    undone('not a valid payload'),
  )
  await move()
  expect(isDeepStrictEqual(await read(), parts)).toBe(true)
})
