/** Runs tests in a copy of the workspace that has other versions of the libraries that users bring. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import semver from 'semver'
import { runVitest } from './run-vitest.ts'
import { SourceTree } from './source-tree.ts'
import { type Outcome, run } from './stage.ts'

export interface LibraryRun {
  /** The range or tag from which to take a library's newest version. Undefined keeps the pinned one. */
  wanted(name: string, peerRange: string | undefined): string | undefined
  /** Parts of the paths of the test files. */
  readonly tests: readonly string[]
}

type Dependencies = Record<string, string>
type Manifest = Partial<
  Record<'dependencies' | 'devDependencies' | 'peerDependencies', Dependencies>
>

/** It is a workspace of its own, and has its libraries as `dependencies`. */
const clients = 'packages/store/clients'
/** The development dependencies of these packages stand for the libraries of an application. */
const packages = [
  ...['adapters', 'nodosum', 'observability', 'store'].map((name) => `packages/${name}`),
  'tests',
]

const env = {
  // By default, pnpm avoids a release during its first day.
  pnpm_config_minimum_release_age: '0',
  // A new install script is skipped, instead of failing the install.
  pnpm_config_strict_dep_builds: 'false',
  // The copy has no build.
  TEST_BUILT: '0',
}

export const newestLibraries: LibraryRun = {
  wanted: (_, peerRange) => peerRange ?? 'latest',
  tests: [
    'packages/adapters/test/',
    'packages/observability/test/adapters/',
    ...['connections', 'errors', 'stalls'].map((name) => `packages/store/test/postgres-${name}`),
    ...['closing-hooks', 'long-lived-connections', 'web-servers'].map(
      (name) => `packages/nodosum/test/${name}`,
    ),
    ...[
      ...['postgres/postgres-clients', 'postgres/postgres-traces', 'monitoring/tracing'],
      ...['admin/mount/frameworks', 'middleware/sentry', 'middleware/winston'],
    ].map((name) => `tests/${name}`),
  ],
}

/** These modules had version numbers of their own before NestJS 12. */
const nestModules: Readonly<Record<number, Dependencies>> = {
  10: { '@nestjs/config': '^3', '@nestjs/schedule': '^4' },
  11: { '@nestjs/config': '^4', '@nestjs/schedule': '^6' },
}

export function nestRelease(major: number): LibraryRun {
  const framework = /^@nestjs\/(common|core|testing|terminus|websockets|platform-[\w.]+)$/
  return {
    wanted: (name) => (framework.test(name) ? `^${major}` : nestModules[major]?.[name]),
    tests: ['packages/adapters/test/nestjs'],
  }
}

/** @throws with the output of npm or pnpm if a library cannot be found or installed */
export async function runWithLibraries(root: string, options: LibraryRun): Promise<Outcome> {
  const copy = mkdtempSync(join(tmpdir(), 'nodosum-libraries-'))
  try {
    // Without lockfiles, the libraries' own dependencies are as new as in a user's install.
    const isCopied = (file: string): boolean =>
      /^(packages\/|tests\/|tools\/(?!floor)|[^/]+$)/.test(file) && !file.endsWith('pnpm-lock.yaml')
    for (const file of new SourceTree(root).files.filter(isCopied))
      cpSync(join(root, file), join(copy, file))
    const versions = await Promise.all([
      ...packages.map((folder) => pin(join(copy, folder), 'devDependencies', options)),
      pin(join(copy, clients), 'dependencies', options),
    ])
    for (const folder of [copy, join(copy, clients)])
      await outputOf('pnpm', ['install', '--no-frozen-lockfile'], folder)
    process.stdout.write(`Testing with ${[...new Set(versions.flat())].sort().join(', ')}\n`)
    return await runVitest({ cwd: copy, workspace: copy, names: options.tests, env })
  } finally {
    rmSync(copy, { recursive: true, force: true })
  }
}

/** Writes exact versions, because pnpm would satisfy a range with an older version that the workspace has. */
async function pin(folder: string, field: keyof Manifest, options: LibraryRun): Promise<string[]> {
  const file = join(folder, 'package.json')
  const manifest = JSON.parse(readFileSync(file, 'utf8')) as Manifest
  const libraries = manifest[field] ?? {}
  const pinned: string[] = []
  for (const [name, current] of Object.entries(libraries)) {
    // An alias is an old release on purpose, and no test runs type declarations.
    if (/^(workspace|npm):/.test(current) || name.startsWith('@types/')) continue
    const wanted = options.wanted(name, manifest.peerDependencies?.[name])
    if (wanted === undefined) continue
    libraries[name] = await newestVersion(`${name}@${wanted}`)
    pinned.push(`${name} ${libraries[name]}`)
  }
  writeFileSync(file, JSON.stringify(manifest, null, 2))
  return pinned
}

async function newestVersion(specifier: string): Promise<string> {
  const args = ['view', specifier, 'version', '--json', '--loglevel=error']
  const found = JSON.parse((await outputOf('npm', args, tmpdir())) || '[]') as string | string[]
  const [newest] = semver.rsort([found].flat())
  if (newest === undefined) throw new Error(`npm finds no version of ${specifier}`)
  return newest
}

async function outputOf(command: string, args: readonly string[], cwd: string): Promise<string> {
  const { code, output } = await run(command, args, { cwd, env, quiet: true })
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed:\n${output}`)
  return output
}
