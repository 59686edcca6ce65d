// @module-tag release
import { once } from 'node:events'
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { get } from 'node:http'
import { tmpdir } from 'node:os'
import { basename, delimiter, dirname, join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { startNodosum } from './executable.ts'

/** A copy's HTTP response: its pid and the state of each member. */
type Answer = { readonly pid: number } & Readonly<Record<string, string>>

let folder: string
let dev: ReturnType<typeof startNodosum>
/** The pid of every process that has responded. */
const pids = new Set<number>()
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'nodosum-dev-test-'))
  const own = import.meta.dirname
  cpSync(join(own, 'programs/copied.ts'), join(folder, 'app.ts'))
  symlinkSync(join(own, '../node_modules'), join(folder, 'node_modules'))
  const start = `"${process.execPath}" app.ts`
  writeFileSync(
    join(folder, 'package.json'),
    JSON.stringify({ type: 'module', scripts: { start } }),
  )
})
afterEach(() => {
  dev.kill('SIGKILL')
  for (const pid of [...pids].filter(isRunning)) process.kill(pid, 'SIGKILL')
  pids.clear()
  rmSync(folder, { recursive: true, force: true })
})

const env = {
  HOST: '127.0.0.1',
  PORT: '21000',
  PATH: dirname(process.execPath) + delimiter + process.env.PATH,
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch {
    return false
  }
}

/** Queries a copy's web server on the port that `dev` printed. */
async function ask(copy: number): Promise<Answer | null> {
  const port = new RegExp(`-${copy} \\(PORT (\\d+)\\)`).exec(dev.text())?.[1]
  if (port === undefined) return null
  const asked = get({ host: '127.0.0.1', port, agent: false, timeout: 1_000 })
  asked.on('timeout', () => asked.destroy())
  try {
    const [answer] = await once(asked, 'response')
    const said = JSON.parse(await text(answer)) as Answer
    pids.add(said.pid)
    return said
  } catch {
    return null
  }
}

const all = { 'app-1': 'alive', 'app-2': 'alive', 'app-3': 'alive' }

/** Waits until every copy sees all three, and returns their pids. */
async function together(): Promise<readonly number[]> {
  for (const copy of [1, 2, 3]) await expect.poll(() => ask(copy)).toMatchObject(all)
  return Promise.all([1, 2, 3].map(async (copy) => (await ask(copy))?.pid ?? 0))
}

/** Triggers a dashboard action through the URL that `dev` printed. */
async function press(copy: number, button: string): Promise<void> {
  const [, url] = /Dashboard: (\S+)/.exec(dev.text()) ?? []
  const path = `/api/v1/members/app-${copy}/actions/${button}`
  expect((await fetch(url + path, { method: 'POST' })).status).toBe(202)
}

function order(line: string): void {
  dev.stdin?.write(`${line}\n`)
}

/** Changes the program and waits for the expected restart steps. */
async function restartWith(program: string, steps: readonly string[]): Promise<void> {
  const before = dev.text().length
  writeFileSync(join(folder, 'app.ts'), program)
  const since = (): string => dev.text().slice(before)
  for (const step of steps) await expect.poll(since).toContain(step)
  expect(since().match(/app-\d (opens|closes)/g)).toEqual(steps)
}

test('three copies of a program form a cluster that recovers from every fault', {
  timeout: 300_000,
}, async () => {
  requireAbilities('signals')
  dev = startNodosum(['dev', '-n', '3', join(folder, 'app.ts')], env)
  const first = await together()
  expect(dev.text()).toMatch(/Dashboard: http:\/\/127\.0\.0\.1:\d+\n/)
  expect(dev.text()).toContain('these settings are ignored: identity, discovery\n')

  // The dashboard stays up although the first copy was serving it.
  await press(1, 'kill')
  await expect.poll(() => ask(2)).toMatchObject({ 'app-1': 'failed' })
  const second = await together()
  expect(second.map((pid, at) => pid === first[at])).toEqual([false, true, true])

  await press(3, 'cut')
  await expect.poll(() => ask(1)).toMatchObject({ 'app-2': 'alive', 'app-3': 'failed' })
  // The disconnected copy's web server still works.
  const away = expect.stringMatching(/suspect|failed/)
  await expect.poll(() => ask(3)).toMatchObject({ 'app-1': away, 'app-2': away })
  await expect.poll(dev.text).toContain('app-3 was reconnected')
  expect(await together()).toEqual(second)

  const program = readFileSync(join(folder, 'app.ts'), 'utf8')
  const steps = [1, 2, 3].flatMap((copy) => [`app-${copy} closes`, `app-${copy} opens`])
  await restartWith(`${program}\n// changed`, steps)
  const third = await together()
  expect(third.filter((pid) => second.includes(pid))).toEqual([])

  // A broken change stops one copy and is not retried in a loop.
  writeFileSync(join(folder, 'app.ts'), 'throw new Error("a mistake")')
  await expect
    .poll(dev.text)
    .toContain('app-1 did not join, so the other instances were not restarted')
  expect([await ask(2), await ask(3)].map((answer) => answer?.pid)).toEqual(third.slice(1))
  expect(dev.text().match(/Error: a mistake/g)).toHaveLength(1)
  await restartWith(program, steps.slice(1))
  await together()

  order('pause 1')
  await expect.poll(() => ask(2)).toMatchObject({ 'app-1': 'failed' })
  dev.kill('SIGKILL')
  await expect.poll(() => [...pids].filter(isRunning)).toEqual([])
})

test('starts the copies through a runner, and drains them when the CLI stops', {
  timeout: 60_000,
}, async () => {
  requireAbilities('signals')
  const start = ['npm', '--prefix', folder, 'start']
  dev = startNodosum(['dev', '--no-watch', '-n', '2', '--', ...start], env)
  const name = basename(process.cwd())
  await expect.poll(dev.text).toContain(`${name}-1, ${name}-2 formed a cluster`)
  for (const copy of [1, 2]) await expect.poll(() => ask(copy)).not.toBeNull()
  const ended = once(dev, 'close')
  dev.kill('SIGTERM')
  expect(await ended).toEqual([143, null])
  for (const copy of [1, 2]) expect(dev.text()).toContain(`${name}-${copy} closes`)
  expect([...pids].filter(isRunning)).toEqual([])
})

test('exits immediately if the program or command does not exist', async () => {
  dev = startNodosum(['dev', 'no-such-file.ts'], env)
  expect(await once(dev, 'close')).toEqual([64, null])
  dev = startNodosum(['dev', '--', 'no-such-command'], env)
  expect(await once(dev, 'close')).toEqual([1, null])
  expect(dev.text()).toContain('(spawn no-such-command ENOENT)')
})

test('exits when all copies have exited and nothing can restart them', async () => {
  writeFileSync(join(folder, 'app.ts'), 'process.exitCode = Number(process.argv[2])')
  dev = startNodosum(['dev', '--no-watch', '-n', '2', join(folder, 'app.ts'), '3'], env)
  expect(await once(dev, 'close')).toEqual([1, null])
  expect(dev.text()).toContain('app-2 exited (exit code 3)')
})
