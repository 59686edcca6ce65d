import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { lastRelease } from '../../../check/src/released-api/releases.ts'
import { judge, nameOf, type Outcome, parseDifferences } from '../../src/compat/verdict.ts'

const listOf = (reason: string) =>
  parseDifferences(
    `differences: [{ reason: ${reason}, what: a text, failures: ['a.test.ts:7 > sends > once'] }]`,
  )
const list = listOf('wording')
const outcome = (file: string, failedLine?: number, title = 'sends > once'): Outcome => ({
  file,
  title,
  failure: failedLine === undefined ? null : { line: failedLine, message: 'wrong' },
})

it('accepts a listed failure, and does not count it as passed', () => {
  expect(judge([outcome('a.test.ts', 7), outcome('b.test.ts')], list)).toEqual({
    passed: 1,
    expected: 1,
    unexpected: [],
    outdated: [],
  })
})

it.each([
  ['on another line', outcome('a.test.ts', 5), 'a.test.ts:5 > sends > once'],
  ['of another case on that line', outcome('a.test.ts', 7, 'twice'), 'a.test.ts:7 > twice'],
  ['in another file', outcome('b.test.ts', 7), 'b.test.ts:7 > sends > once'],
])('rejects a failure %s', (_, failed, name) => {
  expect(judge([failed], list).unexpected.map(nameOf)).toEqual([name])
})

it('reports a listed failure that did not occur, but only if its file ran', () => {
  expect(judge([outcome('a.test.ts')], list).outdated).toEqual(['a.test.ts:7 > sends > once'])
  expect(judge([outcome('b.test.ts')], list).outdated).toEqual([])
})

it('rejects any other reason, and names the allowed ones', () => {
  expect(() => listOf('upgrade note')).toThrow(/wording.*added field/)
})

it('finds a valid list for the last release', () => {
  const file = new URL(`../../src/compat/differences/${lastRelease}.yaml`, import.meta.url)
  expect(() => parseDifferences(readFileSync(file, 'utf8'))).not.toThrow()
})
