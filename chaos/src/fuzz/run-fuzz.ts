/** Supervises the fuzzing thread, so that an endless loop or a full heap is reported with its input. */
import { Worker } from 'node:worker_threads'
import { inputBytesMax } from './target.ts'

const heapMiBMax = 256

export interface FuzzOptions {
  readonly seed: number
  /** Whether inputs that reach new code are kept and mutated further. */
  readonly isGuided?: boolean
  readonly durationMs?: number
  /** Inputs per target, rounded up to whole batches. */
  readonly inputsMax?: number
  readonly target?: string | undefined
  /** Replaces the generated inputs. */
  readonly input?: Uint8Array
  /** The CPU time without progress after which a parser is stopped. Default: 10 s. */
  readonly hangCpuMs?: number
  /** The URL of a module that exports other `targets`. */
  readonly module?: string
}

export interface WorkerData {
  readonly options: FuzzOptions
  /** The input that is being parsed, in shared memory. */
  readonly current: { bytes: Uint8Array; length: Uint32Array; executions: Uint32Array }
}

interface TargetStats {
  readonly accepted: number
  readonly rejected: number
  readonly corpus: number
}

/** Sent before each batch, and with `stats` after it. */
export interface WorkerMessage {
  readonly name: string
  readonly stats?: TargetStats
}

export interface FuzzResult {
  readonly stats: Readonly<Record<string, TargetStats>>
  readonly failure: { target: string; problem: string; input: Buffer } | null
}

export async function runFuzz(options: FuzzOptions): Promise<FuzzResult> {
  const { hangCpuMs = 10_000 } = options
  const current = {
    bytes: new Uint8Array(
      new SharedArrayBuffer(Math.max(options.input?.length ?? 0, inputBytesMax)),
    ),
    length: new Uint32Array(new SharedArrayBuffer(4)),
    executions: new Uint32Array(new SharedArrayBuffer(4)),
  }
  const worker = new Worker(new URL('./fuzz-worker.ts', import.meta.url), {
    workerData: { options, current } satisfies WorkerData,
    // The targets import source files, so the build would add a second copy of their packages.
    execArgv: ['-C', 'nodosum-source'],
    // The parsers run on the main thread in production, whose stack is smaller than a worker's.
    resourceLimits: { maxOldGenerationSizeMb: heapMiBMax, stackSizeMb: 1 },
  })
  const stats: Record<string, TargetStats> = {}
  let target = ''
  let error: Error | undefined
  worker.on('message', (message: WorkerMessage) => {
    target = message.name
    if (message.stats !== undefined) stats[target] = message.stats
  })
  worker.on('error', (thrown: Error) => {
    error = thrown
  })
  let last = { executions: 0, usage: process.cpuUsage() }
  const watchdog = setInterval(() => {
    const executions = Atomics.load(current.executions, 0)
    if (executions !== last.executions) last = { executions, usage: process.cpuUsage() }
    if (executions === 0 || process.cpuUsage(last.usage).user < hangCpuMs * 1_000) return
    error = new Error(`did not return within ${hangCpuMs} ms of CPU time`)
    void worker.terminate()
  }, 100)
  await new Promise((resolve) => worker.once('exit', resolve))
  clearInterval(watchdog)
  if (error === undefined) return { stats, failure: null }
  if (target === '') throw error
  const input = Buffer.from(current.bytes.subarray(0, Atomics.load(current.length, 0)))
  return { stats, failure: { target, problem: error.stack ?? String(error), input } }
}
