/**
 * Measures the longest HTTP delay while three rate-limited servers are replaced one by one, and for as long
 * without a restart: `restart-trial.ts [--counters N] [--sources]`.
 */
import { mkdtempSync, rmSync } from 'node:fs'
import { get } from 'node:http'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Child, compileCache } from '../child.ts'
import { buildPackages } from '../prepare.ts'
import type { Command, Reply } from './restart-process.ts'

const delayMaxMs = 250
const requestIntervalMs = 5
const activeClients = 1_000
/** The time between two steps of the restart. */
const settleMs = 3_000

interface Server {
  readonly child: Child<Command, Reply>
  readonly port: number
}

const { values: flags } = parseArgs({
  options: {
    counters: { type: 'string', default: '100000' },
    sources: { type: 'boolean', default: false },
  },
})
const counters = Number(flags.counters)
if (!Number.isInteger(counters) || counters < 1)
  throw new Error('--counters takes a positive integer')
if (!flags.sources) buildPackages()

const directory = mkdtempSync(join(tmpdir(), 'nodosum-benchmark-'))
const children: Server['child'][] = []
/** The servers that get requests, as in a load balancer. */
const servers: Server[] = []
let step = 'no change'

async function startServer(): Promise<void> {
  const name = `server${children.length + 1}`
  const args = [name, directory, String(counters + activeClients)]
  const child: Server['child'] = new Child(name, 'redis/restart-process.ts', args, {
    isBuilt: !flags.sources,
    env: compileCache,
  })
  children.push(child)
  servers.push({ child, port: (await child.reply('listening')).port })
}

async function restartAll(): Promise<void> {
  for (const [index, { child }] of [...servers].entries()) {
    step = `stop ${index + 1}`
    servers.shift()
    await child.request({ command: 'stop' }, 'stopped')
    await child.close({ command: 'exit' })
    step = `start ${index + 1}`
    await startServer()
    await sleep(settleMs)
  }
  step = 'no change'
}

/** Resolves with the error text, which is empty after a success. */
function request(index: number): Promise<string> {
  const { port } = servers[index % servers.length] as Server
  return new Promise<string>((resolve, reject) => {
    get(`http://127.0.0.1:${port}/${index % activeClients}`, (response) =>
      resolve(text(response)),
    ).on('error', reject)
  }).catch(String)
}

/** Sends requests at a fixed rate, whether or not the earlier ones have been answered. */
async function measure(work: () => Promise<void>) {
  const requests: Promise<{ ms: number; during: string; error: string }>[] = []
  const timer = setInterval(() => {
    const [sentMs, during] = [performance.now(), step]
    requests.push(
      request(requests.length).then((error) => ({
        ms: Math.ceil(performance.now() - sentMs),
        during,
        error,
      })),
    )
  }, requestIntervalMs)
  await work().finally(() => clearInterval(timer))
  const results = (await Promise.all(requests)).sort((a, b) => b.ms - a.ms)
  const errors = results.map(({ error }) => error).filter((error) => error !== '')
  for (const error of new Set(errors)) console.error(error)
  return {
    requests: results.length,
    failed: errors.length,
    p99Ms: results[Math.floor(results.length / 100)]?.ms,
    longestMs: results[0]?.ms ?? Number.NaN,
    longestDuring: results[0]?.during,
  }
}

async function hitAll(expected: number): Promise<number> {
  return (
    await (servers[0] as Server).child.request({ command: 'hit-all', counters, expected }, 'hit')
  ).wrong
}

try {
  while (servers.length < 3) await startServer()
  await measure(() => sleep(settleMs))
  await hitAll(1)
  const startMs = performance.now()
  const restart = await measure(restartAll)
  const control = await measure(() => sleep(performance.now() - startMs))
  const wrong = await hitAll(2)
  const isMet = restart.longestMs <= delayMaxMs && restart.failed + control.failed + wrong === 0
  console.table({ 'rolling restart': restart, 'no restart': control })
  console.log(
    `${wrong} of ${counters} counters are wrong. The goal of ${delayMaxMs} ms without a loss is ${isMet ? 'met' : 'missed'}.`,
  )
  process.exitCode = isMet ? 0 : 1
} finally {
  await Promise.all(children.map((child) => child.close({ command: 'exit' })))
  rmSync(directory, { recursive: true, force: true })
}
