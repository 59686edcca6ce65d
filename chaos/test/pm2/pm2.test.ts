import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { get, type IncomingMessage } from 'node:http'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { promisify } from 'node:util'
import { generateSecret } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { freePort, freePortRange } from '../../../tools/test-support/src/free-ports.ts'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'

const require = createRequire(import.meta.url)
// PM2 is licensed under the AGPL, so it is only run as a program, and never imported or published.
const pm2Program = require.resolve('pm2/bin/pm2')

/** Disables PM2's update checks and its monitoring agent. */
const offline = {
  PM2_DISCRETE_MODE: 'true',
  PM2_DISABLE_VERSION_CHECK: 'true',
  PM2_NO_INTERACTION: 'true',
}

const patiently = { timeout: 90_000 }

it('PM2 starts, reloads and scales one program under load, with no failed request and no lost job', async () => {
  requireAbilities('signals')
  const home = mkdtempSync(join(tmpdir(), 'nodosum-pm2-'))
  const [webPort, port] = [await freePort(), await freePortRange(6)]
  const env = {
    ...offline,
    PATH: process.env.PATH,
    NODE_COMPILE_CACHE: process.env.NODE_COMPILE_CACHE,
    HOME: home,
    PM2_HOME: home,
    TMPDIR: home,
    PORT: String(webPort),
    NODOSUM_SECRET: generateSecret(),
    NODOSUM_JOIN__ALONE: 'true',
    NODOSUM_LISTEN__HOST: '127.0.0.1',
    NODOSUM_LISTEN__PORT: String(port),
    NODOSUM_ADMIN__PORT: String(port + 1),
    NODOSUM_DATA_DIRECTORY: 'data',
  }
  const pm2 = (...words: string[]) =>
    promisify(execFile)(process.execPath, [pm2Program, ...words], { cwd: home, env })
  // Without the file `touch`, PM2 reports a new installation to its makers.
  for (const file of ['touch', 'shipped', 'shop.log']) writeFileSync(join(home, file), '')
  writeFileSync(join(home, 'shop.mjs'), `import '${new URL('shop.ts', import.meta.url)}'`)
  let isOver = false
  onTestFinished(async ({ task }) => {
    isOver = true
    await pm2('kill')
    if (task.result?.state === 'fail') console.error(readFileSync(join(home, 'shop.log'), 'utf8'))
    rmSync(home, { recursive: true, force: true })
  })
  await pm2(
    ...['start', 'shop.mjs', '-i', '3', ...packageFlags.map((flag) => `--node-args=${flag}`)],
    ...['--wait-ready', '--listen-timeout', '600000', '--kill-timeout', '40000'],
    ...['--log', 'shop.log', '--merge-logs'],
  )

  const accepted: string[] = []
  const failures: string[] = []
  const seen = new Map<number, { name: string; members: number; settings: unknown }>()
  const client = async (keepsAlive: boolean, index: number): Promise<void> => {
    for (let count = 0; !isOver; count++) {
      const path = `/${index}-${count}`
      const target = { host: '127.0.0.1', port: webPort, path, agent: keepsAlive && undefined }
      try {
        const response = await new Promise<IncomingMessage>((resolve, reject) => {
          get(target, resolve).on('error', reject)
        })
        const body = await text(response)
        if (response.statusCode !== 200) throw new Error(body)
        const { pid, ...worker } = JSON.parse(body)
        seen.set(pid, worker)
        accepted.push(path)
      } catch (error) {
        failures.push(`${path}: ${error}`)
      }
      await delay(50)
    }
  }
  /** Waits until this many workers serve requests as one cluster. */
  const serving = async (count: number) => {
    seen.clear()
    await expect
      .poll(() => [...seen.values()].map(({ members }) => members), patiently)
      .toEqual(Array(count).fill(count))
    return { pids: [...seen.keys()], names: [...seen.values()].map(({ name }) => name).sort() }
  }
  const load = [true, true, false, false].map(client)

  const started = await serving(3)
  expect(new Set(started.names.flatMap((name) => name.split(' '))).size).toBe(9)
  // PM2 does not document that it passes these on as variables.
  for (const { settings } of seen.values())
    expect(settings).toEqual(['cluster_mode', 'true', '600000', '40000'])
  await pm2('reload', 'shop')
  const reloaded = await serving(3)
  expect(reloaded.names).toEqual(started.names)
  expect(new Set([...started.pids, ...reloaded.pids]).size).toBe(6)
  await pm2('scale', 'shop', '2')
  await serving(2)
  const lost = (orders: readonly string[]): string[] => {
    const shipped = new Set(readFileSync(join(home, 'shipped'), 'utf8').split('\n'))
    return orders.filter((order) => !shipped.has(order))
  }
  // Check before scaling up, because the new worker would find any stranded job.
  const beforeScaleUp = [...accepted]
  await expect.poll(() => lost(beforeScaleUp), patiently).toEqual([])
  await pm2('scale', 'shop', '3')
  expect((await serving(3)).names).toEqual(started.names)
  isOver = true
  await Promise.all(load)

  expect(failures).toEqual([])
  await expect.poll(() => lost(accepted), patiently).toEqual([])
}, 500_000)
