/** A user's project: an empty folder into which npm, pnpm or Yarn installs packages. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { outputOf, type Program, type RunOptions, start } from './child-process.ts'

export type Manager = 'npm' | 'pnpm' | 'yarn'

const yarn = ['exec', '--yes', '--package=yarn@1.22.22', '--', 'yarn']

export class Project {
  readonly folder: string
  readonly manager: Manager
  readonly #registry: string
  readonly #env: NodeJS.ProcessEnv

  /** @param registry the URL of the registry to install from */
  constructor(folder: string, manager: Manager, registry: string) {
    this.folder = folder
    this.manager = manager
    this.#registry = registry
    mkdirSync(folder, { recursive: true })
    this.write('.npmrc', `registry=${registry}\n`)
    this.write('package.json', '{ "private": true }\n')
    // A separate home directory keeps the development clusters of different projects apart.
    const home = join(folder, '.home')
    mkdirSync(home)
    const server = { HOST: '127.0.0.1', PORT: '0' }
    this.#env = { HOME: home, TMPDIR: home, XDG_STATE_HOME: home, ...server }
  }

  /** Adds environment variables for programs started later. */
  setVariables(variables: Readonly<Record<string, string>>): void {
    Object.assign(this.#env, variables)
  }

  write(file: string, text: string): void {
    mkdirSync(dirname(join(this.folder, file)), { recursive: true })
    writeFileSync(join(this.folder, file), text)
  }

  /** Installs packages; `words` are the arguments of `npm install`. */
  async install(...words: readonly string[]): Promise<void> {
    await this.#manage(this.manager === 'npm' ? 'install' : 'add', ...words)
  }

  /** Like `install` with npm, as on a machine whose Node.js is the one in `nodeFolder`. */
  async installOn(nodeFolder: string, ...words: readonly string[]): Promise<void> {
    const env = { PATH: `${nodeFolder}${delimiter}${process.env.PATH}` }
    await outputOf('npm', ['install', ...words], { cwd: this.folder, env })
  }

  async #manage(...args: readonly string[]): Promise<void> {
    if (this.manager !== 'yarn') await outputOf(this.manager, args, { cwd: this.folder })
    else {
      // Yarn's shared cache would serve an earlier rehearsal's package of the same version.
      const own = ['--registry', this.#registry, '--cache-folder', join(this.folder, '.home/yarn')]
      await outputOf('npm', [...yarn, ...args, ...own], { cwd: this.folder })
    }
  }

  /** Updates to the newest versions within the ranges. */
  async update(): Promise<void> {
    await this.#manage('update')
  }

  /** The installed version of a package. */
  versionOf(name: string): string {
    const file = join(this.folder, 'node_modules', name, 'package.json')
    return (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version
  }

  run(command: string, ...args: readonly string[]): Promise<string> {
    return outputOf(command, args, this.#options)
  }

  /** Runs Node.js with a compiler or another tool that may take minutes on a busy machine. */
  runTool(...args: readonly string[]): Promise<string> {
    return outputOf('node', args, { cwd: this.folder, env: this.#env })
  }

  /** Like `runTool`, but does not wait for the exit. */
  startTool(...args: readonly string[]): Program {
    return start('node', args, { cwd: this.folder, env: this.#env })
  }

  /** Runs a binary of an installed package. */
  bin(name: string, ...args: readonly string[]): Promise<string> {
    return this.run(join(this.folder, 'node_modules/.bin', name), ...args)
  }

  start(...args: readonly string[]): Program {
    return start('node', args, this.#options)
  }

  get #options(): RunOptions {
    return { cwd: this.folder, env: this.#env, timeoutMs: 60_000 }
  }
}
