import { afterCoarse, type NodeId, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import { frameType, noBytes, recordKind } from '../wire/hub-records.ts'
import type { Circuit } from './circuit.ts'
import type { Trunk } from './trunk.ts'

const checkMs = 1_000

/** The silence after which a circuit is pinged: if the peer owes an acknowledgement, and if there is other work. */
const owedSilenceMs = 500
const workSilenceMs = 1_500

/** How long a ping may take before the peer is probed through another hub. */
const pingMs = 400

/** After the other hub has reached the peer, the ping gets this long again, or a multiple of that probe's time. */
const patienceMinMs = 600
const patiencePerProbe = 8

/** A probe that is unanswered for this long is repeated through any hub. */
const probeTimeoutMs = 3_000

/** A dial that no hub has got through in this time is made directly. It has outlasted a call's default timeout. */
const dialTimeoutMs = 6_000

/**
 * Where answers are late, each of these limits grows by this multiple of the delay. A test takes as many packets as
 * the call that it is for, so testing every late call would double the load of a cluster that is already behind.
 */
const limitPerDelay = 3

interface RouteWatchDependencies {
  /** Picks the trunk of a working hub other than this one. */
  otherThan(trunk: Trunk): Trunk | undefined
  expectedDelayMs(member: NodeId): number
  /** Makes the circuit's session resume through another hub. */
  reroute(circuit: Circuit, via: Trunk): void
  /** Ends a circuit that has never been answered, and has its member dialed directly. */
  giveUp(circuit: Circuit): void
  readonly scheduler: Scheduler
}

interface Watched {
  /** When the silence began, unless the peer has been heard since. */
  sinceMs: number
  /** When the test that is in progress sent its ping. */
  pingedMs: number | null
  timer: TimerHandle | null
}

/**
 * Finds circuits whose route has stalled, at the hub or on either of its links. A session moves only if its peer answers
 * promptly through another hub, so neither a slow peer nor a slow cluster moves any.
 */
export class RouteWatch {
  readonly #deps: RouteWatchDependencies
  /** The circuits that may have work. */
  readonly #watched = new Map<Circuit, Watched>()
  /** What to do when a probe is answered, by its number. Each watched circuit has at most one. */
  readonly #probes = new Map<number, () => void>()
  #lastProbe = 0
  #timer: TimerHandle | null = null

  constructor(deps: RouteWatchDependencies) {
    this.#deps = deps
  }

  /** Call this when a circuit has carried data. */
  used(circuit: Circuit): void {
    const { scheduler } = this.#deps
    const watched = this.#watched.get(circuit)
    if (watched === undefined) {
      this.#watched.set(circuit, { sinceMs: scheduler.nowMs(), pingedMs: null, timer: null })
      this.#timer ??= afterCoarse(scheduler, checkMs, this.#check)
    } else if (isHeardSince(circuit, watched.sinceMs)) watched.sinceMs = scheduler.nowMs()
  }

  probed(probe: number): void {
    this.#probes.get(probe)?.()
  }

  close(): void {
    this.#timer?.cancel()
    for (const { timer } of this.#watched.values()) timer?.cancel()
    this.#watched.clear()
    this.#probes.clear()
  }

  readonly #check = (): void => {
    const { scheduler } = this.#deps
    const nowMs = scheduler.nowMs()
    for (const [circuit, watched] of this.#watched) {
      const isUnanswered = circuit.isOpen && circuit.heardMs === null
      const slackMs = this.#slackMs(circuit)
      if (isUnanswered && nowMs - watched.sinceMs >= dialTimeoutMs + slackMs)
        this.#deps.giveUp(circuit)
      if (watched.pingedMs !== null) continue
      const { session, heardMs } = circuit
      const silentMs = nowMs - Math.max(watched.sinceMs, heardMs ?? 0)
      const limitMs = session?.awaitsResponse === false ? workSilenceMs : owedSilenceMs
      if (!circuit.isOpen || session?.isIdle === true) this.#watched.delete(circuit)
      else if (silentMs >= limitMs + slackMs) this.#test(circuit, watched, nowMs)
    }
    this.#timer = this.#watched.size === 0 ? null : afterCoarse(scheduler, checkMs, this.#check)
  }

  /** The peer's delay includes that of this node and of the cluster. A hub that is known to have stalled gets no slack. */
  #slackMs({ trunk, peerId }: Circuit): number {
    return trunk.isStalled ? 0 : limitPerDelay * this.#deps.expectedDelayMs(peerId)
  }

  #test(circuit: Circuit, watched: Watched, nowMs: number): void {
    const via = circuit.trunk.isStalled ? this.#deps.otherThan(circuit.trunk) : undefined
    if (via !== undefined) return this.#deps.reroute(circuit, via)
    watched.pingedMs = nowMs
    circuit.ping().catch(() => undefined)
    this.#unlessHeard(circuit, watched, pingMs, () => this.#probe(circuit, watched))
  }

  #probe(circuit: Circuit, watched: Watched): void {
    const { otherThan, expectedDelayMs, reroute, scheduler } = this.#deps
    const { trunk } = circuit
    // The answer to the ping may only be late, if the cluster has turned out to be slow meanwhile.
    const isSlow = scheduler.nowMs() - Number(watched.pingedMs) < this.#slackMs(circuit)
    const via = isSlow ? undefined : otherThan(trunk)
    const probe = (this.#lastProbe + 1) >>> 0
    const sentMs = scheduler.nowMs()
    this.#lastProbe = probe
    const frame = {
      type: frameType.probe,
      circuit: probe,
      sequence: 0,
      stream: 0,
      payload: noBytes,
    }
    via?.send({ kind: recordKind.forward, name: circuit.peerId, frame })
    watched.timer = scheduler.after(probeTimeoutMs, () => {
      this.#probes.delete(probe)
      watched.pingedMs = null
    })
    if (via === undefined) return
    this.#probes.set(probe, () => {
      this.#probes.delete(probe)
      watched.timer?.cancel()
      const patienceMs = Math.max(
        patienceMinMs,
        patiencePerProbe * (scheduler.nowMs() - sentMs),
        2 * expectedDelayMs(trunk.peer),
      )
      this.#unlessHeard(circuit, watched, patienceMs, () => {
        trunk.isStalled = trunk.heardMs < Number(watched.pingedMs)
        watched.pingedMs = null
        reroute(circuit, via)
      })
    })
  }

  /** Continues the test after a delay, or ends it if the peer has been heard. */
  #unlessHeard(circuit: Circuit, watched: Watched, delayMs: number, next: () => void): void {
    const { scheduler } = this.#deps
    const decide = (): void => {
      const isOver = !circuit.isOpen || isHeardSince(circuit, Number(watched.pingedMs))
      if (isOver) watched.pingedMs = null
      else next()
    }
    // If this node was blocked, the answer is still unread when the timer fires.
    watched.timer = scheduler.after(delayMs, () => scheduler.immediate(decide))
  }
}

function isHeardSince({ heardMs }: Circuit, sinceMs: number): boolean {
  return heardMs !== null && heardMs >= sinceMs
}
