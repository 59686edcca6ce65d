// @module-tag release
/** How the dashboard shows times and users' text, in Chromium against a real node. */

import { contract, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser, phone } from './browser.ts'

const newPage = oneBrowser()
const patience = { timeout: patienceMs }
const server = onePostgres()
const mail = contract('mail', { send: job({ payload: z.string(), attempts: 1 }) })

async function start() {
  const token = 'o'.repeat(32)
  const send = (text: string): never => {
    throw new Error(`no user ${text}`)
  }
  const node = await startNode({
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore((await server()).pool),
    applications: [mail.implement({ send })],
    admin: { port: 0, tokens: { read: 'r'.repeat(32), operate: token, payloads: token } },
  })
  const page = await newPage({
    ...phone,
    timezoneId: 'America/Los_Angeles',
    extraHTTPHeaders: { authorization: `Bearer ${token}` },
  })
  const open = (hash: string) => page.goto(`${node.adminUrl}/${hash}`)
  const press = (name: string) => page.getByRole('button', { name, exact: true }).last().click()
  const follow = (id: string) =>
    page
      .getByRole('link', { name: `send ${id}` })
      .first()
      .click()
  const see = async (...texts: string[]) => {
    for (const text of texts)
      await expect.poll(() => page.locator('body').innerText(), patience).toContain(text)
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
  }
  return { node, page, open, press, follow, see }
}

it("shows and reads times in the browser's zone, or in UTC after the switch", async () => {
  const { node, page, open, press, follow, see } = await start()
  const { messageId } = await node.enqueue(mail.send, 'ada', { id: 'late', delayMs: 3_600_000 })
  await node.jobs.reschedule(messageId, new Date('2099-01-06T02:00Z'))
  const reschedule = async (zone: string, from: string, to: string) => {
    await follow('late')
    await press('Reschedule…')
    const field = page.getByLabel(`Next attempt, ${zone}`)
    expect(await field.inputValue()).toBe(from)
    await field.fill(to)
    await press('Reschedule')
    await see('Rescheduled to')
    await page.keyboard.press('Escape')
    return (await node.jobs.get(mail.send, 'late'))?.runAtMs
  }
  await open(`#jobs?application=mail&state=delayed&sinceMs=${Date.UTC(2020, 0, 1)}`)
  await see('due 5 January 2099, 18:00:00')
  expect(await page.getByLabel('Since, America/Los_Angeles').inputValue()).toBe('2019-12-31T16:00')
  expect(await reschedule('America/Los_Angeles', '2099-01-05T18:00', '2099-07-01T08:30')).toBe(
    Date.UTC(2099, 6, 1, 15, 30),
  )

  await press('Show times in UTC')
  expect(await page.getByLabel('Since, UTC').inputValue()).toBe('2020-01-01T00:00')
  await page.reload()
  await see('due 1 July 2099, 15:30:00')
  expect(await reschedule('UTC', '2099-07-01T15:30', '2099-08-01T08:30')).toBe(
    Date.UTC(2099, 7, 1, 8, 30),
  )
})

it('escapes control characters, and acts on the real name when it is typed as shown', async () => {
  const { node, page, open, press, follow, see } = await start()
  const group = 'acme\u202e\x07\nltd'
  const shown = String.raw`acme\u202e\u0007\nltd`
  const readable = 'שלום می\u200cخواهم 👩\u200d👩\u200d👧'
  const hasNoControls = async () =>
    expect(await page.content()).not.toMatch(/[^\P{Cc}\n]|\p{Bidi_Control}/u)
  await node.enqueue(mail.send, group, { id: 'odd', group })
  await node.enqueue(mail.send, readable, { id: 'plain', group: readable })
  // This name looks the same on the page.
  await node.enqueue(mail.send, 'twin', { id: 'twin', group: shown })
  await expect.poll(() => node.jobs.count(), patience).toMatchObject([{ dead: 3 }])
  await open('#jobs?application=mail&state=dead')
  await see(`no user ${shown}`, `no user ${readable}`)
  await follow('odd')
  await see(String.raw`"acme\u202e\u0007\nltd"`)
  await hasNoControls()
  await page.getByRole('dialog').getByRole('link', { name: shown }).click()

  const field = page.getByLabel('Group', { exact: true })
  await expect.poll(() => field.inputValue(), patience).toBe(shown)
  await field.focus()
  await field.blur()
  await press('Delete all…')
  await page.getByLabel(`Type ${shown}`).fill(shown)
  await hasNoControls()
  await press('Delete all')
  await see('Deleted 1\u00a0dead job')
  expect(await node.jobs.get(mail.send, 'odd')).toBeFalsy()
  expect(await node.jobs.get(mail.send, 'twin')).toMatchObject({ state: 'dead' })
})
