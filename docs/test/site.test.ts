/** Builds the docs site, and uses it in a real browser that can reach only the built files. */
import { execFile } from 'node:child_process'
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { type Browser, chromium, type Page } from 'playwright-core'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { SourceTree } from '../../tools/check/src/source-tree.ts'
import { pathOf, requirePrograms } from '../../tools/test-support/src/system-programs.ts'

requirePrograms('chromium')

const docs = join(import.meta.dirname, '..')
const site = 'http://localhost/nodosum/'
const repository = 'https://github.com/nodosum/nodosum'
const built = mkdtempSync(join(tmpdir(), 'nodosum-site-'))
/** Uncaught errors, and requests for anything but the built files. */
const problems: string[] = []
let browser: Browser | undefined
let page: Page

beforeAll(async () => {
  const vitepress = join(docs, 'node_modules/vitepress/bin/vitepress.js')
  await promisify(execFile)(process.execPath, [vitepress, 'build', docs, '--outDir', built], {
    env: { ...process.env, NODE_ENV: 'production' },
  })
  browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    // Chromium refuses to run as root with its sandbox.
    chromiumSandbox: process.getuid?.() !== 0,
  })
  page = await browser.newPage({ viewport: { width: 1440, height: 900 }, reducedMotion: 'reduce' })
  page.setDefaultTimeout(90_000)
  page.on('pageerror', (error) => problems.push(error.message))
  await page.route('**', (route) => {
    const url = route.request().url()
    const path = join(built, url.slice(site.length) || 'index.html')
    if (url.startsWith(site) && existsSync(path)) return route.fulfill({ path })
    problems.push(`request for ${url}`)
    return route.abort()
  })
}, 300_000)

afterAll(async () => {
  await browser?.close()
  rmSync(built, { recursive: true, force: true })
})

it('lists every page in the navigation', () => {
  const [sidebar = ''] =
    /<aside class="VPSidebar.*?<\/aside>/s.exec(readFileSync(join(built, 'index.html'), 'utf8')) ??
    []
  const missing = new SourceTree(docs).files
    // Decision records have their own index.
    .filter((file) => file.endsWith('.md') && !/^(README|decisions\/)/.test(file))
    .filter((file) => !sidebar.includes(`href="/nodosum/${file.replace(/md$/, 'html')}"`))
  expect(missing, 'add these pages to docs/README.md').toEqual([])
})

it('links to the repository for files that are not pages', () => {
  const home = readFileSync(join(built, 'index.html'), 'utf8')
  const [content = ''] = /<main.*<\/main>/s.exec(home) ?? []
  expect(content).toContain(`href="${repository}/blob/main/ARCHITECTURE.md"`)
  expect(content).toContain(`href="${repository}/blob/main/docs/options.schema.json"`)
  expect(content).toContain(`href="${repository}/tree/main/docs/api/"`)
  expect(content).toContain('href="/nodosum/decisions/"')
})

it('has an API page for each package, and links between them', () => {
  const read = (name: string): string => readFileSync(join(built, `api/${name}.html`), 'utf8')
  for (const name of new SourceTree(join(docs, '..')).packages) {
    expect(read(name), name).toContain(`${repository}/blob/main/docs/api/${name}.md`)
  }
  expect(read('nodosum')).toContain('href="/nodosum/api/kernel.html#')
})

it('draws a diagram after navigation, and again in dark mode', async () => {
  await page.goto(site)
  await page.locator('.VPSidebar').getByRole('link', { name: 'Concepts' }).click()
  const shape = page.locator('[data-diagram] svg rect.actor').first()
  const fill = (): Promise<string> => shape.evaluate((rect) => getComputedStyle(rect).fill)
  const light = await fill()
  await page.getByRole('switch').first().click()
  await expect.poll(fill).toMatch(/^rgb\(\d\d, \d\d, \d\d\)$/)
  expect(light).toMatch(/^rgb\(2\d\d, 2\d\d, 2\d\d\)$/)
  expect(problems).toEqual([])
})

it('cuts off no code block of the tutorial', async () => {
  await page.goto(`${site}start/tutorial.html`)
  for (const width of [768, 1280, 1440]) {
    await page.setViewportSize({ width, height: 900 })
    const hiddenPixels = await page
      .locator('.vp-doc pre')
      .evaluateAll((blocks) => blocks.map((block) => block.scrollWidth - block.clientWidth))
    expect(new Set(hiddenPixels), `at ${width} px`).toEqual(new Set([0]))
  }
})

it('finds a page through the search box', async () => {
  await page.goto(`${site}start/installation.html`)
  await page.getByRole('button', { name: 'Search' }).click()
  await page.locator('#localsearch-input').fill('cron')
  await page.locator('a.result[href*="guide/schedules"]').first().waitFor()
  expect(problems).toEqual([])
})
