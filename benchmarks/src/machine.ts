import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { cpus, totalmem } from 'node:os'

/** The machine and commit of a run. */
export interface Machine {
  readonly date: string
  readonly commit: string
  /** Whether the measured code is identical to the commit. */
  readonly isClean: boolean
  readonly node: string
  readonly platform: string
  readonly cpu: string
  readonly cores: number
  readonly memoryGiB: number
}

/** The last commit that changed the libraries. An edit of a page or a test must not set earlier rounds aside. */
export function libraryCommit(cwd: string = process.cwd()): string {
  const paths = ['packages/*/src/*', 'packages/*/package.json', 'pnpm-lock.yaml']
  const args = ['log', '-1', '--format=%H', '--', ...paths]
  return execFileSync('git', args, { cwd, encoding: 'utf8' }).trim()
}

/** A virtual machine may give processors of very different speeds one name, so a name without a number gets the family. */
export function processorOf(model: string, cpuinfo: string): string {
  const family = /^cpu family\s*: (\d+)$/m.exec(cpuinfo)?.[1]
  return family === undefined || /\d/.test(model) ? model : `${model} (family ${family})`
}

export function machine(): Machine {
  const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim()
  const cpuinfo = existsSync('/proc/cpuinfo') ? readFileSync('/proc/cpuinfo', 'utf8') : ''
  return {
    date: new Date().toISOString(),
    commit: git('rev-parse', 'HEAD'),
    isClean: git('status', '--porcelain', '--', 'packages', 'benchmarks/src') === '',
    node: process.version,
    platform: `${process.platform}-${process.arch}`,
    cpu: processorOf(cpus()[0]?.model ?? 'unknown', cpuinfo),
    cores: cpus().length,
    memoryGiB: Math.round(totalmem() / 2 ** 30),
  }
}
