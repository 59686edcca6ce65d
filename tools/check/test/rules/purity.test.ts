import { describe, expect, it } from 'vitest'
import { purity } from '../../src/rules/purity.ts'
import { withoutNode } from '../../src/rules/without-node.ts'
import { problemsOf } from '../fixture-tree.ts'

const core = 'packages/membership/src/core/probe.ts'

describe('purity of core/ and wire/', () => {
  it.each([
    'export const now = () => Date.now()',
    'export const now = () => new Date()',
    'export const chance = () => Math.random()',
    'export const later = (run: () => void) => setTimeout(run, 5)',
    'export const ticks = () => performance.now()',
    'export const name = () => process.env.NAME',
    'export const bytes = () => Buffer.alloc(4)',
    "export const bytes = () => globalThis['Buffer']",
    'export const parts = { Date }',
  ])('finds %s', (text) => {
    expect(problemsOf(purity, { [core]: `// a comment\n${text}\n` })).toEqual([
      expect.stringContaining(`${core}:2 `),
    ])
  })

  it('accepts names that only resemble globals', () => {
    const text = [
      'export interface Clock { performance: number; Date?: string }',
      'export const of = (clock: Clock) => clock.performance + Math.floor(1.5)',
      '// Date.now() in a comment, and "process" in a string',
    ].join('\n')
    expect(problemsOf(purity, { [core]: text })).toEqual([])
  })

  it('skips driver code', () => {
    const text = 'export const now = () => Date.now()\n'
    expect(problemsOf(purity, { 'packages/membership/src/driver/a.ts': text })).toEqual([])
    expect(problemsOf(purity, { 'packages/membership/src/wire/a.ts': text })).toHaveLength(1)
  })

  it('also checks the listed files of messaging', () => {
    const text = 'export const now = () => Date.now()\n'
    const files = {
      'packages/messaging/src/base/limit.ts': text,
      'packages/messaging/src/send/b.ts': text,
    }
    expect(problemsOf(purity, files)).toEqual([expect.stringContaining('base/limit.ts:1 ')])
  })
})

describe('no Node.js in pure code', () => {
  it('finds its modules, globals and types', () => {
    const lines = [
      "import { readFileSync } from 'node:fs'",
      "export { connect } from 'net'",
      "export const load = () => import('node:os')",
      "export type Socket = import('node:net').Socket",
      'export const encoder = new TextEncoder()',
      'export type Timer = NodeJS.Timeout',
      'export const folder = import.meta.dirname',
    ]
    expect(problemsOf(withoutNode, { [core]: lines.join('\n') })).toEqual(
      lines.map((_, at) => expect.stringContaining(`${core}:${at + 1} `)),
    )
  })

  it('checks the files that a pure file imports, and no others', () => {
    const files = {
      'packages/messaging/src/base/limit.ts': "import './imported.ts'",
      'packages/messaging/src/base/imported.ts': "import 'node:fs'",
      'packages/messaging/src/base/other.ts': "import 'node:fs'",
    }
    expect(problemsOf(withoutNode, files)).toEqual([expect.stringContaining('imported.ts:1 ')])
  })

  it('accepts the globals of ECMAScript, and names that the file declares', () => {
    const text = "type Event = { URL: 'net' }\nexport const events = new Map<string, Event>()"
    expect(problemsOf(withoutNode, { [core]: text })).toEqual([])
  })
})
