// npm runs this script whenever it installs or packs the workspace. It builds only when npm packs
// the clone of a git URL that is being installed. Like bootstrap.mjs, it must run on Node 20.
import { spawnSync } from 'node:child_process'
import { cpSync, existsSync, readdirSync, readFileSync, rmSync } from 'node:fs'
import { join, resolve } from 'node:path'

// Without this variable, the install below does not start a second build.
const { npm_package_resolved: gitUrl, ...env } = process.env
const build = 'tools/build/src/all-in-one.ts'

if (gitUrl !== undefined) {
  if (existsSync('node_modules/.package-lock.json')) buildInCopy()
  else run('.', typeScriptNode(), build)
}

/**
 * npm has installed the devDependencies, but the packages need pnpm's layout. npm's node_modules must
 * stay, because this script runs on the pinned Node.js in it, and Windows cannot delete a running program.
 */
function buildInCopy() {
  // npm deletes the whole clone afterwards, and packs only `dist`.
  const copy = resolve('.nodosum/build')
  for (const name of readdirSync('.')) {
    if (['.git', '.nodosum', 'node_modules'].includes(name)) continue
    cpSync(name, join(copy, name), { recursive: true })
  }
  const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'))
  // The package also includes the apps: the CLI, its demo and the dashboard.
  const folders = ['.', './packages/*', './apps/*', './tools/build']
  // These bring hundreds of libraries that only their tests use. The build needs only their sources.
  const omitted = ['!./packages/nodosum', '!./packages/adapters', '!./apps/storefront']
  const needed = [...folders, ...omitted].flatMap((each) => ['--filter', each])
  const install = ['pnpm', 'install', '--frozen-lockfile', '--ignore-scripts', ...needed]
  const exec = ['exec', '--yes', `--package=pnpm@${devDependencies.pnpm}`, '--', ...install]
  // On Windows, the command `npm` would need a shell.
  run(copy, env.npm_node_execpath, env.npm_execpath, ...exec)
  run(copy, typeScriptNode(), build)
  rmSync('dist', { recursive: true, force: true })
  cpSync(join(copy, 'dist'), 'dist', { recursive: true })
}

/** The build is written in TypeScript. If npm's Node.js cannot run that, the pinned one does. */
function typeScriptNode() {
  const probe = ['--eval', 'process.exit(process.features.typescript ? 0 : 1)']
  if (spawnSync(env.npm_node_execpath, probe).status === 0) return env.npm_node_execpath
  return resolve('node_modules/node/bin', process.platform === 'win32' ? 'node.exe' : 'node')
}

function run(cwd, program, ...args) {
  const { status, error } = spawnSync(program, args, { cwd, stdio: 'inherit', env })
  if (error !== undefined) throw error
  if (status !== 0) process.exit(status ?? 1)
}
