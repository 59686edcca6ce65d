import assert from 'node:assert/strict'
import { chromium } from 'playwright-core'
import { startNginx } from '../../../test-support/src/nginx.ts'
import { pathOf, requirePrograms } from '../../../test-support/src/system-programs.ts'

/** The content of `app/ops/cluster/[[...path]]/route.js`. */
export const dashboardRoute = `
import { cookies } from 'next/headers'
import { nextAdmin } from 'nodosum'

const authorize = async () => {
  const user = (await cookies()).get('login')?.value
  return user ? { user, scopes: ['operate'] } : null
}
const actions = { flush: { title: 'Flush', text: '', run: () => console.log('flushed') } }
export const { GET, POST, DELETE } = nextAdmin(() => clusterNode, { authorize, actions })
`

/** Signs in through nginx and runs the action. The page stays open during `whileOpen`. */
export async function useDashboard(
  serverUrl: string,
  whileOpen: () => Promise<void>,
): Promise<void> {
  requirePrograms('chromium')
  const proxy = await startNginx({ ports: [Number(new URL(serverUrl).port)] })
  try {
    await using browser = await chromium.launch({
      executablePath: pathOf('chromium') as string,
      chromiumSandbox: process.getuid?.() !== 0,
      args: ['--host-resolver-rules=MAP shop.test 127.0.0.1', '--no-proxy-server'],
    })
    const url = `http://shop.test:${proxy.port}`
    const page = await browser.newPage()
    await page.goto(`${url}/ops/cluster`)
    await page.getByText('Sign in to the application').waitFor()
    await page.context().addCookies([{ name: 'login', value: 'ada', url }])
    await page.getByRole('button', { name: 'Reload' }).click()
    await page.getByText('Signed in as ada').waitFor()
    await page.getByRole('navigation').getByRole('link', { name: 'Nodes' }).click()
    assert.equal(page.url(), `${url}/ops/cluster/#nodes`)
    await page.locator('#nodes td a').first().click()
    const field = page.getByLabel('to confirm: Flush')
    await field.fill(String(await field.getAttribute('placeholder')).replace('Type ', ''))
    await field.press('Enter')
    await page.getByText('The node has started it').waitFor()
    await whileOpen()
  } finally {
    await proxy.stop()
  }
}
