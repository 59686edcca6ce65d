/** Asks Git what a working tree holds, and what has changed in it. */
import { execFileSync } from 'node:child_process'
import type { LineRange } from './stryker.ts'
import { UsageError } from './usage-error.ts'

const sources = [':(glob)packages/*/src/**/*.ts', ':(exclude)*.d.ts']

/** Returns the added and changed lines of the packages' sources by file, whether committed or not. */
export function changedLines(root: string, since: string): Map<string, LineRange[]> {
  // These flags override the user's settings, which could change the format.
  const format = ['--unified=0', '--inter-hunk-context=0', '--no-prefix', '--no-color']
  const args = [...format, '--no-ext-diff', '--find-renames', commitOf(root, since)]
  const changes = new Map<string, LineRange[]>()
  for (const patch of git(root, 'diff', ...args, '--', ...sources).split(/^diff --git /m)) {
    const file = /^\+\+\+ ([^\t\n]+)/m.exec(patch)?.[1]
    const ranges = [...patch.matchAll(/^@@ \S+ \+(\d+)(?:,(\d+))? @@/gm)]
      .map(([, first, count = 1]): LineRange => [Number(first), Number(first) + Number(count) - 1])
      .filter(([first, last]) => first <= last)
    if (file !== undefined && ranges.length > 0) changes.set(file, ranges)
  }
  for (const file of listFiles(root, '--others', '--', ...sources))
    changes.set(file, [[1, Number.POSITIVE_INFINITY]])
  return changes
}

/** Lists the files that exist and are not ignored. */
export function workingFiles(root: string): string[] {
  const deleted = new Set(listFiles(root, '--deleted'))
  return listFiles(root, '--cached', '--others').filter((file) => !deleted.has(file))
}

function commitOf(root: string, name: string): string {
  try {
    return git(root, 'rev-parse', '--verify', '--end-of-options', `${name}^{commit}`).trim()
  } catch (cause) {
    throw new UsageError(`--since takes a commit of this repository, not "${name}"`, { cause })
  }
}

function listFiles(root: string, ...args: string[]): string[] {
  return git(root, 'ls-files', '-z', '--exclude-standard', ...args)
    .split('\0')
    .filter(Boolean)
}

function git(cwd: string, ...args: string[]): string {
  const options = { cwd, stdio: 'pipe', encoding: 'utf8', maxBuffer: 2 ** 28 } as const
  return execFileSync('git', ['-c', 'core.quotePath=false', ...args], options)
}
