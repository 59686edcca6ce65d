import { readFileSync } from 'node:fs'

/**
 * The bytes sent over the loopback interface since boot, by all processes, including packet headers. NaN on
 * systems other than Linux.
 *
 * @param pid a process in the network namespace to read
 */
export function loopbackBytes(pid: number | 'self' = 'self'): number {
  try {
    const [, sent = ''] = /^\s*lo:(.*)$/m.exec(readFileSync(`/proc/${pid}/net/dev`, 'utf8')) ?? []
    return Number(sent.trim().split(/\s+/)[8] ?? Number.NaN)
  } catch {
    return Number.NaN
  }
}
