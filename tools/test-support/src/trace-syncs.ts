/**
 * Observes, with strace, whether a program syncs its data before it confirms a write. Killing a process cannot
 * show that, because the page cache outlives it.
 */
import { execFile } from 'node:child_process'
import { mkdtemp, readFile, realpath, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { requireTracing } from './system-programs.ts'
import { packageFlags } from './test-mode.ts'

/** The state of a marker in the file at the moment the program confirmed it. */
export type Durability = 'synced' | 'written, not synced' | 'not written'

/** Slows each sync, so that a program that does not wait for it confirms too early every time. */
const syncDelayMs = 10

/** More than a page of SQLite. */
const tracedBytesMax = 8_192

const syncCalls = 'fsync,fdatasync'

/**
 * Runs a Node.js program against the workspace sources and returns the durability of each marker it confirms.
 *
 * The program writes a marker (unique; letters, digits and hyphens) as part of its data. As soon as the call under
 * test resolves, it confirms the marker with `writeSync(1, 'confirmed MARKER\n')`.
 *
 * @param file the file to observe; files whose names extend it, such as its `-wal`, count too
 * @throws {MissingFromSystem} without strace, or without permission to trace
 */
export async function traceSyncs(
  file: string,
  programAndArguments: readonly string[],
): Promise<Record<string, Durability>> {
  requireTracing()
  const directory = await mkdtemp(join(tmpdir(), 'nodosum-trace-'))
  const output = join(directory, 'trace')
  try {
    await promisify(execFile)('strace', [
      // With --successful-only, each call is one line, in the order of completion.
      ...['--follow-forks', '--seccomp-bpf', '--successful-only', '--decode-fds=path'],
      `--trace=write,pwrite64,${syncCalls}`,
      `--inject=${syncCalls}:delay_enter=${syncDelayMs}ms`,
      `--string-limit=${tracedBytesMax}`,
      `--output=${output}`,
      ...[process.execPath, ...packageFlags, ...programAndArguments],
    ])
    const realFile = join(await realpath(dirname(file)), basename(file))
    return readTrace(await readFile(output, 'utf8'), realFile)
  } finally {
    await rm(directory, { recursive: true, force: true })
  }
}

function readTrace(trace: string, file: string): Record<string, Durability> {
  const markers: Record<string, Durability> = {}
  const unsyncedByPath = new Map<string, string>()
  let synced = ''
  for (const line of trace.split('\n')) {
    const [, call, descriptor, path = '', data = ''] = /(\w+)\((\d+)<(.*?)>(.*)/.exec(line) ?? []
    const marker = descriptor === '1' ? /"confirmed ([\w-]+)\\n"/.exec(data)?.[1] : undefined
    if (marker !== undefined) {
      const isWritten = [...unsyncedByPath.values()].some((text) => text.includes(marker))
      if (synced.includes(marker)) markers[marker] = 'synced'
      else markers[marker] = isWritten ? 'written, not synced' : 'not written'
    } else if (path.startsWith(file)) {
      const unsynced = unsyncedByPath.get(path) ?? ''
      const isSync = call?.endsWith('sync') === true
      if (isSync) synced += unsynced
      unsyncedByPath.set(path, isSync ? '' : unsynced + data)
    }
  }
  return markers
}
