// @module-tag ci
import { contract, job } from 'nodosum'
import { postgresStore } from 'nodosum/postgres'
import { expect, test } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { startCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const postgres = onePostgres()
const hooks = contract('hooks', {
  deliver: job({
    payload: z.object({ tenant: z.string() }),
    groupBy: 'tenant',
    groupRate: { max: 2, perMs: 3_600_000 },
  }),
})

test('says which tenant waits for which limit, and until when', async () => {
  await using cluster = await startCluster(0)
  const held = Promise.withResolvers<void>()
  const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32), payloads: 'o'.repeat(32) }
  const node = await cluster.add('shop-1', {
    store: postgresStore((await postgres()).pool),
    admin: { port: 0, tokens },
    applications: [
      hooks.implement({
        deliver: async ({ tenant }, { postpone }) => {
          if (tenant === 'refused') postpone(7_200_000, { wholeGroup: true })
          if (tenant === 'slow') await held.promise
        },
      }),
    ],
  })
  const run = (token: string, ...argv: string[]) =>
    nodosum([...argv, '--url', String(node.adminUrl)], { NODOSUM_TOKEN: token })
  const add = (tenant: string, length: number, options = {}) =>
    node.enqueueMany(hooks.deliver, Array(length).fill({ tenant }), options)
  const beganMs = Date.now()
  const [, , last] = await add('acme\x1b', 3)
  await add('refused', 1)
  await add('slow', 2, { groupConcurrencyMax: 1 })
  const notices = async (...argv: string[]) =>
    (await run(tokens.operate, 'jobs', ...argv)).stderr.match(/^The group .*/gm) ?? []
  const ofAcme = expect.stringMatching(
    /^The group acme\\u001b of hooks waits for its groupRate of 2 per hour, until 20/,
  )
  const all = [
    expect.stringMatching(
      /refused of hooks waits because a handler has postponed the whole group, until 20/,
    ),
    ofAcme,
    'The group slow of hooks waits for its groupConcurrencyMax of 1',
  ]
  await expect.poll(() => notices('count'), { timeout: patienceMs }).toEqual(all)
  expect(await notices('groups', '--state', 'waiting')).toEqual(all)
  expect(await notices('list', '--group', 'acme\x1b')).toEqual([ofAcme])
  const [shown = ''] = await notices('show', String(last?.messageId))
  const waitMs = Date.parse(shown.split('until ')[1] as string) - beganMs
  expect(Math.round(waitMs / 600_000)).toBe(6)
  const { stderr } = await run(tokens.read, 'jobs', 'count')
  expect(stderr).toContain('A group of hooks waits for its groupRate of 2 per hour')
  expect(stderr).not.toMatch(/acme|refused|slow/)
  held.resolve()
})
