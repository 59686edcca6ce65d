// npm runs this script whenever it installs or packs the workspace. It builds only when npm packs
// the clone of a git URL that is being installed. Like bootstrap.mjs, it must load on an old Node.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync } from 'node:fs'

// Without this variable, the install below does not start a second build.
const { npm_package_resolved: gitUrl, ...env } = process.env
if (gitUrl === undefined) process.exit(0)

const manifest = JSON.parse(readFileSync('package.json', 'utf8'))
const oldestNode = Number.parseInt(manifest.engines.node.replace('>=', ''), 10)
if (Number.parseInt(process.versions.node, 10) < oldestNode) {
  process.stderr.write(`Nodosum needs Node ${oldestNode} or newer; this is ${process.version}\n`)
  process.exit(1)
}

if (existsSync('node_modules/.package-lock.json')) installWithPnpm()
runNode('tools/build/src/all-in-one.ts')

/** npm has installed the devDependencies, but the packages need pnpm's layout. */
function installWithPnpm() {
  rmSync('node_modules', { recursive: true })
  // The package also includes the apps: the CLI, its demo and the dashboard.
  const folders = ['.', './packages/*', './apps/*', './tools/build']
  // These bring hundreds of libraries that only their tests use. The build needs only their sources.
  const omitted = ['!./packages/nodosum', '!./packages/adapters', '!./apps/storefront']
  const needed = [...folders, ...omitted].flatMap((each) => ['--filter', each])
  const install = ['pnpm', 'install', '--frozen-lockfile', '--ignore-scripts', ...needed]
  const pnpm = `--package=pnpm@${manifest.devDependencies.pnpm}`
  // On Windows, the command `npm` would need a shell.
  runNode(env.npm_execpath, 'exec', '--yes', pnpm, '--', ...install)
}

function runNode(...args) {
  const { status, error } = spawnSync(process.execPath, args, { stdio: 'inherit', env })
  if (error !== undefined) throw error
  if (status !== 0) process.exit(status ?? 1)
}
