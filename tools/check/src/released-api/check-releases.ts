import type { SourceTree } from '../source-tree.ts'
import { isPackageFile, readCommit } from './commit-files.ts'
import { compileApi } from './declared-api.ts'
import { findRemovals } from './find-removals.ts'
import type { Release } from './releases.ts'

/**
 * Compares the working tree with each release.
 *
 * @returns one line for each removal, and for each exception that is no longer needed
 * @throws if the history lacks a release
 */
export function checkReleases(tree: SourceTree, releases: readonly Release[]): string[] {
  const files = new Map(tree.files.filter(isPackageFile).map((file) => [file, tree.read(file)]))
  const current = compileApi(tree.root, files)
  return releases.flatMap(({ commit, exceptions }) => {
    const released = compileApi(tree.root, readCommit(tree.root, commit))
    if (released.entries.size === 0) throw new Error(`the release ${commit} has no package entries`)
    const removals = findRemovals(released, current)
    const unexcused = removals.filter((removal) => !Object.hasOwn(exceptions, removal))
    const unused = Object.keys(exceptions).filter((exception) => !removals.includes(exception))
    return [
      ...unexcused.map((removal) => `gone since ${commit}: ${removal}`),
      ...unused.map((exception) => `unused exception for ${commit}: ${exception}`),
    ]
  })
}
