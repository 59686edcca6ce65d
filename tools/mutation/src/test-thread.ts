import { once } from 'node:events'
import { pathToFileURL } from 'node:url'
import { Worker } from 'node:worker_threads'
import type { Loaded, TestRequest, TestResult } from './test-worker.ts'

/** Runs the tests of a bundle in a worker thread, and replaces a thread that hangs or crashes. */
export class TestThread {
  readonly #bundle: string
  #worker: Worker | undefined

  constructor(bundle: string) {
    this.#bundle = bundle
  }

  async restart(): Promise<Loaded> {
    await this.stop()
    this.#worker = new Worker(new URL('./test-worker.ts', import.meta.url), {
      workerData: pathToFileURL(this.#bundle).href,
      resourceLimits: { maxOldGenerationSizeMb: 1024 },
    })
    const [loaded] = await once(this.#worker, 'message')
    return loaded
  }

  async run(request: TestRequest, timeoutMs: number): Promise<TestResult & { costMs: number }> {
    const worker = this.#worker
    if (!worker) throw new Error('The thread has not been started')
    const startMs = spentMs(worker)
    const timeout = new AbortController()
    const watchdog = setInterval(() => {
      if (spentMs(worker) - startMs > timeoutMs) timeout.abort()
    }, 100)
    try {
      worker.postMessage(request)
      const [result] = await once(worker, 'message', { signal: timeout.signal })
      return { ...result, costMs: spentMs(worker) - startMs }
    } catch (error) {
      await this.restart()
      return { failure: String(error), hits: {}, costMs: timeoutMs }
    } finally {
      clearInterval(watchdog)
    }
  }

  async stop(): Promise<void> {
    await this.#worker?.terminate()
  }
}

/** CPU time plus idle time. By the wall clock, a busy machine would kill mutants. */
function spentMs(worker: Worker): number {
  const { user, system } = process.cpuUsage()
  return (user + system) / 1000 + worker.performance.eventLoopUtilization().idle
}
