/** Loads the bundle once, then runs one test for each message. */
import { setImmediate } from 'node:timers/promises'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { cleanups, tests } from './test-api.ts'

export interface TestRequest {
  readonly test: number
  readonly mutant?: string
  /** Reaching the mutant more often than this counts as an endless loop. */
  readonly hitLimit?: number
}

export interface TestResult {
  readonly failure: string | undefined
  /** How often the test reached each mutant, by id. */
  readonly hits: Readonly<Record<string, number>>
}

export interface Loaded {
  readonly titles: readonly string[]
  readonly reachedOnImport: readonly string[]
}

/** The global through which Stryker's instrumented code is switched and reports coverage. */
const stryker = {
  activeMutant: undefined as string | undefined,
  hitCount: 0,
  hitLimit: 0,
  mutantCoverage: { static: {}, perTest: {} },
}
Object.assign(globalThis, { __stryker__: stryker })
await import(workerData)

const port = parentPort as MessagePort
let abort: (error: unknown) => void = () => {}
process.on('uncaughtException', (error) => abort(error))
// An empty event loop reveals a hanging test at once, without a timeout.
process.on('beforeExit', () => abort(new Error('The test awaits a promise that never settles')))

async function failureOf(step: () => unknown): Promise<string | undefined> {
  const aborted = Promise.withResolvers()
  abort = aborted.reject
  // Node.js reports unhandled rejections before the next immediate.
  const finished = setImmediate()
    .then(step)
    .then(() => setImmediate())
  return Promise.race([finished, aborted.promise]).then(() => undefined, String)
}

async function run({ test, mutant, hitLimit = 0 }: TestRequest): Promise<void> {
  Object.assign(stryker, { activeMutant: mutant, hitCount: 0, hitLimit })
  stryker.mutantCoverage.static = {}
  port.unref()
  let failure = await failureOf(() => tests[test]?.body())
  for (const cleanup of cleanups.splice(0)) {
    const cleanupFailure = await failureOf(cleanup)
    failure ??= cleanupFailure
  }
  port.ref()
  stryker.activeMutant = undefined
  if (stryker.hitCount > hitLimit) failure ??= 'Endless loop'
  port.postMessage({ failure, hits: stryker.mutantCoverage.static } satisfies TestResult)
}

port.on('message', (request: TestRequest) => void run(request))
port.postMessage({
  titles: tests.map(({ title }) => title),
  reachedOnImport: Object.keys(stryker.mutantCoverage.static),
} satisfies Loaded)
