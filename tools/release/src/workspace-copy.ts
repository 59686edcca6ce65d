/** A copy of this workspace, in which versions change and packages are published. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { SourceTree } from '../../check/src/source-tree.ts'
import { outputOf } from './child-process.ts'

/** Generated or unneeded folders, which are not copied. */
const excluded = new Set(['node_modules', 'coverage', 'results', '.git', '.nodosum'])

export interface Manifest {
  readonly name: string
  readonly version: string
  /** Absent for an executable. */
  readonly exports?: Readonly<Record<string, unknown>>
  readonly dependencies?: Readonly<Record<string, string>>
  readonly optionalDependencies?: Readonly<Record<string, string>>
  readonly devDependencies?: Readonly<Record<string, string>>
}

export class WorkspaceCopy {
  readonly folder: string

  private constructor(folder: string) {
    this.folder = folder
  }

  /**
   * Copies, installs and builds the workspace.
   *
   * @param isBuilt reuses the workspace's build instead of building
   */
  static async make(root: string, folder: string, isBuilt: boolean): Promise<WorkspaceCopy> {
    const copy = new WorkspaceCopy(folder)
    const isWanted = (path: string): boolean =>
      !excluded.has(basename(path)) && (isBuilt || basename(path) !== 'dist')
    cpSync(root, folder, { recursive: true, filter: isWanted })
    // Publishing creates git tags.
    await copy.run('git', 'init', '--quiet', '--initial-branch=main')
    await copy.run('git', 'config', 'user.name', 'rehearsal')
    await copy.run('git', 'config', 'user.email', 'rehearsal@localhost')
    await copy.run('git', 'add', '--all')
    await copy.run('git', 'commit', '--quiet', '--message=rehearsal')
    await copy.run('pnpm', 'install', '--frozen-lockfile', '--prefer-offline')
    const published = copy.#published.flatMap((each) => ['--filter', `./${each}`])
    const build = ['--recursive', '--workspace-concurrency=2', ...published, 'build']
    if (!isBuilt) await copy.run('pnpm', ...build)
    return copy
  }

  run(command: string, ...args: readonly string[]): Promise<string> {
    // Ignore the user's git configuration, which may prompt to sign commits.
    return outputOf(command, args, { cwd: this.folder, env: { GIT_CONFIG_GLOBAL: '/dev/null' } })
  }

  get #published(): readonly string[] {
    return new SourceTree(this.folder).published
  }

  /** The published packages, by their folders. */
  get manifests(): Map<string, Manifest> {
    const read = (folder: string): Manifest =>
      JSON.parse(readFileSync(join(this.folder, folder, 'package.json'), 'utf8')) as Manifest
    return new Map(this.#published.map((folder) => [folder, read(folder)]))
  }

  get versions(): Map<string, string> {
    return new Map([...this.manifests.values()].map(({ name, version }) => [name, version]))
  }

  /** Adds a changeset, as `changeset add` does. */
  change(name: string, kind: 'patch' | 'minor'): void {
    const text = `---\n'${name}': ${kind}\n---\n\nA rehearsal.\n`
    writeFileSync(join(this.folder, '.changeset/rehearsal.md'), text)
  }

  /** Bumps the versions of the packages in the changesets, and of their dependents where needed. */
  async version(): Promise<void> {
    await this.run('changeset', 'version')
  }

  /** Publishes the versions that the registry does not have yet. */
  async publish(registry: string): Promise<void> {
    const login = `${registry.replace('http:', '')}:_authToken=rehearsal`
    writeFileSync(join(this.folder, '.npmrc'), `registry=${registry}\n${login}\n`)
    await this.run('changeset', 'publish')
  }
}
