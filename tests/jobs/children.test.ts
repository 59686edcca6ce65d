// @module-tag ci
/** `context.children`: a job enqueues others once, sleeps, and gets their results. */
import { contract, type JobContext, job, PermanentError } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import type { TestNodeOptions } from '../../packages/nodosum/src/testing/test-cluster-options.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { type FamilySetup, familyCluster, familyStores } from './family-cluster.ts'
import { numbered, sqliteStores } from './job-cluster.ts'
import { coded, hourMs, inTransaction } from './report-cluster.ts'

const server = onePostgres()
const photos = contract('photos', {
  album: job({ payload: z.array(z.string()), result: z.unknown(), attempts: 3 }),
  resize: job({ payload: z.string(), result: z.string(), attempts: 2, redeliveryMinMs: 10 }),
})
const files = contract('files', {
  copy: job({ payload: z.string(), groupConcurrencyMax: 1 }),
  folder: job({ payload: z.array(z.string()) }),
})
const dayMs = 24 * hourMs

interface Studio {
  readonly album?: (names: string[], context: JobContext<never>) => unknown
  readonly resize?: (name: string, context: JobContext<never>) => unknown
  readonly options?: TestNodeOptions
  readonly slots?: number
  readonly workers?: readonly string[]
}

/** A photo whose name starts with `bad` fails until `state.isRepaired`. */
async function studio(setup: FamilySetup, { album, resize, options, slots, workers }: Studio = {}) {
  const [ran, state] = [[] as string[], { albums: 0, isRepaired: false }]
  const all = await familyCluster(
    setup,
    () => [
      photos.implement(
        {
          album: (names, context) => {
            state.albums += 1
            return album
              ? album(names, context)
              : context.children('resize', photos.resize, () => names)
          },
          resize: async (name, context) => {
            ran.push(name)
            await resize?.(name, context)
            if (name.startsWith('bad') && !state.isRepaired) throw new Error(`${name} is torn`)
            return name.toUpperCase()
          },
        },
        slots ? { handlerConcurrencyMax: slots } : {},
      ),
      files.implement({
        copy: async (name, context) => {
          ran.push(name)
          await resize?.(name, context)
        },
        folder: async (names, { children }) =>
          void (await children('copy', files.copy, () => names)),
      }),
    ],
    options,
    workers,
  )
  const { cluster, web, run, eventually } = all
  const pause = (ms: number) =>
    new Promise<void>((resolve) => void cluster.scheduler.after(ms, resolve))
  const late = () => pause(10_000).then(() => 'the parent was not woken')
  const status = (id: string) => web.jobs.get(photos.album, id)
  return {
    ...all,
    ...{ ran, state, pause },
    start: async (names: string[], given = {}) =>
      (await run(web.enqueue(photos.album, names, given))).id,
    // Shorter than the 15 s after which a parent looks by itself.
    result: (id: string) => run(Promise.race([web.jobs.result(photos.album, id), late()])),
    asleep: (id: string) => eventually(async () => (await status(id))?.isWaitingForChildren),
    dead: (id: string) =>
      eventually(async () => await status(id).then((one) => (one?.state === 'dead' ? one : null))),
    pending: async (method: string) =>
      (await run(web.jobs.list({ limit: 100 }))).jobs.filter((one) => one.method === method),
  }
}

describe.each(familyStores(server))('on %s', (_, setup) => {
  it('returns the results in order, with one slot, and runs each child once', async () => {
    const { start, result, ran, state } = await studio(setup, { slots: 1 })
    const names = numbered('Zoë', 40)
    expect(await result(await start(names))).toEqual(names.map((name) => name.toUpperCase()))
    expect([ran.sort(), state.albums]).toEqual([names.toSorted(), 2])
    expect(await result(await start([]))).toEqual([])
  })

  it('runs stages, several methods at once and grandchildren, and asks for each list once', async () => {
    let lists = 0
    const { start, result, ran } = await studio(setup, {
      album: async (names, { children }) => {
        const small = await children('first', photos.resize, () => names.slice(lists++))
        expectTypeOf(small).toEqualTypeOf<string[]>()
        const [again, copied] = await Promise.all([
          children('second', photos.resize, async () => small.map((name) => `${name} again`)),
          children('copies', files.folder, () => [['x', 'y'], ['z']]),
        ])
        return [again, copied.length]
      },
    })
    expect(await result(await start(['a', 'b']))).toEqual([['A AGAIN', 'B AGAIN'], 2])
    expect([ran.sort(), lists]).toEqual([['A again', 'B again', 'a', 'b', 'x', 'y', 'z'], 1])
  })

  it('a dead child fails its parent after its siblings, and retries run only what failed', async () => {
    const { web, run, start, result, dead, ran, state } = await studio(setup)
    const id = await start(['a', 'bad', 'c'])
    const { failures } = await dead(id)
    expect(failures).toMatchObject([
      { message: expect.stringMatching(/: 1 of 3 children failed: child 1 /) },
    ])
    expect(
      await run(web.jobs.list({ state: 'dead', method: 'resize', application: 'photos' })),
    ).toMatchObject({
      jobs: [{ cause: { parent: id } }],
    })
    state.isRepaired = true
    await run(web.jobs.retryAll(photos.resize))
    await run(web.jobs.retryAll(photos.album))
    expect(await result(id)).toEqual(['A', 'BAD', 'C'])
    expect(ran.sort()).toEqual(['a', 'bad', 'bad', 'bad', 'c'])
  })

  it('allSettled reports each child, and a dead one can be retried after its parent has ended', async () => {
    const { web, run, start, result, asleep, pending, eventually, ran, state } = await studio(
      setup,
      {
        album: async (names, { children }) => {
          const each = (name: string) => ({ delayMs: name === 'late' ? hourMs : 0 })
          const all = await children('resize', photos.resize, () => names, {
            allSettled: true,
            each,
          })
          return all.map((one) =>
            one.status === 'fulfilled' ? one.value : [one.reason.code, one.reason.cause?.message],
          )
        },
      },
    )
    const id = await start(['a', 'bad', 'late'])
    await asleep(id)
    const late = (await pending('resize')).find((one) => one.state === 'delayed')
    await run(web.jobs.cancel(late?.messageId as string))
    expect(await result(id)).toEqual([
      'A',
      [coded('JOB_FAILED').code, expect.stringContaining('bad is torn')],
      [coded('JOB_CANCELLED').code, undefined],
    ])
    state.isRepaired = true
    await run(web.jobs.retryAll(photos.resize))
    await eventually(async () => ran.filter((name) => name === 'bad').length === 3)
  })

  it.each(['cancel', 'stop', 'cancelAll', 'replace'] as const)(
    'after %s of a parent, no waiting descendant runs',
    async (how) => {
      const { cluster, web, run, start, pending, eventually, ran } = await studio(setup, {
        album: (names, { children }) =>
          children('folders', files.folder, () => (names[0] ? [names, names] : [])),
      })
      await run(web.jobs.pause(files.copy))
      const id = await start(['a', 'b'], { id: 'own' })
      await eventually(
        async () =>
          (await pending('folder')).filter((one) => one.isWaitingForChildren).length === 2,
      )
      if (how === 'replace') await start([], { id, replace: true })
      else if (how === 'cancelAll') await run(web.jobs.cancelAll(photos.album))
      else expect(await run(web.jobs[how](photos.album, id))).toBe(true)
      // A worker takes a quarter of a second to miss a replaced parent.
      if (how === 'replace') await cluster.advance(300)
      else expect((await run(web.jobs.list())).jobs).toEqual([])
      await run(web.jobs.resume(files.copy))
      await eventually(async () => (await web.jobs.list()).jobs.length === 0)
      expect(ran).toEqual([])
    },
  )

  it('a woken parent keeps its place, ahead of the children of later parents', async () => {
    const ends: number[] = []
    const { web, run, result, ran, pause } = await studio(setup, {
      slots: 1,
      workers: ['worker-1'],
      album: async (names, { children }) => {
        await children('resize', photos.resize, () => names)
        ends.push(ran.length)
      },
      resize: (): Promise<void> => pause(2),
    })
    await run(web.jobs.pause(photos))
    const albums = await run(web.enqueueMany(photos.album, Array(5).fill(numbered('a', 40))))
    await run(web.jobs.resume(photos))
    for (const { id } of albums) expect(await result(id)).toBeUndefined()
    expect(ends[0]).toBeLessThan(160)
  })

  it('children obey their group, pass the outgoing middleware one by one, and share the correlation id', async () => {
    const [seen, sent, load] = [new Set<string>(), [] as unknown[], { now: 0, max: 0 }]
    const { start, result, pause } = await studio(setup, {
      album: (names, { children }) => children('copy', files.copy, () => names, { group: 'acme' }),
      resize: async (name, { headers, correlationId }): Promise<void> => {
        load.max = Math.max(load.max, ++load.now)
        seen.add(`${headers.file === name} ${correlationId}`)
        await pause(20)
        load.now -= 1
      },
      options: {
        outgoingMiddleware: [
          (call, next) => {
            if (call.method === 'copy') sent.push(call.payload)
            call.headers.file = String(call.payload)
            return next()
          },
        ],
      },
    })
    expect(await result(await start(['a', 'b', 'c'], { correlationId: 'c1' }))).toHaveLength(3)
    expect([[...seen], sent, load.max]).toEqual([['true c1'], ['a', 'b', 'c'], 1])
  })

  it.each<[string, Studio['album'], RegExp]>([
    [
      'an invalid payload',
      (_n, { children }) => children('a', photos.resize, () => ['a', 4 as never]),
      /child 1: /,
    ],
    [
      'a list instead of a function',
      (names, { children }) => children('a', photos.resize, names as never),
      /returns the payloads/,
    ],
    [
      'no array',
      (_n, { children }) => children('a', photos.resize, () => 'ab' as never),
      /an array/,
    ],
    [
      'too many',
      (_n, { children }) => children('a', photos.resize, () => Array(50_001).fill('')),
      /50000/,
    ],
    [
      'an own id',
      (_n, { children }) =>
        children('a', photos.resize, () => ['a'], { each: () => ({ id: 'a' }) as never }),
      /not take id/,
    ],
    [
      "the parent's ordering key",
      (_n, { children }) => children('a', photos.resize, () => ['a'], { orderingKey: 'key' }),
      /never start/,
    ],
  ])('%s ends the parent at once, and stores no child', async (_name, album, message) => {
    const { start, dead, pending, ran, state } = await studio(setup, { album })
    const { failures } = await dead(await start([], { orderingKey: 'key' }))
    expect(failures).toMatchObject([{ message: expect.stringMatching(message) }])
    expect([await pending('resize'), ran, state.albums]).toEqual([[], [], 1])
  })

  it('calls may be awaited one after the other, and one that is not fails its parent', async () => {
    const { start, result, dead } = await studio(setup, {
      album: async (names, { children }) => {
        const [first, second] = ['a', 'b'].map((name) => children(name, photos.resize, () => names))
        return names[0] === 'forgotten' ? 'early' : [await first, await second]
      },
    })
    expect(await result(await start(['a']))).toEqual([['A'], ['A']])
    expect((await dead(await start(['forgotten']))).failures).toMatchObject([
      { message: expect.stringContaining('without awaiting') },
    ])
  })

  it.each(['child', 'step', 'wrapped step'])(
    'isLastAttempt is true after the permanent failure of a %s, and not before',
    async (what) => {
      const seen: boolean[] = []
      const { web, run, start, dead } = await studio(setup, {
        album: async (names, context) => {
          try {
            await context.children('a', photos.resize, () => names)
            await context.step('ship', () => Promise.reject(new PermanentError('no such street')))
          } catch (error) {
            seen.push(context.isLastAttempt)
            if (context.isLastAttempt) await context.step('refund', () => null)
            throw what === 'wrapped step' ? new Error('not shipped', { cause: error }) : error
          }
        },
      })
      expect((await dead(await start([what === 'child' ? 'bad' : 'good']))).failures).toHaveLength(
        1,
      )
      expect([seen[0], seen.filter(Boolean)]).toEqual([false, [true]])
      expect(await run(web.jobs.retryAll(photos.album))).toBe(0)
    },
  )

  it('a parent that goes on after a dead child keeps its attempts', async () => {
    const { start, result } = await studio(setup, {
      album: async (names, context) => {
        await context
          .children('a', photos.resize, () => names)
          .catch((error) => {
            if (!(error instanceof PermanentError)) throw error
          })
        await context.step('fall back', () => null)
        if (context.attempt === 1 && !context.isLastAttempt) throw new Error('busy')
        return context.attempt
      },
    })
    expect(await result(await start(['bad']))).toBe(2)
  })

  it('a purged child is a failure', async () => {
    const { web, run, start, dead, eventually } = await studio(setup, {
      album: (names, { children }) =>
        children('a', photos.resize, () => names, {
          each: (name) => ({ delayMs: name === 'late' ? hourMs : 0 }),
        }),
    })
    const id = await start(['bad', 'late'])
    await eventually(async () => (await web.jobs.list({ state: 'dead' })).jobs[0])
    await run(web.jobs.purge(photos.resize, { state: 'dead' }))
    await run(web.jobs.retryAll(photos.resize, { state: 'delayed' }))
    expect((await dead(id)).failures[0]?.message).toMatch(/child 0 .* has left no outcome/)
  })
})

it('outcomes outlast a wait of days and a dead parent', async () => {
  const brief = contract('photos', {
    resize: job({ payload: z.string(), result: z.string(), keepMs: 1_000, attempts: 1 }),
  })
  const { cluster, web, run, start, result, asleep, dead, ran, state } = await studio(
    {},
    {
      album: (names, { children }) =>
        children('a', brief.resize, () => names, {
          each: (name) => ({ delayMs: name === 'bad' ? 2 * dayMs : 0 }),
        }),
    },
  )
  await run(web.jobs.pause(brief.resize))
  const id = await start(['a', 'bad'])
  await asleep(id)
  expect(
    await run(web.jobs.retryAll(brief.resize, { state: 'waiting', refreshOptions: true })),
  ).toBe(1)
  await run(web.jobs.resume(brief.resize))
  await cluster.skip(2 * dayMs)
  await dead(id)
  await cluster.skip(3 * dayMs)
  state.isRepaired = true
  await run(web.jobs.retryAll(photos))
  expect([await result(id), ran]).toEqual([
    ['A', 'BAD'],
    ['a', 'bad', 'bad'],
  ])
})

describe('on PostgreSQL alone', () => {
  it('a child that is cancelled in a transaction wakes its parent', async () => {
    const { web, pool, start, asleep, dead, pending } = await studio({ server })
    await web.jobs.pause(photos.resize)
    const id = await start(['a'])
    await asleep(id)
    const [child] = await pending('resize')
    await inTransaction(pool, (transaction) =>
      web.jobs.cancel(photos.resize, child?.messageId as string, { transaction }),
    )
    expect((await dead(id)).failures[0]?.message).toMatch(/was cancelled/)
  })

  it('3,000 children take few statements', async () => {
    const { start, result, statements, state } = await studio(
      { server },
      { slots: 100, workers: ['worker-1'] },
    )
    expect(await result(await start(numbered('a', 3_000)))).toHaveLength(3_000)
    expect(statements.length).toBeLessThan(400)
    expect(state.albums).toBeLessThanOrEqual(3)
  })

  it('no parent misses its wake-up, however its children end', async () => {
    const { web, result, state } = await studio({ server })
    const albums = await web.enqueueMany(
      photos.album,
      numbered('', 150).map((_n, at) => numbered('a', 1 + (at % 3))),
    )
    for (const results of await Promise.all(albums.map(({ id }) => result(id))))
      expect(results).toContain('A 0')
    expect(state.albums).toBeLessThanOrEqual(3 * albums.length)
  })
})

it('SQLite says that children need PostgreSQL', async () => {
  const store = (await sqliteStores())('worker')
  const album = (names: string[], { children }: JobContext<never>) =>
    children('a', photos.resize, () => names)
  const applications = [photos.implement({ album, resize: (name) => name })]
  const cluster = await createTestCluster({
    nodes: ['worker'],
    time: 'real',
    options: { ...(store && { store }), applications },
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('worker')
  const { id } = await node.enqueue(photos.album, ['a'], { attempts: 1 })
  await expect(node.jobs.result(photos.album, id)).rejects.toMatchObject({
    cause: { message: expect.stringContaining('postgresStore') },
  })
})
