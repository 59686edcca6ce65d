import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { type ChildOptions, fromSource } from './child.ts'

/** The first release. Every later one must work with its programs, data and protocol. */
export const firstRelease = 'a5193f6'
/** The latest release. Its nodes and those of the workspace must work in one cluster. */
export const lastRelease = '6894512'
export const workspace: string = join(import.meta.dirname, '../..')
/** Builds are cached until deleted by hand; each takes 10 MB in addition to pnpm's store. */
const releases = join(workspace, '.nodosum/releases')
const outputBytesMax = 256 * 2 ** 20

/**
 * Builds the packages of a commit as they would be published. A later call returns the same build.
 *
 * @returns the directory
 * @throws when the history of this clone lacks the commit, or the build fails
 */
export function buildRelease(revision: string): string {
  const commit = commitOf(revision)
  const directory = join(releases, commit)
  if (existsSync(directory)) return directory
  const draft = `${directory}.${process.pid}`
  mkdirSync(draft, { recursive: true })
  try {
    const files = run(workspace, 'git', 'archive', commit)
    execFileSync('tar', ['x'], { cwd: draft, input: files })
    run(draft, 'pnpm', 'install', '--frozen-lockfile', '--prefer-offline')
    // The admin package embeds this directory. No scenario needs an earlier release's dashboard.
    mkdirSync(join(draft, 'packages/admin/page'), { recursive: true })
    // Skip type declarations, which take most of the build time.
    run(draft, 'pnpm', '--filter', 'nodosum...', 'exec', 'tsup', '--no-dts')
    // Another process may have built the same commit meanwhile.
    if (!existsSync(directory)) renameSync(draft, directory)
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
  return directory
}

/** Returns spawn options that load `nodosum` from a release; null uses the workspace. */
export function releaseOptions(directory: string | null): ChildOptions {
  if (directory === null) return { flags: fromSource }
  const flags = ['--import', join(import.meta.dirname, 'use-release.ts')]
  return { flags, env: { CHAOS_RELEASE: directory } }
}

function commitOf(revision: string): string {
  try {
    return run(workspace, 'git', 'rev-parse', '--verify', '--quiet', `${revision}^{commit}`)
      .toString()
      .trim()
  } catch (error) {
    throw new Error(
      `The history of this clone has no commit ${revision}. For a shallow clone, run: git fetch --unshallow`,
      { cause: error },
    )
  }
}

function run(cwd: string, command: string, ...args: string[]): Buffer {
  const PATH = [join(workspace, 'node_modules/.bin'), process.env.PATH].join(delimiter)
  try {
    return execFileSync(command, args, {
      cwd,
      env: { ...process.env, PATH },
      stdio: ['ignore', 'pipe', 'pipe'],
      maxBuffer: outputBytesMax,
    })
  } catch (error) {
    const { stdout, stderr } = error as { stdout?: Buffer; stderr?: Buffer }
    const said = `${stdout ?? ''}${stderr ?? ''}`.trim().split('\n').slice(-20).join('\n')
    throw new Error(`${command} ${args.join(' ')} failed: ${said}`, { cause: error })
  }
}
