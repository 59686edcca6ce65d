import { closeSync, openSync } from 'node:fs'
import { devNull } from 'node:os'

/** A few more than an import needs, because connections may take some in the meantime. */
const spareMin = 8

/**
 * Throws `EMFILE` or `ENFILE` if the process is short of file descriptors. Call it before a dynamic import, because
 * Node 22 remembers a failed import and fails every later one of that module.
 */
export function checkSpareDescriptors(): void {
  const opened: number[] = []
  try {
    while (opened.length < spareMin) opened.push(openSync(devNull, 'r'))
  } catch (error) {
    // Other errors, such as those of the permission model, say nothing about the import.
    const { code } = error as { code?: string }
    if (code === 'EMFILE' || code === 'ENFILE') throw error
  } finally {
    for (const descriptor of opened) closeSync(descriptor)
  }
}
