/**
 * Run in a package folder after tsup. Adds a `.cjs` for each `.js` and a `.d.cts` for each `.d.ts`, for tools
 * that load only CommonJS: Jest, and TypeScript with `node10`, or with `node16` in CommonJS files. Without them,
 * `nodosum/testing` fails wherever Babel or ts-jest translates tests to CommonJS, which is their default. Jest
 * loads ES modules for `require` only with `--experimental-vm-modules`.
 *
 * Node.js (condition `module-sync`) and bundlers (`module`) take the ES modules for both `import` and `require`,
 * so a program has one copy of Nodosum. If two copies meet all the same, as in a bundle of several programs,
 * errors, contracts and implementations work with both, because their brands are global symbols.
 * `instanceof NodosumError` does not, but `isNodosumError` does.
 *
 * The cost: the packages are about 60 % larger, and no published file may use top-level `await`.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { thirdParties } from './third-parties.ts'

/** Jest cannot `require` these: they are ES modules only, or require one. The `.cjs` files get a copy. */
const esmOnly = ['@hono/node-server', 'hono', 'p-queue']

/** Keeps each file separate, so that entries share modules as the ES modules do. */
const fileByFile: Plugin = {
  name: 'file by file',
  setup(build) {
    build.onResolve({ filter: /.*/ }, ({ path, kind, importer }) => {
      const isCopied = path.startsWith('.')
        ? /node_modules[\\/]\.pnpm/.test(importer)
        : esmOnly.some((name) => path === name || path.startsWith(`${name}/`))
      if (kind === 'entry-point' || isCopied) return undefined
      return { path: path.replace(/^(\.\/.*)\.js$/, '$1.cjs'), external: true }
    })
  },
}

const folder = 'dist'
const files = readdirSync(folder).map((name) => join(folder, name))
await build({
  entryPoints: files.filter((file) => file.endsWith('.js')),
  outdir: folder,
  outExtension: { '.js': '.cjs' },
  format: 'cjs',
  platform: 'node',
  target: 'node26',
  bundle: true,
  plugins: [fileByFile, thirdParties(esmOnly, 'THIRD-PARTY-LICENSES-CJS.txt')],
  // Jest's sandbox supports `import()` only with a Node.js flag.
  supported: { 'dynamic-import': false },
  // Unminified, these files would double the package size.
  minifyWhitespace: true,
  legalComments: 'none',
  // Code that reads `import.meta.url` handles its absence in CommonJS.
  logOverride: { 'empty-import-meta': 'silent' },
})
for (const file of files.filter((each) => each.endsWith('.d.ts'))) {
  const types = readFileSync(file, 'utf8').replaceAll(/(from '\.\/[^']+)\.js'/g, "$1.cjs'")
  writeFileSync(file.replace(/\.d\.ts$/, '.d.cts'), types)
}
