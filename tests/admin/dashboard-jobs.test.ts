// @module-tag release
/** Operates jobs and stored schedules in Chromium, on the dashboard of a node that runs none of them. */

import { contract, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../packages/store/src/index.ts'
import { patienceMs } from '../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../support/start-nodes.ts'
import { oneBrowser } from './dashboard/browser.ts'

const newPage = oneBrowser()

const patience = { timeout: patienceMs }
const server = onePostgres()
const mail = contract('mail', {
  welcome: job({ payload: z.string(), attempts: 1 }),
  digest: job({ payload: z.string(), result: z.string(), progress: z.string() }),
})
const photos = contract('photos', {
  import: job({ payload: z.string(), keepMs: 604_800_000, keepPayload: true }),
})
let clusters = 0

async function start() {
  const seen = { ran: [] as string[], isBroken: true }
  const handlers = mail.implement({
    welcome: (name) => {
      if (seen.isBroken) throw new Error('cannot send', { cause: new Error('<b>refused</b>') })
      seen.ran.push(name)
    },
    digest: async (name, { step, progress, signal, headers }) => {
      await step('collect', () => 'seven articles')
      progress('half way')
      if (name === 'hung') await new Promise((resolve) => signal.addEventListener('abort', resolve))
      seen.ran.push(name + (headers.language ?? ''))
      return `sent to ${name}`
    },
  })
  const options = {
    cluster: `shop-${++clusters}`,
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore((await server()).pool),
  } as const
  const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32), payloads: 'o'.repeat(32) }
  const web = await startNode({ ...options, nodeId: 'web', admin: { port: 0, tokens } })
  const worker = await startNode({
    ...options,
    nodeId: 'worker-1',
    applications: [handlers, photos.implement({ import: () => undefined })],
    admin: { port: 0, tokens },
  })
  await settled([web, worker])
  const page = await newPage({
    viewport: { width: 360, height: 800 },
    timezoneId: 'Asia/Tokyo',
    extraHTTPHeaders: { authorization: `Bearer ${tokens.operate}` },
  })
  const open = (hash: string) => page.goto(`${web.adminUrl}/${hash}`)
  const press = (name: string) => page.getByRole('button', { name, exact: true }).first().click()
  const see = async (...texts: (string | RegExp)[]) => {
    for (const text of texts) await page.getByText(text).first().waitFor()
    expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)
  }
  const find = async (text: string) => {
    await page.getByLabel(/id or method/).fill(text)
    await press('Find')
  }
  const follow = (name: string) => page.getByRole('link', { name, exact: true }).first().click()
  const rows = () => page.locator('#job-list .job > a').allTextContents()
  return { follow, rows, web, page, seen, open, press, see, find }
}

it('pauses a method, cancels only its jobs, retries its dead ones, and reschedules another', async () => {
  const { web, page, seen, open, press, see, find } = await start()
  const counts = async () => (await web.jobs.count())[0]
  const later = { delayMs: 3_600_000 }
  await web.enqueue(mail.welcome, 'ada')
  await web.enqueue(mail.digest, 'other', { ...later, id: 'issue 7' })
  await Promise.all(Array.from({ length: 25 }, () => web.enqueue(mail.welcome, 'late', later)))
  await expect.poll(counts, patience).toMatchObject({ dead: 1 })
  await open('#jobs')
  await find(' Mail.welcome ')
  await page.getByRole('link', { name: 'Jobs of mail/welcome' }).click()
  await press('Pause mail/welcome…')
  await press('Pause')
  await see('Paused mail/welcome.')
  expect(await web.jobs.paused()).toEqual([{ application: 'mail', method: 'welcome' }])

  await page.getByRole('link', { name: 'Delayed', exact: true }).click()
  await press('Cancel all…')
  await see('Cancel 25 delayed jobs of mail/welcome?')
  await web.enqueue(mail.welcome, 'one more', later)
  await page.getByLabel('Type mail to confirm').fill('mail')
  await press('Cancel all')
  await see('Cancelled 26 delayed jobs', 'No delayed jobs match these filters.')

  await page.getByRole('link', { name: 'Dead', exact: true }).click()
  await page.locator('#job-list tbody a').click()
  await see('Caused by: Error: <b>refused</b>', /at .*dashboard-jobs/)
  await page.keyboard.press('Escape')
  seen.isBroken = false
  await press('Retry all…')
  await press('Retry all')
  await see('Queued 1 dead job')
  await expect.poll(counts, patience).toMatchObject({ dead: 0, delayed: 1, waiting: 1 })
  await press('Resume mail/welcome')
  await expect.poll(() => seen.ran, patience).toEqual(['ada'])

  await open('#jobs?application=mail&state=delayed')
  await page.getByRole('link', { name: 'issue 7' }).click()
  await press('Reschedule…')
  await page.getByLabel('Next attempt, Asia/Tokyo').fill('2099-03-01T17:30')
  await press('Reschedule')
  await see('Rescheduled to 1 March')
  expect(await web.jobs.get(mail.digest, 'issue 7')).toMatchObject({
    runAtMs: Date.UTC(2099, 2, 1, 8, 30),
  })
})

it('finds jobs by a pasted own id, shows their work, and stops a running one', async () => {
  const { web, page, seen, open, press, see, find } = await start()
  await web.enqueue(mail.digest, 'ada', { id: 'week 1/ü?&#' })
  await web.enqueue(mail.digest, 'hung', { id: 'week 2' })
  await web.jobs.result(mail.digest, 'week 1/ü?&#')
  await open('#jobs')
  await find('  week 1/ü?&# ')
  await page.locator('#job-search tbody a').click()
  await see('sent to ada', 'seven articles')
  await see('only if its method sets keepPayload')
  await page.getByRole('dialog').getByText('worker-1').first().waitFor()
  await page.keyboard.press('Escape')
  await find('"week 2"')
  await see(/Found 1.job for .*week 2/)
  await page.locator('#job-search tbody a').click()
  await see('half way')
  await press('Stop…')
  expect(seen.ran).toEqual(['ada'])
  await press('Stop 1 job')
  await see('Stopped 1 job.')
  await expect.poll(() => seen.ran, patience).toEqual(['ada', 'hung'])
  expect(await web.jobs.get(mail.digest, 'week 2')).toMatchObject({ state: 'cancelled' })
})

it("shows that a tenant's scheduled job ran yesterday and how long it took, and purges only that run", async () => {
  const { web, page, open, press, see, find, follow, rows } = await start()
  const kept = async () => (await web.jobs.list({ state: 'completed' })).jobs
  for (const group of ['acme', 'globex']) {
    const id = `nightly ${group}`
    await web.jobs.setSchedule(photos.import, `albums of ${group}`, {
      id,
      group,
      cron: '0 9 29 2 *',
    })
    await web.jobs.runSchedule(photos.import, id)
  }
  for (let album = 0; album < 21; album++)
    await web.enqueue(photos.import, 'one album', { group: 'globex' })
  await web.enqueue(photos.import, 'one album', { group: 'acme' })
  await expect.poll(kept, patience).toHaveLength(24)
  const run = (await kept()).find(({ scheduleId }) => scheduleId === 'nightly acme')
  await page.clock.setFixedTime(Number(run?.finishedMs) + 86_400_000)
  await open('#jobs')
  await find('acme')
  await follow('nightly acme')
  await page.getByLabel('Finished').selectOption('Today')
  await see('No completed jobs match these filters.')
  await page.getByLabel('Finished').selectOption('Yesterday')
  await page.reload()
  expect(await page.locator('#job-list tbody tr').textContent()).toMatch(
    /albums of acme.*Completed.*\d\sm?s$/,
  )
  await page.locator('#job-list .job > a').click()
  await expect
    .poll(() => page.getByRole('dialog').textContent(), patience)
    .toMatch(/GroupacmeSchedulenightly acme.*Total duration.*albums of acme/)
  await page.keyboard.press('Escape')

  await page.getByRole('combobox', { name: 'Queue' }).selectOption('photos')
  await press('Purge all…')
  await see('Purge 1 completed job of photos from schedule nightly acme since')
  await page.getByLabel('Type photos to confirm').fill('photos')
  await press('Purge all')
  await see('Purged 1 completed job')
  await follow('Clear filters')
  await press('Next page')
  await expect.poll(rows, patience).toHaveLength(3)
})

it('names the groups whose jobs are failing, and retries only one of them', async () => {
  const { web, page, seen, open, press, see, follow } = await start()
  for (const group of ['globex', 'acme', 'acme']) await web.enqueue(mail.welcome, group, { group })
  await expect.poll(() => web.jobs.count(), patience).toMatchObject([{ dead: 3 }])
  await open('#jobs')
  await see(/Groups with dead jobs:acme \(2\)globex \(1\)/)
  await follow('acme')
  await page.getByRole('combobox', { name: 'Queue' }).selectOption('mail')
  await see('acme in mail', 'Dead 2')
  seen.isBroken = false
  await press('Retry all…')
  await see('Retry 2 dead jobs of mail in group acme?')
  await press('Retry all')
  await expect.poll(() => seen.ran, patience).toEqual(['acme', 'acme'])
  await see(/Groups with dead jobs:globex \(1\)$/)

  await open('#jobs?application=mail&state=completed')
  await see('Recently completed.', 'keepMs: 86_400_000')
  await open('#now')
  await page.getByRole('img', { name: '2 completed, 3 failed' }).waitFor()
})

it("shows what remains of a tenant's jobs, and deletes only its dead ones", async () => {
  const { web, page, open, press, see, follow } = await start()
  const group = 'acme'
  const confirm = async (verb: string) => {
    await press(`${verb}…`)
    await see('To confirm, type acme.')
    await page.getByLabel('Type acme to confirm').fill(group)
    await press(verb)
  }
  await web.jobs.setSchedule(mail.welcome, 'ada', { id: 'leap', group, cron: '0 9 29 2 *' })
  await web.jobs.runSchedule(mail.welcome, 'leap')
  await web.enqueue(mail.welcome, 'bob', { group: 'globex' })
  await web.enqueue(mail.digest, 'hung', { group })
  await web.enqueue(mail.digest, 'later', { group, delayMs: 3_600_000 })
  await expect.poll(() => web.jobs.count(), patience).toMatchObject([{ dead: 2, running: 1 }])
  await open('#schedules')
  await see('1 stored schedule needs attention')
  await open('#jobs?group=acme&state=unfinished')
  await confirm('Cancel all')
  await see('Still running: 1 job. Back in the queue or new: 0 jobs.')

  await follow('Dead 1')
  await confirm('Delete all')
  await see('Deleted 1 dead job', 'No dead jobs match')
  expect((await web.jobs.list({ state: 'dead' })).jobs).toMatchObject([{ group: 'globex' }])

  await page.route(/v1\/jobs\?/, (route) => route.abort())
  await page.clock.setFixedTime(Date.now() + 60_000)
  await see(/This list is \d+.s old. Refresh/)
})

it("cancels one tenant's jobs in every state and application, and no others", async () => {
  const { web, page, open, press, see, find, follow, rows } = await start()
  await web.jobs.pause(mail)
  for (const group of ['a&b ü', 'globex']) {
    await web.enqueue(mail.welcome, 'ada', { group })
    await web.enqueue(photos.import, 'later', { group, id: `of ${group}`, delayMs: 3_600_000 })
  }
  await open('#jobs')
  await find('a&b ü')
  await follow('Jobs of group a&b ü')
  await press('Cancel all…')
  await see('Cancel 2 unfinished jobs of all applications in group a&b ü?')
  await page.getByLabel('Own id').fill('of a&b ü')
  await page.keyboard.press('Enter')
  await expect.poll(rows, patience).toEqual(['photos/import of a&b ü'])
  expect(await page.getByRole('button', { name: 'Cancel all' }).count()).toBe(0)
  await page.goBack()
  await press('Cancel all…')
  await page.getByLabel('Type a&b ü to confirm').fill('a&b ü')
  await press('Cancel all')
  await see('Cancelled 2 unfinished jobs')
  expect((await web.jobs.list()).jobs.map(({ group }) => group)).toEqual(['globex', 'globex'])
  await follow('Cancelled')
  await expect.poll(rows, patience).toEqual(['photos/import of a&b ü'])

  await page.setExtraHTTPHeaders({ authorization: `Bearer ${'r'.repeat(32)}` })
  await open('#jobs?state=cancelled')
  await page.reload()
  await see('previews need the payloads scope')
  expect(await page.locator('#job-list tbody tr').textContent()).not.toMatch(/a&b|later/)
})

it('finds, edits and removes a stored schedule, which keeps its payload and headers', async () => {
  const { web, page, seen, open, press, see, find } = await start()
  const terms = { cron: '0 9 29 2 *', headers: { language: ' in French' } }
  for (const id of ['120', '20', 'a b'])
    await web.jobs.setSchedule(mail.digest, `tenant ${id}`, { id, ...terms })
  await open('#schedules')
  await find(' 20 ')
  await expect
    .poll(() => page.locator('#stored td > b').allTextContents(), patience)
    .toEqual(['20', '120'])
  await press('Edit…')
  await page.getByLabel('Cron expression').fill('0 25 * * *')
  await see(/hour: 25/)
  await page.getByLabel('Cron expression').fill('* * * * * *')
  await page.getByLabel('Time zone').fill('Europe/Pariss')
  await see(/Europe.Pariss is not a time zone/)
  await page.getByLabel('Time zone').fill(' Europe/Paris ')
  await see('Next runs in Europe/Paris')
  expect(await web.jobs.getSchedule(mail.digest, '20')).toMatchObject({ cron: terms.cron })
  await press('Save')
  await see('* * * * * * (Europe/Paris)')
  await expect.poll(() => seen.ran[0], patience).toBe('tenant 20 in French')
  await press('Run now…')
  await page.getByRole('button', { name: 'Run now', exact: true }).click()
  await see('The job is enqueued.')
  await expect.poll(() => page.locator('#stored a[href^="#jobs?job="]').count(), patience).toBe(1)
  expect(await page.getByText('Find its runs').first().getAttribute('href')).toMatch(
    /^#jobs\?application=\w+&method=\w+&scheduleId=20&state=waiting$/,
  )
  await press('Remove…')
  await press('Remove permanently')
  await see('Removed 20.', 'Only the stored schedule listed below is included.')

  // The next read would take the row away, together with its form.
  await page.route(/stored-schedules\?/, (route) => route.abort())
  await page.getByRole('button', { name: 'Edit…' }).last().click()
  await web.jobs.removeSchedule(mail.digest, '120')
  await press('Save')
  await see('It may have been removed.')
  expect((await web.jobs.listSchedules()).schedules).toMatchObject([{ id: 'a b' }])
})
