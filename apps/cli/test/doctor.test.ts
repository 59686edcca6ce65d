import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { startCluster } from './cluster.ts'
import { runExecutable } from './executable.ts'
import { nodosum } from './in-process.ts'

const shop = join(import.meta.dirname, 'programs/shop.ts')

test("checks a program's options and ends with the cause and the remedy", async () => {
  const { code, stdout } = await runExecutable(['doctor', shop])
  expect(code).toBe(1)
  expect(stdout).toMatch(/^✓ options: valid\n✗ options: .*shop\.crt/)
  expect(stdout).toMatch(/\n\nCause: wrong options: .*shop\.crt.*\nRemedy: /s)
})

test('suggests passing the program if the variables alone are not enough', async () => {
  const hint = 'nodosum doctor app.ts'
  const bare = await nodosum(['doctor'], {})
  expect(bare.code).toBe(1)
  expect(bare.stdout.trim().split('\n').at(-1)).toContain(hint)
  expect((await runExecutable(['doctor', shop])).stdout).not.toContain(hint)
})

test('reports a healthy cluster as healthy', async () => {
  const developmentDirectory = mkdtempSync(join(tmpdir(), 'nodosum-doctor-'))
  onTestFinished(() => rmSync(developmentDirectory, { recursive: true }))
  await using _cluster = await startCluster(1, { developmentDirectory })
  const env = {
    NODOSUM_CLUSTER: 'shop',
    NODOSUM_PROFILE: 'development',
    NODOSUM_DEVELOPMENT_DIRECTORY: developmentDirectory,
  }
  const { code, stdout } = await nodosum(['doctor', '--json'], env)
  const lines = stdout.trim().split('\n')
  const findings = lines.map((line) => JSON.parse(line) as { check: string | null; status: string })
  expect(code).toBe(0)
  expect(findings.at(-2)?.check).toMatch(/^shop-1 at 127\.0\.0\.1:/)
  expect(findings.at(-1)).toMatchObject({ check: null, status: 'ok' })
})

test('runs the checks on a running node', async () => {
  await using cluster = await startCluster(2)
  await settled(cluster.nodes)
  const { code, stdout } = await nodosum(['doctor', '--url', cluster.url])
  expect(code).toBe(0)
  expect(stdout).toMatch(/^✓ shop-1: has joined a cluster$/m)
  expect(stdout).toMatch(/^✓ shop-2 at .*: UDP and TCP get through, in both directions$/m)
  expect(stdout).toContain('Healthy: no connectivity problems found')
})
