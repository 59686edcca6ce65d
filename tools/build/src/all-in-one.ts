/**
 * Builds Nodosum as one package into the workspace's `dist`. Its manifest is the workspace's `package.json`,
 * whose dependencies stay external. npm runs this build when it installs a git URL.
 */
import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { build, type Options } from 'tsup'
import { buildPage } from '../../../apps/dashboard/src/build-page.ts'
import { adapterEntries, adapterPeers } from './adapter-entries.ts'
import { declarationEntries, declarationsOf, writeDeclarations } from './declarations.ts'
import { embeddedPage } from './embedded-page.ts'
import { ownCommonJs, requiredBuiltins, thirdParties } from './third-parties.ts'

interface Manifest {
  readonly name: string
  readonly exports: Readonly<Record<string, { readonly 'nodosum-source'?: string }>>
}

const sources = entrySources()
const paths = Object.fromEntries(
  Object.entries(sources).map(([name, source]) => [name, [declarationsOf(source)]]),
)

const shared = {
  config: false,
  format: ['esm'],
  target: 'node26',
  platform: 'node',
  removeNodeProtocol: false,
  esbuildOptions: (options) => {
    // prepare.mjs does not link the dependencies of every package.
    options.alias = sources
    // See programBuild.
    options.supported = { ...options.supported, using: false }
  },
  esbuildPlugins: [
    embeddedPage,
    ownCommonJs,
    requiredBuiltins,
    thirdParties(['@exodus/bytes', 'cbor-x', 'opossum']),
  ],
} satisfies Options

const entry = {
  index: 'packages/nodosum/src/index.ts',
  state: 'packages/nodosum/src/state/index.ts',
  postgres: 'packages/nodosum/src/postgres.ts',
  diagnosis: 'packages/nodosum/src/diagnosis.ts',
  testing: 'packages/nodosum/src/testing/index.ts',
  internal: 'packages/nodosum/src/internal.ts',
  ...adapterEntries,
}

await buildPage()
for (const folder of readdirSync('packages')) writeDeclarations(`packages/${folder}`)
await build({
  ...shared,
  entry,
  external: Object.keys(adapterPeers),
  dts: { entry: declarationEntries(entry), compilerOptions: { paths } },
  clean: true,
})
cpSync('packages/admin/page/licences.txt', 'dist/page/licences.txt')
cpSync('packages/store/postgres', 'dist/postgres', { recursive: true })
await import('./commonjs.ts')

// The CLI and its demo are executables and need no CommonJS.
const programs = { ...shared, external: ['nodosum'] }
await build({
  ...programs,
  entry: {
    main: 'apps/cli/src/main.ts',
    preload: 'apps/cli/src/preload.ts',
    'dev-postgres': 'apps/cli/src/dev/postgres-host.ts',
    'dev-preload': 'apps/cli/src/dev/preload.ts',
    'load-test-shop': 'apps/cli/src/load-test/shop/worker.ts',
    'load-test-worker': 'apps/cli/src/load-test/worker.ts',
  },
})
const shop = 'apps/bazaar'
await build({
  ...programs,
  entry: ['shop', 'process', 'account'].map((name) => `${shop}/src/${name}.ts`),
  outDir: 'dist/demo/program',
})

/** Maps each entry of each package to its source. */
function entrySources(): Record<string, string> {
  const sources: Record<string, string> = {}
  for (const folder of readdirSync('packages')) {
    const manifest = readFileSync(`packages/${folder}/package.json`, 'utf8')
    const { name, exports } = JSON.parse(manifest) as Manifest
    for (const [entry, targets] of Object.entries(exports)) {
      const source = targets['nodosum-source']?.replace('.', `./packages/${folder}`)
      if (source !== undefined) sources[name + entry.slice(1)] = source
    }
  }
  return sources
}
