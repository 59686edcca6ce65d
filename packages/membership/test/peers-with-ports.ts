import type { PortAnswer } from '../src/core/member.ts'
import type { MembershipCoreOptions } from '../src/core/membership-core.ts'
import type { MembershipOptions } from '../src/options.ts'
import { recordOf, ScriptedPeers } from './scripted-peers.ts'

/** Peers with TCP ports. `answers` sets the probe result per peer; the default is open. */
export class PeersWithPorts extends ScriptedPeers {
  readonly answers: Map<string, PortAnswer> = new Map()
  readonly checked: string[] = []

  constructor(options: Partial<MembershipOptions> = {}, more: Partial<MembershipCoreOptions> = {}) {
    super(options, { handles: ['checkPort'], ...more })
  }

  override join(...ids: readonly string[]): void {
    for (const id of ids) {
      const addresses = [{ host: id, udpPort: 1, tcpPort: 2 }]
      this.say(id, { kind: 'gossip' }, recordOf(id, { addresses }))
    }
    this.clear()
  }

  override collect(): void {
    const from = this.effects.length
    super.collect()
    for (const effect of this.effects.slice(from)) {
      if (effect.kind !== 'checkPort') continue
      const { host } = effect.address
      this.checked.push(host)
      this.core.portChecked(this.nowMs, effect.check, this.answers.get(host) ?? 'open')
      this.collect()
    }
  }

  /** Runs until the member is no longer alive, and returns its state and the elapsed time. */
  untilChanged(id: string, answering: readonly string[]): { state: unknown; afterMs: number } {
    const fromMs = this.nowMs
    while (this.stateOf(id) === 'alive' && this.nowMs < fromMs + 10_000) {
      this.run(50, { answering, nacking: true })
    }
    return { state: this.stateOf(id), afterMs: this.nowMs - fromMs }
  }

  /** Sends the result of a helper's TCP probe. */
  tellRefused(by: string, target: string): void {
    for (const { body } of this.sentTo(by, 'pingRequest')) {
      if (body.kind !== 'pingRequest' || body.target !== target) continue
      this.say(by, { kind: 'indirectAck', probe: body.probe, target, bootTag: 0 })
    }
  }
}
