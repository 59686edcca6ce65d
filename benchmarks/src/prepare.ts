/** Set-up steps that some cases need. Each is fast if it has already been done. */
import { execFileSync, spawnSync } from 'node:child_process'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')

function run(cwd: string, command: string, args: readonly string[]): void {
  execFileSync(command, args, { cwd, stdio: ['ignore', 'ignore', 'inherit'] })
}

/** Installs the clients of the compared products, which have a separate folder and lockfile. */
export function installPeers(): void {
  run(join(root, 'benchmarks/peers'), 'pnpm', ['install', '--frozen-lockfile', '--reporter=silent'])
}

export function isInstalled(command: string): boolean {
  return spawnSync(command, ['--version'], { stdio: 'ignore' }).error === undefined
}

/** Builds to JavaScript, because stripping types at run time costs each process 40 MiB and half a second. */
export function buildPackages({ hasLibraries = false }: { hasLibraries?: boolean } = {}): void {
  // The admin package embeds the dashboard, which a fresh clone has not built.
  if (!hasLibraries) run(root, process.execPath, ['apps/dashboard/src/build-page.ts'])
  const build = ['exec', 'tsup', '--no-dts', '--silent']
  // `npm run build` omits the benchmarks' own programs.
  const filter = hasLibraries ? '@nodosum/benchmarks' : '@nodosum/benchmarks...'
  run(root, 'pnpm', ['--filter', filter, ...build])
}
