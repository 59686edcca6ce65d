import { execFileSync } from 'node:child_process'

/** Manifests and sources of the packages, by their paths from the root of the repository. */
export type PackageFiles = ReadonlyMap<string, string>

export const isPackageFile = (path: string): boolean =>
  /^packages\/[^/]+\/(package\.json|src\/.*\.ts)$/.test(path)

/**
 * Reads the packages of a commit from git, without a checkout.
 *
 * @throws if the history of this clone lacks the commit
 */
export function readCommit(root: string, commit: string): PackageFiles {
  const git = (args: readonly string[], input = ''): Buffer =>
    execFileSync('git', args, { cwd: root, input, stdio: 'pipe', maxBuffer: 2 ** 28 })
  let listing: string
  try {
    listing = git(['ls-tree', '-r', '-z', '--name-only', commit, 'packages']).toString()
  } catch (cause) {
    const remedy = 'in a shallow clone, run: git fetch --unshallow'
    throw new Error(`cannot read the released commit ${commit}; ${remedy}`, { cause })
  }
  const paths = listing.split('\0').filter(isPackageFile)
  const blobs = git(['cat-file', '--batch'], paths.map((path) => `${commit}:${path}\n`).join(''))
  const files = new Map<string, string>()
  let offset = 0
  for (const path of paths) {
    // Each blob is "<hash> blob <size>", a line break, the content, and a line break.
    const start = blobs.indexOf('\n', offset) + 1
    const size = Number(blobs.toString('latin1', offset, start).split(' ')[2])
    files.set(path, blobs.toString('utf8', start, start + size))
    offset = start + size + 1
  }
  return files
}
