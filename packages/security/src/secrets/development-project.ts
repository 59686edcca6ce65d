/**
 * Lets the development processes of one project agree on their development directories. The first process
 * decides: `nodosum dev` chooses temporary ones, and a node that was started directly chooses the user's.
 */
import { hash } from 'node:crypto'
import { existsSync, realpathSync } from 'node:fs'
import { readFile, rm, rmdir } from 'node:fs/promises'
import { homedir, tmpdir } from 'node:os'
import { dirname, join, resolve, sep } from 'node:path'
import { processIsAlive, writeFileAtomic } from '@nodosum/kernel/node/internal'
import { withDirectoryLock } from './development-authority.ts'

/** The program names and HTTP ports that a process keeps for itself. */
export interface Reservation {
  readonly names: readonly string[]
  readonly ports: readonly number[]
}

interface Participant extends Reservation {
  readonly pid: number
  /** Holds one development directory per cluster name. */
  readonly root: string
}

const lockWaitMs = 30_000
const lockAttemptsMax = 3

/** Returns the development directory of a node that has none configured. */
export async function defaultDevelopmentDirectory(cluster: string): Promise<string> {
  // The XDG Base Directory default for a user's state.
  const usual = join(homedir(), '.local', 'state', 'nodosum')
  try {
    const { root } = await new DevelopmentProject(process.argv[1]).join(usual)
    return join(root, cluster)
  } catch {
    // A node must start without a temporary directory. `nodosum dev` cannot, so there is none to join.
    return join(usual, cluster)
  }
}

/** The record of a project's running development processes. */
export class DevelopmentProject {
  readonly directory: string
  /** A root that lasts only as long as the project has running processes. */
  readonly temporaryRoot: string
  readonly #file: string

  /** The project is the package of the working directory, or that of `script` if it is elsewhere. */
  constructor(script: string | undefined) {
    const here = packageOf(process.cwd())
    const folder = script && existsSync(script) ? realpathSync(dirname(resolve(script))) : here
    const project = (folder + sep).startsWith(here + sep) ? here : packageOf(folder)
    const digest = hash('sha256', `${homedir()}\0${project}`)
    // The name is short because the directory holds a socket, whose path is limited to about 100 bytes.
    this.directory = join(tmpdir(), `nodosum-${digest.slice(0, 10)}`)
    this.temporaryRoot = join(this.directory, 'clusters')
    this.#file = join(this.directory, 'processes.json')
  }

  /** Records this process until it leaves or dies. `proposedRoot` applies only if it is the first. */
  join(
    proposedRoot: string,
    reserve?: (taken: Reservation) => Promise<Reservation>,
  ): Promise<Reservation & { readonly root: string }> {
    return this.exclusively(async () => {
      const running = await this.#running()
      const known = running.find(({ pid }) => pid === process.pid)
      if (known !== undefined && reserve === undefined) return known
      const others = running.filter((each) => each !== known)
      if (others.length === 0) await this.#clear()
      const reserved = await reserve?.({
        names: others.flatMap(({ names }) => names),
        ports: others.flatMap(({ ports }) => ports),
      })
      const root = others[0]?.root ?? proposedRoot
      const self = { names: [], ports: [], ...reserved, pid: process.pid, root }
      await this.#write([...others, self])
      return self
    })
  }

  /** Ends this process's reservation. The last process deletes the project's files. */
  async leave(): Promise<void> {
    await this.exclusively(async () => {
      const others = (await this.#running()).filter(({ pid }) => pid !== process.pid)
      await (others.length === 0 ? this.#clear() : this.#write(others))
    })
    // This fails, as it should, while another process has files there.
    await rmdir(this.directory).catch(() => undefined)
  }

  /** Runs `work` under the project's lock. */
  async exclusively<T>(work: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      try {
        return await withDirectoryLock(this.directory, lockWaitMs, work)
      } catch (error) {
        // The last process to leave may have removed the directory just now.
        const cause = ((error as Error).cause ?? error) as NodeJS.ErrnoException
        if (cause.code !== 'ENOENT' || attempt === lockAttemptsMax) throw error
      }
    }
  }

  async #running(): Promise<readonly Participant[]> {
    try {
      const all = JSON.parse(await readFile(this.#file, 'utf8')) as readonly Participant[]
      return all.filter(({ pid }) => processIsAlive(pid))
    } catch {
      // A missing or damaged record is replaced.
      return []
    }
  }

  #write(participants: readonly Participant[]): Promise<void> {
    return writeFileAtomic(this.#file, JSON.stringify(participants), { mode: 0o600 })
  }

  async #clear(): Promise<void> {
    for (const path of [this.temporaryRoot, this.#file])
      await rm(path, { recursive: true, force: true })
  }
}

/** Returns the package that contains `folder`, or else `folder`. */
function packageOf(folder: string): string {
  // A stray package.json in a shared directory must not merge all the projects below it.
  for (let at = folder; ![dirname(at), homedir(), tmpdir()].includes(at); at = dirname(at)) {
    if (existsSync(join(at, 'package.json'))) return at
  }
  return folder
}
