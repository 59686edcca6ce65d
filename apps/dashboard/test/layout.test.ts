// @module-tag release
/** Measures in a real browser that no text of the overview is cut off, whatever the width and the names. */
import { createHash } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Browser, chromium } from 'playwright-core'
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest'
import { verdictOf } from '../../../packages/admin/src/core/verdict.ts'
import { pathOf, requirePrograms } from '../../../tools/test-support/src/system-programs.ts'
import { buildPage } from '../src/build-page.ts'
import { FixtureServer } from './fixture-server.ts'
import { atMs, type Recording, recordCluster } from './recorded-cluster.ts'

requirePrograms('chromium')

const folder = mkdtempSync(join(tmpdir(), 'nodosum-layout-'))
let browser: Browser

beforeAll(async () => {
  await buildPage(folder)
  browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    chromiumSandbox: process.getuid?.() !== 0,
  })
}, 60_000)
afterAll(async () => {
  await browser?.close()
  rmSync(folder, { recursive: true })
})

/** The limits, and the narrowest width of each layout. */
const widths = [360, 640, 861, 1_101, 1_181, 1_421, 1_920]

const hashOf = (name: string): string => createHash('sha256').update(name).digest('hex')
const namings = {
  generated: (name: string) => `node-${hashOf(name).slice(0, 12)}`,
  long: (name: string) => hashOf(name).slice(0, 63),
}

function recordProblems(count: number, rename: (name: string) => string): Recording {
  const hasFailure = count > 1
  const recording = recordCluster(hasFailure ? 'failed' : 'well', 6)
  const problems = Array.from({ length: count - Number(hasFailure) }, (_, index) => ({
    title: `payments/charge${index} is failing`,
    detail: 'payments/charge threw on 30 of its last 100 calls',
    remedy: 'Find the error with "nodosum tap payments".',
    severity: ['major', 'minor', 'critical'][index % 3],
    sinceMs: atMs - index * 3_600_000,
  }))
  for (const row of Object.values(recording.report.nodes).slice(2))
    Object.assign(row, { checks: [{ name: 'handlers', status: 'ok', detail: '', problems }] })
  const renamed = JSON.parse(
    JSON.stringify(recording).replace(/shop-\d|shop|payments|charge/g, rename),
  ) as Recording
  const { report } = renamed
  const verdict = verdictOf({ ...report, incidents: [], failures: [] })
  return { ...renamed, report: { ...report, verdict } }
}

/** Runs in the page. Lists the texts that leave the window, their own block, or a box that clips or scrolls them. */
function findCutOff(): readonly string[] {
  const root = document.documentElement
  const found = root.scrollWidth > root.clientWidth ? ['the page scrolls sideways'] : []
  const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  const range = document.createRange()
  while (texts.nextNode()) {
    const { parentElement: parent, textContent } = texts.currentNode
    if (parent === null || parent.closest('.for-readers, .skip') || !textContent?.trim()) continue
    range.selectNodeContents(texts.currentNode)
    const { left, right, width } = range.getBoundingClientRect()
    const boxes = [
      root,
      parent.closest('.scrolls, nav, dialog'),
      parent.closest('h1, p, dd, td, .title'),
    ]
    const isCut = boxes.some((box) => {
      const limits = box?.getBoundingClientRect()
      return limits !== undefined && (left < limits.left - 1 || right > limits.right + 1)
    })
    if (width > 0 && isCut) found.push(`${parent.closest('[id]')?.id}: ${textContent}`)
  }
  return found
}

it.each([
  [0, 'generated'],
  [1, 'long'],
  [12, 'generated'],
  [12, 'long'],
] as const)(
  'cuts nothing off with %i problems and %s names',
  { timeout: 120_000 },
  async (count, naming) => {
    const server = await FixtureServer.start(folder, recordProblems(count, namings[naming]))
    onTestFinished(() => server.close())
    const page = await browser.newPage({ timezoneId: 'UTC' })
    onTestFinished(() => page.close())
    await page.goto(`${server.url}#node:${namings[naming]('shop-3')}`)
    await page.locator('#events li').first().waitFor()
    expect(await page.getByRole('list', { name: 'Problems' }).getByRole('listitem').count()).toBe(
      count,
    )
    for (const width of widths) {
      await page.setViewportSize({ width, height: 900 })
      // The charts and the ring follow a new width in a later frame.
      await expect
        .poll(() => page.evaluate(findCutOff), { message: `at ${width} px`, timeout: 15_000 })
        .toEqual([])
    }
  },
)
