// @module-tag release

/** Runs the program of production/no-peer-network.md in network namespaces, from which only PostgreSQL's socket is reachable. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { generateSecret } from 'nodosum'
import { expect, it, onTestFinished } from 'vitest'
import { onePostgres } from '../../tools/test-support/src/postgres-server.ts'
import { requireNamespaces } from '../../tools/test-support/src/system-programs.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import { readPage } from './runbook-pages.ts'

const postgres = onePostgres()
const eventually = { timeout: 120_000, interval: 20 }
const installed = {
  nodosum: 'packages/nodosum',
  pg: 'docs/node_modules/pg',
  zod: 'node_modules/zod',
}

/** Adds the time to each line of the program, and enqueues the orders that arrive on stdin. */
const main = `import { createInterface } from 'node:readline'
const { log } = console
console.log = (text) => log(process.hrtime.bigint() + ' ' + text)
const { billing, node } = await import('./app.mts')
createInterface(process.stdin).on('line', (line) => void node.enqueue(billing.charge, JSON.parse(line)))
process.stdin.unref()
console.log('started')`

interface Line {
  readonly atNs: bigint
  readonly copy: string
  readonly words: readonly string[]
}

function saveProgram(): string {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-page-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  mkdirSync(join(folder, 'node_modules'))
  for (const [name, path] of Object.entries(installed))
    symlinkSync(join(import.meta.dirname, '../..', path), join(folder, 'node_modules', name))
  const page = readPage('production/no-peer-network.md')
  const [, code = ''] = /^\/\/ Part of a program: app\.mts\n(.*?)^```$/ms.exec(page) ?? []
  writeFileSync(
    join(folder, 'app.mts'),
    code.replace("'0 3 * * *'", "'* * * * * *', missed: 'all'"),
  )
  writeFileSync(join(folder, 'main.mjs'), main)
  return folder
}

it('runs jobs, cron and locks through an overlapping deploy and a kill', {
  timeout: 400_000,
}, async () => {
  requireNamespaces('joined networks')
  const { url, pool } = await postgres()
  const cwd = saveProgram()
  const env = { PATH: process.env.PATH, DATABASE_URL: url(), NODOSUM_SECRET: generateSecret() }
  const lines: Line[] = []
  const linesOf = (word: string, copy?: string): Line[] =>
    lines.filter((line) => line.words[0] === word && line.copy === (copy ?? line.copy))
  const start = async (name: string) => {
    const isolate = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh']
    const child = spawn('unshare', [...isolate, process.execPath, ...packageFlags, 'main.mjs'], {
      cwd,
      env,
      stdio: ['pipe', 'pipe', 'inherit'],
    })
    const closed = once(child, 'close')
    onTestFinished(() => void child.kill('SIGKILL'))
    createInterface(child.stdout).on('line', (text) => {
      const [atNs = '', ...words] = text.split(' ')
      if (/^\d+$/.test(atNs)) lines.push({ atNs: BigInt(atNs), copy: name, words })
    })
    await expect.poll(() => linesOf('started', name), eventually).toHaveLength(1)
    return { child, closed }
  }
  const orders: string[] = []
  const enqueue = (through: Awaited<ReturnType<typeof start>>, count: number): void => {
    for (let at = 0; at < count; at++) {
      const order = { customer: `c${orders.length % 4}`, order: `o${orders.length}` }
      orders.push(order.order)
      through.child.stdin.write(`${JSON.stringify(order)}\n`)
    }
  }
  const charged = () => new Set(linesOf('charged').map(({ words }) => words[1]))
  const moreTicks = async (): Promise<void> => {
    const { length } = linesOf('report')
    await expect.poll(() => linesOf('report').length, eventually).toBeGreaterThan(length + 2)
  }

  const old = await Promise.all([start('old-1'), start('old-2'), start('old-3')])
  await moreTicks()
  const [first, second, third] = await Promise.all([start('new-1'), start('new-2'), start('new-3')])
  enqueue(first, 120)
  const isAtWork = () => ['old-1', 'old-2', 'old-3'].some((name) => linesOf('charging', name)[0])
  await expect.poll(isAtWork, eventually).toBe(true)
  for (const { child } of old) child.kill('SIGTERM')
  await Promise.all(old.map(({ closed }) => closed))
  await expect.poll(() => charged().size, eventually).toBe(orders.length)
  await moreTicks()
  expect(linesOf('charging')).toHaveLength(orders.length)

  enqueue(second, 120)
  const holdsLock = () => linesOf('charging', 'new-3').length > linesOf('charged', 'new-3').length
  await expect.poll(holdsLock, eventually).toBe(true)
  third.child.kill('SIGKILL')
  const killedNs = process.hrtime.bigint()
  await third.closed
  await expect.poll(() => charged().size, eventually).toBe(orders.length)
  const pending = `SELECT FROM nodosum.messages WHERE application = 'billing'`
  await expect.poll(async () => (await pool.query(pending)).rowCount, eventually).toBe(0)
  await moreTicks()
  for (const { child } of [first, second]) child.kill('SIGTERM')
  await Promise.all([first.closed, second.closed])

  lines.sort((one, other) => Number(one.atNs - other.atNs))
  // Only what the killed process had started may run again, and only once.
  for (const [word, at] of [
    ['charging', 1],
    ['report', 2],
  ] as const) {
    for (const [key, runs] of Map.groupBy(linesOf(word), ({ words }) => words[at])) {
      const repeated = runs.slice(0, -1).map(({ copy }) => copy)
      expect([[], ['new-3']], `${word} ${key}`).toContainEqual(repeated)
    }
  }
  const ticks = new Set(linesOf('report').map(({ words }) => Date.parse(words[2] ?? '')))
  expect(ticks.size).toBe((Math.max(...ticks) - Math.min(...ticks)) / 1_000 + 1)
  const holders = new Map<string | undefined, string>()
  for (const { atNs, copy, words } of lines) {
    const [word, order, , customer] = words
    if (word === 'charged') holders.delete(customer)
    if (word !== 'charging') continue
    const holder = holders.get(customer)
    expect(holder === undefined || (holder === 'new-3' && atNs > killedNs), order).toBe(true)
    holders.set(customer, copy)
  }
})
