/** Follows the tutorial with the program and the commands that its page shows. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { generateSecret } from 'nodosum'
import { chromium } from 'playwright-core'
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { cliMain } from '../../apps/cli/test/executable.ts'
import { SourceTree } from '../../tools/check/src/source-tree.ts'
import { installsOf, withInstallation } from '../../tools/release/src/examples.ts'
import { freePortRange, freePorts } from '../../tools/test-support/src/free-ports.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import {
  pathOf,
  requireAbilities,
  requirePrograms,
} from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'

requireAbilities('signals')
requirePrograms('chromium')

const root = join(import.meta.dirname, '../..')
const tutorial = withInstallation(new SourceTree(root), 'docs/start/tutorial.md')
const folder = mkdtempSync(join(tmpdir(), 'nodosum-tutorial-'))
const postgres = onePostgres()
const timeout = 150_000
const installed: Readonly<Record<string, string>> = {
  nodosum: 'packages/nodosum',
  '@electric-sql/pglite': 'apps/cli/node_modules/@electric-sql/pglite',
  express: 'packages/nodosum/node_modules/express',
  pg: 'docs/node_modules/pg',
  zod: 'node_modules/zod',
}

interface Program {
  readonly child: ChildProcessWithoutNullStreams
  readonly ended: Promise<unknown[]>
  output: string
}
const programs: Program[] = []

beforeAll(() => {
  for (const name of installsOf(tutorial).flat()) {
    // The release rehearsal runs the page's type check.
    if (/^(--|@types\/|typescript$)/.test(name)) continue
    const link = join(folder, 'node_modules', name)
    mkdirSync(dirname(link), { recursive: true })
    symlinkSync(join(root, installed[name] as string), link)
  }
  const blocks = tutorial.match(/(?<=^```ts snippet\n).*?(?=^```$)/gms) ?? []
  writeFileSync(join(folder, 'app.mts'), blocks.join('\n'))
})

afterAll(async () => {
  await stop(programs)
  rmSync(folder, { recursive: true, force: true })
}, timeout)

function start(args: readonly string[], variables: NodeJS.ProcessEnv): Program {
  const child = spawn(process.execPath, [...packageFlags, ...args], {
    cwd: folder,
    env: { NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE, ...variables },
  })
  const program = { child, ended: once(child, 'close'), output: '' }
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      program.output += chunk
    })
  }
  programs.push(program)
  return program
}

function stop(some: readonly Program[]): Promise<unknown[][]> {
  for (const { child } of some) child.kill('SIGTERM')
  return Promise.all(some.map(({ ended }) => ended))
}

function eventually(check: () => unknown): Promise<unknown> {
  return vi.waitFor(check, { timeout, interval: 200 })
}

/**
 * Sends the page's requests, and follows an export in a browser while its worker ends.
 *
 * @returns the exported pages, in ascending order
 */
async function useDesk(
  firstPort: number,
  output: () => string,
  endWorker: () => unknown,
): Promise<number[]> {
  const urls = [0, 1, 2].map((at) => `http://127.0.0.1:${firstPort + at}`)
  const prints = (text: string) => eventually(() => expect(output()).toContain(text))
  for (const url of urls) {
    await eventually(async () => {
      const response = await fetch(`${url}/readyz`).catch(() => null)
      expect(response?.status, output()).toBe(200)
    })
  }
  for (const [, path, form] of tutorial.matchAll(/^curl localhost:3000(\S+) -d '?([^'\n]+)/gm)) {
    const response = await fetch(`${urls[0]}${path}`, {
      method: 'POST',
      body: new URLSearchParams(form),
    })
    expect(response.ok, await response.text()).toBe(true)
  }
  await prints('confirmed ticket 1')

  await using browser = await chromium.launch({
    executablePath: pathOf('chromium') as string,
    chromiumSandbox: process.getuid?.() !== 0,
  })
  const tabs = await Promise.all(
    urls.map(async (url) => {
      const tab = await browser.newPage()
      tab.setDefaultTimeout(timeout)
      await tab.goto(url)
      return tab
    }),
  )
  const shows = (selector: string) => Promise.all(tabs.map((tab) => tab.waitForSelector(selector)))
  await Promise.all([
    ...tabs.map((tab) => tab.dispatchEvent('button', 'click')),
    shows('progress:not([value="0"], [value="100"])'),
  ])
  await prints('exported page 3')
  await endWorker()
  await shows('text=acme.csv is ready')
  await prints('exported page 10')
  await prints('sent the digest of acme')
  return (output().match(/(?<=exported page )\d+/g) ?? []).map(Number).sort((a, b) => a - b)
}

const allPages = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]

it.concurrent('runs under nodosum dev, where an export continues after a kill', async () => {
  const port = await freePortRange(3)
  const command = /(?<=^npx nodosum )dev .*-n 3.*/m.exec(tutorial)?.[0] ?? ''
  const dev = start([cliMain, ...command.split(' ')], {
    PORT: String(port),
  })
  const pages = await useDesk(
    port,
    () => dev.output,
    () => {
      const [, worker] = /(\d)\W+exported page 3/.exec(dev.output) ?? []
      dev.child.stdin.write(`kill ${worker}\n`)
    },
  )
  expect(dev.output).toContain('was killed')
  expect([...new Set(pages)]).toEqual(allPages)
  // Only the interrupted step may run again.
  expect(pages.length).toBeLessThanOrEqual(11)
  await stop([dev])
}, 400_000)

it.concurrent('runs in production, where a deploy repeats no step', async () => {
  const port = await freePortRange(3)
  const clusterPorts = await freePorts(3)
  const variables = {
    NODE_ENV: 'production',
    DATABASE_URL: (await postgres()).url(),
    NODOSUM_SECRET: generateSecret(),
    NODOSUM_LISTEN__HOST: '127.0.0.1',
  }
  const startCopy = (at: number): Program =>
    start(['app.mts'], {
      ...variables,
      PORT: String(port + at),
      NODOSUM_LISTEN__PORT: String(clusterPorts[at]),
    })
  const copies = [0, 1, 2].map(startCopy)
  const pages = await useDesk(
    port,
    () => copies.map(({ output }) => output).join(''),
    async () => {
      const at = copies.findIndex(({ output }) => output.includes('exported page 3'))
      expect(await stop(copies.slice(at, at + 1))).toEqual([[null, 'SIGTERM']])
      copies.push(startCopy(at))
    },
  )
  expect(pages).toEqual(allPages)
  for (const { child } of copies) child.kill('SIGKILL')
}, 400_000)
