// npm runs this script whenever it installs or packs the workspace. It builds only when npm packs
// the clone of a git URL that is being installed. Like bootstrap.mjs, it must run on Node 20.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync } from 'node:fs'
import { resolve } from 'node:path'

const isWindows = process.platform === 'win32'
// Without this variable, the install below does not start a second build.
const { npm_package_resolved: gitUrl, ...env } = process.env

if (gitUrl !== undefined) {
  // The current Node.js may be the one in node_modules, which is deleted below.
  const nodeOfNpm = process.env.npm_node_execpath
  // The build is written in TypeScript. If npm's Node.js cannot run that, the pinned one does.
  const canBuild =
    spawnSync(nodeOfNpm, ['--eval', 'process.exit(process.features.typescript ? 0 : 1)']).status ===
    0
  const pinnedNode = resolve('node_modules/node/bin', isWindows ? 'node.exe' : 'node')
  // npm has already installed the devDependencies, but the packages need pnpm's layout.
  const isFromNpm = existsSync('node_modules/.package-lock.json')
  if (isFromNpm) {
    const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'))
    rmSync('node_modules', { recursive: true, force: true })
    // The package also includes the apps: the CLI, its demo and the dashboard.
    const folders = ['.', './packages/*', './apps/*', './tools/build']
    // These bring hundreds of libraries that only their tests use. The build needs only their sources.
    const omitted = ['!./packages/nodosum', '!./packages/adapters', '!./apps/storefront']
    const needed = [...folders, ...omitted].flatMap((each) => ['--filter', each])
    // The pinned Node.js gets its binary from an install script.
    const scripts = canBuild ? ['--ignore-scripts'] : []
    const install = ['pnpm', 'install', '--frozen-lockfile', ...scripts, ...needed]
    run('npm', 'exec', '--yes', `--package=pnpm@${devDependencies.pnpm}`, '--', ...install)
  }
  run(canBuild ? nodeOfNpm : pinnedNode, 'tools/build/src/all-in-one.ts')
}

function run(program, ...args) {
  const shell = isWindows && program === 'npm'
  const { status, error } = spawnSync(program, args, { stdio: 'inherit', env, shell })
  if (error !== undefined) throw error
  if (status !== 0) process.exit(status ?? 1)
}
