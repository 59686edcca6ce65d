// @module-tag release
/** A row of dead letters counts, replays and deletes only the jobs with the error that it shows. */

import { contract, job } from 'nodosum'
import { expect, it } from 'vitest'
import { z } from 'zod'
import { postgresStore } from '../../../packages/store/src/index.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { onePostgres } from '../../../tools/test-support/src/postgres-server.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser } from './browser.ts'

const newPage = oneBrowser()
const server = onePostgres()
const patience = { timeout: patienceMs }
const mail = contract('mail', { send: job({ payload: z.string(), attempts: 1 }) })
const tokens = { jobs: 'j'.repeat(32), operate: 'o'.repeat(32), payloads: 'o'.repeat(32) }
let clusters = 0

async function start(token: string) {
  const seen = { ran: [] as string[], isBroken: true }
  const send = (error: string): void => {
    if (seen.isBroken) throw new Error(error)
    seen.ran.push(error)
  }
  const options = {
    cluster: `letters-${++clusters}`,
    profile: 'development',
    developmentDirectory: scratch(),
    store: postgresStore((await server()).pool),
    admin: { port: 0, tokens },
  } as const
  const web = await startNode({ ...options, nodeId: 'web' })
  const applications = [mail.implement({ send })]
  await settled([web, await startNode({ ...options, nodeId: 'worker', applications })])
  const dead = async () => (await web.jobs.count())[0]?.dead ?? 0
  const kill = async (errors: readonly string[]) => {
    const before = await dead()
    const jobs = await Promise.all(errors.map((error) => web.enqueue(mail.send, error)))
    await expect.poll(dead, patience).toBe(before + errors.length)
    return jobs
  }
  const page = await newPage({ extraHTTPHeaders: { authorization: `Bearer ${token}` } })
  const rows = page.locator('#dead tbody tr')
  const counts = () => rows.locator('td:first-child').allTextContents()
  const prepare = async (error: string, title: string) => {
    const row = rows.filter({ hasText: error })
    await row.getByText('Inspect, replay or delete').click()
    await row.getByRole('textbox', { name: title }).fill('mail')
    return () => row.getByRole('button', { name: title.split(' ')[0] as string }).click()
  }
  return { web, page, seen, rows, counts, dead, kill, prepare }
}

it('keeps errors apart, and spares jobs that die after the confirmation was drawn', async () => {
  const { web, page, seen, counts, dead, kill, prepare } = await start(tokens.operate)
  await kill(Array.from({ length: 1_100 }, (_, index) => `unknown user ${index}`))
  await kill(['status 503', 'status 503'])
  await kill(['status 404'])
  await page.goto(`${web.adminUrl}/#dead`)
  await expect.poll(counts, patience).toEqual(['1,100', '2', '1'])
  const remove = await prepare('unknown user …', 'Delete 1,100')
  await kill(['unknown user 7'])
  await remove()
  await expect.poll(dead, patience).toBe(4)
  seen.isBroken = false
  await (await prepare('status 503', 'Replay 2'))()
  await expect.poll(() => seen.ran, patience).toEqual(['status 503', 'status 503'])
  const left = (await web.deadLetters.list()).map(({ failures }) => failures[0]?.message)
  expect(left).toEqual([expect.stringMatching(/status 404$/), expect.stringMatching(/user 7$/)])
})

it('says that a row covers any error text without the payloads scope', async () => {
  const { web, page, rows, counts, dead, kill, prepare } = await start(tokens.jobs)
  await kill(['unknown user', 'mailbox full'])
  await page.goto(`${web.adminUrl}/#dead`)
  await expect.poll(counts, patience).toEqual(['2'])
  const remove = await prepare('Any error with the code ERR_NODOSUM_REMOTE_ERROR', 'Delete 2')
  expect(await rows.textContent()).not.toMatch(/unknown user|mailbox/)
  await remove()
  await expect.poll(dead, patience).toBe(0)
})

it('says that a retried job has left the queue, if its method keeps nothing', async () => {
  const { web, page, seen, kill } = await start(tokens.operate)
  const [sent] = await kill(['unknown user'])
  seen.isBroken = false
  await page.goto(`${web.adminUrl}/#jobs?job=${encodeURIComponent(String(sent?.id))}`)
  await page.getByRole('dialog').getByRole('button', { name: 'Retry', exact: true }).click()
  await page.getByText('This job has left the queue.').waitFor()
  expect(seen.ran).toEqual(['unknown user'])
})

it('keeps an open row and its Replay button in place while more jobs die', async () => {
  const { web, page, rows, counts, kill, prepare } = await start(tokens.operate)
  await kill(['status 503', 'status 503'])
  await kill(['status 404'])
  await page.goto(`${web.adminUrl}/#dead`)
  await expect.poll(counts, patience).toEqual(['2', '1'])
  await prepare('status 503', 'Replay 2')
  const replay = rows.getByRole('button', { name: 'Replay' })
  const offset = () =>
    replay.evaluate(
      (button) =>
        button.getBoundingClientRect().top -
        (button.closest('table')?.getBoundingClientRect().top ?? 0),
    )
  await rows.getByText('after 1 attempt').first().waitFor()
  const before = await offset()
  await kill(['status 503', 'status 404', 'status 404', 'status 404'])
  await expect.poll(async () => (await counts()).toSorted(), patience).toEqual(['3', '4'])
  expect(await offset()).toBeCloseTo(before, 0)
  expect(await rows.locator('input:focus').inputValue()).toBe('mail')
  await rows.getByText('Inspect, replay or delete').first().click()
  await expect.poll(counts, patience).toEqual(['4', '3'])
})

it('keeps a typed confirmation while the cluster report is late', async () => {
  const { web, page, seen, kill, prepare } = await start(tokens.operate)
  await kill(['status 503'])
  await page.clock.install()
  await page.goto(`${web.adminUrl}/#dead`)
  const replay = await prepare('status 503', 'Replay 1')
  await page.evaluate(`{
    const main = document.querySelector('main')
    const mark = () => main.matches('.is-old') && document.body.classList.add('was-late')
    new MutationObserver(mark).observe(main, { attributes: true })
  }`)
  const wasLate = async () => {
    await page.clock.runFor(10_000)
    return await page.locator('.was-late').count()
  }
  await expect.poll(wasLate, patience).toBe(1)
  seen.isBroken = false
  await replay()
  await expect.poll(() => seen.ran, patience).toEqual(['status 503'])
})

it('drops a row whose jobs someone else has replayed', async () => {
  const { web, page, seen, counts, kill } = await start(tokens.operate)
  await kill(['status 503'])
  await page.clock.install()
  await page.goto(`${web.adminUrl}/#dead`)
  await expect.poll(counts, patience).toEqual(['1'])
  seen.isBroken = false
  await web.deadLetters.replay({})
  const later = async () => {
    await page.clock.fastForward(60_000)
    return await counts()
  }
  await expect.poll(later, patience).toEqual([])
})

it('counts superseded jobs for a deletion, marks them, and asks before it retries one', async () => {
  const { web, page, seen, dead } = await start(tokens.operate)
  for (const id of ['a', 'b', 'c']) await web.enqueue(mail.send, `old ${id}`, { id })
  await expect.poll(dead, patience).toBe(3)
  seen.isBroken = false
  for (const id of ['a', 'b']) await web.enqueue(mail.send, `new ${id}`, { id })
  await expect.poll(() => seen.ran.toSorted(), patience).toEqual(['new a', 'new b'])
  await page.goto(`${web.adminUrl}/#jobs?state=dead&application=mail`)
  const rows = page.locator('.job-table tbody tr')
  await expect.poll(() => rows.filter({ hasText: 'Dead, superseded' }).count(), patience).toBe(2)
  const retry = async (id: string) => {
    await page.getByRole('checkbox', { name: `Select ${id}`, exact: true }).check()
    await page.getByRole('button', { name: 'Retry', exact: true }).click()
  }
  await retry('c')
  await expect.poll(() => seen.ran.at(-1), patience).toBe('old c')
  await retry('a')
  await page.getByText('Retry 1 superseded job?').waitFor()
  expect(seen.ran).toHaveLength(3)
  await page.getByRole('button', { name: 'Retry 1 job anyway' }).click()
  await expect.poll(() => seen.ran.at(-1), patience).toBe('old a')
  await expect.poll(() => rows.count(), patience).toBe(1)
  await page.getByRole('button', { name: 'Delete all…' }).click()
  await page.getByText('Delete 1 dead job of mail?').waitFor()
})

it('links to the dead letters from every screen, and follows a replay to its end', async () => {
  const { web, page, seen, counts, kill, prepare } = await start(tokens.operate)
  await kill(Array(300).fill('status 503'))
  await page.goto(`${web.adminUrl}/#schedules`)
  await page.locator('header').getByRole('link', { name: 'Dead letters' }).click()
  seen.isBroken = false
  await (await prepare('status 503', 'Replay 300'))()
  await expect.poll(counts, { timeout: 20_000 }).toEqual([''])

  seen.isBroken = true
  const [again] = await kill(['status 404'])
  await page.goto(`${web.adminUrl}/#jobs?find=${again?.messageId}`)
  const found = page.locator('#job-search tbody tr')
  await found.waitFor()
  await web.deadLetters.purge({})
  await found.waitFor({ state: 'detached', timeout: 20_000 })
})
