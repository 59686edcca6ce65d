import type { SourceTree } from '../source-tree.ts'
import { isPackageFile, readCommit } from './commit-files.ts'
import { compileApi } from './declared-api.ts'
import { findBreaks } from './find-breaks.ts'
import type { Release } from './releases.ts'

/**
 * Compares the working tree with each release.
 *
 * @returns one line for each removal, each new requirement, and each exception that is no longer needed
 * @throws if the history lacks a release
 */
export function checkReleases(tree: SourceTree, releases: readonly Release[]): string[] {
  const files = new Map(tree.files.filter(isPackageFile).map((file) => [file, tree.read(file)]))
  const current = compileApi(tree.root, files)
  return releases.flatMap(({ commit, exceptions }) => {
    const released = compileApi(tree.root, readCommit(tree.root, commit))
    if (released.entries.size === 0) throw new Error(`the release ${commit} has no package entries`)
    const { removals, requirements } = findBreaks(released, current)
    const isUnexcused = (path: string): boolean => !Object.hasOwn(exceptions, path)
    const unused = Object.keys(exceptions).filter(
      (exception) => ![...removals, ...requirements].includes(exception),
    )
    return [
      ...removals.filter(isUnexcused).map((path) => `gone since ${commit}: ${path}`),
      ...requirements.filter(isUnexcused).map((path) => `required since ${commit}: ${path}`),
      ...unused.map((exception) => `unused exception for ${commit}: ${exception}`),
    ]
  })
}
