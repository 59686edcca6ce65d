/** A Vitest reporter. Vitest's own JSON report omits unhandled errors and those of nested hooks. */
import { writeFileSync } from 'node:fs'
import type { Reporter, SerializedError, TestCase, TestModule } from 'vitest/node'

export interface FileResult {
  readonly path: string
  readonly seconds: number
  readonly passed: number
  /** One reason per skipped test. */
  readonly skipped: readonly string[]
  /** One entry per failed test, hook or import. */
  readonly failures: readonly { readonly title: string; readonly messages: readonly string[] }[]
}

export interface Results {
  readonly files: readonly FileResult[]
  /** Errors outside of any test. */
  readonly unhandled: readonly string[]
}

export default class ResultsReporter implements Reporter {
  /** Vitest prints errors only at the end, which a run that hits its time limit never reaches. */
  onTestCaseResult(test: TestCase): void {
    const result = test.result()
    if (result.state !== 'failed') return
    for (const error of result.errors)
      process.stdout.write(
        `${test.module.relativeModuleId} > ${test.fullName}: ${firstLine(error).slice(0, 2_000)}\n`,
      )
  }

  onTestRunEnd(modules: readonly TestModule[], errors: readonly SerializedError[]): void {
    const results: Results = { files: modules.map(resultOf), unhandled: errors.map(firstLine) }
    writeFileSync(process.env.TEST_RESULTS as string, JSON.stringify(results))
  }
}

function resultOf(module: TestModule): FileResult {
  const { children } = module
  const failures = [
    ...[module, ...children.allSuites()]
      .map((suite) => ({ title: 'import or hook', messages: suite.errors().map(firstLine) }))
      .filter(({ messages }) => messages.length > 0),
    ...[...children.allTests('failed'), ...children.allTests('pending')].map((test) => ({
      title: test.fullName,
      messages: test.result().errors?.map(firstLine) ?? ['it did not finish'],
    })),
  ]
  const isFiltered = (module.project.globalConfig.tagsFilter ?? []).length > 0
  const skipped = [...children.allTests('skipped')]
    .filter(({ tags }) => !(isFiltered && tags.includes('release')))
    .map((test) => test.meta().skipped ?? 'skipped by the test, or after a failed hook')
  return {
    path: module.relativeModuleId,
    seconds: module.diagnostic().duration / 1_000,
    passed: [...children.allTests('passed')].length,
    skipped,
    failures,
  }
}

function firstLine({ message }: SerializedError): string {
  return String(message).split('\n', 1)[0] as string
}
