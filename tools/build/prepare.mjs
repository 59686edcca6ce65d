// npm runs this script whenever it installs or packs the workspace. There is only something to do when it
// packs: it does so with the clone of a git URL that somebody installs.
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync, rmSync } from 'node:fs'

if (process.env.npm_package_resolved !== undefined) {
  // npm has installed the tools first, but the packages need the layout of pnpm.
  const isFromNpm = existsSync('node_modules/.package-lock.json')
  if (isFromNpm) {
    const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'))
    rmSync('node_modules', { recursive: true, force: true })
    // The package also holds the apps: the command, its demo and the dashboard.
    const needed = ['.', './packages/*', './apps/*'].flatMap((each) => ['--filter', each])
    const install = ['pnpm', 'install', '--frozen-lockfile', '--ignore-scripts', ...needed]
    run('npm', 'exec', '--yes', `--package=pnpm@${devDependencies.pnpm}`, '--', ...install)
  }
  // The Node that runs npm: this one may have been in the folder that is gone.
  run(process.env.npm_node_execpath, 'tools/build/src/all-in-one.ts')
}

function run(program, ...args) {
  const shell = process.platform === 'win32' && program === 'npm'
  const { status, error } = spawnSync(program, args, { stdio: 'inherit', shell })
  if (error !== undefined) throw error
  if (status !== 0) process.exit(status ?? 1)
}
