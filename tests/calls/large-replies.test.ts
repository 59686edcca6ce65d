import { createTestCluster } from 'nodosum/testing'
import { expect, onTestFinished, test } from 'vitest'

test.each([10, 20_000])(
  'a backlog of replies rejects only its own application, not one with replies of %i bytes',
  async (bytes) => {
    const cluster = await createTestCluster({ nodes: ['a', 'b'], time: 'virtual', seed: 1 })
    onTestFinished(() => cluster.close())
    const ask = (application: string): Promise<string> =>
      cluster
        .node('a')
        .application(application)
        .request('b', null, { attemptsMax: 1 })
        .then(
          () => 'ok',
          (error: { code: string }) => error.code,
        )
    const image = new Uint8Array(900_000)
    const later = Promise.withResolvers<string[]>()
    const allStarted = Promise.withResolvers<Uint8Array>()
    let started = 0
    cluster
      .node('b')
      .application('auth')
      .onRequest(() => new Uint8Array(bytes))
    cluster
      .node('b')
      .application('files')
      .onRequest(() => {
        if (++started === 24) {
          allStarted.resolve(image)
          later.resolve(Promise.all(['auth', 'auth', 'files'].map(ask)))
        }
        return allStarted.promise
      })
    await cluster.advance(2_000)
    await cluster.run(ask('auth'))
    const images = Promise.all(Array.from({ length: 24 }, () => ask('files')))
    expect(await cluster.run(later.promise)).toEqual(['ok', 'ok', 'ERR_NODOSUM_OVERLOAD'])
    expect(new Set(await cluster.run(images))).toEqual(new Set(['ok']))
    expect(await cluster.run(ask('files'))).toBe('ok')
  },
)
