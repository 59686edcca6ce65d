// @module-tag release
/** The screens and the CLI reveal a slow method and a throwing one, beside a method that is slow everywhere. */
import { metricsText, type Node } from 'nodosum'
import { expect, it } from 'vitest'
import { nodosum } from '../../../apps/cli/test/in-process.ts'
import { callUnevenShop, unevenNodes, unevenShop } from '../../../docs/test/pictures/uneven-shop.ts'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { scratch, startNode } from '../../support/start-nodes.ts'
import { oneBrowser } from './browser.ts'

const newPage = oneBrowser()
const tokens = { read: 'r'.repeat(32), payloads: 'p'.repeat(32) }

it('names the method, the node, the start and the error', async () => {
  const shared = {
    cluster: 'uneven',
    profile: 'development',
    developmentDirectory: scratch(),
    admin: { port: 0, tokens },
  } as const
  const nodes: Node[] = []
  for (const name of unevenNodes)
    nodes.push(await startNode({ ...shared, ...unevenShop(name, () => true) }))
  await settled(nodes)
  const [web, throwing] = nodes as [Node, Node]
  using _traffic = callUnevenShop(web)
  const page = await newPage({ extraHTTPHeaders: { authorization: `Bearer ${tokens.payloads}` } })
  const text = (selector: string) =>
    expect.poll(
      async () => (await page.locator(selector).allInnerTexts()).join(' ').replaceAll(/\s+/g, ' '),
      { timeout: patienceMs },
    )

  await page.goto(`${web.adminUrl}/`)
  await text('.problems').toContain('prices/quote is slow on shop-4')
  await text('.problems').not.toContain('reports/build')
  await text('#requests').toContain('prices/quote')
  await page.locator('.problems a[href="#methods?application=prices&method=quote"]').first().click()
  await text('h1').toBe('prices/quote is slow on shop-4')
  await text('#request-nodes tbody tr:first-child').toMatch(
    /^shop-4 .*, pid \d+ Slow since \d\d:\d\d:\d\d: about 1\.\d+ s/,
  )
  await page.getByRole('link', { name: 'Show all methods' }).click()
  await text('#served').toMatch(/prices\/list request, on 5 nodes Errors on shop-2 since/)
  await text('#thrown').toMatch(
    /TypeError: no currency for product … prices\/list, \d+ times on shop-2; first at/,
  )
  await page.setViewportSize({ width: 360, height: 800 })
  expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(360)

  await page.setExtraHTTPHeaders({ authorization: `Bearer ${tokens.read}` })
  await page.reload()
  await text('#thrown').toContain('require the payloads scope')
  await text('body').not.toContain('currency')

  const run = async (token: string, ...argv: string[]) =>
    (await nodosum(['methods', ...argv, '--url', String(web.adminUrl)], { NODOSUM_TOKEN: token }))
      .stdout
  expect(await run(tokens.read)).toMatch(/prices\/quote +request +5 .*slow on shop-4 for/)
  expect(await run(tokens.read, 'prices/list')).toMatch(/\nshop-2 .*errors on shop-2 for/)
  expect(await run(tokens.payloads, '--errors')).toContain('TypeError: no currency')
  expect(await run(tokens.read, '--errors')).toBe('')
  expect(await metricsText(throwing)).toMatch(
    /^nodosum_method_errors_total\{.*method="list",kind="request".*\} [1-9]/m,
  )
})
