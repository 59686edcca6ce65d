import { silentLogger } from '@nodosum/kernel'
import { findProcessManager } from './adapters/process-manager.ts'
import { Takeover, type TakeoverDependencies } from './adapters/takeover.ts'
import type { Worker } from './adapters/worker.ts'
import type { WorkerConfig } from './adapters/worker-resources.ts'

/**
 * Calls `open` with this process's own id, ports and paths, once its predecessor has released them. `worker` is
 * null without a process manager. Close it last at shutdown, because that lets the successor start.
 *
 * @throws `CONFIG_INVALID` if workers cannot share `config`; `NODE_ID_CONFLICT`; `CANCELLED`; errors of `open`
 */
export async function startWorker<Config extends WorkerConfig, Opened>(
  config: Config,
  open: (own: Config, worker: Worker | null) => Promise<Opened>,
  options: Partial<TakeoverDependencies> = {},
): Promise<Opened> {
  const { manager = findProcessManager(), logger = silentLogger, isFileLocked } = options
  const takeover = new Takeover(config, { manager, logger, isFileLocked })
  const worker =
    manager === null || config.workers === false
      ? null
      : await (await import('./adapters/worker.ts')).registerWorker(config, manager, logger)
  try {
    await worker?.awaitPredecessor(takeover)
    const own = worker?.derive(config) ?? config
    return await takeover.retry(own, () => open(own, worker))
  } catch (error) {
    worker?.close()
    throw error
  }
}
