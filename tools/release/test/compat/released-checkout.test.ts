import { execFileSync } from 'node:child_process'
import { mkdirSync, symlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { fixtureTree } from '../../../check/test/fixture-tree.ts'
import { requireAbilities } from '../../../test-support/src/system-programs.ts'
import { buildFolder, installBuild } from '../../src/compat/install-build.ts'
import { selectPublicTests } from '../../src/compat/public-tests.ts'
import { replaceSources } from '../../src/compat/replace-sources.ts'

requireAbilities('shell scripts as programs')

const manifest = JSON.stringify({
  name: '@nodosum/shop',
  type: 'module',
  files: ['dist', 'src'],
  exports: { '.': { 'nodosum-source': './src/index.ts', default: './dist/index.js' } },
})

function prepare(tests: Record<string, string>) {
  const release = fixtureTree({
    'packages/shop/package.json': manifest,
    'packages/shop/src/index.ts': "export { cost as price, type Cart } from './price.ts'",
    'packages/shop/src/price.ts':
      "export const cost = 'released'\nexport const margin = 1\nexport class Cart {}",
    ...Object.fromEntries(
      Object.entries(tests).map(([name, text]) => [`packages/shop/test/${name}`, text]),
    ),
  })
  const build = fixtureTree({
    'packages/shop/package.json': manifest,
    'packages/shop/src/index.ts': "export const price = 'source'",
    'packages/shop/dist/index.js': "export const price = 'built'",
  })
  installBuild(build, release.root)
  return { root: release.root, ...selectPublicTests(release, replaceSources(release)) }
}

it('a released program gets the build, however it imports a public name', () => {
  const { root } = prepare({
    'program.ts': `
      import * as byName from '@nodosum/shop'
      import * as entry from '../src/index.ts'
      import * as file from '../src/price.ts'
      console.log(JSON.stringify([byName, entry, file]))`,
  })
  const args = ['-C', 'nodosum-source', 'packages/shop/test/program.ts']
  const output = execFileSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  expect(JSON.parse(output)).toEqual([{ price: 'built' }, { price: 'built' }, { cost: 'built' }])
})

it('a test is left out only if it, a helper or a program that it starts needs a private value', () => {
  const { publicFiles, privateFiles } = prepare({
    'entry.test.ts': "import * as shop from '../src/index.ts'",
    'named.test.ts': "import { cost as amount, type Hidden } from '../src/price.ts'",
    'types.test.ts': "import type { Hidden } from '../src/price.ts'",
    'class.test.ts': "import { Cart } from '../src/price.ts'",
    'helper.ts': "import { cost, margin } from '../src/price.ts'",
    'helped.test.ts': "import './helper.ts'",
    'internal.test.ts': "import { margin } from '@nodosum/shop/internal'",
    'internal-type.test.ts': "import type { Hidden } from '@nodosum/shop/internal'",
    'started.test.ts': "fork(new URL('./helper.ts', import.meta.url))",
    'whole.test.ts': "await import('../src/price.ts?copy')",
  })
  const inShop = (name: string) => `packages/shop/test/${name}.test.ts`
  expect(publicFiles).toEqual(['entry', 'internal-type', 'named', 'types'].map(inShop))
  expect([...privateFiles]).toEqual([
    [inShop('class'), 'Cart of packages/shop/src/price.ts'],
    [inShop('helped'), 'margin of packages/shop/src/price.ts'],
    [inShop('internal'), '@nodosum/shop/internal'],
    [inShop('started'), 'margin of packages/shop/src/price.ts'],
    [inShop('whole'), 'packages/shop/src/price.ts'],
  ])
})

it('a released test that runs the CLI in-process is not left out', () => {
  const { publicFiles } = prepare({
    '../../../apps/cli/src/program.ts': 'export const run = 1',
    '../../../apps/cli/test/in-process.ts': "import { run } from '../src/program.ts'",
    '../../../apps/cli/test/call.test.ts': "import { nodosum } from './in-process.ts'",
  })
  expect(publicFiles).toEqual(['apps/cli/test/call.test.ts'])
})

it("the build gets a peer library from the release, even if the build's copy is installed elsewhere", () => {
  const release = fixtureTree({
    'packages/shop/node_modules/framework/index.js': "module.exports = 'released'",
  })
  const build = fixtureTree({
    'packages/shop/package.json': JSON.stringify({
      ...JSON.parse(manifest),
      peerDependencies: { framework: '*' },
    }),
    'packages/shop/dist/index.js': '',
    'store/framework-with-more-peers/index.js': "module.exports = 'built'",
  })
  const modules = join(build.root, 'packages/shop/node_modules')
  mkdirSync(modules)
  symlinkSync(join(build.root, 'store/framework-with-more-peers'), join(modules, 'framework'))
  installBuild(build, release.root)
  const entry = join(release.root, buildFolder, 'node_modules/@nodosum/shop/dist/index.js')
  expect(createRequire(entry)('framework')).toBe('released')
})

it('a checkout without a build is named', () => {
  const build = fixtureTree({ 'packages/shop/package.json': manifest })
  expect(() => installBuild(build, build.root)).toThrow('packages/shop is not built')
})
