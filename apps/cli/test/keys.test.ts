import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { gunzipSync } from 'node:zlib'
import { generateGossipKey } from 'nodosum'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { settled } from '../../../tools/test-support/src/settled.ts'
import { startCluster, type TestCluster } from './cluster.ts'
import type { Ran } from './executable.ts'
import { nodosum } from './in-process.ts'

const directory = mkdtempSync(join(tmpdir(), 'nodosum-keys-'))
let cluster: TestCluster
beforeAll(async () => {
  cluster = await startCluster(2)
})
afterAll(async () => {
  await cluster[Symbol.asyncDispose]()
  rmSync(directory, { recursive: true, force: true })
})

const keys = (verb: string, ...argv: string[]): Promise<Ran> =>
  nodosum(['keys', verb, '--url', cluster.url, ...argv])

const idsOf = (at: number): readonly string[] =>
  cluster.nodes[at]?.gossipKeys.list().map(({ id }) => id) ?? []

test('generates a key without a cluster', async () => {
  const { code, stdout } = await nodosum(['keys', 'generate'])
  expect(code).toBe(0)
  expect(stdout).toMatch(/^ngk1_[\w-]{43}\n$/)
})

test('rotates the key on all nodes, saves it to a private file and never prints it', async () => {
  await settled(cluster.nodes)
  const [old = ''] = idsOf(0)
  const file = join(directory, 'gossip.key')
  const { code, stderr, stdout } = await keys('rotate', '--out', file)
  expect({ code, stderr }).toMatchObject({ code: 0 })
  const [id = ''] = idsOf(0)
  expect(id).not.toBe(old)
  expect([idsOf(0), idsOf(1)]).toEqual([[id], [id]])
  expect(stdout).toMatch(new RegExp(`^shop-1 +alive +${id}\\nshop-2 +alive +${id}`, 'm'))
  expect(stderr).toContain(`${old} removed: acknowledged by 2 members`)
  expect(stderr).toContain('set the gossipKeys option of all nodes')
  expect(statSync(file).mode & 0o777).toBe(0o600)
  const key = readFileSync(file, 'utf8').trim()
  const bundle = await fetch(new URL('/debug/bundle', cluster.url))
  const content = gunzipSync(await bundle.arrayBuffer()).toString()
  // Events refer to the key by its id.
  const texts = [content, stdout, stderr]
  expect(texts.map((text) => text.includes(id))).toEqual([true, true, true])
  expect(texts.map((text) => text.includes(key.slice(5)))).toEqual([false, false, false])
})

test('resumes with the key in the file after a failure', async () => {
  const file = join(directory, 'next.key')
  const key = generateGossipKey()
  writeFileSync(file, key)
  // Simulate a rotation that was interrupted after its first step.
  await cluster.nodes[1]?.gossipKeys.install(key)
  expect(idsOf(0)).toHaveLength(2)
  expect(await keys('rotate', '--out', file)).toMatchObject({ code: 0 })
  expect(idsOf(0)).toHaveLength(1)
  expect(readFileSync(file, 'utf8')).toBe(key)
  const again = await keys('rotate', '--out', file)
  expect(again).toMatchObject({ code: 1, stderr: expect.stringContaining('Nothing was rotated') })
  // The file holds the old key of a rotation that has only installed its new one.
  const [id] = idsOf(0)
  await cluster.nodes[0]?.gossipKeys.install(generateGossipKey())
  expect(await keys('rotate', '--out', file)).toMatchObject({ code: 1 })
  expect(idsOf(0)).toHaveLength(2)
  // The file holds the new key of a rotation that has not removed the old one.
  writeFileSync(`${file}.rotating-${id}`, '')
  expect(await keys('rotate', '--out', file)).toMatchObject({ code: 0 })
  expect(idsOf(0)).toEqual([id])
})

test('requires --out and rejects a file that does not contain a key', async () => {
  const before = idsOf(0)
  expect(await keys('rotate')).toMatchObject({ code: 64, stderr: expect.stringContaining('--out') })
  const file = join(directory, 'notes.txt')
  writeFileSync(file, 'buy tea')
  const wrong = await keys('rotate', '--out', file)
  expect(wrong).toMatchObject({
    code: 78,
    stderr: expect.stringContaining('is not a valid gossip key'),
  })
  expect(readFileSync(file, 'utf8')).toBe('buy tea')
  expect(idsOf(0)).toEqual(before)
})

test('counts a single member in the singular', async () => {
  await using alone = await startCluster(1)
  const file = join(directory, 'alone.key')
  const { stderr } = await nodosum(['keys', 'rotate', '--url', alone.url, '--out', file])
  expect(stderr).toContain('removed: acknowledged by 1 member\n')
})
