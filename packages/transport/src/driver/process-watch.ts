import type { HostPort } from '@nodosum/kernel'
import type { PortState, WatchPort } from '../core/port-state.ts'
import type { PoolSettings } from '../options.ts'

/** A peer counts as busy for at most this multiple of `stallTimeoutMs`. */
const busyLimitFactor = 6

export interface ProcessWatchDependencies {
  readonly settings: Pick<PoolSettings, 'probeTimeoutMs' | 'stallTimeoutMs'>
  readonly watchPort: WatchPort
  /** Undefined if this node must not contact the peer's host. */
  readonly address: HostPort | undefined
  /** Whether the cluster gets no response from the peer either. */
  readonly isSuspected: () => boolean
  /** Whether the peer or the cluster was busy a moment ago. A failure detector is then slow to suspect the peer. */
  readonly isKnownSlow: () => boolean
  /** Returns whether a gossip packet has arrived from the peer since it was asked for one. */
  readonly hasGossiped: () => boolean
  /** Whether the peer is reached through relays, so that a silent host is to be expected. */
  readonly isRelayed: boolean
}

interface TcpProbe {
  state: PortState | 'connecting'
  readonly cancel: () => void
}

/**
 * Distinguishes a busy or paused process from a broken path, without a handshake: the host of a busy process
 * accepts a TCP probe that the process leaves unanswered.
 *
 * A proxy that cannot reach the peer looks the same, so the verdict has limits. It ends if the peer answers
 * gossip at once or is not suspected, if a later probe overtakes the first, and after a fixed time.
 *
 * Redialing a busy peer makes it worse: at 8 ms of CPU time each, the handshakes of 45 members take 7 s on 5 %
 * of a core, time out, and are repeated. Membership cannot decide this alone, because it also suspects a member
 * whose UDP is blocked, which needs a new connection at once. Where the TCP port is blocked, a busy peer looks
 * like a broken path. Behind a proxy that holds connections, a broken path looks busy for up to 30 s.
 */
export class ProcessWatch {
  /** Called when a TCP probe makes progress. */
  onChange: (() => void) | null = null
  readonly #dependencies: ProcessWatchDependencies
  readonly #first: TcpProbe | null
  #latest: TcpProbe | null
  #ageMs = 0
  #latestAgeMs = 0
  #unsuspectedMs = 0
  #isOver = false

  constructor(dependencies: ProcessWatchDependencies) {
    this.#dependencies = dependencies
    this.#first = this.#open()
    this.#latest = this.#first
  }

  /** Whether the process has answered the first probe, and so is running. */
  get isAnswered(): boolean {
    return this.#first?.state === 'answered'
  }

  /** Whether the host has refused or ignored the probe, which a busy process does not explain. */
  get isHostSilent(): boolean {
    const state = this.#first?.state
    return !this.#dependencies.isRelayed && (state === 'connecting' || state === 'failed')
  }

  /** Whether the host accepts probes that the process leaves unanswered. */
  get isBusy(): boolean {
    if (this.#isOver || this.#first?.state !== 'accepted') return false
    // A process answers in order of arrival. If it has answered a later probe, the path lost the first.
    const latest = this.#latest?.state
    return latest !== 'answered' && latest !== 'failed'
  }

  /**
   * Whether the peer's silence is no reason to replace a connection. If the host of a relayed peer is out of
   * reach and no member gets a response, another relay cannot help. A broken link closes its tunnels itself.
   */
  get explainsSilence(): boolean {
    const { isRelayed, isSuspected } = this.#dependencies
    if (this.#first?.state === 'accepted' || this.isAnswered) return this.isBusy
    return isRelayed && !this.#isOver && isSuspected()
  }

  /** Advances the limits by the time for which this node has listened. */
  advance(elapsedMs: number): void {
    const { settings, isSuspected, isKnownSlow, hasGossiped } = this.#dependencies
    const { stallTimeoutMs, probeTimeoutMs } = settings
    this.#ageMs += elapsedMs
    this.#latestAgeMs += elapsedMs
    this.#unsuspectedMs = isKnownSlow() || isSuspected() ? 0 : this.#unsuspectedMs + elapsedMs
    const unsuspectedMaxMs = Math.max(probeTimeoutMs, stallTimeoutMs - probeTimeoutMs)
    this.#isOver ||=
      this.#ageMs >= busyLimitFactor * stallTimeoutMs || this.#unsuspectedMs >= unsuspectedMaxMs
    this.#isOver ||= this.#ageMs <= probeTimeoutMs / 2 && !isKnownSlow() && hasGossiped()
    if (this.#latestAgeMs < stallTimeoutMs || !this.isBusy) return
    if (this.#latest !== this.#first) this.#latest?.cancel()
    this.#latest = this.#open()
    this.#latestAgeMs = 0
  }

  stop(): void {
    this.#isOver = true
    this.onChange = null
    this.#first?.cancel()
    if (this.#latest !== this.#first) this.#latest?.cancel()
  }

  #open(): TcpProbe | null {
    const { address, watchPort } = this.#dependencies
    if (address === undefined) return null
    const probe: TcpProbe = {
      state: 'connecting',
      cancel: watchPort(address, (state) => {
        probe.state = state
        this.onChange?.()
      }),
    }
    return probe
  }
}
