import { readFileSync } from 'node:fs'
import { relative, sep } from 'node:path'

/** The fields of Vitest's JSON report that are used here. */
interface Report {
  readonly testResults: readonly {
    readonly name: string
    readonly status: string
    readonly assertionResults: readonly { readonly status: string }[]
  }[]
}

/** The files, relative to `root`, that ran at least one test and in which every test passed. */
export function passedFiles(file: string, root: string): string[] {
  return (JSON.parse(readFileSync(file, 'utf8')) as Report).testResults
    .filter(
      ({ status, assertionResults: tests }) =>
        status === 'passed' && tests.length > 0 && tests.every((test) => test.status === 'passed'),
    )
    .map(({ name }) => relative(root, name).replaceAll(sep, '/'))
}
