import { afterCoarse, type NodeId, type Scheduler, type TimerHandle } from '@nodosum/kernel'
import type { Circuit } from './circuit.ts'
import type { Probes } from './probes.ts'
import type { Trunk } from './trunk.ts'

const checkMs = 1_000

/** The silence after which a circuit is pinged: if the peer owes an acknowledgement, and if there is other work. */
const owedSilenceMs = 500
const workSilenceMs = 1_500

/** How long a ping may take before the peer is probed through the other hubs. */
const pingMs = 400

/** After another hub has reached the peer, the ping gets this long again, or a multiple of that probe's time. */
const patienceMinMs = 600
const patiencePerProbe = 8

/** A probe that is unanswered for this long ends its test, and the next check may begin another. */
const probeTimeoutMs = 3_000

/** A dial that no hub has got through in this time is made directly. It has outlasted a call's default timeout. */
const dialTimeoutMs = 6_000

/**
 * Where answers are late, each of these limits grows by this multiple of the delay. A test takes as many packets as
 * the call that it is for, so testing every late call would double the load of a cluster that is already behind.
 */
const limitPerDelay = 3

interface RouteWatchDependencies {
  readonly probes: Probes
  /** Returns the trunks of the working hubs other than this one. */
  othersThan(trunk: Trunk): readonly Trunk[]
  expectedDelayMs(member: NodeId): number
  /** Makes the circuit's session resume through another hub. */
  reroute(circuit: Circuit, via: Trunk): void
  /** Ends a circuit that has never been answered, and has its member dialed directly. */
  giveUp(circuit: Circuit): void
  readonly scheduler: Scheduler
}

/**
 * | state        | meaning                                                    | next                      |
 * | ------------ | ---------------------------------------------------------- | ------------------------- |
 * | `listening`  | Each check measures the circuit's silence                  | `pinged`                  |
 * | `pinged`     | A ping is on its way along the circuit                     | `probing`, `listening`    |
 * | `probing`    | The ping is late, and the other hubs, if any, are tried    | `lastChance`, `listening` |
 * | `lastChance` | Another hub has reached the peer, so the session will move | `listening`               |
 */
type State =
  | { readonly name: 'listening' | 'pinged' }
  | { readonly name: 'probing'; readonly endProbe: () => void }
  | { readonly name: 'lastChance'; readonly via: Trunk }

const listening: State = { name: 'listening' }

interface Watched {
  readonly circuit: Circuit
  state: State
  /** When the silence began, unless the peer has been heard since. */
  sinceMs: number
  /** When the latest test sent its ping. */
  pingedMs: number
  /** Ends the state. */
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
  #timer: TimerHandle | null = null

  constructor(deps: RouteWatchDependencies) {
    this.#deps = deps
  }

  /** Call this when a circuit has carried data. */
  used(circuit: Circuit): void {
    const { scheduler } = this.#deps
    const watched = this.#watched.get(circuit)
    if (watched === undefined) {
      const sinceMs = scheduler.nowMs()
      this.#watched.set(circuit, { circuit, state: listening, sinceMs, pingedMs: 0, timer: null })
      this.#timer ??= afterCoarse(scheduler, checkMs, this.#check)
    } else if (isHeardSince(circuit, watched.sinceMs)) watched.sinceMs = scheduler.nowMs()
  }

  close(): void {
    this.#timer?.cancel()
    for (const watched of this.#watched.values()) this.#enter(watched, listening)
    this.#watched.clear()
  }

  /** The only place where a state changes. @param forMs when the new state runs out */
  #enter(watched: Watched, state: State, forMs?: number): void {
    const { scheduler } = this.#deps
    if (watched.state.name === 'probing') watched.state.endProbe()
    watched.timer?.cancel()
    watched.state = state
    const runOut = (): void => {
      if (watched.state === state) this.#ranOut(watched)
    }
    // If this node was blocked, the answer is still unread when the timer fires.
    watched.timer =
      forMs === undefined ? null : scheduler.after(forMs, () => scheduler.immediate(runOut))
  }

  #ranOut(watched: Watched): void {
    const { circuit, state, pingedMs } = watched
    const isStalled = circuit.isOpen && !isHeardSince(circuit, pingedMs)
    if (isStalled && state.name === 'pinged') return this.#probe(watched)
    this.#enter(watched, listening)
    if (!isStalled || state.name !== 'lastChance') return
    circuit.trunk.isStalled = circuit.trunk.heardMs < pingedMs
    this.#deps.reroute(circuit, state.via)
  }

  readonly #check = (): void => {
    const { scheduler } = this.#deps
    const nowMs = scheduler.nowMs()
    for (const [circuit, watched] of this.#watched) {
      const isUnanswered = circuit.isOpen && circuit.heardMs === null
      const slackMs = this.#slackMs(circuit)
      if (isUnanswered && nowMs - watched.sinceMs >= dialTimeoutMs + slackMs)
        this.#deps.giveUp(circuit)
      if (watched.state.name !== 'listening') continue
      const { session, heardMs } = circuit
      const silentMs = nowMs - Math.max(watched.sinceMs, heardMs ?? 0)
      const limitMs = session?.awaitsResponse === false ? workSilenceMs : owedSilenceMs
      if (!circuit.isOpen || session?.isIdle === true) this.#watched.delete(circuit)
      else if (silentMs >= limitMs + slackMs) this.#test(watched, nowMs)
    }
    this.#timer = this.#watched.size === 0 ? null : afterCoarse(scheduler, checkMs, this.#check)
  }

  /** The peer's delay includes that of this node and of the cluster. A hub that is known to have stalled gets no slack. */
  #slackMs({ trunk, peerId }: Circuit): number {
    return trunk.isStalled ? 0 : limitPerDelay * this.#deps.expectedDelayMs(peerId)
  }

  #test(watched: Watched, nowMs: number): void {
    const { circuit } = watched
    // Other hubs may have been lost with this one, so the one that was heard last is the safest.
    const others = circuit.trunk.isStalled ? this.#deps.othersThan(circuit.trunk) : []
    const [via] = others.toSorted((one, other) => other.heardMs - one.heardMs)
    if (via !== undefined) return this.#deps.reroute(circuit, via)
    watched.pingedMs = nowMs
    circuit.ping().catch(() => undefined)
    this.#enter(watched, { name: 'pinged' }, pingMs)
  }

  #probe(watched: Watched): void {
    const { probes, othersThan, expectedDelayMs, scheduler } = this.#deps
    const { circuit } = watched
    const sentMs = scheduler.nowMs()
    // The answer to the ping may only be late, if the cluster has turned out to be slow meanwhile.
    const isSlow = sentMs - watched.pingedMs < this.#slackMs(circuit)
    const endProbe = probes.send(circuit.peerId, isSlow ? [] : othersThan(circuit.trunk), (via) => {
      const patienceMs = Math.max(
        patienceMinMs,
        patiencePerProbe * (scheduler.nowMs() - sentMs),
        2 * expectedDelayMs(circuit.trunk.peer),
      )
      this.#enter(watched, { name: 'lastChance', via }, patienceMs)
    })
    this.#enter(watched, { name: 'probing', endProbe }, probeTimeoutMs)
  }
}

function isHeardSince({ heardMs }: Circuit, sinceMs: number): boolean {
  return heardMs !== null && heardMs >= sinceMs
}
