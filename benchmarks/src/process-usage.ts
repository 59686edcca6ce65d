/** Reads the resource usage of another process from Linux's /proc, without waking that process. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'

export const canReadUsage: boolean = existsSync('/proc/self/schedstat')

/** The CPU time of all running threads, in microseconds. */
export function cpuUsOf(pid: number): number {
  const threads = `/proc/${pid}/task`
  const threadNs = (id: string): number =>
    Number.parseInt(readFileSync(`${threads}/${id}/schedstat`, 'utf8'), 10)
  return readdirSync(threads).reduce((sum, id) => sum + threadNs(id), 0) / 1_000
}

/** The number of times that the main thread has gone to sleep, and therefore woken up. */
export function wakeUpsOf(pid: number): number {
  const status = readFileSync(`/proc/${pid}/task/${pid}/status`, 'utf8')
  return Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(status)?.[1])
}
