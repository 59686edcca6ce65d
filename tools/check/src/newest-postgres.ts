import { chmodSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, sep } from 'node:path'
import { run } from './stage.ts'

/** A temporary installation, which is removed on disposal. */
interface InstalledPostgres extends Disposable {
  /** The folder of `initdb` and `postgres`. */
  readonly programs: string
  readonly version: string
}

/** A lower bound, so that the solver cannot settle for an old release. A mirror may lack any exact version. */
const wanted = 'postgresql>=17'

/** Installs the newest PostgreSQL of conda-forge. @throws with the output of `micromamba` if that fails */
export async function installNewestPostgres(): Promise<InstalledPostgres> {
  const directory = mkdtempSync(join(tmpdir(), 'nodosum-newest-postgres-'))
  const remove = (): void => rmSync(directory, { recursive: true, force: true })
  // As root, the tests run the server as another user.
  chmodSync(directory, 0o755)
  const prefix = join(directory, 'environment')
  const args = ['create', '--yes', '--prefix', prefix, '--override-channels', '--channel']
  const { code, output } = await run('micromamba', [...args, 'conda-forge', wanted], {
    quiet: true,
  })
  if (code !== 0) {
    remove()
    throw new Error(`micromamba could not install ${wanted}:\n${output}`)
  }
  const programs = join(prefix, 'bin')
  const version = await run(join(programs, 'postgres'), ['--version'], { quiet: true })
  return { programs, version: version.output.trim(), [Symbol.dispose]: remove }
}

/** The store's test files that start a PostgreSQL server. */
export function postgresTestFiles(root: string): string[] {
  return globSync('packages/store/test/**/*.test.ts', { cwd: root })
    .filter((file) => readFileSync(join(root, file), 'utf8').includes('/postgres-server.ts'))
    .map((file) => file.replaceAll(sep, '/'))
}
