import { arch, cpus, platform, release, totalmem } from 'node:os'
import { gzipSync } from 'node:zlib'
import { detailParts } from '../../core/peer-protocol.ts'
import type { AdminService } from '../../driver/admin-service.ts'
import { eventLoopReport } from './profiles.ts'

/**
 * Builds a support bundle for remote debugging, as one gzipped JSON file. It contains only data known to be
 * safe to share: no environment, arguments, payloads or keys.
 */
export async function debugBundle(service: AdminService, signal: AbortSignal): Promise<Uint8Array> {
  const { source, watch } = service
  const details = await Promise.all(
    detailParts.map(async (part) => [part, await service.node.details(part)] as const),
  )
  const content = {
    madeAt: new Date().toISOString(),
    node: source.nodeId,
    process: {
      node: process.version,
      platform: `${platform()} ${release()} ${arch()}`,
      cores: cpus().length,
      memoryBytes: totalmem(),
      uptimeS: Math.round(process.uptime()),
      memory: process.memoryUsage(),
    },
    liveness: source.liveness(),
    readiness: source.readiness(),
    cluster: await watch.report(),
    events: await watch.events(),
    history: await watch.history(),
    ...Object.fromEntries(details),
    metrics: await source.metricsText(),
    eventLoop: await eventLoopReport(1, signal),
  }
  return gzipSync(JSON.stringify(content, null, 1))
}
