// @module-tag release
/** Support's work in Chromium: from an order's number to the subscriber that failed, and from a parent to its dead child. */
import { contract, event, job } from 'nodosum'
import { postgresStore } from 'nodosum/postgres'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../support/start-nodes.ts'
import { oneBrowser } from './dashboard/browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const patience = { timeout: patienceMs }
const placed = event('orders.placed', { payload: z.string() })
const subscribers = ['billing', 'mail', 'stock'].map((name) =>
  contract(name, { handle: job({ on: placed, attempts: 1 }) }),
)
const photos = contract('photos', {
  album: job({ payload: z.array(z.string()) }),
  resize: job({ payload: z.string(), attempts: 1 }),
})

async function start(cluster: string) {
  const seen = { ran: [] as string[], isBroken: true }
  const run = (name: string): void => {
    seen.ran.push(name)
    if (name === 'mail' && seen.isBroken) throw new Error('<b>no template</b>')
  }
  const tokens = { operate: 'o'.repeat(32), payloads: 'o'.repeat(32) }
  const node = await startNode({
    ...{ cluster, subscribers, profile: 'development', developmentDirectory: scratch() },
    store: postgresStore((await server()).pool),
    admin: { port: 0, tokens },
    applications: [
      ...subscribers.map((one) => one.implement({ handle: () => run(one.id) })),
      photos.implement({
        resize: run,
        album: async (names, { children }) => {
          const each = (name: string) => ({ delayMs: name === 'late' ? 3_600_000 : 0 })
          await children('thumbnails', photos.resize, () => names, { each })
        },
      }),
    ],
  })
  const page = await newPage({
    viewport: { width: 360, height: 800 },
    extraHTTPHeaders: { authorization: `Bearer ${tokens.operate}` },
  })
  const see = async (...texts: (string | RegExp)[]) => {
    for (const text of texts) await page.getByText(text).filter({ visible: true }).first().waitFor()
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
  }
  await page.goto(`${node.adminUrl}/#jobs`)
  const find = async (text: string) => {
    await page.getByLabel(/id or method/).fill(text)
    await page.getByRole('button', { name: 'Find', exact: true }).click()
  }
  return { node, page, seen, see, find }
}

it("an order's number shows each subscriber, and retries only the one that failed", async () => {
  const { node, page, seen, see, find } = await start('events')
  await node.emit(placed, 'tea', { id: '4711' })
  await find(' 4711 ')
  await see(/Event orders.placed/, /to 3\ssubscribers/, '<b>no template</b>')
  const rows = page.locator('.family tbody tr')
  await expect.poll(() => rows.filter({ hasText: /completed/i }).count(), patience).toBe(2)
  seen.isBroken = false
  await rows.getByRole('button', { name: /^Retry/ }).click()
  await expect.poll(() => rows.filter({ hasText: /completed/i }).count(), patience).toBe(3)
  expect(seen.ran.sort()).toEqual(['billing', 'mail', 'mail', 'stock'])
  await rows.first().getByRole('link').first().click()
  await page.getByRole('dialog').getByRole('link', { name: '4711' }).click()
  await see(/Event orders.placed/)
})

it("a parent shows its children's progress, and a dead child leads back to it", async () => {
  const { node, page, see } = await start('children')
  const { messageId } = await node.enqueue(photos.album, ['a', 'b', 'mail', 'late'])
  await expect.poll(() => node.jobs.count(), patience).toMatchObject([{ dead: 1, delayed: 2 }])
  await page.goto(`${node.adminUrl}/#jobs?job=${messageId}`)
  await see(/waiting for children/i, /Children in photos.resize/, /2 of 4/, '<b>no template</b>')
  await page.locator('.family tbody a').first().click()
  await page
    .getByRole('dialog')
    .getByRole('link', { name: /parent/i })
    .click()
  await see(/Children in photos.resize/)
})
