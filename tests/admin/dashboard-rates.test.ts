// @module-tag release
import { contract, job } from 'nodosum'
import { postgresStore } from 'nodosum/postgres'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../support/start-nodes.ts'
import { oneBrowser } from './dashboard/browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const payload = z.object({ tenant: z.string() })
const hooks = contract('hooks', {
  deliver: job({ payload, groupBy: 'tenant', groupRate: { max: 2, perMs: 3_600_000 } }),
})

it('the waiting tab names each tenant that waits for its rate, and leads to its jobs', async () => {
  const tokens = { operate: 'o'.repeat(32), payloads: 'o'.repeat(32) }
  const node = await startNode({
    ...{ cluster: 'rates', profile: 'development', developmentDirectory: scratch() },
    store: postgresStore((await server()).pool),
    admin: { port: 0, tokens },
    applications: [hooks.implement({ deliver: () => undefined })],
  })
  await node.enqueueMany(hooks.deliver, Array(5).fill({ tenant: '<b>acme</b>' }))
  const groupRate = { max: 1, perMs: 1_800_000 }
  await node.enqueueMany(hooks.deliver, Array(2).fill({ tenant: 'trial' }), { groupRate })
  const page = await newPage({
    viewport: { width: 360, height: 800 },
    extraHTTPHeaders: { authorization: `Bearer ${tokens.operate}` },
  })
  await page.goto(`${node.adminUrl}/#jobs?state=waiting`)
  const held = page.locator('.held-groups li')
  await held.nth(1).waitFor()
  expect(await held.allTextContents()).toEqual([
    expect.stringMatching(
      /^<b>acme<\/b> in hooks waits for its groupRate of 2 per hour, until \d+ \w+.*, \d\d:\d\d:\d\d\.$/,
    ),
    expect.stringMatching(/^trial in hooks waits for its groupRate of 1 per 30 minutes, until/),
  ])
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
  await held.getByRole('link', { name: 'trial' }).click()
  await expect.poll(() => held.allTextContents()).toEqual([expect.stringMatching(/^trial/)])
  expect(await page.locator('.wait-causes').textContent()).not.toContain('4 jobs')
})
