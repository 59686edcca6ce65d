import { expect, it } from 'vitest'
import { knownDependencies } from '../../src/rules/known-dependencies.ts'
import { problemsOf } from '../fixture-tree.ts'

const problems = (manifest: object, folder = 'packages/tea'): string[] =>
  problemsOf(knownDependencies, { [`${folder}/package.json`]: JSON.stringify(manifest) })

it.each(['dependencies', 'optionalDependencies', 'peerDependencies'])(
  'a third party in %s must be on the list',
  (field) => {
    const ranges = { zod: '4', '@nodosum/kernel': 'workspace:^', lodash: '4' }
    expect(problems({ [field]: ranges })).toEqual([expect.stringContaining('lodash is a new')])
  },
)

it('packages that users do not install need not be on the list', () => {
  const lodash = { lodash: '4' }
  expect(problems({ devDependencies: lodash })).toEqual([])
  expect(problems({ private: true, dependencies: lodash })).toEqual([])
  const peerDependenciesMeta = { lodash: { optional: true } }
  expect(problems({ peerDependencies: lodash, peerDependenciesMeta })).toEqual([])
})

it('a library cannot use the dependencies of the CLI', () => {
  const manifest = { dependencies: { commander: '15' } }
  expect(problems(manifest, 'apps/cli')).toEqual([])
  expect(problems(manifest)).toEqual([expect.stringContaining('commander is a new')])
})
