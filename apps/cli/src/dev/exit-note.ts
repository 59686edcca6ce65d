/**
 * Windows reports a killed process as an ordinary exit code, which a crash also has. A process that exits by itself
 * therefore leaves a note. It is a file, because a message on the control socket could arrive after the exit.
 */
import { existsSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** `taskkill` and `process.kill` cause exit code 1, and PowerShell's `Stop-Process` causes -1, without its sign. */
const codesOfKills: readonly (number | null)[] = [1, 2 ** 32 - 1]

const noteOf = (directory: string, name: string): string => join(directory, `${name}.exited`)

/** Call it in the instance. */
export function leaveNoteOnExit(directory: string, name: string): void {
  process.once('exit', () => {
    try {
      writeFileSync(noteOf(directory, name), '')
    } catch {
      // The CLI has ended and removed its directory.
    }
  })
}

export function removeNote(directory: string, name: string): void {
  rmSync(noteOf(directory, name), { force: true })
}

/** Whether an instance that would have left a note was killed. */
export function wasKilled(directory: string, name: string, code: number | null): boolean {
  return codesOfKills.includes(code) && !existsSync(noteOf(directory, name))
}
