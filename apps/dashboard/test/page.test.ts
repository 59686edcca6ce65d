// @module-tag release
/** Tests the dashboard in a real browser against recorded clusters. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import axe from 'axe-core'
import { type Browser, chromium, type Page } from 'playwright-core'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import { pathOf, requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { buildPage } from '../src/build-page.ts'
import { FixtureServer } from './fixture-server.ts'
import { type Recording, recordCluster, type Scene } from './recorded-cluster.ts'
import { overviewOf, retryingJob } from './recorded-jobs.ts'
import { recordLocks, recordSchedules } from './recorded-locks.ts'

requirePrograms('chromium')

const folder = mkdtempSync(join(tmpdir(), 'nodosum-page-'))
let browser: Browser
let server: FixtureServer
let page: Page
/** Page errors, missing files and CSP violations. */
let pageErrors: string[]

beforeAll(async () => {
  await buildPage(folder)
  browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    // Chromium refuses to run as root with its sandbox.
    chromiumSandbox: process.getuid?.() !== 0,
  })
  page = await newPage()
})
afterAll(async () => {
  await browser?.close()
  rmSync(folder, { recursive: true })
})
beforeEach(async () => {
  pageErrors = []
  // Each server has a new port, so its pages share no stored state with earlier tests.
  server = await FixtureServer.start(folder, recordCluster('well', 6))
  await page.setViewportSize({ width: 1440, height: 900 })
  await page.emulateMedia({ colorScheme: 'light' })
})
afterEach(async () => {
  await page.goto('about:blank')
  await page.unrouteAll({ behavior: 'ignoreErrors' })
  await server.close()
  expect(pageErrors).toEqual([])
})

async function newPage(): Promise<Page> {
  const made = await browser.newPage({ timezoneId: 'UTC' })
  made.setDefaultTimeout(30_000)
  made.on('pageerror', ({ message }) => pageErrors.push(message))
  made.on('response', (response) => {
    if (response.status() === 404) pageErrors.push(`missing: ${response.url()}`)
  })
  made.on('console', (message) => {
    // The browser logs responses such as 401, which the page expects.
    const isAnswer = message.text().startsWith('Failed to load resource')
    if (message.type() === 'error' && !isAnswer) pageErrors.push(message.text())
  })
  return made
}

const title = (): Promise<string | null> => page.locator('h1').textContent()
const focused = (): Promise<string | undefined> =>
  page.evaluate(() => document.activeElement?.textContent?.trim())
const drawer = () => page.getByRole('dialog')

async function open(recording: Recording, hash = ''): Promise<void> {
  server.play(recording)
  await page.goto(server.url + hash)
  await page.locator('header').waitFor()
}

/** The accessibility violations that axe finds, with their locations. */
async function accessibilityViolations(): Promise<readonly string[]> {
  await page.evaluate(axe.source)
  return page.evaluate(async () => {
    const { violations } = await (window as unknown as { axe: typeof axe }).axe.run()
    return violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
    )
  })
}

describe('schedules and locks', () => {
  const respond = (path: string, json: unknown, status = 200) =>
    page.route(`${server.url}api/v1/${path}*`, (route) => route.fulfill({ json, status }))
  const runNow = () => page.getByRole('button', { name: 'Run now: report' })
  afterEach(async () => {
    await page.goto('about:blank')
    await page.unrouteAll({ behavior: 'ignoreErrors' })
  })

  it('runs a schedule once confirmed, and withdraws its headline and actions in an outage', async () => {
    await respond('schedules', recordSchedules({}))
    await open(recordCluster('well', 3), '#schedules')
    await runNow().click()
    expect(await accessibilityViolations()).toEqual([])
    // A pause makes the page stale, which clears the form.
    await vi.waitFor(async () => {
      if (server.asked.length > 0) return
      await page.getByPlaceholder('Type report').fill('report')
      await page.keyboard.press('Enter')
      await page.getByText('The run is queued').waitFor()
    }, 30_000)
    expect(server.asked).toEqual(['POST schedules/report/trigger'])
    await respond('schedules', { title: 'No quorum' }, 503)
    await page.getByText('The state of the schedules is unknown').waitFor()
    expect(await runNow().count()).toBe(0)
  })

  it('revokes the lease that it has shown, once confirmed, and reports a refusal', async () => {
    const report = recordLocks(['shop-1', 'shop-2'])
    await page.setViewportSize({ width: 360, height: 800 })
    await respond('cluster/locks', report)
    await open(recordCluster('well', 3), '#locks')
    const revoke = async () => {
      await page.getByRole('button', { name: 'Revoke mailer' }).click()
      const sent = page.waitForRequest(/revoke$/)
      await page.getByRole('button', { name: 'Revoke the lock' }).click()
      return (await sent).postDataJSON()
    }
    await respond('cluster/locks/revoke', { detail: 'It has changed hands.' }, 409)
    const token = report.locks[1]?.holder?.token
    expect(await revoke()).toEqual({ name: 'singleton/mailer', holder: 'shop-1', token })
    await page.getByRole('dialog').getByText('It has changed hands.').waitFor()
    await page.getByRole('button', { name: 'Close' }).click()
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(360)
    expect(await accessibilityViolations()).toEqual([])
    await respond('cluster/locks/revoke', {})
    await revoke()
    await page.getByText('The lock was revoked.').waitFor()
  })

  it('shows both views to a read-only token on a phone, without actions', async () => {
    server.scopes = ['read']
    await page.setViewportSize({ width: 390, height: 800 })
    await respond('schedules', recordSchedules({}))
    await respond('cluster/locks', recordLocks(['shop-1', 'shop-2', 'shop-3']))
    await open(recordCluster('well', 3), '#schedules')
    await page.getByRole('row', { name: /report .* succeeded .* in 47.min/ }).waitFor()
    expect(await runNow().count()).toBe(0)
    await page.getByRole('link', { name: 'Locks', exact: true }).click()
    await page.getByRole('row', { name: /invoices.* shop-1 for 4.min.* longest 12.s/ }).waitFor()
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
    expect(await accessibilityViolations()).toEqual([])
  })
})

describe('topics and state per key', () => {
  it('are hidden if the report has none', async () => {
    await open(recordCluster('well', 3))
    await page.locator('#applications').waitFor()
    expect(await page.locator('#topics, #state').count()).toBe(0)
  })

  it('show gaps and losses, and long names as text on a phone', async () => {
    const recording = recordCluster('well', 3)
    const quiet = {
      nodes: ['shop-1'],
      subscriptions: 2,
      published: 9,
      publishedPerS: 12,
      received: 9,
      receivedPerS: 24,
      dropped: 0,
      handlerErrors: 0,
      gaps: {},
    }
    const long = `chat/<i>${'x'.repeat(100)}`
    const topics = { 'cache/changed': quiet, [long]: { ...quiet, gaps: { failed: 3 } } }
    const carts = {
      entries: 5,
      fullest: 1,
      waiting: 0,
      uses: 9,
      usesPerS: 1,
      loads: 6,
      evicted: 1,
      invalidated: 0,
      received: 0,
      lost: 2,
    }
    await page.setViewportSize({ width: 390, height: 800 })
    await open({ ...recording, report: { ...recording.report, topics, state: { carts } } })
    await page.getByText(`Subscribers of ${long} may have missed messages.`).waitFor()
    expect(await page.locator('#topics tbody tr').first().textContent()).toMatch(
      /<i>x+2 on 1.node12.\/s.*3 failed/,
    )
    await page.getByText('evict old ones in carts. A handover lost entries of carts.').waitFor()
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
    expect(await accessibilityViolations()).toEqual([])
  })
})

it('leaves out requests and dead letters if there are none, and says what each node runs', async () => {
  const { report, history, ...rest } = recordCluster('well', 3)
  const json = { errors: [], count: 0, isAtLeast: false, silent: {} }
  await page.route(`${server.url}api/v1/dead-letters/errors`, (route) => route.fulfill({ json }))
  const read = page.waitForResponse(/dead-letters/)
  await open({
    ...rest,
    report: { ...report, slowest: [], signals: { ...report.signals, answeredPerS: 0 } },
    history: { ...history, answeredPerS: history.answeredPerS.map(() => 0) },
  })
  await read
  await page.locator('#nodes').getByText('runs catalog, notifications and storefront').waitFor()
  await page.locator('.ring').getByText('3 applications').waitFor()
  expect(await page.locator('#requests, #dead').count()).toBe(0)
  expect(
    await page.locator('header, .ring, #signals, #nodes, #applications').allTextContents(),
  ).not.toContainEqual(expect.stringMatching(/request|p99|dead letters/i))
  expect(await accessibilityViolations()).toEqual([])
})

describe('cluster states', () => {
  const titles: Readonly<Record<Scene, string>> = {
    well: 'All 6 nodes are healthy',
    failed: '5 of 6 nodes are healthy',
    'lost messages': '5 of 6 nodes are healthy',
    partial: 'All 6 nodes are healthy',
    split: '1 problem needs attention',
    alone: 'shop-1 is the only node',
    starting: 'shop-1 is starting',
  }
  it.each(Object.entries(titles))(
    '%s: shows the right title and has no accessibility violations',
    async (scene, expected) => {
      await open(recordCluster(scene as Scene, 6))
      expect(await title()).toBe(expected)
      expect(await accessibilityViolations()).toEqual([])
      await page.emulateMedia({ colorScheme: 'dark' })
      expect(await accessibilityViolations()).toEqual([])
    },
  )

  it('lists the three unhealthy nodes of 100 first', async () => {
    await open(recordCluster('failed', 100))
    const rows = page.locator('#nodes table').first().locator('tbody tr')
    expect(await rows.locator('td:first-child a').allTextContents()).toEqual([
      'shop-042',
      'shop-017',
      'shop-088',
    ])
    expect(await accessibilityViolations()).toEqual([])
  })

  it('shows when the connection was lost, and reconnects automatically', async () => {
    await open(recordCluster('failed', 6))
    server.isAnswering = false
    server.disconnect()
    await page.getByText('Lost the connection to shop-1.').waitFor()
    expect(await title()).toBe('5 of 6 nodes were healthy')
    const elsewhere = page.locator('.banner').getByRole('link', { name: 'shop-3' })
    expect(await elsewhere.getAttribute('href')).toBe('http://10.0.3.12:6970')
    expect(await page.locator('.happened').textContent()).toContain(
      'stopped answering since 03:12:29',
    )
    expect(await accessibilityViolations()).toEqual([])
    server.isAnswering = true
    server.play(recordCluster('well', 6))
    await page.getByRole('heading', { name: 'All 6 nodes are healthy' }).waitFor()
    await page.locator('.banner').waitFor({ state: 'detached' })
  })

  it("shows the age of stale data, even if the browser's clock is wrong", async () => {
    server.play(recordCluster('failed', 6))
    server.isReporting = false
    const other = await newPage()
    await other.clock.install({ time: new Date('2001-01-01') })
    await other.goto(server.url)
    await other.locator('#nodes').getByText('12\u00a0s ago').waitFor()
    await other.clock.runFor(18_000)
    // The fake clock keeps running after it is advanced.
    const notice = await other.getByText(/^This data is \d+\ss old\.$/).textContent()
    expect(Number.parseInt(notice?.replace(/\D+/, '') ?? '', 10)).toBeGreaterThanOrEqual(17)
    await other.close()
  })
})

it('shows a node failure live', async () => {
  await open(recordCluster('well', 6))
  const { report, events } = recordCluster('failed', 6)
  server.send('events', events)
  // The merge patch must remove the failed node's links.
  server.send('changes', { ...report, links: { ...report.links, 'shop-2': null } })
  await page.getByRole('heading', { name: '5 of 6 nodes are healthy' }).waitFor()
  expect(await page.locator('.happened').textContent()).toContain('shop-2 stopped answering 12')
  expect(await page.title()).toBe('1\u00a0node failed, shop')
  expect(await page.locator('#events .answer').textContent()).toContain(
    'from the moment shop-2 was suspected',
  )
  expect(await page.locator('#links').textContent()).toContain('Unreachable.')
})

describe('the drawer of a node', () => {
  it('opens with the mouse and closes with its button', async () => {
    await open(recordCluster('well', 6))
    await page.locator('#nodes tr', { hasText: 'shop-3' }).locator('td').nth(3).click()
    await expect
      .poll(() => drawer().getByRole('heading', { level: 2 }).textContent())
      .toBe('shop-3')
    expect(await accessibilityViolations()).toEqual([])
    await drawer().getByRole('button', { name: 'Close' }).click()
    expect(await drawer().count()).toBe(0)
  })

  it('opens with Enter, and Escape restores the focus', async () => {
    await open(recordCluster('failed', 6))
    await page.getByRole('link', { name: 'View node' }).focus()
    await page.keyboard.press('Enter')
    await drawer().waitFor()
    await expect.poll(focused).toBe('Close')
    await page.keyboard.press('Escape')
    await expect.poll(focused).toBe('View node')
    expect(await drawer().count()).toBe(0)
  })

  it('opens from a shared URL', async () => {
    await open(recordCluster('well', 6), '#node:shop-5')
    expect(await drawer().getByRole('heading', { level: 2 }).textContent()).toBe('shop-5')
  })

  it('drains a node once its name is typed in full', async () => {
    await open(recordCluster('well', 6), '#node:shop-3')
    const button = drawer().getByRole('button', { name: 'Drain' })
    const field = drawer().getByLabel('Type shop-3 to confirm: Drain shop-3')
    await field.fill('shop-')
    expect(await button.isDisabled()).toBe(true)
    await field.press('Enter')
    await field.fill('shop-3')
    await button.click()
    await drawer().getByText('Requested.').waitFor()
    expect(server.asked).toEqual(['POST members/shop-3/drain'])
  })

  it('shows the host of a failed node, and removes it', async () => {
    const recorded = recordCluster('well', 3)
    const failed = { state: 'failed', hasDataDirectory: true, process: { host: 'web-3', pid: 7 } }
    Object.assign(recorded.report.nodes['shop-3'] ?? {}, failed)
    await open(recorded, '#node:shop-3')
    await drawer().getByText('web-3, pid 7').waitFor()
    await drawer().getByLabel('Type shop-3 to confirm: Remove shop-3').fill('shop-3')
    await drawer().getByRole('button', { name: 'Remove' }).click()
    await drawer().getByText('The node was removed.').waitFor()
    expect(server.asked).toEqual(['POST members/shop-3/remove'])
  })

  it('undrains a draining node', async () => {
    const recorded = recordCluster('well', 3)
    Object.assign(recorded.report.nodes['shop-3'] ?? {}, { state: 'draining' })
    await open(recorded, '#node:shop-3')
    await drawer().getByLabel('Type shop-3 to confirm: Undrain shop-3').fill('shop-3')
    await drawer().getByRole('button', { name: 'Undrain' }).click()
    await drawer().getByText('The node accepts work.').waitFor()
    expect(server.asked).toEqual(['POST members/shop-3/undrain'])
  })

  it("offers the server's actions, except to read-only users", async () => {
    await open(recordCluster('well', 6), '#node:shop-3')
    await drawer().getByLabel('Type shop-3 to confirm: Kill the process').fill('shop-3')
    await drawer().getByRole('button', { name: 'Kill' }).click()
    await expect.poll(() => server.asked).toEqual(['POST members/shop-3/actions/kill'])
    server.scopes = ['read']
    await page.reload()
    await drawer().getByText('Resource usage').waitFor()
    expect(await drawer().getByRole('textbox').count()).toBe(0)
  })
})

describe('the jobs view', () => {
  const respond = (path: string, json: unknown, status = 200) =>
    page.route(`${server.url}api/v1/${path}`, (route) => route.fulfill({ status, json }))
  beforeEach(async () => {
    await respond('job-overview', overviewOf({ retrying: 2 }, { completed: [1], failed: [9] }))
    await respond('jobs*', { jobs: ['job-1', 'job-2'].map(retryingJob), next: null })
    await respond('jobs/job-1', retryingJob('job-1'))
    await respond('jobs/job-1/children', { calls: [] })
  })

  it('cancels the selected jobs after a confirmation, and reports those that it could not', async () => {
    await respond('jobs/job-2/cancel', { detail: 'it is running' }, 409)
    await open(recordCluster('well', 3), '#jobs')
    await page.getByRole('link', { name: '2 retrying of mail' }).click()
    await page.getByLabel('Select all on this page').click()
    await page.getByRole('button', { name: 'Cancel…' }).click()
    expect(await accessibilityViolations()).toEqual([])
    expect(server.asked).toEqual([])
    await page.getByRole('button', { name: 'Cancel 2 jobs' }).click()
    await page.getByText('Cancelled 1 job. Failed for 1 job. it is running').waitFor()
    expect(server.asked).toEqual(['POST jobs/job-1/cancel'])
  })

  it('offers the jobs scope the actions on jobs but none on nodes, and marks filtered errors', async () => {
    server.scopes = ['read', 'jobs']
    await respond('job-overview', { ...overviewOf({ retrying: 2 }), isRestricted: true })
    await open(recordCluster('well', 3), '#jobs?application=mail&state=retrying')
    await page.getByLabel('Select all on this page').waitFor()
    await page.locator('#job-errors').getByText('Access rules limit this list.').waitFor()
    await page.goto(`${server.url}#node:shop-3`)
    await drawer().getByText('Resource usage').waitFor()
    expect(await drawer().getByRole('textbox').count()).toBe(0)
  })

  it('opens a job from a shared URL on a phone, without actions or payload for a read-only user', async () => {
    server.scopes = ['read']
    await page.setViewportSize({ width: 390, height: 844 })
    await open(recordCluster('well', 3), '#jobs?application=mail&state=retrying&job=job-1')
    await drawer().getByText('result require the payloads scope.').waitFor()
    await page.getByRole('link', { name: 'job-2' }).waitFor()
    expect(await page.locator('#jobs button').allTextContents()).toEqual(['Find', 'Refresh'])
    expect(await accessibilityViolations()).toEqual([])
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
    await page.keyboard.press('Escape')
    await drawer().waitFor({ state: 'detached' })
  })
})

describe('dead letters', () => {
  const section = () => page.locator('#dead')
  /** The group of five orders whose handler failed. */
  const orders = () => section().locator('tbody tr').nth(1)
  const decide = async (): Promise<void> => {
    await open(recordCluster('failed', 6))
    await section().getByText('Seven dead letters are waiting to be replayed or deleted.').waitFor()
    await orders()
      .getByText(/^Inspect/)
      .click()
  }
  /** Waits for the reload, so that a later change of the recording does not leak into its response. */
  const press = async (name: string): Promise<void> => {
    const askedAgain = page.waitForResponse(/dead-letters\/errors$/)
    await orders().getByRole('button', { name }).click()
    await askedAgain
  }
  const reason = 'ERR_NODOSUM_REMOTE_ERROR'
  const beforeMs = Number(recordCluster('failed', 6).letters[4]?.diedMs) + 1
  const query = { application: 'shop', reason, errorId: reason, beforeMs }

  it('are grouped by error, and show payloads only with the payloads scope', async () => {
    server.scopes = ['read', 'payloads']
    await decide()
    const counts = section().locator('tbody td:first-child')
    expect(await counts.allTextContents()).toEqual(['2', '5'])
    await orders().getByText('no product has this number').waitFor()
    await orders().getByText('letter 4').click()
    await orders().getByText('"sku": "tea"').waitFor()
    expect(await accessibilityViolations()).toEqual([])
    expect(await orders().getByRole('textbox').count()).toBe(0)
    server.scopes = ['read']
    await page.reload()
    await orders()
      .getByText(/^Inspect/)
      .click()
    await orders().getByText('letter 4').click()
    await orders()
      .getByText('120\u00a0bytes. Viewing payloads requires the payloads scope.')
      .waitFor()
  })

  it('keep a typed confirmation when the browser is too busy to read the reports', async () => {
    await decide()
    const name = orders().getByRole('textbox', { name: ': Replay 5' })
    await name.fill('shop')
    await page.evaluate(() => {
      const untilMs = performance.now() + 7_000
      while (performance.now() < untilMs);
    })
    server.send('report', recordCluster('well', 6).report)
    await page.getByRole('heading', { name: 'All 6 nodes are healthy' }).waitFor()
    expect(await name.inputValue()).toBe('shop')
  })

  it('are counted, then replayed or deleted once their application is typed', async () => {
    await decide()
    const nameFor = (verb: string) => orders().getByRole('textbox', { name: `: ${verb} 5` })
    await nameFor('Replay').fill('shop')
    expect(await accessibilityViolations()).toEqual([])
    expect(server.asked).toEqual([
      `POST dead-letters/replay ${JSON.stringify({ ...query, dryRun: true })}`,
    ])
    expect(await orders().getByRole('button', { name: 'Delete' }).isDisabled()).toBe(true)
    await press('Replay')
    await orders().getByText('Replay started.').waitFor()
    await nameFor('Delete').fill('shop')
    await press('Delete')
    await orders().getByText('Deleted.', { exact: true }).waitFor()
    expect(server.asked.slice(1)).toEqual(
      ['replay', 'purge'].map((verb) => `POST dead-letters/${verb} ${JSON.stringify(query)}`),
    )
    // The list reloads immediately after an action, whose outcome takes the place of the row.
    await page.route(/dead-letters\/purge$/, (route) =>
      route.fulfill({ json: { count: 5, nodes: { 'shop-1': 5 }, silent: {} } }),
    )
    server.play(recordCluster('well', 6))
    await nameFor('Delete').fill('shop')
    await press('Delete')
    await section().getByText('No dead letters.').waitFor()
    expect(await section().locator('tbody').getByRole('status').textContent()).toMatch(
      /^Deleted 5\sjobs for shop/,
    )
  })

  it('are exported as JSON lines', async () => {
    server.scopes = ['read', 'payloads']
    await decide()
    const saving = page.waitForEvent('download')
    await orders().getByRole('button', { name: 'Export' }).click()
    const saved = await saving
    expect(saved.suggestedFilename()).toBe('dead-letters-shop-placed.ndjson')
    const lines = readFileSync(await saved.path(), 'utf8')
      .trimEnd()
      .split('\n')
    expect(lines.map((line) => JSON.parse(line))).toMatchObject(
      Array.from({ length: 5 }, (_, index) => ({
        messageId: `letter ${index}`,
        payload: { sku: 'tea' },
      })),
    )
  })
})

it('signs in with a token', async () => {
  server.token = 'a'.repeat(32)
  await page.goto(server.url)
  const field = page.getByLabel('Token')
  await field.fill('wrong')
  expect(await accessibilityViolations()).toEqual([])
  await field.press('Enter')
  await page.getByText('Wrong token: No scope has it.').waitFor()
  await field.fill(server.token)
  await field.press('Enter')
  await page.getByRole('heading', { name: 'All 6 nodes are healthy' }).waitFor()
})

it('keyboard shortcuts find a node, jump to sections and toggle the theme, until turned off', async () => {
  await open(recordCluster('well', 6))
  const background = (): Promise<string> =>
    page.evaluate(() => getComputedStyle(document.body).backgroundColor)
  await page.keyboard.press('t')
  await expect.poll(background).toBe('rgb(16, 17, 19)')
  await page.keyboard.press('4')
  const links = page.getByRole('navigation').getByRole('link', { name: 'Links' })
  await expect.poll(() => links.getAttribute('aria-current')).toBe('true')
  await page.keyboard.press('/')
  await page.keyboard.type('p-4')
  await page.keyboard.press('Enter')
  await expect.poll(() => drawer().getByRole('heading', { level: 2 }).textContent()).toBe('shop-4')
  await page.keyboard.press('Escape')
  await page.getByRole('button', { name: 'Keyboard shortcuts are on' }).click()
  await page.keyboard.press('t')
  expect(await background()).toBe('rgb(16, 17, 19)')
})

it('sorts nodes by a column, and keeps the focus on its button across updates', async () => {
  const recording = recordCluster('well', 6)
  await open(recording)
  const button = page.locator('#nodes').getByRole('button', { name: 'Busy' })
  await button.focus()
  await page.keyboard.press('Enter')
  const first = page.locator('#nodes tbody tr td a').first()
  await expect.poll(() => first.textContent()).toBe(recording.report.signals.busiestNode)
  server.send('changes', { atMs: recording.report.atMs + 1_000 })
  await page.locator('header').getByText('03:12:42').waitFor()
  expect(await focused()).toBe('Busy')
})

it('hovering over a chart shows the values of that second', async () => {
  await open(recordCluster('failed', 6))
  const charts = page.locator('.signals .u-over')
  await charts.first().hover({ position: { x: 300, y: 20 } })
  await page
    .locator('.signal.axis')
    .getByText(/^at 03:1\d:\d\d$/)
    .waitFor()
  expect(await page.locator('.signal', { hasText: 'Failed calls' }).textContent()).toContain(
    'in this second',
  )
  await page.mouse.move(5, 5)
  await page.locator('.signal.axis').getByText(/^at/).waitFor({ state: 'detached' })
})

it('arrow keys move through the link matrix and describe each cell', async () => {
  await open(recordCluster('well', 6))
  await page.locator('.matrix td[tabindex="0"]').focus()
  await page.keyboard.press('ArrowDown')
  await page.keyboard.press('ArrowRight')
  await page
    .locator('#links')
    .getByText(/^shop-2 to shop-3: \d\.\d\sms, usually/)
    .waitFor()
})

it('escapes user-provided text', async () => {
  const recording = recordCluster('well', 6)
  const evil = '<img src=x onerror="document.title=\'owned\'">'
  const [first] = recording.events
  const nodes = Object.entries(recording.report.nodes).map(([name, row]) => [
    name === 'shop-6' ? evil : name,
    { ...row, tags: { zone: evil } },
  ])
  const report = { ...recording.report, cluster: evil, nodes: Object.fromEntries(nodes) }
  const event = { ...first, id: 'evil', text: evil, by: evil } as Recording['events'][number]
  await open({ ...recording, report, events: [event] })
  await page.locator('#events').getByText(evil).first().waitFor()
  expect(await page.locator('img').count()).toBe(0)
  expect(await page.title()).toContain(evil)
})

it('a URL with a section fragment scrolls to that section', async () => {
  await open(recordCluster('well', 6), '#requests')
  const requests = page.getByRole('navigation').getByRole('link', { name: 'Requests' })
  await expect.poll(() => requests.getAttribute('aria-current')).toBe('true')
})

it('on a phone nothing is wider than the window', async () => {
  await page.setViewportSize({ width: 390, height: 844 })
  for (const size of [6, 100]) {
    await open(recordCluster('failed', size))
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390)
  }
  expect(await accessibilityViolations()).toEqual([])
})
