// @module-tag ci
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { patienceMs } from '../../../tools/test-support/src/patience.ts'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { packageFlags } from '../../../tools/test-support/src/test-mode.ts'
import { startCluster } from './cluster.ts'
import { nodosum } from './in-process.ts'

const name = 'node-0123456789ab'
const tokens = { read: 'r'.repeat(32), operate: 'o'.repeat(32) }
const eventually = { timeout: patienceMs }

/** Starts one node in this process, and one in a child process. */
async function start(hasDisk: boolean) {
  const developmentDirectory = mkdtempSync(join(tmpdir(), 'nodosum-cli-'))
  const shared = { developmentDirectory, logLevel: 'silent', admin: { port: 0, tokens } } as const
  const cluster = await startCluster(1, shared)
  const dataDirectory = hasDisk ? join(developmentDirectory, 'data') : undefined
  const options = {
    ...shared,
    cluster: 'shop',
    profile: 'development',
    nodeId: name,
    dataDirectory,
  }
  const program = `import('nodosum').then(({ createNode }) => createNode(${JSON.stringify(options)}))`
  const child = spawn(process.execPath, [...packageFlags, '-e', program], {
    cwd: import.meta.dirname,
    stdio: 'ignore',
  })
  onTestFinished(async () => {
    child.kill('SIGKILL')
    await cluster[Symbol.asyncDispose]()
    rmSync(developmentDirectory, { recursive: true, force: true })
  })
  const member = () => cluster.nodes[0]?.members().find(({ nodeId }) => nodeId === name)
  await settled(cluster.nodes, { others: [name], beforeKill: true })
  const run = (line: string, token = tokens.operate) =>
    nodosum(line.split(' '), { NODOSUM_URL: cluster.url, NODOSUM_TOKEN: token })
  return { cluster, child, member, run }
}

test('names the host of a killed process, and passes the check once it is replaced', async () => {
  const { cluster, child, member, run } = await start(false)
  const row = new RegExp(`^${name} .* ${hostname()} +${child.pid}$`, 'm')
  for (const line of ['members', 'keys list'])
    await expect.poll(async () => (await run(line)).stdout, eventually).toMatch(row)
  child.kill('SIGKILL')
  await expect.poll(member, eventually).toMatchObject({ isGone: true })
  // The admin API caches its report for a second.
  await expect
    .poll(() => run('check members'), eventually)
    .toMatchObject({
      code: 2,
      stdout: expect.stringContaining(
        `${name} (${hostname()}, pid ${child.pid}), capacity is reduced`,
      ),
    })
  await cluster.add('shop-2')
  await expect.poll(() => run('check members'), eventually).toMatchObject({ code: 0 })
})

test('removes only a failed member, with a confirmation and the operate scope', async () => {
  const { child, member, run } = await start(true)
  expect((await run(`remove ${name} --yes`)).stderr).toContain('only a failed member')
  child.kill('SIGKILL')
  await expect.poll(member, eventually).toMatchObject({ state: 'failed' })
  expect((await run('remove typo --yes')).stderr).toContain('unknown member "typo"')
  expect((await run(`remove ${name}`)).code).toBe(64)
  expect((await run(`remove ${name} --yes`, tokens.read)).code).toBe(77)
  expect(member()?.state).toBe('failed')
  expect(await run(`remove ${name} --yes`)).toMatchObject({ code: 0 })
  expect(member()?.state).toBe('left')
})
