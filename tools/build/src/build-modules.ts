/**
 * Builds only the ES modules of the checkout in the working directory, with its own tsup and configuration.
 * It takes seconds, because it loads tsup once and writes neither declarations nor CommonJS. `--apps` adds
 * the CLI and the dashboard.
 */
import { execFileSync } from 'node:child_process'
import { globSync, mkdirSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'

const root = process.cwd()
const withApps = process.argv.includes('--apps')
const tsup = createRequire(join(root, 'package.json'))('tsup') as typeof import('tsup')

// The admin package embeds this directory.
mkdirSync('packages/admin/page', { recursive: true })
if (withApps) execFileSync(process.execPath, ['apps/dashboard/src/build-page.ts'])
for (const config of globSync(`${withApps ? '{packages,apps}' : 'packages'}/*/tsup.config.ts`)) {
  const absWorkingDir = join(root, dirname(config))
  process.chdir(absWorkingDir)
  // esbuild does not follow `chdir`.
  const esbuildOptions = (options: object): void => void Object.assign(options, { absWorkingDir })
  await tsup.build({ dts: false, plugins: [{ name: 'working directory', esbuildOptions }] })
}
