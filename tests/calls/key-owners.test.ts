import { anyNode, contract, job, ownerOf, request } from 'nodosum'
import { createTestCluster } from 'nodosum/testing'
import { expect, it, onTestFinished } from 'vitest'
import { z } from 'zod'
import { numbered } from '../jobs/job-cluster.ts'

const text = z.string()
const where = contract('where', {
  ask: request({ input: text, output: text }),
  run: job({ payload: text, result: text }),
})
const keys = numbered('key', 16)
const east = { zone: 'east' }

// If these owners change, the nodes of two releases disagree during a rolling deploy.
it.each([
  ['all members', {}, 'bcdadbacedeeaeae'],
  ['the members with a tag', { tags: east }, 'dcdddcccedeeeece'],
  ['a canary and the rest', { canary: { tags: east, share: 0.5 } }, 'bbdadccaeaebeace'],
  [
    'the rest, if no canary runs',
    { tags: east, canary: { tags: { v: '2' }, share: 0.5 } },
    'dcdddcccedeeeece',
  ],
])('requests, jobs and idempotency keys agree on the owners among %s', async (_, group, owners) => {
  const cluster = await createTestCluster({
    nodes: ['a', 'b', 'c', 'd', 'e'],
    time: 'virtual',
    options: (id) => ({
      tags: 'cde'.includes(id) ? east : {},
      applications: [where.implement({ ask: () => id, run: () => id })],
    }),
  })
  onTestFinished(() => cluster.close())
  const node = cluster.node('a')
  const each = async (call: (key: string) => Promise<string>): Promise<string> =>
    (await cluster.run(Promise.all(keys.map(call)))).join('')
  const runJob = async (options: Parameters<typeof node.enqueue>[2]): Promise<string> =>
    await node.jobs.result(where.run, (await node.enqueue(where.run, '', options)).id)
  const keyed = (idempotencyKey: string) => ({ to: anyNode(group), idempotencyKey })

  expect(await each((key) => node.request(where.ask, '', { to: ownerOf(key, group) }))).toBe(owners)
  expect(await each((key) => runJob({ to: ownerOf(key, group) }))).toBe(owners)

  // Any worker runs a keyed job, and tells the key's owner. A request finds the key only if it goes to that node.
  await each((key) => runJob(keyed(key)))
  const repeats = keys.map((key) =>
    node.request(where.ask, '', keyed(key)).catch(({ code }) => code),
  )
  expect(new Set(await cluster.run(Promise.all(repeats)))).toEqual(
    new Set(['ERR_NODOSUM_IDEMPOTENCY_KEY_REUSED']),
  )

  const charge = (key: string) =>
    node.request(where.ask, '', { to: ownerOf(key, group), idempotencyKey: `paid ${key}` })
  expect(await each(charge)).toBe(owners)
  // The next owners answer with the first replies, which have reached them as copies.
  await cluster.run(cluster.node('d').close())
  expect(await each(charge)).toBe(owners)
})
