import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { bundledLicenceProblems, installedBytes, sizeProblems } from '../src/package-contents.ts'
import { fixtureTree } from './fixture-tree.ts'

describe('the installed size', () => {
  it('counts published files and dependencies, but no sources, tests or native binaries', () => {
    const { root } = fixtureTree({
      'packages/a/package.json': '{ "dependencies": { "b": "1", "native": "1" } }',
      'packages/a/dist/index.js': 'x'.repeat(1_000),
      'packages/a/src/index.ts': 'x'.repeat(200),
      'packages/a/test/index.test.ts': 'x'.repeat(50_000),
      'node_modules/b/package.json': '{}'.padEnd(30),
      'node_modules/native/package.json': '{ "os": ["linux"] }',
    })
    expect(installedBytes(join(root, 'packages/a'))).toBe(1_030)
  })

  it('is limited to 30 MB', () => {
    expect(sizeProblems(30_000_000)).toEqual([])
    expect(sizeProblems(30_100_000)).toEqual([
      expect.stringContaining('has 30.1 MB, and the limit is 30.0 MB'),
    ])
  })
})

describe('bundled third-party code', () => {
  const problems = (licence: string, files: Readonly<Record<string, string>>): string[] => {
    const { root } = fixtureTree({
      'packages/a/dist/index.js': '// src/index.ts\n\n// ../../node_modules/b/dist/b.js\nb()\n',
      'node_modules/b/package.json': `{ "name": "b", "version": "1.0.0", "license": "${licence}" }`,
      'node_modules/b/dist/b.js': '',
      ...files,
    })
    return bundledLicenceProblems(join(root, 'packages/a'))
  }
  const text = 'Copyright B.\nPermission is granted.\n'

  it('ships with its licence text', () => {
    const own = { 'node_modules/b/LICENSE': text }
    expect(problems('MIT', own)).toEqual([expect.stringContaining('copy the text of its LICENSE')])
    const shipped = { ...own, 'packages/a/dist/licences.txt': `b 1.0.0\n\n  ${text}` }
    expect(problems('MIT', shipped)).toEqual([])
  })

  it('has a permissive licence', () => {
    expect(problems('GPL-3.0', {})).toEqual(['bundles b@1.0.0, licence: GPL-3.0'])
    expect(problems('MIT', {})).toEqual([expect.stringContaining('has no licence text')])
  })
})
