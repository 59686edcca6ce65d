/**
 * Run in the checkout of a release: bundles its packages with its own tsup and configuration, without type
 * declarations and CommonJS. One process builds them all, because loading tsup takes longer than a build.
 */
import { globSync, mkdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'

const root = process.cwd()
const tsup = createRequire(join(root, 'package.json'))('tsup') as typeof import('tsup')
// The admin package embeds this directory. No scenario needs an earlier release's dashboard.
mkdirSync('packages/admin/page', { recursive: true })
for (const config of globSync('packages/*/tsup.config.ts')) {
  const absWorkingDir = join(root, dirname(config))
  process.chdir(absWorkingDir)
  // esbuild does not follow `chdir`.
  const esbuildOptions = (options: object): void => void Object.assign(options, { absWorkingDir })
  await tsup.build({ dts: false, plugins: [{ name: 'working directory', esbuildOptions }] })
}
