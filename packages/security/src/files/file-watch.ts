import { type BigIntStats, type FSWatcher, statSync, watch } from 'node:fs'
import { stat, statfs } from 'node:fs/promises'
import { dirname } from 'node:path'
import { afterCoarse, type Scheduler, type TimerHandle } from '@nodosum/kernel'

/** The poll interval. Polling is needed because some file systems, such as NFS, emit no events. */
const pollIntervalMs = 2_000

/** Debounce delay for writers that replace several files. Exceeds the file timestamp resolution. */
const debounceMs = 100

/** Linux's `statfs` types of ext4, XFS, Btrfs, ZFS, tmpfs and overlayfs, where `stat` never waits for a server. */
const localFileSystems: ReadonlySet<number> = new Set([
  0xef53, 0x58465342, 0x9123683e, 0x2fc12fc1, 0x01021994, 0x794c7630,
])

/**
 * Detects that files were written, replaced or relinked. It watches their directories, because Kubernetes
 * swaps a symbolic link next to the files rather than the files themselves.
 */
export class FileWatch {
  /** Called once the files stop changing; must not throw. While it is null, changes stay pending. */
  onChange: (() => void) | null = null
  readonly #scheduler: Scheduler
  readonly #watchers = new Map<string, FSWatcher>()
  #files: readonly string[] = []
  #seen = ''
  #timer: TimerHandle | null = null
  #isDebouncing = false
  /** Whether the files have changed and `onChange` has not been called yet. */
  #isPending = false
  /** Whether all files are on local file systems; null if not checked since they last changed. */
  #isLocal: boolean | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
  }

  /**
   * Replaces the set of watched files. Resolves once no change can be missed.
   *
   * @param since an earlier result of `statFiles`, to also report the changes made since then
   */
  async follow(files: readonly string[], since?: string): Promise<void> {
    this.close()
    this.#files = files
    if (files.length === 0) return
    const seen = since ?? (await statFiles(files))
    if (this.#files !== files) return
    this.#seen = seen
    this.#schedulePoll(pollIntervalMs)
  }

  close(): void {
    this.#timer?.cancel()
    this.#timer = null
    this.#isDebouncing = false
    this.#isPending = false
    this.#isLocal = null
    this.#files = []
    for (const watcher of this.#watchers.values()) watcher.close()
    this.#watchers.clear()
  }

  #schedulePoll(delayMs: number): void {
    this.#watchDirectories()
    this.#isDebouncing = delayMs === debounceMs
    this.#timer = afterCoarse(this.#scheduler, delayMs, () => void this.#poll())
  }

  async #poll(): Promise<void> {
    this.#timer = null
    const files = this.#files
    const isLocal = this.#isLocal ?? (await areLocal(files))
    // A cached local stat takes microseconds, while the thread pool costs an idle node several wake-ups.
    const seen = isLocal ? statFilesSync(files) : await statFiles(files)
    if (this.#files !== files) return
    const isChanging = seen !== this.#seen
    this.#isLocal = isChanging ? null : isLocal
    this.#seen = seen
    this.#schedulePoll(isChanging ? debounceMs : pollIntervalMs)
    if (isChanging) this.#isPending = true
    else if (this.#isPending && this.onChange !== null) {
      this.#isPending = false
      this.onChange()
    }
  }

  /** Watches the directories where possible. Polling covers any that cannot be watched. */
  #watchDirectories(): void {
    for (const directory of new Set(this.#files.map((file) => dirname(file)))) {
      if (this.#watchers.has(directory)) continue
      try {
        const watcher = watch(directory, { persistent: false }, () => this.#onDirectoryEvent())
        watcher.on('error', () => {
          watcher.close()
          if (this.#watchers.get(directory) === watcher) this.#watchers.delete(directory)
        })
        this.#watchers.set(directory, watcher)
      } catch {
        // The directory does not exist, or the system's watch limit is reached.
      }
    }
  }

  /** Schedules an early poll after a directory event. One poll covers all events before it. */
  #onDirectoryEvent(): void {
    if (this.#isDebouncing || this.#timer === null) return
    this.#timer.cancel()
    this.#schedulePoll(debounceMs)
  }
}

/** Returns a string that changes when a file is replaced or modified. Symbolic links are resolved each time. */
export async function statFiles(files: readonly string[]): Promise<string> {
  const stamps = files.map((file) => stat(file, { bigint: true }).then(formatStats, formatError))
  return (await Promise.all(stamps)).join(' ')
}

function statFilesSync(files: readonly string[]): string {
  const stamps = files.map((file) => {
    try {
      return formatStats(statSync(file, { bigint: true }))
    } catch (error) {
      return formatError(error)
    }
  })
  return stamps.join(' ')
}

function formatStats({ dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): string {
  return [dev, ino, size, mtimeNs, ctimeNs].join()
}

function formatError(error: unknown): string {
  return (error as NodeJS.ErrnoException).code ?? 'unknown'
}

/** Checks the directories too, because a link on a network file system may point to a local file. */
async function areLocal(files: readonly string[]): Promise<boolean> {
  if (process.platform !== 'linux') return false
  const paths = new Set([...files, ...files.map((file) => dirname(file))])
  const results = await Promise.allSettled([...paths].map((path) => statfs(path)))
  return results.every((one) => one.status === 'fulfilled' && localFileSystems.has(one.value.type))
}
