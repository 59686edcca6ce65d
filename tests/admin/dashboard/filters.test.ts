// @module-tag release
/** The lists, counts and actions of the dashboard follow its visible fields, and Back closes a panel. */

import { contract, job } from 'nodosum'
import type { BrowserContextOptions } from 'playwright-core'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser, phone } from './browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const patience = { timeout: patienceMs }
const mail = contract('mail', { send: job({ payload: z.string() }) })
const tenants = ['globex', 'acme inc']
let clusters = 0

/** Each tenant has one delayed job. */
async function start(device: BrowserContextOptions, hash: string) {
  const ran: string[] = []
  const token = 'o'.repeat(32)
  const cluster = { cluster: `filters-${++clusters}` }
  const node = await startNode({
    ...cluster,
    nodeId: 'web',
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore((await server()).pool),
    applications: [mail.implement({ send: (tenant) => void ran.push(tenant) })],
    admin: { port: 0, tokens: { operate: token, payloads: token } },
  })
  for (const group of tenants)
    await node.enqueue(mail.send, group, { group, id: `of ${group}`, delayMs: 3_600_000 })
  const page = await newPage({ ...device, extraHTTPHeaders: { authorization: `Bearer ${token}` } })
  const open = (next: string) => page.goto(`${node.adminUrl}/${next}`)
  await open(hash)
  const button = (name: string) => page.getByRole('button', { name, exact: true })
  const field = (name: string) => page.getByRole('textbox', { name, exact: true })
  const tab = (name: string) => page.locator('.job-tabs a', { hasText: name })
  const texts = (selector: string) => page.locator(selector).allTextContents()
  const groups = () => texts('#job-list td.group')
  const shows = (read: () => Promise<string[]>, wanted: string[]) =>
    expect.poll(read, patience).toEqual(wanted)
  return { node, ran, page, open, button, field, tab, texts, groups, shows }
}

it('keeps a typed filter when a tab is tapped, and runs only the jobs that it names', async () => {
  const { node, ran, page, open, button, field, tab, groups, shows } = await start(phone, '')
  for (const [label, text, found] of [
    ['Schedule', 'nightly', []],
    ['Own id', 'of globex', ['globex']],
    ['Group', 'acme inc ', ['acme inc']],
  ] as const) {
    await open('#jobs?application=mail&state=unfinished')
    await shows(groups, tenants)
    await field(label).tap()
    await page.keyboard.type(text)
    expect(found).toEqual(expect.arrayContaining(await groups()))
    await tab('Delayed').tap()
    await page.getByText('Oldest first').waitFor()
    expect(await tab('Delayed').getAttribute('aria-current')).toBe('true')
    expect(await field(label).inputValue()).toBe(text.trim())
    expect(await groups()).toEqual(found)
  }
  await button('Run all…').tap()
  await button('Run all').tap()
  await expect.poll(() => ran, patience).toEqual(['acme inc'])
  expect((await node.jobs.list({ state: 'delayed' })).jobs).toMatchObject([{ group: 'globex' }])
})

it('withdraws a confirmation when a field or the selection changes, and goes back by whole words', async () => {
  const { page, button, field, groups, shows } = await start(
    {},
    '#jobs?application=mail&state=delayed',
  )
  await page.getByLabel('Select all on this page').click()
  await button('Cancel…').click()
  await button('Cancel 2 jobs').waitFor()
  await page.getByLabel('Select of globex').click()
  expect(await page.locator('.confirmation').count()).toBe(0)

  await button('Run all…').click()
  await button('Run all').waitFor()
  await field('Group').pressSequentially('acme inc')
  expect(await page.locator('.confirmation').count()).toBe(0)
  await button('Cancel all…').click()
  await page.getByText('Cancel 1 delayed job of mail in group acme inc?').waitFor()
  await page.goBack()
  await shows(groups, tenants)
  expect(await field('Group').inputValue()).toBe('')
})

it('lists nothing while a time is incomplete', async () => {
  const { page, groups, shows } = await start({}, '#jobs?state=delayed&sinceMs=86400000')
  const before = page.getByLabel(/^Before/)
  await shows(groups, tenants)
  await before.press('1')
  await page.getByText('Complete or clear the time').waitFor()
  expect(await groups()).toEqual([])
  await page.getByLabel('Enqueued').selectOption('Last 7 days')
  await shows(groups, tenants)
  expect(await page.locator('.job-filters :invalid').count()).toBe(0)
  await page.getByLabel(/^Since/).press('Backspace')
  await page.getByText('Complete or clear the time').waitFor()
})

it('applies each search as it is typed', async () => {
  const { node, page, open, field, texts, groups, shows } = await start(
    phone,
    '#jobs?state=delayed',
  )
  const type = async (label: string, text: string) => {
    await field(label).tap()
    await page.keyboard.type(text)
  }
  await shows(groups, tenants)
  await type('Group, id or method', 'globex')
  await shows(() => texts('td.group'), ['globex'])

  for (const id of tenants) await node.jobs.setSchedule(mail.send, id, { id, cron: '0 9 29 2 *' })
  const schedules = () => texts('#stored td > b')
  await open('#schedules')
  await shows(schedules, tenants.toSorted())
  await type('Schedule id or method', 'acme i')
  expect(await schedules()).not.toContain('globex')
  await shows(schedules, ['acme inc'])

  const locks = async () => {
    const [held = ''] = await texts('#held')
    return tenants.filter((name) => held.includes(name))
  }
  await using _globex = await node.lock('globex')
  await using _acme = await node.lock('acme inc')
  await open('#locks')
  await shows(locks, tenants)
  await type('Find a lock by name', 'glob')
  expect(await locks()).not.toContain('acme inc')
  await shows(locks, ['globex'])
})

it("closes a node's panel on Back, and opens it again on Forward", async () => {
  const { page, button } = await start(phone, '')
  const panel = page.getByRole('dialog')
  const link = page.locator('#nodes td a[href="#node:web"]')
  await link.tap()
  await panel.waitFor()
  await page.goBack()
  await expect.poll(() => panel.count(), patience).toBe(0)
  await page.goForward()
  await button('Close').tap()
  expect(await panel.count()).toBe(0)
  await link.tap()
  await panel.waitFor()
})
