/** Saves the files of a page under the names that it gives them, and runs them as a reader would. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { json } from 'node:stream/consumers'
import { describe, expect, it, onTestFinished } from 'vitest'
import { cliMain } from '../../apps/cli/test/executable.ts'
import { freePortRange } from '../../tools/test-support/src/free-ports.ts'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { requireAbilities } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { readPage } from './runbook-pages.ts'

requireAbilities('signals')

const postgres = onePostgres()
const startUp = { timeout: 90_000, interval: 200 }
const installed = {
  nodosum: 'packages/nodosum',
  '@electric-sql/pglite': 'apps/cli/node_modules/@electric-sql/pglite',
  express: 'docs/node_modules/express',
  pg: 'docs/node_modules/pg',
  zod: 'node_modules/zod',
}

function start(page: string, args: readonly string[], variables: NodeJS.ProcessEnv = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-page-'))
  for (const [name, path] of Object.entries(installed)) {
    const link = join(folder, 'node_modules', name)
    mkdirSync(dirname(link), { recursive: true })
    symlinkSync(join(import.meta.dirname, '../..', path), link)
  }
  const files = page.matchAll(/^\/\/ Part of a program: (\S+)\n(.*?)^```$/gms)
  for (const [, name = '', code = ''] of files) writeFileSync(join(folder, name), code)
  const child = spawn(process.execPath, args, {
    cwd: folder,
    env: {
      NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
      NODE_OPTIONS: packageFlags.join(' '),
      NODOSUM_PROFILE: 'development',
      // Isolate this test's development cluster.
      HOME: folder,
      TMPDIR: folder,
      XDG_STATE_HOME: folder,
      ...variables,
    },
  })
  const exitCode = once(child, 'close').then(([code]) => code)
  onTestFinished(async () => {
    // The CLI has to stop its instances.
    child.kill(args[0] === cliMain ? 'SIGTERM' : 'SIGKILL')
    await exitCode
    rmSync(folder, { recursive: true, force: true })
  }, startUp.timeout)
  let printed = ''
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      printed += chunk
    })
  }
  return { exitCode, printed: () => printed }
}

async function startOnPostgres(page: string, file: string) {
  return start(page, [file], { DATABASE_URL: (await postgres()).url() })
}

function edited(page: string, edits: Readonly<Record<string, string>>): string {
  return Object.entries(edits).reduce((text, [from, to]) => {
    expect(text).toContain(from)
    return text.replace(from, to)
  }, page)
}

describe('the modular monolith', () => {
  const page = readPage('start/modular-monolith.md')
  const [together = '', apart = ''] = page.match(/(?<=^npx nodosum ).*/gm) ?? []

  it.each([
    ['main-1', together],
    ['worker-1', apart],
  ])('takes an order, and invoices it on %s', async (instance, command) => {
    const port = await freePortRange(3)
    const { printed } = start(page, [cliMain, ...command.split(' ')], {
      PORT: String(port),
      NODOSUM_ADMIN__PORT: String(port + 2),
    })
    const order = (sku: string) =>
      fetch(`http://127.0.0.1:${port}/orders/${sku}`, { method: 'POST' }).then(
        async (response) => `${response.status} ${await response.text()}`,
        printed,
      )
    await expect.poll(() => order('gold'), startUp).toBe('404 Not Found')
    expect(await order('tea')).toBe('201 {"id":1,"cents":450}')
    await expect
      .poll(printed, startUp)
      .toMatch(new RegExp(`${instance}.*invoiced order 1: 450 cents`))
  })
})

describe('the fan-out recipe', () => {
  const page = readPage('recipes/fan-out.md')

  it('runs each child once and then the final step, even with a single slot', async () => {
    const oneSlot = edited(page, {
      '(file) => ': "(file) => console.log('resizing') ?? ",
      '// the final step\n  },\n}': '\n  },\n}, { handlerConcurrencyMax: 1 }',
    })
    const { exitCode, printed } = await startOnPostgres(oneSlot, 'album.mts')
    expect(await exitCode, printed()).toBe(0)
    expect(printed().match(/^(resizing|album of.*)$/gm)).toEqual([
      'resizing',
      'resizing',
      'album of small-a.jpg, small-b.jpg',
    ])
  })

  it('fails the parent of a dead child', async () => {
    const broken = edited(page, {
      '(file) => ': "(file) => file === 'b.jpg' ? Promise.reject(new Error('corrupt')) : ",
    })
    const { exitCode, printed } = await startOnPostgres(broken, 'album.mts')
    expect(await exitCode, printed()).toBe(1)
    expect(printed()).toContain('ERR_NODOSUM_JOB_FAILED')
    expect(printed()).toContain('child 1 of photos.resize')
  })
})

describe('the fairness recipe', () => {
  it('starts a small import beside two pages of a large one that never finish', async () => {
    const page = edited(readPage('recipes/fan-out.md'), {
      'setTimeout(1_000)': 'new Promise(() => {})',
    })
    const { printed } = await startOnPostgres(page, 'imports.mts')
    await expect
      .poll(
        () =>
          printed()
            .match(/(?<=^importing ).*/gm)
            ?.sort() ?? printed(),
        startUp,
      )
      .toEqual(['page 0 of bakery', 'page 0 of megacorp', 'page 1 of megacorp'])
  })
})

describe('the webhook recipe', () => {
  it('delivers each webhook once, and leaves only the tenant that has refused one alone', async () => {
    const calls: { tenant: string; id: number; atMs: number; status: number }[] = []
    const server = createServer((request, response) => {
      void json(request).then((body) => {
        const { tenant, id } = body as { tenant: string; id: number }
        const status = id === 5 && !calls.some((one) => one.id === id) ? 429 : 200
        calls.push({ tenant, id, status, atMs: performance.now() })
        response.writeHead(status, { 'retry-after': '3' }).end()
      })
    })
    await once(server.listen(0, '127.0.0.1'), 'listening')
    onTestFinished(() => void server.close().closeAllConnections())
    const { printed } = start(readPage('recipes/webhooks.md'), ['webhooks.mts'], {
      DATABASE_URL: (await postgres()).url(),
      HOOKS_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    })
    await expect.poll(() => calls.length || printed(), startUp).toBe(15)
    expect(new Set(calls.filter(({ status }) => status === 200).map(({ id }) => id)).size).toBe(14)
    const own = calls.filter(({ tenant }) => tenant === 'megacorp')
    const refusedMs = Number(own.find(({ status }) => status === 429)?.atMs)
    expect(Number(own[5]?.atMs) - refusedMs).toBeGreaterThan(2_990)
    expect(calls.findIndex(({ tenant }) => tenant === 'bakery')).toBeLessThan(7)
  })
})

describe('the recipe for batches', () => {
  it('writes all events of one ordering key in a few statements', async () => {
    const { printed } = await startOnPostgres(readPage('recipes/batches.md'), 'warehouse.mts')
    const { pool } = await postgres()
    const count = () =>
      pool
        .query('SELECT count(*)::int FROM loaded_orders')
        .then(({ rows }) => rows[0].count, printed)
    await expect.poll(count, startUp).toBe(500)
    expect(printed().match(/^writing/gm)?.length).toBeLessThan(20)
  })
})

describe('the recipe for a job page', () => {
  it('serves the newest jobs page by page, their counts, and one job with its payload', async () => {
    const port = await freePortRange(1)
    const page = edited(readPage('recipes/job-page.md'), { 'limit: 25': 'limit: 1' })
    const { printed } = start(page, ['job-page.mts'], { PORT: String(port) })
    const get = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).json()
    await expect
      .poll(() => get('/job-counts').catch(printed), startUp)
      .toMatchObject({ delayed: 1, running: 0, completed: 1 })
    type Page = { jobs: { id: string; state: string }[]; next: string | null }
    const first = (await get('/jobs')) as Page
    const second = (await get(`/jobs?after=${first.next}`)) as Page
    expect([...first.jobs, ...second.jobs].map(({ state }) => state).sort()).toEqual([
      'completed',
      'delayed',
    ])
    expect(second.next).toBeNull()
    const { jobs } = (await get('/jobs?state=completed')) as Page
    expect(await get(`/jobs/${jobs[0]?.id}`)).toMatchObject({
      payload: '2030-01',
      result: '2030-01.csv',
    })
    expect(await get('/jobs/unknown')).toBeNull()
  })
})

describe('the recipe for CPU-heavy jobs', () => {
  it('ends the thread of a job that times out, and computes the next result', async () => {
    const page = edited(readPage('recipes/worker.md'), {
      'const { id }': `
        const endless = await node.enqueue(compute.fibonacci, 100, { attempts: 1, handlerTimeoutMs: 500 })
        await node.jobs.result(compute.fibonacci, endless.id).catch(({ code }) => console.log(code))
        const { id }`,
    })
    const { exitCode, printed } = start(page, ['compute.mts'])
    // A thread that still ran would keep the process alive.
    expect(await exitCode, printed()).toBe(0)
    expect(printed()).toMatch(/^ERR_NODOSUM_JOB_FAILED$.*^9227465$/ms)
  })
})
