// @module-tag release
/** The schedules screen in Chromium: what its headline covers, and whether its rows follow the database. */

import { contract, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser } from './browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const mail = contract('mail', { digest: job({ payload: z.string() }) })
const leapDay = { cron: '0 9 29 2 *' }
let clusters = 0

async function start() {
  const token = 'o'.repeat(32)
  const node = await startNode({
    ...{ cluster: `shop-${++clusters}` },
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore((await server()).pool),
    applications: [mail.implement({ digest: () => undefined })],
    admin: { port: 0, tokens: { operate: token, payloads: token } },
  })
  const page = await newPage({ extraHTTPHeaders: { authorization: `Bearer ${token}` } })
  return {
    node,
    page,
    open: () => page.goto(`${node.adminUrl}/#schedules`),
    press: (name: string) => page.getByRole('button', { name, exact: true }).first().click(),
    see: (text: string | RegExp) => page.getByText(text).first().waitFor({ timeout: 12_000 }),
  }
}

it('says that its headline leaves out the stored schedules of other pages', async () => {
  const { node, page, open, press, see } = await start()
  node.schedule('report', leapDay, () => undefined)
  for (let id = 10; id <= 30; id++)
    await node.jobs.setSchedule(mail.digest, 'a', { id: `tenant-${id}`, ...leapDay })
  await open()
  await see('Only the 20 stored schedules listed below are included.')
  await node.jobs.removeSchedule(mail.digest, 'tenant-30')
  await press('Refresh')
  await see('All 20 stored schedules are included.')
  expect(await page.getByText('covers only').count()).toBe(0)
})

it('keeps the row of a stored schedule current, and pauses and resumes it', async () => {
  const { node, page, open, press, see } = await start()
  await node.jobs.setSchedule(mail.digest, 'a', { id: 'acme', everyMs: 1_000 })
  await open()
  const cells = page.locator('#stored tbody tr:first-child td')
  for (const cell of [cells.nth(2), cells.nth(3)]) {
    const before = await cell.textContent()
    await expect.poll(() => cell.textContent(), { timeout: 12_000 }).not.toBe(before)
  }
  await press('Pause…')
  await press('Pause')
  await see('Paused: acme.')
  expect(await cells.nth(3).textContent()).toBe('paused')
  expect(await node.jobs.getSchedule(mail.digest, 'acme')).toMatchObject({ isPaused: true })
  await press('Resume…')
  await press('Resume')
  await see('Resumed acme.')
  expect(await node.jobs.getSchedule(mail.digest, 'acme')).not.toHaveProperty('isPaused')
})

it('names a paused queue, and closes the form of a schedule that was paused', async () => {
  const { node, page, open, press, see } = await start()
  node.schedule('report', leapDay, () => undefined)
  await open()
  await press('Pause: report')
  await page.getByLabel('Type report to confirm').fill('report')
  await press('Pause')
  await see('Paused: report.')
  await page.getByLabel('Type report to confirm').waitFor({ state: 'detached', timeout: 12_000 })
  await node.schedules.resume('report')
  await node.jobs.pause({ application: 'schedule.report' })
  await see('report cannot run, because its queue schedule.report is paused.')
  expect(await page.getByRole('link', { name: 'its queue is paused' }).count()).toBe(1)
})

it('links only to jobs that exist, and lists the runs of that schedule alone', async () => {
  const { node, page, open, see } = await start()
  await node.jobs.setSchedule(mail.digest, 'a', { id: 'acme', ...leapDay })
  await node.jobs.runSchedule(mail.digest, 'acme')
  await expect
    .poll(async () => (await node.jobs.getSchedule(mail.digest, 'acme'))?.lastRun?.state, {
      timeout: 12_000,
    })
    .toBe('completed')
  await open()
  await see('completed')
  expect(await page.getByRole('link', { name: 'completed' }).count()).toBe(0)
  expect(await page.getByRole('link', { name: 'Find its runs' }).getAttribute('href')).toBe(
    '#jobs?application=mail&method=digest&scheduleId=acme&state=completed',
  )
})

it('finds the lock of a schedule by the name that the page shows', async () => {
  const { node, page, see } = await start()
  node.schedule('report', leapDay, () => undefined)
  await page.goto(`${node.adminUrl}/#locks?search=planner+of+schedule+report`)
  await see('1 of 1 has a confirmed leader')
  await page.getByRole('button', { name: 'Revoke planner of schedule report' }).click()
  await page.getByRole('button', { name: 'Revoke the lock' }).click()
  await see(/^Revoked\. It passes on/)
})
