import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, it, onTestFinished } from 'vitest'
import { lastRelease } from '../../../check/src/released-api/releases.ts'
import {
  judge,
  nameOf,
  type Outcome,
  parseDifferences,
  readDifferences,
} from '../../src/compat/verdict.ts'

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

it("reads a release's own list, and finds no differences for a release without one", () => {
  const folder = mkdtempSync(join(tmpdir(), 'nodosum-differences-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  writeFileSync(join(folder, 'aaaaaaaa.yaml'), JSON.stringify(list))
  expect(readDifferences('aaaaaaaa', folder)).toEqual(list)
  expect(readDifferences('bbbbbbbb', folder)).toEqual({ differences: [] })
})

it('the list of the last release is valid, if there is one', () => {
  expect(() => readDifferences(lastRelease)).not.toThrow()
})
