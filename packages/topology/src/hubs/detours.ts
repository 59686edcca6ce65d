import type { Logger, NodeId, Scheduler } from '@nodosum/kernel'
import type { Probes } from './probes.ts'
import type { Trunk } from './trunk.ts'

/** Short, because the dial of a killed hub fails only after it. A dial that is still pending probes again. */
const probeTimeoutMs = 500

interface DetoursDependencies {
  readonly probes: Probes
  readonly scheduler: Scheduler
  readonly logger: Logger
}

/** Tells a cut path between a hub and a member from a dead process: only the former answers through another hub. */
export class Detours {
  readonly #deps: DetoursDependencies
  /** The members whose detour has been logged. Each stays until it has a trunk again, or is down. */
  readonly #logged = new Set<NodeId>()
  /** Each ends one search. Bounded by the dials in progress. */
  readonly #searches = new Set<(via: null) => void>()

  constructor(deps: DetoursDependencies) {
    this.#deps = deps
  }

  /** Resolves with the first of these hubs through which the member answers, or with null. */
  find(peer: NodeId, trunks: readonly Trunk[]): Promise<Trunk | null> {
    const { probes, scheduler } = this.#deps
    return new Promise((resolve) => {
      const settle = (via: Trunk | null): void => {
        endProbe()
        timer.cancel()
        this.#searches.delete(settle)
        resolve(via)
      }
      const endProbe = probes.send(peer, trunks, settle)
      const timer = scheduler.after(probeTimeoutMs, () => settle(null))
      this.#searches.add(settle)
    })
  }

  /** Call this when a direct link to the member has failed. It logs a detour once for as long as that lasts. */
  async linkFailed(peer: NodeId, trunks: readonly Trunk[]): Promise<void> {
    if (this.#logged.has(peer) || trunks.length === 0) return
    const via = await this.find(peer, trunks)
    if (via !== null) this.report(peer, via)
  }

  report(peer: NodeId, { peer: via }: Trunk): void {
    if (this.#logged.has(peer)) return
    this.#logged.add(peer)
    this.#deps.logger.info(
      { event: 'relay.used', peer_id: peer, via },
      `${peer} is reached through ${via}, because the direct link between a hub and a member has failed`,
    )
  }

  forget(peer: NodeId): void {
    this.#logged.delete(peer)
  }

  close(): void {
    for (const settle of this.#searches) settle(null)
  }
}
