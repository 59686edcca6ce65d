import type { Admin, AdminNode } from '@nodosum/admin'
import type { MountedHandler } from '@nodosum/admin/mount'
import type { MountOptions } from '@nodosum/admin/options/internal'
import type { Scheduler } from '@nodosum/kernel'
import { Probes } from '@nodosum/observability/health'
import { metricsText } from '../api/metrics-text.ts'
import type { RunningNode } from '../api/running-node.ts'
import { tunnelApplication } from '../base/internal-applications.ts'
import type { Layers } from '../wiring/wire-layers.ts'

/** A global symbol, because Next.js bundles one copy of this package for start-up and another for routes. */
const monitoringKey = Symbol.for('nodosum.monitoring')

/** Lets `adminHandler` find the `Monitoring` of a node, or of the promise that `createNode` returned. */
export function attachMonitoring(node: object, monitoring: Monitoring): void {
  Object.defineProperty(node, monitoringKey, { value: monitoring })
}

export function monitoringOf(node: unknown): Monitoring | undefined {
  return (node as Record<symbol, Monitoring | undefined> | undefined)?.[monitoringKey]
}

/** The probes and the admin API of a node. Both answer from the moment `createNode` is called. */
export class Monitoring {
  readonly probes: Probes
  isDevelopment = false
  readonly #whenListening = Promise.withResolvers<Layers>()
  readonly #whenJoined = Promise.withResolvers<RunningNode>()
  readonly #scheduler: Scheduler
  #isListening = false
  #joinedAtMs: number | undefined
  #admin: Promise<Admin> | null = null

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler
    this.probes = new Probes(scheduler)
  }

  listening(layers: Layers): void {
    const { network, membership, security } = layers
    const certificate = () => security.identity
    this.probes.listening({
      address: network.udp.address,
      certificate,
      isRevoked: () => layers.peerSecurity.isRevoked(),
      waitsFor: () => membership.waitsFor,
      isAwaitingVote: () => layers.quorum?.isAwaitingVote === true,
    })
    this.#isListening = true
    this.#whenListening.resolve(layers)
  }

  joined(node: RunningNode): void {
    attachMonitoring(node, this)
    this.#joinedAtMs = this.#scheduler.wallMs()
    this.#whenJoined.resolve(node)
  }

  /** Loads `@nodosum/admin` on first use. Stays pending if the node never listens. Only the first call's `adapt` applies. */
  admin(adapt = (node: AdminNode): AdminNode => node): Promise<Admin> {
    this.#admin ??= this.#whenListening.promise.then((layers) =>
      loadAdmin(layers, this.probes, this.#whenJoined.promise, {
        adapt,
        joinedAtMs: this.#joinedAtMs,
      }),
    )
    return this.#admin
  }

  handler(options: MountOptions<never>, isLikePort = true): MountedHandler {
    const handler = this.admin().then((admin) => admin.mount(options, isLikePort))
    // Avoid an unhandled rejection; each request reports the error instead.
    handler.catch(() => undefined)
    return async (request, call) =>
      this.#isListening
        ? (await handler)(request, call)
        : Response.json(this.probes.readiness(), { status: 503 })
  }
}

async function loadAdmin(
  layers: Layers,
  probes: Probes,
  joined: Promise<RunningNode>,
  { adapt, joinedAtMs }: { adapt(node: AdminNode): AdminNode; joinedAtMs: number | undefined },
): Promise<Admin> {
  const [{ createAdmin }, { connectAdmin }] = await Promise.all([
    import('@nodosum/admin'),
    import('./admin-node.ts'),
  ])
  const { nodeId, bootId, config, scheduler, logger, events } = layers
  let node: AdminNode | null = null
  const admin = createAdmin({
    source: {
      nodeId,
      bootId,
      cluster: config.cluster,
      joinedAtMs,
      get node() {
        return node
      },
      get waitsFor() {
        return probes.waitsFor
      },
      liveness: () => probes.liveness(),
      readiness: () => probes.readiness(),
      outsiders: () => layers.outsiders?.names ?? [],
      credentials: () => layers.security.identity,
      verifyClient: (chainDer) => layers.security.verifyClient(chainDer),
      metricsText: async () => metricsText(await joined),
      diagnose: async () => (await import('../diagnosis/diagnose-node.ts')).diagnoseNode(layers),
      onEvent: (listener) => events.listen(listener),
    },
    scheduler,
    logger,
    tunnel: layers.messaging.application(tunnelApplication),
    audit: layers.security.audit,
    secretTimeoutMs: config.layers.security.secretTimeoutMs,
    withoutToken: config.profile === 'development' ? ['read', 'operate', 'payloads'] : [],
  })
  layers.beforeLeave.add(() => admin.handOff())
  layers.cleanup.add(async () => admin.close())
  layers.tableOwners.add(admin)
  probes.addChecks(() => admin.health())
  void joined.then((running) => {
    node = adapt(connectAdmin(running, layers))
    admin.joined(node)
  })
  return admin
}
