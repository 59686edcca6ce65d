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

const usPerTick = 10_000

/** The CPU time of the children that have ended, in microseconds. */
export function endedChildrenUsOf(pid: number): number {
  return statOf(pid).endedChildrenUs
}

/** The CPU time of a process and of its children, running or ended, in microseconds. */
export function familyCpuUsOf(pid: number): number {
  let us = cpuUsOf(pid) + endedChildrenUsOf(pid)
  for (const other of readdirSync('/proc').map(Number).filter(Number.isInteger)) {
    try {
      if (statOf(other).parent === pid) us += cpuUsOf(other)
    } catch {
      // The process has just exited.
    }
  }
  return us
}

function statOf(pid: number): { readonly parent: number; readonly endedChildrenUs: number } {
  const stat = readFileSync(`/proc/${pid}/stat`, 'utf8')
  const afterName = stat.slice(stat.lastIndexOf(')') + 2).split(' ')
  /** Fields are numbered as in proc(5). */
  const field = (number: number): number => Number(afterName[number - 3])
  return { parent: field(4), endedChildrenUs: (field(16) + field(17)) * usPerTick }
}
