// @module-tag ci
import { expect, it } from 'vitest'
import { commitOf, runSync } from '../../../check/src/released-api/check-out.ts'
import { lastRelease } from '../../../check/src/released-api/releases.ts'
import { quickPart } from '../../src/compat/quick-part.ts'
import { sourceBoundTests } from '../../src/compat/source-bound-tests.ts'

function releasedFiles(): string[] {
  const listing = ['ls-tree', '-r', '--full-tree', '--name-only', commitOf(lastRelease)]
  return runSync(import.meta.dirname, 'git', ...listing)
    .toString()
    .split('\n')
}

it('every pattern of the quick part matches a file of the last release, so that a moved test is noticed', () => {
  const files = releasedFiles()
  expect(quickPart.filter((pattern) => !files.some((file) => pattern.test(file)))).toEqual([])
})

it('every test that is left out because it depends on the sources is a file of the last release', () => {
  const files = releasedFiles()
  expect([...sourceBoundTests.keys()].filter((file) => !files.includes(file))).toEqual([])
})
