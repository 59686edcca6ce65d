/** Installs the built packages of one checkout into another, as a package manager would. */
import { cpSync, existsSync, mkdirSync, realpathSync, symlinkSync, writeFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'
import type { SourceTree } from '../../../check/src/source-tree.ts'

interface Manifest {
  readonly name: string
  readonly files: readonly string[]
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
  readonly peerDependencies?: Readonly<Record<string, string>>
}

/** The folder of a released checkout in which `nodosum` and `@nodosum/*` resolve to the build under test. */
export const buildFolder = 'build-under-test'

export const isOwnPackage = (name: string): boolean => /^(nodosum$|@nodosum\/)/.test(name)

/** @throws if a package of `build` has not been built */
export function installBuild(build: SourceTree, checkout: string): void {
  for (const folder of build.published) {
    const source = join(build.root, folder)
    if (!existsSync(join(source, 'dist'))) throw new Error(`${source} is not built`)
    // The released tests start processes with this condition, which must not lead to our sources.
    const manifest = JSON.parse(build.read(`${folder}/package.json`), (key, value: unknown) =>
      key === 'nodosum-source' ? undefined : value,
    ) as Manifest
    const target = join(checkout, buildFolder, 'node_modules', manifest.name)
    for (const file of manifest.files.filter((name) => name !== 'src')) {
      cpSync(join(source, file), join(target, file), { recursive: true })
    }
    writeFileSync(join(target, 'package.json'), JSON.stringify(manifest))
    const { dependencies, optionalDependencies, peerDependencies } = manifest
    const names = Object.keys({ ...dependencies, ...optionalDependencies, ...peerDependencies })
    for (const name of names) {
      const installed = join(source, 'node_modules', name)
      if (isOwnPackage(name) || !existsSync(installed)) continue
      const ours = realpathSync(installed)
      // A library with global state must be shared with the tests. They supply the peers, as an app does,
      // because pnpm installs even the same version under another path once its own peers have changed.
      const theirs =
        peerDependencies?.[name] === undefined
          ? join(checkout, relative(realpathSync(build.root), ours))
          : join(checkout, folder, 'node_modules', name)
      const link = join(target, 'node_modules', name)
      mkdirSync(dirname(link), { recursive: true })
      symlinkSync(existsSync(theirs) ? theirs : ours, link)
    }
  }
}
