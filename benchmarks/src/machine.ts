import { execFileSync } from 'node:child_process'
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

export function machine(): Machine {
  const git = (...args: string[]): string => execFileSync('git', args, { encoding: 'utf8' }).trim()
  return {
    date: new Date().toISOString(),
    commit: git('rev-parse', 'HEAD'),
    isClean: git('status', '--porcelain', '--', 'packages', 'benchmarks/src') === '',
    node: process.version,
    platform: `${process.platform}-${process.arch}`,
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: cpus().length,
    memoryGiB: Math.round(totalmem() / 2 ** 30),
  }
}
