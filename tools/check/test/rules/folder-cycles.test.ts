import { expect, it } from 'vitest'
import { folderCycles } from '../../src/rules/import-cycles.ts'
import { problemsOf } from '../fixture-tree.ts'

/** Each edge gets files of its own, so that only the folders can form a cycle. */
function problemsWith(name: string, ...edges: string[]): string[] {
  const files = edges.map((edge, index) => {
    const [from, to] = edge.split('>')
    return [`packages/${name}/src/${from}/${index}.ts`, `import type { A } from '../${to}/a.ts'`]
  })
  const manifest = { [`packages/${name}/package.json`]: JSON.stringify({ name }) }
  return problemsOf(folderCycles, { ...manifest, ...Object.fromEntries(files) })
}

it('accepts floors', () => {
  expect(problemsWith('messaging', 'service>send', 'send>base', 'service>base')).toEqual([])
})

it('rejects a cycle, also through a third folder', () => {
  expect(problemsWith('messaging', 'a>b', 'b>c', 'c>a')).toEqual([
    expect.stringContaining('these folders import each other: a b c'),
  ])
})

it('rejects an import of service/', () => {
  expect(problemsWith('messaging', 'send>service')).toHaveLength(1)
})

it('tolerates a known cycle until another folder joins it', () => {
  const known = ['core>wire', 'wire>core', 'driver>core']
  expect(problemsWith('membership', ...known)).toEqual([])
  expect(problemsWith('membership', ...known, 'wire>driver')).toHaveLength(1)
})
