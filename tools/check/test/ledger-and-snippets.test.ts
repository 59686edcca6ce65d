// @module-tag ci
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import {
  readinessProblems,
  readLedger,
  renderLedger,
  renderReadme,
} from '../src/readiness-ledger.ts'
import {
  checkParts,
  compileErrors,
  joinContinuations,
  nextRecipe,
  snippetsOf,
  uncompiledBlocks,
} from '../src/snippets.ts'
import { threatProblems } from '../src/threats.ts'
import { passedFiles } from '../src/vitest-report.ts'
import { fixtureTree } from './fixture-tree.ts'

const root = join(import.meta.dirname, '../../..')

describe('the readiness ledger', () => {
  const ledger = (rows: string, signOff = '[]'): string =>
    `signOff: ${signOff}\nrequirements:\n${rows}`
  const problems = (rows: string, signOff?: string): string[] => {
    const yaml = ledger(rows, signOff)
    const files = {
      'packages/a/test/a.test.ts': "it('keeps its word', () => {})\n",
      'packages/a/test/empty.test.ts': '// it("was removed")\n',
      'tools/check/src/a.ts': "export const rule = { name: 'a rule' }\n",
    }
    const page = renderLedger(readLedger(fixtureTree({ 'docs/readiness.yaml': yaml })))
    const tree = fixtureTree({ ...files, 'docs/readiness.yaml': yaml, 'docs/readiness.md': page })
    return readinessProblems(tree).map(({ message }) => message)
  }
  const row = (rest: string): string => `- id: 1.1.1\n  requirement: a thing\n${rest}`

  it('accepts evidence that exists', () => {
    const evidence = '  tests: [packages/a/test/a.test.ts]\n  checks: [a rule]\n'
    expect(problems(row(`  status: done\n${evidence}`))).toEqual([])
  })

  it('rejects a done row without evidence, and a partial row without a note', () => {
    expect(problems(row('  status: done\n'))).toEqual(['1.1.1 is done without evidence'])
    expect(problems(row('  status: partial\n'))).toHaveLength(1)
  })

  it.each([
    'tests: [packages/a/test/empty.test.ts]',
    'tests: [packages/b/test/b.test.ts]',
    'tests: [tools/check/src/a.ts]',
    'checks: [another rule]',
    'benchmarks: [quic-oneway]',
    'docs: [docs/nothing.md]',
  ])('rejects the invalid evidence %s', (evidence) => {
    expect(problems(row(`  status: done\n  ${evidence}\n`))).toHaveLength(1)
  })

  it("rejects a README whose figures are not the ledger's, and corrects them", () => {
    const files = { 'docs/readiness.yaml': ledger(row('  status: open\n')) }
    const parsed = readLedger(fixtureTree(files))
    const filesAtFault = (readme: string): string[] =>
      readinessProblems(
        fixtureTree({ ...files, 'docs/readiness.md': renderLedger(parsed), 'README.md': readme }),
      ).map(({ file }) => file)
    const stale = 'It meets 1 of 1 requirements and 0 of 0 conditions.'
    expect(filesAtFault(stale)).toEqual(['README.md'])
    expect(filesAtFault(renderReadme(stale, parsed))).toEqual([])
  })

  it('rejects a sign-off that rests on an unknown row', () => {
    const signOff = (id: string): string[] =>
      problems(row('  status: open\n'), `[{ condition: audited, rows: [${id}] }]`)
    expect(signOff('1.1.1')).toEqual([])
    expect(signOff('1.1.2')).toEqual(['"audited" cites 1.1.2, which does not exist'])
  })

  it.each([
    ['rows: [1.1.1]', 'met'],
    ['rows: [1.1.1, 1.1.2]', 'not met'],
    ['rows: ["1.1"]', 'not met'],
    ['rows: [1.1.1], needs: staging', 'not met'],
    ['rank: P2, share: 0.5', 'met'],
    ['rank: P2', 'not met'],
    ['rank: P0', 'not met'],
  ])('derives a condition with %s as %s', (basis, status) => {
    const yaml = `
      priorities: [{ rank: P2, item: a, rows: [1.1.1] }, { rank: P2, item: b, rows: [1.1.2] }]
      signOff: [{ condition: ready, ${basis} }]
      requirements:
        - { id: 1.1.1, requirement: a, status: done }
        - { id: 1.1.2, requirement: b, status: partial }`
    const page = renderLedger(readLedger(fixtureTree({ 'docs/readiness.yaml': yaml })))
    expect(page).toContain(`| ready | ${status} |`)
  })

  it.each([
    ['tests: [packages/a/test/a.test.ts]', 0],
    ['tests: [packages/a/test/b.test.ts]', 1],
    ['tests: []', 1],
  ])('finds in a priority with %s %i problems', (basis, count) => {
    const yaml = `{ priorities: [{ rank: P0, item: a, ${basis} }], signOff: [], requirements: [] }`
    const tree = fixtureTree({
      'packages/a/test/a.test.ts': "it('works', () => {})\n",
      'docs/readiness.yaml': yaml,
    })
    const found = readinessProblems(tree).filter(({ file }) => file === 'docs/readiness.yaml')
    expect(found).toHaveLength(count)
  })

  it('rejects a duplicate id and an outdated page', () => {
    expect(problems(row('  status: open\n') + row('  status: open\n'))).toHaveLength(1)
    const stale = fixtureTree({
      'docs/readiness.yaml': ledger(row('  status: open\n')),
      'docs/readiness.md': '# Readiness\n',
    })
    expect(readinessProblems(stale)).toHaveLength(1)
  })
})

describe('the threat model', () => {
  const problems = (test: string): string[] => {
    const yaml = `- attacker: an outsider\n  threats:\n    - { attack: a, mitigation: b, tests: ["${test}"] }\n`
    const file = { 'packages/a/test/a.test.ts': "it('keeps its word', () => {})\n" }
    return threatProblems(fixtureTree({ ...file, 'docs/threats.yaml': yaml })).map(
      ({ message }) => message,
    )
  }

  it('must cite existing test files', () => {
    expect(problems('packages/a/test/a.test.ts')).toEqual([])
    expect(problems('packages/a/test/b.test.ts')).toHaveLength(1)
  })
})

describe('snippets in pages', () => {
  it('are found with their line number', () => {
    const tree = fixtureTree({
      'a.md': '# A\n\n```ts snippet\nconst a = 1\n```\n\n```ts\nno()\n```\n',
    })
    expect(snippetsOf(tree)).toEqual([
      { file: 'a.md', line: 4, language: 'ts', code: 'const a = 1\n' },
    ])
  })

  it('continue the previous block of their own page, and keep their line numbers', () => {
    const next = '// Part of the program above\nb()\n'
    const block = (code: string): string => `\`\`\`ts snippet\n${code}\`\`\`\n`
    const tree = fixtureTree({
      'a.md': `${block('a()\n')}text\n${block(next)}`,
      'b.md': block(next),
    })
    expect(
      joinContinuations(snippetsOf(tree))
        .map(({ code }) => code)
        .sort(),
    ).toEqual([next, `a()\n\n\n\n${next}`])
  })

  it('must be marked as fragments if they cannot run alone', () => {
    const page = (...blocks: string[]): string =>
      blocks.map((block) => `${block}\n\`\`\`\n`).join('')
    const tree = fixtureTree({
      'packages/a/README.md': page(
        '```ts snippet\nconst a = 1',
        '```ts\n// Part of a program\na()',
        '```ts snippet\n// Part of a program\ndeclare const a: string',
        '```ts\na()',
        '```ts snippet\ndeclare const a: string',
      ),
      'docs/a.md': page('```ts\na()'),
    })
    expect(checkParts(tree).map(({ file, line }) => `${file}:${line}`)).toEqual([
      'packages/a/README.md:12',
      'packages/a/README.md:15',
    ])
  })

  it('are the only code that the manual may show, besides the files of the Next.js project', () => {
    const block = (info: string, code = 'a()'): string => `\`\`\`${info}\n${code}\n\`\`\`\n`
    const tree = fixtureTree({
      'README.md': block('ts'),
      'docs/api/a.md': block('ts'),
      'docs/good.md': block('ts snippet') + block('js snippet') + block('json'),
      'docs/guide/a.md': `${block('js', '// a.js')}${block('typescript')}  ${block('ts snippet')}`,
      [nextRecipe]: block('ts', '// lib/a.ts') + block('ts'),
    })
    expect(
      uncompiledBlocks(tree)
        .map(({ file, line }) => `${file}:${line}`)
        .sort(),
    ).toEqual([
      'README.md:1',
      'docs/guide/a.md:1',
      'docs/guide/a.md:4',
      'docs/guide/a.md:7',
      `${nextRecipe}:4`,
    ])
  })

  it('are checked in JavaScript too, where parameters need no types', () => {
    const code = 'const twice = (a) => a * 2\nthrice(1)\n'
    const problems = compileErrors(root, [
      { file: 'js.md', line: 1, language: 'js', code },
      { file: 'ts.md', line: 1, language: 'ts', code },
    ])
    expect(problems.map(({ file, line }) => `${file}:${line}`)).toEqual([
      'js.md:2',
      'ts.md:1',
      'ts.md:2',
    ])
  })

  it('are compiled against the packages', () => {
    const code =
      "import { parseNodeId } from '@nodosum/kernel'\nconst id: number = parseNodeId('a')\n"
    const [problem, ...others] = compileErrors(root, [
      { file: 'a.md', line: 4, language: 'ts', code },
    ])
    expect(problem).toMatchObject({ file: 'a.md', line: 5 })
    expect(problem?.message).toContain("not assignable to type 'number'")
    expect(others).toEqual([])
    expect(
      compileErrors(root, [
        { file: 'a.md', line: 4, language: 'ts', code: code.replace('number', 'string') },
      ]),
    ).toEqual([])
  })
})

describe('test reports', () => {
  const report = (content: object): string => {
    const folder = mkdtempSync(join(tmpdir(), 'nodosum-report-'))
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
    writeFileSync(join(folder, 'report.json'), JSON.stringify(content))
    return join(folder, 'report.json')
  }

  it('list as passed only the files in which every test ran and passed', () => {
    const result = (name: string, status: string, ...tests: string[]): object => ({
      name: `/r/${name}.test.ts`,
      status,
      assertionResults: tests.map((each) => ({ status: each })),
    })
    const testResults = [
      result('good', 'passed', 'passed', 'passed'),
      result('skipping', 'passed', 'passed', 'skipped'),
      result('empty', 'passed'),
      result('failed-hook', 'failed', 'passed'),
    ]
    expect(passedFiles(report({ testResults }), '/r')).toEqual(['good.test.ts'])
  })
})
