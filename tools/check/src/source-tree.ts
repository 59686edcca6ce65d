import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

const skipped = /(^|\/)(node_modules|dist|\.git|\.nodosum|\.temp)$|^(coverage|sbom|\w+\/results)$/

/**
 * The source files of a checkout, without dependencies and build output, as sorted paths relative to its
 * root.
 */
export class SourceTree {
  readonly root: string
  readonly files: readonly string[]

  constructor(root: string) {
    this.root = root
    this.files = walk(root, '').sort()
  }

  read(file: string): string {
    return readFileSync(join(this.root, file), 'utf8')
  }

  /** TypeScript sources of the published packages: `packages/<name>/src/...`. */
  get packageSources(): readonly string[] {
    return this.files.filter((file) => /^packages\/[^/]+\/src\/.*\.ts$/.test(file))
  }

  /** Folders of everything that is published: the packages, and apps that are not private. */
  get published(): readonly string[] {
    const manifests = this.files.filter((file) =>
      /^(packages|apps)\/[^/]+\/package\.json$/.test(file),
    )
    const isPublic = (file: string): boolean =>
      (JSON.parse(this.read(file)) as { readonly private?: boolean }).private !== true
    return manifests.filter(isPublic).map((file) => dirname(file))
  }

  /** Names of the folders under `packages`. */
  get packages(): readonly string[] {
    const names = this.files.map((file) => /^packages\/([^/]+)\/package\.json$/.exec(file)?.[1])
    return names.filter((name) => name !== undefined)
  }
}

function walk(root: string, folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = folder === '' ? entry.name : `${folder}/${entry.name}`
    if (entry.isDirectory()) return skipped.test(path) ? [] : walk(root, path)
    return entry.isFile() ? [path] : []
  })
}
