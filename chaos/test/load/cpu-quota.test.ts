import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { expect, it, onTestFinished } from 'vitest'
import { requireAbilities } from '../../../tools/test-support/src/system-programs.ts'
import { limitCpu } from '../../src/cpu-quota.ts'

requireAbilities('facts in /proc')

it.each(['cgroup', 'signals'] as const)(
  'a quota by %s limits a busy process, which runs again after the release',
  async (throttle) => {
    const child = spawn(process.execPath, ['-e', 'console.log(); for (;;);'])
    onTestFinished(() => void child.kill('SIGKILL'))
    await once(child.stdout, 'data')
    const read = (file: string): string => readFileSync(`/proc/${child.pid}/${file}`, 'utf8')
    const cpuMs = (): number => Number.parseInt(read('schedstat'), 10) / 1e6
    const cgroups = read('cgroup')

    const quota = limitCpu(child.pid ?? 0, 0.05, throttle)
    onTestFinished(quota.release)
    const [startCpuMs, startMs] = [cpuMs(), performance.now()]
    // A late signal lets the process overrun its quota, so wait until the average has settled.
    await sleep(300)
    const share = (): number => (cpuMs() - startCpuMs) / (performance.now() - startMs)
    await expect.poll(share, { timeout: 4_000 }).toBeLessThan(0.15)

    quota.release()
    expect(read('cgroup')).toBe(cgroups)
    expect(read('status')).not.toContain('(stopped)')
  },
)
