import { setTimeout as delay } from 'node:timers/promises'
import { type HostPort, isNodosumError, type Logger, NodosumError } from '@nodosum/kernel'
import { errorFields, formatHostPort } from '@nodosum/kernel/internal'
import { assignWorker } from './assign-worker.ts'
import type { ProcessManager } from './process-manager.ts'
import type { Takeover } from './takeover.ts'
import { VacantDirectories, type VacantDirectoriesDependencies } from './vacant-directories.ts'
import { type Sibling, type WorkerRecord, WorkerRegistry } from './worker-registry.ts'
import type { WorkerConfig } from './worker-resources.ts'
import { type Derivable, deriveOptions, resourcesOf } from './worker-resources.ts'

const registerAttemptsMax = 100
const registerBackoffMs = 10
const pollIntervalMs = 50

/** Renews the record long before a cleaner of temporary files would consider it unused. */
const renewIntervalMs = 60_000

/** A shorter shutdown has no time to wait for a sibling's start. */
const shutdownMinMs = 5_000

/** A reload leaves the machine in its load balancer, so only keep-alive connections need notice. */
const reloadNoticeMs = 1_000

/**
 * Registers this process among its siblings. Resolves to null if the registry is unusable, because a program
 * that configures each worker itself does not need it.
 *
 * @throws `CONFIG_INVALID` if workers cannot share this configuration
 */
export async function registerWorker(
  given: WorkerConfig,
  manager: ProcessManager,
  logger: Logger,
): Promise<Worker | null> {
  const { instance } = manager
  const filesOf = (siblings: readonly Sibling[]): string[] => siblings.map(({ file }) => file)
  const versionOf = (siblings: readonly Sibling[]): string =>
    siblings.map(({ file, number }) => `${file} ${number}`).join()
  try {
    const registry = await WorkerRegistry.open(given.cluster, manager.id)
    for (let attempt = 1; attempt <= registerAttemptsMax; attempt++) {
      const siblings = registry.siblings()
      const { config, predecessors, ...assignment } = assignWorker(given, instance, siblings)
      const record: WorkerRecord = {
        ...assignment,
        instance,
        configured: resourcesOf(given),
        assigned: resourcesOf(config),
        predecessors: filesOf(predecessors),
        registeredMs: Date.now(),
        state: 'starting',
        address: null,
      }
      registry.write(record)
      // Of two workers that register at once, at least one sees the other here. No lock can be left behind.
      if (versionOf(registry.siblings()) === versionOf(siblings)) {
        return new Worker(record, { registry, manager, logger })
      }
      registry.remove()
      await delay(Math.random() * registerBackoffMs * attempt)
    }
    throw new Error(`${registerAttemptsMax} attempts conflicted with other workers`)
  } catch (error) {
    if (isNodosumError(error)) throw error
    warnOfRegistry(logger, error)
    return null
  }
}

interface SeedSource<Found, Health> {
  find(signal: AbortSignal): Promise<Found>
  health(): Health
}

interface WorkerDependencies {
  readonly registry: WorkerRegistry
  readonly manager: ProcessManager
  readonly logger: Logger
}

/** A node that runs as one of several workers on a machine. */
export class Worker {
  readonly #dependencies: WorkerDependencies
  readonly #renewal: NodeJS.Timeout
  #record: WorkerRecord
  #siblings: readonly Sibling[] = []
  #hasWarned = false
  #isClosed = false

  constructor(record: WorkerRecord, dependencies: WorkerDependencies) {
    this.#record = record
    this.#dependencies = dependencies
    this.#renewal = setInterval(() => this.publish({}), renewIntervalMs).unref()
  }

  get record(): WorkerRecord {
    return this.#record
  }

  /** Returns the last known siblings if the registry cannot be read. */
  siblings(): readonly Sibling[] {
    this.#access((registry) => {
      this.#siblings = registry.siblings()
    })
    return this.#siblings
  }

  /** Adds the siblings with the same `listen` option to a discovery, because the program cannot list them. */
  withSiblings<Found extends { readonly addresses: readonly HostPort[] }, Health>(
    discovery: SeedSource<Found, Health>,
  ): SeedSource<Found, Health> {
    return {
      health: () => discovery.health(),
      find: async (signal) => {
        const found = await discovery.find(signal)
        const siblings = this.siblings()
          .filter(({ configured }) => configured.listen === this.#record.configured.listen)
          .flatMap(({ address }) => address ?? [])
        const all = new Map(
          [...found.addresses, ...siblings].map((one) => [formatHostPort(one), one]),
        )
        return { ...found, addresses: [...all.values()] }
      },
    }
  }

  /** Calls `adopt` for each data directory under `root` that has no worker, until the result is closed. */
  watchVacantDirectories(
    root: string,
    dependencies: Omit<VacantDirectoriesDependencies, 'worker'>,
  ): { close(): Promise<void> } {
    return new VacantDirectories(root, { ...dependencies, worker: this })
  }

  /** Translates options that were written for all workers to this worker's values. */
  derive<Options extends Derivable>(options: Options): Options {
    return deriveOptions(options, this.#record)
  }

  publish(changes: Partial<Pick<WorkerRecord, 'state' | 'address'>>): void {
    this.#record = { ...this.#record, ...changes }
    if (!this.#isClosed) this.#access((registry) => registry.write(this.#record))
  }

  /** @throws `NODE_ID_CONFLICT` if the predecessor does not close in time; `CANCELLED` */
  async awaitPredecessor(takeover: Takeover): Promise<void> {
    const { predecessors, number } = this.#record
    const { manager, logger } = this.#dependencies
    if (predecessors.length > 0 && (manager.killTimeoutMs ?? shutdownMinMs) < shutdownMinMs) {
      const message = `PM2 kills a worker ${manager.killTimeoutMs} ms after it stops it, so a slow start or drain can fail requests; set kill_timeout, listen_timeout and wait_ready`
      logger.warn({ event: 'config.ineffective' }, message)
    }
    for (;;) {
      const running = this.siblings().find(({ file }) => predecessors.includes(file))
      if (running === undefined) return
      if (await takeover.pause(`worker ${number} (process ${running.pid})`)) continue
      const message = `process ${running.pid} still runs as worker ${number} after ${takeover.timeoutMs} ms; stop it without waiting for its successor, or raise takeoverTimeoutMs`
      throw new NodosumError('ERR_NODOSUM_NODE_ID_CONFLICT', message)
    }
  }

  /**
   * Keeps this worker serving while siblings are being replaced. PM2 reloads two workers at once, which could
   * be all of them, or a majority of the voters.
   *
   * @returns the upper limit for the default notice period
   */
  async beginDrain(deadlineMs: number): Promise<number> {
    const { registry, manager } = this.#dependencies
    const budgetMs = Math.min(deadlineMs, manager.killTimeoutMs ?? deadlineMs)
    const untilMs = performance.now() + (budgetMs < shutdownMinMs ? 0 : budgetMs / 3)
    this.publish({ state: 'stopping' })
    for (;;) {
      const starting = this.siblings()
        .filter(({ state }) => state === 'starting')
        .sort((one, other) => one.registeredMs - other.registeredMs)
      const position = starting.findIndex((one) => one.predecessors.includes(registry.file))
      const isNext = starting.length === 0 || position === 0
      if (isNext || this.#isClosed || performance.now() >= untilMs) {
        return Math.min(budgetMs / 4, position === -1 ? budgetMs : reloadNoticeMs)
      }
      await delay(pollIntervalMs)
    }
  }

  close(): void {
    this.#isClosed = true
    clearInterval(this.#renewal)
    this.#access((registry) => registry.remove())
  }

  /** A full temporary directory must not stop a running node or its drain. */
  #access(work: (registry: WorkerRegistry) => void): void {
    try {
      work(this.#dependencies.registry)
    } catch (error) {
      if (!this.#hasWarned) warnOfRegistry(this.#dependencies.logger, error)
      this.#hasWarned = true
    }
  }
}

function warnOfRegistry(logger: Logger, error: unknown): void {
  const message = `cannot coordinate ids, ports and directories with other workers: ${(error as Error).message}; set TMPDIR to a writable directory`
  logger.warn({ event: 'worker.registry_failed', ...errorFields(error) }, message)
}
