/** Chromium with the built page, for tests against real nodes. */
import { type Browser, type BrowserContextOptions, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, onTestFinished } from 'vitest'
import { buildPage } from '../../../apps/dashboard/src/build-page.ts'
import { pathOf, requirePrograms } from '../../../tools/test-support/src/system-programs.ts'

export const phone: BrowserContextOptions = {
  viewport: { width: 360, height: 800 },
  hasTouch: true,
  isMobile: true,
}

/** Call it at the top of a file. The function that it returns opens a page for the current test. */
export function oneBrowser(): (options?: BrowserContextOptions) => Promise<Page> {
  requirePrograms('chromium')
  let browser: Browser
  beforeAll(async () => {
    await buildPage()
    browser = await chromium.launch({
      executablePath: pathOf('chromium') as string,
      chromiumSandbox: process.getuid?.() !== 0,
    })
  })
  afterAll(() => browser?.close())
  return async (options) => {
    const page = await browser.newPage({ reducedMotion: 'reduce', timezoneId: 'UTC', ...options })
    onTestFinished(() => page.close())
    return page
  }
}
