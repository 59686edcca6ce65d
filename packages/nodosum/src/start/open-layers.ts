import type { Logger } from '@nodosum/kernel'
import { SqliteError } from '@nodosum/store/facade/internal'
import { startWorker, type Worker } from '@nodosum/workers'
import { clientConfig } from '../config/client-config.ts'
import { listenOf } from '../config/node-config.ts'
import type { NodeConfig } from '../config/node-options.ts'
import type { NodePorts } from '../wiring/node-ports.ts'
import { type Layers, wireLayers } from '../wiring/wire-layers.ts'
import { connectWorker } from '../wiring/worker.ts'

const sqliteBusy = 5

/** Wires a node with its worker's id, ports and paths, once its predecessor has released them. */
export function openLayers(config: NodeConfig, logger: Logger, ports: NodePorts): Promise<Layers> {
  if (config.client) return wireLayers(clientConfig(config, ports.random), logger, ports)
  const open = async (own: NodeConfig, worker: Worker | null): Promise<Layers> => {
    if (worker === null) return await wireLayers(config, logger, ports)
    const layers = await wireLayers(worker.record.number === 0 ? config : own, logger, {
      ...ports,
      worker,
    })
    layers.cleanup.addLast(() => worker.close())
    connectWorker(worker, layers)
    return layers
  }
  return startWorker({ ...config, listen: listenOf(config) }, open, {
    manager: ports.processManager ?? null,
    logger,
    isFileLocked: ({ cause }) => cause instanceof SqliteError && cause.number === sqliteBusy,
  })
}
