import type { SourceTree } from './source-tree.ts'

/** A rule violation and its location. */
export interface Problem {
  readonly file: string
  /** 1-based; absent if the problem concerns the whole file. */
  readonly line?: number
  readonly message: string
  /** Printed, but does not fail the check. */
  readonly isWarning?: boolean
}

/** A project-specific lint rule. */
export interface Rule {
  readonly name: string
  check(tree: SourceTree): readonly Problem[]
}

export function formatProblem({ file, line, message }: Problem): string {
  return `${file}${line === undefined ? '' : `:${line}`}: ${message}`
}

/** Prints the problems, and makes this process fail unless all of them are warnings. */
export function report(problems: readonly Problem[]): void {
  for (const problem of problems) {
    const isWarning = problem.isWarning === true
    process.stdout.write(`${isWarning ? 'warning: ' : ''}${formatProblem(problem)}\n`)
    if (!isWarning) process.exitCode = 1
  }
}
