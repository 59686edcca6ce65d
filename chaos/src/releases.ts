import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { checkOut, commitOf, runSync } from '../../tools/check/src/released-api/check-out.ts'
import { packageFlags } from '../../tools/test-support/src/test-mode.ts'
import type { ChildOptions } from './child.ts'

/** The first release. Every later one must work with its programs, data and protocol. */
export const firstRelease = 'a5193f6'
/** The last release without topics, job queues and locks on PostgreSQL. */
export const secondRelease = '6894512'
/** The latest release. Its nodes and those of the workspace must work in one cluster. */
export const lastRelease = 'b3def7df'
export const workspace: string = join(import.meta.dirname, '../..')
/** Builds are cached until deleted by hand; each takes 10 MB in addition to pnpm's store. */
const releases = join(workspace, '.nodosum/releases')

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
  try {
    checkOut(commit, draft)
    // The admin package embeds this directory. No scenario needs an earlier release's dashboard.
    mkdirSync(join(draft, 'packages/admin/page'), { recursive: true })
    // Skip type declarations, which take most of the build time.
    runSync(draft, 'pnpm', '--filter', 'nodosum...', 'exec', 'tsup', '--no-dts')
    // Another process may have built the same commit meanwhile.
    if (!existsSync(directory)) renameSync(draft, directory)
  } finally {
    rmSync(draft, { recursive: true, force: true })
  }
  return directory
}

/** Returns spawn options that load `nodosum` from a release; null uses the workspace. */
export function releaseOptions(directory: string | null): ChildOptions {
  if (directory === null) return { flags: packageFlags }
  const flags = ['--import', join(import.meta.dirname, 'use-release.ts')]
  return { flags, env: { CHAOS_RELEASE: directory } }
}
