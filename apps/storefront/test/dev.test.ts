import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { chromium } from 'playwright-core'
import { expect, it, onTestFinished } from 'vitest'
import { freePortRange } from '../../../tools/test-support/src/free-ports.ts'
import {
  pathOf,
  requireAbilities,
  requirePrograms,
} from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { cliMain } from '../../cli/test/executable.ts'
import { eventually, longTimeouts } from './instance.ts'

/** Resolves with the URLs of two instances. */
async function startDev(): Promise<string[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'nodosum-storefront-'))
  const main = join(import.meta.dirname, '../src/main.ts')
  const dev = spawn(
    process.execPath,
    [...packageFlags, cliMain, 'dev', '--postgres', '-n', '2', main],
    {
      cwd,
      env: {
        HOST: '127.0.0.1',
        PORT: String(await freePortRange(2)),
        NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
        ...longTimeouts,
      },
    },
  )
  const exited = once(dev, 'exit')
  onTestFinished(async () => {
    dev.kill('SIGTERM')
    await exited
    rmSync(cwd, { recursive: true, force: true })
  })
  let output = ''
  for (const stream of [dev.stdout, dev.stderr]) {
    stream.on('data', (chunk) => {
      output += chunk
    })
  }
  return eventually(() => {
    const urls = output.match(/(?<=Storefront: )http:[\d/.:]+/g) ?? []
    expect(urls, output).toHaveLength(2)
    return urls
  })
}

it('runs with nodosum dev and no database server, and its page shows what happens on another instance', async () => {
  requireAbilities('signals')
  requirePrograms('chromium')
  const [first, second] = await startDev()
  const browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    chromiumSandbox: process.getuid?.() !== 0,
  })
  onTestFinished(() => browser.close())
  const context = await browser.newContext()
  context.setDefaultTimeout(120_000)
  const [here, there] = [await context.newPage(), await context.newPage()]
  const shows = (selector: string, text: string): Promise<void> =>
    eventually(async () => expect(await there.textContent(selector)).toContain(text))
  const submit = async (form: string, value?: string, page = here): Promise<void> => {
    if (value !== undefined) await page.fill(`${form} input`, value)
    await page.press(`${form} button`, 'Enter')
  }

  await there.goto(`${second}/`)
  await shows('#online', 'ada')
  await shows('#price', '450')
  await here.goto(`${first}/?user=bob`)
  await shows('#online', 'ada, bob')
  await submit('#say', '<b>hello</b>')
  await shows('#said', 'bob: <b>hello</b>')

  await here.goto(`${first}/`)
  await submit('#reprice', '500')
  await submit('#add')
  await shows('#reminder', 'delayed')
  await submit('#order')
  await shows('#reminder', 'cancelled')
  await shows('#price', '500')
  await shows('#cart', 'tea')
  await shows('#receipts', '1')
  await submit('#trigger')
  await shows('#report', ': 1')
  for (let guess = 1; guess <= 5; guess++) {
    await submit('#guess', `CODE${guess}`)
    await here.getByText(`CODE${guess} is not valid`).waitFor()
  }
  await submit('#guess', 'TEATIME', there)
  await shows('#error', 'Rate limit exceeded')
}, 300_000)
