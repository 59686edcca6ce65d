/** CPU quotas for child processes, as a container's CPU limit imposes them; Linux only. */
import { mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** `cgroup` is the kernel's CFS bandwidth control; `signals` imitates it with SIGSTOP and SIGCONT. */
export type Throttle = 'cgroup' | 'signals'

export interface CpuQuota {
  readonly throttle: Throttle
  /** Lifts the quota. Also called when this process exits. */
  release(): void
}

/** The default period of CFS and of Kubernetes. */
const periodMs = 100
const signalPollMs = 5
const cgroupMount = '/sys/fs/cgroup'
const releases = new Set<() => void>()

/**
 * Limits a child process to a share of one core.
 *
 * @param preferred `cgroup` falls back to signals where this process cannot create a cgroup
 */
export function limitCpu(pid: number, cores: number, preferred: Throttle): CpuQuota {
  const removeCgroup = preferred === 'cgroup' ? limitByCgroup(pid, cores) : null
  const lift = removeCgroup ?? limitBySignals(pid, cores)
  if (releases.size === 0) process.on('exit', releaseAll)
  const release = (): void => {
    if (!releases.delete(release)) return
    if (releases.size === 0) process.off('exit', releaseAll)
    lift()
  }
  releases.add(release)
  return { throttle: removeCgroup === null ? 'signals' : 'cgroup', release }
}

function releaseAll(): void {
  for (const release of releases) release()
}

/** Moves the process to a new cgroup below this process's own. Returns null if that is not permitted. */
function limitByCgroup(pid: number, cores: number): (() => void) | null {
  const quotaUs = Math.round(cores * periodMs * 1_000)
  const cgroups = readFileSync('/proc/self/cgroup', 'utf8')
  const v1 = /^\d+:(?:[^:]*,)?cpu(?:,[^:]*)?:(.*)$/m.exec(cgroups)?.[1]
  const v2 = /^0::(.*)$/m.exec(cgroups)?.[1] ?? ''
  const parent = v1 === undefined ? join(cgroupMount, v2) : join(cgroupMount, 'cpu', v1)
  // The high weight makes the quota the limit, and not other work on the machine.
  const settings =
    v1 === undefined
      ? { 'cpu.max': `${quotaUs} ${periodMs * 1_000}`, 'cpu.weight': 1_000 }
      : { 'cpu.cfs_period_us': periodMs * 1_000, 'cpu.cfs_quota_us': quotaUs, 'cpu.shares': 10_240 }
  const cgroup = join(parent, `nodosum-chaos-${process.pid}-${pid}`)
  try {
    mkdirSync(cgroup)
  } catch {
    return null
  }
  try {
    for (const [file, value] of Object.entries({ ...settings, 'cgroup.procs': pid })) {
      // 'r+' fails where the directory is not a cgroup, instead of creating a plain file.
      writeFileSync(join(cgroup, file), String(value), { flag: 'r+' })
    }
  } catch {
    rmdirSync(cgroup)
    return null
  }
  return () => {
    // Only an empty cgroup can be removed.
    ignoreExited(() => writeFileSync(join(parent, 'cgroup.procs'), String(pid)))
    rmdirSync(cgroup)
  }
}

/** Stops the process whenever it has spent the budget of a period. Overruns count against the next one. */
function limitBySignals(pid: number, cores: number): () => void {
  const budgetMs = cores * periodMs
  let allowedMs = cpuTimeMs(pid) + budgetMs
  let periodEndMs = performance.now() + periodMs
  let isStopped = false
  const poll = (): void => {
    const usedMs = cpuTimeMs(pid)
    for (; periodEndMs <= performance.now(); periodEndMs += periodMs) {
      allowedMs = Math.min(allowedMs, usedMs) + budgetMs
    }
    const isSpent = usedMs >= allowedMs
    if (isSpent !== isStopped) process.kill(pid, isSpent ? 'SIGSTOP' : 'SIGCONT')
    isStopped = isSpent
  }
  const timer = setInterval(() => ignoreExited(poll), signalPollMs)
  return () => {
    clearInterval(timer)
    if (isStopped) ignoreExited(() => process.kill(pid, 'SIGCONT'))
  }
}

/** CPU time of all threads of a process. */
function cpuTimeMs(pid: number): number {
  const threads = `/proc/${pid}/task`
  const nanoseconds = readdirSync(threads).map((thread) =>
    Number.parseInt(readFileSync(join(threads, thread, 'schedstat'), 'utf8'), 10),
  )
  return nanoseconds.reduce((sum, one) => sum + one, 0) / 1e6
}

function ignoreExited(action: () => void): void {
  try {
    action()
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code !== 'ESRCH' && code !== 'ENOENT') throw error
  }
}
