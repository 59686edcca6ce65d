import { isDeepStrictEqual } from 'node:util'
import type { Problem, Rule } from '../rule.ts'
import type { SourceTree } from '../source-tree.ts'

interface Manifest {
  readonly exports?: Readonly<Record<string, Readonly<Record<string, unknown>>>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly [field: string]: unknown
}

/**
 * The root `package.json` is the manifest of the all-in-one package, which npm installs from a git URL. It must
 * have the facade's entries and the third-party dependencies of all published packages.
 */
export const rootPackage: Rule = { name: 'package at the root', check }

function check(tree: SourceTree): Problem[] {
  const read = (folder: string): Manifest => JSON.parse(tree.read(`${folder}package.json`))
  const root = read('')
  const facade = read('packages/nodosum/')
  const problems: Problem[] = []
  const expect = (field: string, expected: unknown): void => {
    if (isDeepStrictEqual(root[field], expected)) return
    const message = `"${field}" must be ${JSON.stringify(expected)}, as in the packages`
    problems.push({ file: 'package.json', message })
  }
  const entries = Object.entries(facade.exports ?? {}).map(([entry, targets]) => {
    const { 'nodosum-source': _, ...published } = targets
    return [entry, published]
  })
  expect('exports', Object.fromEntries(entries))
  for (const field of ['main', 'types', 'typesVersions', 'peerDependencies'])
    expect(field, facade[field])
  const thirdParty = tree.published
    .flatMap((folder) => Object.entries(read(`${folder}/`).dependencies ?? {}))
    .filter(([, range]) => !range.startsWith('workspace:'))
  expect('dependencies', Object.fromEntries(thirdParty))
  expect('optionalDependencies', read('packages/transport-quic/').optionalDependencies)
  return problems
}
