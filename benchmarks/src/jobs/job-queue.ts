/** A job queue under test, as its producer and its workers use it. */

export interface Job {
  readonly id: number
  readonly text: string
  readonly order?: unknown
}

export interface QueueSettings {
  /** The name of this process, such as `producer`. */
  readonly name: string
  /** Shared by all processes of the case, and removed afterwards. */
  readonly directory: string
  /** The loopback port of the case's server; 0 if it has none. */
  readonly port: number
  /** The case's database, if it shares a PostgreSQL server. */
  readonly database?: string | undefined
  /** The `idleTimeoutMillis` of `pg`. With 0, connections stay open while other cases take their turns. */
  readonly poolIdleMs?: number
  /** A worker has Nodosum's default of 5 slots instead of `workerSlots`. */
  readonly hasDefaultSlots?: boolean | undefined
  /** A producer's transaction also inserts a row of the app. */
  readonly writesRow?: boolean
}

/** Resolves when the job is stored. The queue deduplicates by `ownId`. */
export type Enqueue = (job: Job, ownId?: string) => Promise<unknown>

export interface Producer {
  /** Resolves when the job is stored. */
  enqueue(job: Job): Promise<unknown>
  /** Stores several jobs with one call. */
  enqueueBulk?(jobs: readonly Job[]): Promise<unknown>
  /** Reads a kept result, given what `enqueue` resolved with. A job's result is its `Job.id`. */
  resultOf?(enqueued: { readonly id: string }): Promise<unknown>
}

/** Nothing is closed: the processes exit, and their data is deleted. */
export interface JobQueue {
  /** Runs before the workers start, and creates the schema. */
  startProducer(settings: QueueSettings): Promise<Producer>
  startWorker(settings: QueueSettings, handle: (job: Job) => Promise<void>): Promise<void>
  /** Starts a process that both enqueues and works. They start in turn, and the first creates the schema. */
  startNode?(settings: QueueSettings, handle: (job: Job) => Promise<void>): Promise<Enqueue>
}

/** The number of handlers that one worker process may run at a time. */
export const workerSlots = 50

/** How long the cases with results keep them. */
export const keepMs = 86_400_000

/** Returns the text that gives a job with a six-digit id this size as JSON. */
export function paddingFor(bytes: number): string {
  return Buffer.alloc(bytes - JSON.stringify({ id: 100_000, text: '' }).length, 'x').toString()
}

export function jobsOf(count: number, text: string): Job[] {
  return Array.from({ length: count }, (_, id) => ({ id, text }))
}

export const postgresPassword = 'password-of-the-benchmarks'

export function postgresUrl(port: number, database = 'postgres'): string {
  return `postgres://benchmark:${postgresPassword}@127.0.0.1:${port}/${database}`
}
