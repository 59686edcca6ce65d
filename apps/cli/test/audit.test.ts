import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createNode } from 'nodosum'
import { afterAll, expect, test } from 'vitest'
import { nodosum } from './in-process.ts'

const folder = mkdtempSync(join(tmpdir(), 'nodosum-cli-audit-'))
afterAll(() => rmSync(folder, { recursive: true }))

const audit = (...argv: readonly string[]) => nodosum(['audit', ...argv])

test('verifies and prints an audit log', async () => {
  const file = join(folder, 'audit.log')
  const keyFile = join(folder, 'key')
  writeFileSync(keyFile, 'k'.repeat(32))
  const node = await createNode({
    cluster: 'shop',
    nodeId: 'shop-1',
    profile: 'development',
    developmentDirectory: folder,
    audit: { file, keyFile },
    logLevel: 'silent',
  })
  await node.reconfigure({ tags: { zone: 'a\x1b[31m' } })
  await node.close()
  const head = node.metrics().audit?.head
  const { line = 0, hash = '' } = head ?? {}

  const good = await audit('verify', file, '--key-file', keyFile, '--head', `${line}:${hash}`)
  expect(good).toMatchObject({ code: 0, stdout: expect.stringContaining('unchanged and in order') })
  const shown = await audit('show', file, '--action', 'config')
  expect(shown.stdout).toMatch(/^\S+ shop-1 allow config\.change tags\.zone\n$/)
  const last = await audit('show', file, '--last', '1', '--json')
  expect(JSON.parse(last.stdout)).toMatchObject({ line, hash, action: 'audit.close' })

  writeFileSync(file, readFileSync(file, 'utf8').replace('tags.zone', 'tags.zonk'))
  const bad = await audit('verify', file, '--key-file', keyFile)
  expect(bad.code).toBe(1)
  expect(bad.stdout).toContain('was modified: its hash does not match')
  expect(await audit('verify', join(folder, 'nothing.log'))).toMatchObject({ code: 78 })
})
