// @module-tag ci
// @module-tag alone
/** Needs only the build of the last release, so that CI can run it. */
import { expect, it } from 'vitest'
import { transportKinds } from '../../src/conformance/transports.ts'
import { buildRelease, lastRelease } from '../../src/releases.ts'
import { testUpgrade } from './upgrade-case.ts'

testUpgrade(lastRelease, transportKinds)

it('a commit missing from the history is named in the error', () => {
  expect(() => buildRelease('0123456')).toThrow('The history of this clone has no commit 0123456')
})
