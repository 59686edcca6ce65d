/** A Vitest reporter that writes one `Outcome` per line. The JSON reporter omits unhandled errors and diffs. */
import { appendFileSync } from 'node:fs'
import { relative } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import type { SerializedError } from 'vitest'
import type { Reporter, TestModule } from 'vitest/node'
import type { Outcome } from './verdict.ts'

export default class OutcomeReporter implements Reporter {
  readonly #report: string

  constructor({ report }: { readonly report: string }) {
    this.#report = report
  }

  onTestModuleEnd(module: TestModule): void {
    const file = module.relativeModuleId
    const suites = [module, ...module.children.allSuites()]
    const [error] = suites.flatMap((suite) => suite.errors())
    if (error !== undefined) this.#write(file, 'the set-up of the file', error)
    for (const test of module.children.allTests()) {
      const { state, errors } = test.result()
      if (state !== 'skipped') this.#write(file, test.fullName, errors?.[0])
    }
    process.stdout.write('.')
  }

  onTestRunEnd(_modules: unknown, unhandled: readonly SerializedError[]): void {
    for (const error of unhandled) {
      const file = relative('.', (error.VITEST_TEST_PATH as string | undefined) ?? 'vitest')
      this.#write(file, 'an unhandled error', error)
    }
    process.stdout.write('\n')
  }

  #write(file: string, title: string, error: SerializedError | undefined): void {
    const line = error?.stacks?.find((frame) => frame.file.endsWith(file))?.line ?? null
    const message = stripVTControlCharacters([error?.message, error?.diff].join('\n').trim())
    const outcome: Outcome = { file, title, failure: error ? { line, message } : null }
    appendFileSync(this.#report, `${JSON.stringify(outcome)}\n`)
  }
}
