import { hash, randomUUID } from 'node:crypto'
import {
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { HostPort } from '@nodosum/kernel'
import { pidNamespace, processIsAlive, processStartTime } from '@nodosum/kernel/node/internal'
import type { Assignment, Resources } from './worker-resources.ts'

/** The state that a worker publishes to its siblings. */
export interface WorkerRecord extends Assignment {
  /** See `ProcessManager.instance`. */
  readonly instance: string | null
  readonly configured: Resources
  readonly assigned: Resources
  /** The files of the workers that this one replaces. */
  readonly predecessors: readonly string[]
  readonly registeredMs: number
  /** A drained worker may run on, if an operator has drained it. */
  readonly state: 'starting' | 'ready' | 'stopping' | 'drained'
  readonly address: HostPort | null
}

export interface Sibling extends WorkerRecord {
  readonly file: string
  readonly pid: number
}

const fileName = /^[0-9a-f]+\.(\d+)\.([0-9a-f]+)\.[\w-]+\.(json|new)$/

const shortHash = (text: string): string => hash('sha256', text).slice(0, 12)

/**
 * The live workers of one cluster under one process manager, as one file each in a temporary directory. File
 * access is synchronous, which keeps the window for conflicting registrations short.
 */
export class WorkerRegistry {
  readonly file: string
  readonly #directory: string
  readonly #group: string

  private constructor(directory: string, group: string, startTime: string) {
    this.#directory = directory
    this.#group = group
    this.file = `${group}.${process.pid}.${startTime}.${randomUUID()}.json`
  }

  /** @throws a file system error */
  static async open(cluster: string, managerId: string): Promise<WorkerRegistry> {
    const scope = shortHash(`${process.getuid?.()} ${await pidNamespace()}`)
    const startTime = await processStartTime(process.pid)
    const registry = new WorkerRegistry(
      join(tmpdir(), `nodosum-workers-${scope}`),
      shortHash(`${cluster} ${managerId}`),
      startTime === undefined ? '0' : shortHash(startTime),
    )
    await registry.#removeStale()
    return registry
  }

  siblings(): Sibling[] {
    return this.#list().flatMap((file) => {
      const [, pid, , extension] = fileName.exec(file) ?? []
      const isSibling = file.startsWith(this.#group) && file !== this.file && extension === 'json'
      if (!isSibling || !processIsAlive(Number(pid))) return []
      try {
        const record = JSON.parse(readFileSync(join(this.#directory, file), 'utf8')) as WorkerRecord
        return [{ ...record, file, pid: Number(pid) }]
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === 'ENOENT') return []
        throw error
      }
    })
  }

  write(record: WorkerRecord): void {
    this.#ensureDirectory()
    const path = join(this.#directory, this.file)
    const temporary = path.replace(/json$/, 'new')
    writeFileSync(temporary, JSON.stringify(record))
    renameSync(temporary, path)
  }

  remove(): void {
    rmSync(join(this.#directory, this.file), { force: true })
  }

  /** Compares start times too, because a restarted container or machine reuses its PIDs. */
  async #removeStale(): Promise<void> {
    for (const file of this.#list()) {
      const [, pid, recorded] = fileName.exec(file) ?? []
      if (pid === undefined) continue
      if (processIsAlive(Number(pid))) {
        const startTime = await processStartTime(Number(pid))
        if (startTime === undefined || recorded === '0' || shortHash(startTime) === recorded)
          continue
      }
      rmSync(join(this.#directory, file), { force: true })
    }
  }

  #list(): string[] {
    this.#ensureDirectory()
    return readdirSync(this.#directory).sort()
  }

  /** Runs before each access, because the system may clean the temporary directory at any time. */
  #ensureDirectory(): void {
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 })
    const { uid } = lstatSync(this.#directory)
    if (uid !== (process.getuid?.() ?? uid)) {
      throw new Error(`${this.#directory} belongs to user ${uid}`)
    }
  }
}
