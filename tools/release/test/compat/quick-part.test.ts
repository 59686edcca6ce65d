// @module-tag ci
import { expect, it } from 'vitest'
import { commitOf, runSync } from '../../../check/src/released-api/check-out.ts'
import { lastRelease } from '../../../check/src/released-api/releases.ts'
import { quickPart } from '../../src/compat/quick-part.ts'

it('every pattern of the quick part matches a file of the last release, so that a moved test is noticed', () => {
  const listing = ['ls-tree', '-r', '--full-tree', '--name-only', commitOf(lastRelease)]
  const files = runSync(import.meta.dirname, 'git', ...listing)
    .toString()
    .split('\n')
  expect(quickPart.filter((pattern) => !files.some((file) => pattern.test(file)))).toEqual([])
})
