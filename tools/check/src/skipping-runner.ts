/** A Vitest runner that skips tests whose system requirements are missing. */
import { it, type RunnerTestCase, TestRunner } from 'vitest'

declare module 'vitest' {
  interface TaskMeta {
    /** Why the test was skipped. */
    skipped?: string
  }
}

export default class SkippingRunner extends TestRunner {
  /** If a file reports a missing requirement on import, registers one test that is skipped with that reason. */
  override async importFile(
    ...[file, source]: Parameters<TestRunner['importFile']>
  ): Promise<unknown> {
    try {
      return await super.importFile(file, source)
    } catch (error) {
      if (reasonToSkip(error) === undefined) throw error
      return it('has a missing system requirement', () => {
        throw error
      })
    }
  }

  async runTask(test: RunnerTestCase): Promise<void> {
    try {
      await TestRunner.getTestFn(test)()
    } catch (error) {
      const reason = reasonToSkip(error)
      if (reason === undefined || process.env.NODOSUM_NO_SKIP === '1') throw error
      test.meta.skipped = reason
      test.context.skip(reason)
    }
  }
}

/** Avoids `instanceof`: Vitest loads the runner separately from the tests, so each class exists twice. */
function reasonToSkip(error: unknown): string | undefined {
  if (!(error instanceof Error)) return undefined
  if (error.name === 'MissingFromSystem') return error.message
  const isWithoutQuic =
    ('code' in error && error.code === 'ERR_NODOSUM_TRANSPORT_UNAVAILABLE') ||
    // The error message of @matrixai/quic.
    error.message.startsWith('Failed requiring possible native bindings')
  if (!isWithoutQuic) return undefined
  return `${process.platform} ${process.arch} has no QUIC binding`
}
