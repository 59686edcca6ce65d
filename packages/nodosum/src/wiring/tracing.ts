import type { HostPort } from '@nodosum/kernel'
import { TracerWatch } from '@nodosum/observability/internal'
import type { Constructed } from './constructed.ts'

/** Traces calls as soon as the application registers an OpenTelemetry tracer. */
export async function startTracing(node: Constructed): Promise<void> {
  const { nodeId, scheduler, logger, cleanup, membership, messaging } = node
  const addressOf = (peer: string): HostPort | undefined => {
    const [address] = membership.get(peer)?.addresses ?? []
    return address && { host: address.host, port: address.udpPort }
  }
  const tracer = new TracerWatch({
    scheduler,
    logger,
    load: async () => {
      const { openTelemetryTracing } = await import('@nodosum/observability/tracing')
      return openTelemetryTracing({ nodeId, addressOf })
    },
    use: (tracing) => {
      messaging.tracing = tracing
    },
  })
  cleanup.add(() => tracer.close())
  await tracer.start()
}
