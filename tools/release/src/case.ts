import { MissingFromSystem } from '../../test-support/src/system-programs.ts'

/** One user scenario of the rehearsal. */
export interface Case {
  readonly name: string
  /** @throws if the scenario fails */
  run(): Promise<void>
}

/** Runs three cases at a time, since each uses one core or waits. Resolves to the number of failures. */
export async function runCases(cases: readonly Case[]): Promise<number> {
  const waiting = [...cases]
  let failed = 0
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined; next = waiting.shift()) {
      if (!(await runCase(next))) failed += 1
    }
  }
  await Promise.all([work(), work(), work()])
  return failed
}

async function runCase({ name, run }: Case): Promise<boolean> {
  const startedMs = performance.now()
  const print = (status: string): void => {
    const seconds = ((performance.now() - startedMs) / 1_000).toFixed(1)
    process.stdout.write(`${status} ${name} (${seconds} s)\n`)
  }
  try {
    await run()
    print('ok  ')
    return true
  } catch (error) {
    const isSkipped = error instanceof MissingFromSystem && process.env.NODOSUM_NO_SKIP !== '1'
    print(isSkipped ? 'skip' : 'FAIL')
    process.stdout.write(`${error instanceof Error ? error.message : error}\n`)
    return isSkipped
  }
}
