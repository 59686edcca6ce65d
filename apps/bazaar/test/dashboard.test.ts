/** Tests the dashboard in a real browser while a shop process is killed and restarted. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Browser, chromium, type Page } from 'playwright-core'
import { afterEach, expect, it, vi } from 'vitest'
import { pathOf, requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { buildPage } from '../../dashboard/src/build-page.ts'
import { Story } from '../src/story.ts'

const directory = mkdtempSync(join(tmpdir(), 'bazaar-dashboard-'))
const story = new Story({ directory, processes: 3, ordersPerSecond: 30, onEvent: () => undefined })
let browser: Browser | null = null
let page: Page | null = null

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') {
    console.error(
      story.view().events,
      await page?.locator('body').ariaSnapshot({ timeout: 5_000 }).catch(String),
    )
  }
  await browser?.close()
  story.abandon()
  rmSync(directory, { recursive: true, force: true })
})

/**
 * Waits until the page shows exactly these findings under the matching title. On a loaded machine, the page
 * also correctly lists busy nodes and minor problems, which change the title.
 */
async function waitForVerdict(
  shown: Page,
  expected: { readonly healthy: number; readonly findings: readonly RegExp[] },
  timeout = 30_000,
): Promise<void> {
  const check = async (): Promise<void> => {
    // One read, so that the title and the findings come from the same report.
    const [title, ...lines] = await shown.locator('h1, .happened li').allTextContents()
    const findings = lines.filter((line) => !/ overloaded |Minor/.test(line))
    expect(findings).toEqual(expected.findings.map((pattern) => expect.stringMatching(pattern)))
    if (findings.length < lines.length) return
    const { healthy } = expected
    expect(title).toBe(`${healthy === 4 ? 'All' : `${healthy} of`} 4 nodes are healthy`)
  }
  await vi.waitFor(check, { timeout, interval: 200 })
}

it('shows the failed node within 15 s, then no unknown outcomes, and drains another node', {
  timeout: 240_000,
}, async () => {
  requirePrograms('chromium')
  await buildPage()
  browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    chromiumSandbox: process.getuid?.() !== 0,
  })
  await story.open()
  page = await browser.newPage({ viewport: { width: 1440, height: 900 } })
  page.setDefaultTimeout(30_000)
  await page.goto(story.view().dashboard ?? '')
  await waitForVerdict(page, { healthy: 4, findings: [] })

  await page.goto(`${page.url()}#node:bazaar-2`)
  const drawer = page.getByRole('dialog')
  await drawer.getByLabel('Type bazaar-2 to confirm: Kill the process').fill('bazaar-2')
  await drawer.getByRole('button', { name: 'Kill' }).click()
  const failed = /^bazaar-2 failed \d+\s?s ago/
  await waitForVerdict(page, { healthy: 3, findings: [failed] }, 15_000)
  // The demo restarts the process.
  await waitForVerdict(page, {
    healthy: 4,
    findings: [/^bazaar-2 has recovered.*(no call to it is known to be lost|failed or timed out)/],
  })
  await page.locator('#events').getByText('bazaar-2 declared failed').waitFor()

  await page.goto(`${page.url().split('#')[0]}#node:bazaar-3`)
  await drawer.getByLabel('Type bazaar-3 to confirm: Drain bazaar-3').fill('bazaar-3')
  await drawer.getByRole('button', { name: 'Drain' }).click()
  // Under light load, the drain can finish before the page shows it in progress.
  await page
    .locator('.happened')
    .getByText(/bazaar-3 (is draining|has drained)/)
    .waitFor()
  const { balanced, text } = await story.account()
  expect({ balanced, text }).toMatchObject({ balanced: true })
})
