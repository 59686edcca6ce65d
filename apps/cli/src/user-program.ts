/** Helpers for running the user's program with a preload module. */
import { type ChildProcess, spawnSync } from 'node:child_process'
import { extname } from 'node:path'

const taskkillTimeoutMs = 10_000

const scripts = new Set(['.js', '.mjs', '.cjs', '.ts', '.mts', '.cts'])

/** Whether `argv` starts with a Node.js script rather than a command such as `npm start`. */
export function isScript([program = '']: readonly string[]): boolean {
  return scripts.has(extname(program))
}

/** Builds NODE_OPTIONS, which every process started by the program inherits. */
export function nodeOptionsWith(preload: URL): string {
  return [process.env.NODE_OPTIONS, ...conditions(), `--import=${preload}`].join(' ').trim()
}

/** Passes on this process's export conditions, so that the program resolves packages the same way. */
function conditions(): string[] {
  return process.execArgv.flatMap((word, at, all) => {
    if (/^--conditions=/.test(word)) return [word]
    return word === '-C' || word === '--conditions' ? [`--conditions=${all[at + 1]}`] : []
  })
}

/** Signals a process group leader and all its descendants. On Windows, every signal kills them. */
export function signalGroup(child: ChildProcess, signal: NodeJS.Signals): void {
  const { pid } = child
  if (pid === undefined) return
  if (process.platform === 'win32') return killTree(child)
  try {
    process.kill(-pid, signal)
  } catch {
    // The process has already exited.
  }
}

/** Windows has no process groups, and the children of a shell outlive it. */
function killTree(child: ChildProcess): void {
  // Windows soon gives the id of an ended process to another.
  if (child.exitCode !== null || child.signalCode !== null) return
  // Synchronous, because the tree can only be found while its root runs, and the caller may exit next.
  spawnSync('taskkill', ['/pid', String(child.pid), '/t', '/f'], {
    stdio: 'ignore',
    windowsHide: true,
    timeout: taskkillTimeoutMs,
  })
  // In case taskkill is missing or has failed.
  child.kill('SIGKILL')
}
