/** Takes the pictures in docs/images from real clusters. It needs Chromium and PostgreSQL. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createNode, type Node } from 'nodosum'
import { chromium } from 'playwright-core'
import { Story } from '../../../apps/bazaar/src/story.ts'
import { buildPage } from '../../../apps/dashboard/src/build-page.ts'
import { PostgresServer } from '../../../tools/test-support/src/postgres-server.ts'
import { pathOf } from '../../../tools/test-support/src/system-programs.ts'
import { importAlbums, startImporter } from './photo-importer.ts'
import { callUnevenShop, unevenNodes, unevenShop } from './uneven-shop.ts'

const images = join(import.meta.dirname, '../../images')
const directory = mkdtempSync(join(tmpdir(), 'nodosum-pictures-'))
await buildPage()
const browser = await chromium.launch({
  executablePath: pathOf('chromium') as string,
  chromiumSandbox: process.getuid?.() !== 0,
})
const results = await Promise.allSettled([takeOverview(), takeJobs(), takeMethods()])
await browser.close()
rmSync(directory, { recursive: true, force: true })
for (const result of results) if (result.status === 'rejected') throw result.reason
// An abandoned demo leaves its customers' node running in this process.
process.exit(0)

async function takeOverview(): Promise<void> {
  const story = new Story({
    directory: join(directory, 'bazaar'),
    processes: 5,
    ordersPerSecond: 8,
    onEvent: () => undefined,
  })
  try {
    await story.open()
    // The charts need some history.
    await sleep(90_000)
    const page = await browser.newPage({ viewport: { width: 1280, height: 542 } })
    page.setDefaultTimeout(90_000)
    await page.goto(story.view().dashboard ?? '')
    await page.goto(`${page.url()}#node:bazaar-2`)
    await page.getByLabel('Type bazaar-2 to confirm: Kill the process').fill('bazaar-2')
    await page.getByRole('button', { name: 'Kill' }).click()
    await page.keyboard.press('Escape')
    await page.mouse.move(0, 0)
    await page.locator('.happened').getByText('has recovered').waitFor()
    await sleep(8_000)
    await page.evaluate('scrollTo({ top: 0, behavior: "instant" })')
    await page.screenshot({ path: join(images, 'dashboard.png') })
  } finally {
    story.abandon()
  }
}

async function takeJobs(): Promise<void> {
  const database = await PostgresServer.start()
  const nodes: Node[] = []
  try {
    for (const nodeId of ['worker-1', 'worker-2'])
      nodes.push(await startImporter(nodeId, database, join(directory, 'gallery')))
    const node = nodes[0] as Node
    await importAlbums(node, 280)
    const page = await browser.newPage({
      viewport: { width: 1440, height: 1_000 },
      reducedMotion: 'reduce',
    })
    await page.goto(`${node.adminUrl}/#jobs?application=photos&state=completed`)
    await page.locator('.job-table').waitFor()
    for (const state of ['retrying', 'dead'])
      await page.getByText(`Groups with ${state} jobs`).waitFor()
    await page.evaluate('scrollTo(0, 0)')
    await page.screenshot({ path: join(images, 'jobs.png') })
  } finally {
    await Promise.all(nodes.map((node) => node.close()))
    await database.stop()
  }
}

async function takeMethods(): Promise<void> {
  const developmentDirectory = join(directory, 'shop')
  const shared = { cluster: 'shop', profile: 'development', admin: { port: 0 } } as const
  const nodes: Node[] = []
  let isFaulty = false
  try {
    for (const nodeId of unevenNodes) {
      const own = unevenShop(nodeId, () => isFaulty)
      nodes.push(await createNode({ ...shared, developmentDirectory, logLevel: 'error', ...own }))
    }
    using _traffic = callUnevenShop(nodes[0] as Node)
    await sleep(20_000)
    isFaulty = true
    const page = await browser.newPage({ viewport: { width: 1280, height: 720 } })
    await page.goto(`${nodes[0]?.adminUrl}/#methods`)
    await page.getByText('Slow on shop-4').waitFor({ timeout: 90_000 })
    await page.screenshot({ path: join(images, 'methods.png') })
  } finally {
    await Promise.all(nodes.map((node) => node.close()))
  }
}
