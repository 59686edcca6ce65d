import { join } from 'node:path'
import { expect, it } from 'vitest'
import { oldestNodeFilters } from '../src/oldest-node.ts'
import { type Suite, testFiles } from '../src/test-files.ts'
import { fixtureTree } from './fixture-tree.ts'

const root = join(import.meta.dirname, '../../..')
const paths = (suite: Suite) => testFiles(root, suite).map(({ path }) => path)
const tag = (name: string) => `// @module-tag ${name}\n`

it.each([
  ['packages/new/test/a.test.ts', '', 'fast', 'shared'],
  ['anywhere/test/results/a.test.ts', '', 'fast', 'shared'],
  ['packages/new/test/a.test.ts', tag('ci') + tag('isolated'), 'ci', 'isolated'],
  ['packages/new/test/a.test.ts', tag('release'), 'release', 'shared'],
  ['packages/new/test/a.test.ts', 'vi.useFakeTimers()', 'fast', 'isolated'],
  ['packages/new/test/a.test.ts', "import './helper.ts'", 'fast', 'isolated'],
  ['packages/new/test/a.test.ts', "get('/debug/profile')", 'fast', 'isolated'],
  ['chaos/test/a.test.ts', '', 'release', 'isolated'],
  ['chaos/test/a.test.ts', tag('ci') + tag('alone'), 'ci', 'alone'],
])('%s with %j is in the %s tier, and runs %s', (path, text, tier, worker) => {
  const tree = fixtureTree({
    [path]: text,
    'packages/new/test/helper.ts': "export { start } from './hooks.ts'\n",
    'packages/new/test/hooks.ts': 'afterEach(close)\n',
  })
  expect(testFiles(tree.root, 'all')).toEqual([{ path, tier, worker }])
})

it.each([tag('cii'), tag('ci alone'), tag('ci').replace('tag', 'tags')])(
  '%j is rejected',
  (text) => {
    const tree = fixtureTree({ 'a.test.ts': text })
    expect(() => testFiles(tree.root, 'all')).toThrow(/^a\.test\.ts: .* one of fast, ci, release/)
  },
)

it('the release tier runs every test file exactly once', () => {
  expect([...paths('coverage'), ...paths('long')].sort()).toEqual(paths('all'))
})

it('every filter for the oldest Node matches a test file', () => {
  const all = paths('all')
  const prefixes = [true, false].flatMap((isLong) => oldestNodeFilters(root, isLong))
  expect(prefixes.filter((prefix) => !all.some((path) => path.startsWith(prefix)))).toEqual([])
})
