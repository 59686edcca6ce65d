import { BoundedMap, type TableSizes } from '@nodosum/kernel'
import type { Coordinate } from '../wire/packet.ts'
import { Coordinates } from './coordinates.ts'
import type { PacketAddress } from './effects.ts'
import type { Entry } from './entry.ts'
import { IndirectProbes, nobody } from './indirect-probes.ts'
import { isGone } from './member.ts'
import type { MemberUpdates } from './member-updates.ts'
import type { NodeState } from './node-state.ts'
import { addressOf } from './outbox.ts'
import type { PortChecks } from './port-checks.ts'
import { ProbeCycle } from './probe-cycle.ts'
import type { Source } from './source.ts'
import type { Timer } from './timers.ts'

/** A probe that waits for its answer. */
interface Probe {
  readonly sequence: number
  readonly target: Entry
  readonly bootTag: number
  readonly sentMs: number
  /** Direct pings so far. */
  pings: number
  /** How many others were asked to probe as well; null before. */
  helpers: number | null
  /** How many of them said that they got no answer either. */
  nacks: number
  /** Whether the host of the target refuses connections of this node. */
  isRefused: boolean
  /** Which of the others were refused as well. */
  readonly refused: Set<string>
  readonly timer: Timer
}

/** Probes at the same time. Beyond it a member is probed at its next turn. */
const probesMax = 256
/** A node that probes for another one sends a nack after this share of the probe timeout. */
const nackShare = 0.8

/**
 * Finds members that do not answer. It probes one member in turn each period, and the next one on the
 * ring each `watchPeriodMs`, which bounds the time until a dead member is first probed. It also probes
 * suspects that this node watches. A probe pings several times and asks other members to ping, before
 * it makes the member a suspect.
 *
 * A process whose port refuses connections is unreachable, not slow. If all who probe it are refused,
 * it is declared failed at once.
 */
export class FailureDetector {
  readonly coordinates: Coordinates
  readonly cycle: ProbeCycle
  #sequence = 0
  readonly #state: NodeState
  readonly #updates: MemberUpdates
  readonly #ports: PortChecks
  readonly #probes = new BoundedMap<number, Probe>(probesMax)
  readonly #helped: IndirectProbes
  readonly #turn: Timer
  readonly #watch: Timer

  constructor(
    state: NodeState,
    updates: MemberUpdates,
    ports: PortChecks,
    random: { probes: NodeState['random']['targets']; coordinates: NodeState['random']['targets'] },
  ) {
    this.#state = state
    this.#updates = updates
    this.#ports = ports
    this.cycle = new ProbeCycle(random.probes)
    this.coordinates = new Coordinates(random.coordinates)
    this.#helped = new IndirectProbes(state, ports)
    this.#turn = state.timers.create((nowMs) => this.#probeInTurn(nowMs))
    this.#watch = state.timers.create((nowMs) => this.#probeNext(nowMs))
  }

  countTables(tables: TableSizes): void {
    tables.add('probes', this.#probes)
    this.#helped.countTables(tables)
    this.coordinates.countTables(tables)
  }

  start(nowMs: number): void {
    const { options, random } = this.#state
    this.#turn.set(nowMs + options.probePeriodMs * random.jitter.float())
    this.#watch.set(nowMs + options.watchPeriodMs * random.jitter.float())
  }

  /** A member became suspect. The members before it on the ring probe it as well. */
  checkSuspect(nowMs: number, entry: Entry): void {
    const { table, self, options } = this.#state
    if (entry.suspicion?.accusers.includes(self.hash)) return
    if (table.ring.before(entry, options.watchers).includes(self)) this.probe(nowMs, entry)
  }

  /** Pings a member whose state is disputed. Its answer says what it knows of itself. */
  ping(entry: Entry): void {
    this.#ping(entry, 0)
  }

  /** Pings an address where another process may use this node's id. */
  pingDuplicate(address: PacketAddress): void {
    const { outbox, self, table } = this.#state
    const root = table.digest.root
    this.#sequence += 1
    outbox.send(address, { kind: 'ping', probe: this.#sequence, target: self.nodeId, root })
  }

  receiveAck(nowMs: number, source: Source, sequence: number, coordinate: Coordinate | null): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) {
      const isHelped = this.#helped.answered(sequence, source)
      // It is late, but it arrived.
      if (!isHelped) this.#state.answers.answered()
      return
    }
    if (isTrusted(probe.target)) this.#state.answers.answered()
    // Another process at the same address does not answer for a dead one.
    if (!source.isProcess(probe.target.nodeId, probe.bootTag)) return
    // After several pings nobody knows which one was answered (Karn), so only a first one measures.
    if (probe.pings === 1 && coordinate !== null) {
      probe.target.coordinate = coordinate
      const isSane = this.coordinates.observe(source.nodeId, coordinate, nowMs - probe.sentMs)
      if (!isSane) this.#state.counters.poison += 1
    }
    this.#succeed(probe)
    this.#ports.learn(probe.target)
  }

  receiveIndirectAck(
    nowMs: number,
    source: Source,
    answer: { probe: number; target: string; bootTag: number },
  ): void {
    const probe = this.#probes.get(answer.probe)
    if (probe?.target.nodeId !== answer.target) return
    if (probe.bootTag === answer.bootTag) return this.#succeed(probe)
    if (answer.bootTag !== nobody) return
    probe.refused.add(source.nodeId)
    this.#checkGone(nowMs, probe, probe.helpers)
  }

  receiveNack(sequence: number): void {
    const probe = this.#probes.get(sequence)
    if (probe !== undefined) probe.nacks += 1
  }

  /** Probes a member because another one got no answer from it. */
  probeFor(
    nowMs: number,
    source: Source,
    request: { probe: number; target: string; host: string; port: number },
  ): void {
    this.#sequence += 1
    const nackMs = nackShare * this.#state.options.probeTimeoutMs
    const isTaken = this.#helped.start(nowMs, this.#sequence, source, request, nackMs)
    if (!isTaken) return
    const { outbox, table } = this.#state
    const { target, host, port } = request
    const root = table.digest.root
    outbox.send({ host, port }, { kind: 'ping', probe: this.#sequence, target, root })
  }

  /** Ends all probes: this process stood still, so missing answers say nothing about others. */
  abandonProbes(nowMs: number): void {
    for (const probe of [...this.#probes.values()]) this.#end(probe)
    this.#turn.set(nowMs + this.#state.options.probePeriodMs)
    this.#watch.set(nowMs + this.#state.options.watchPeriodMs)
  }

  stop(): void {
    for (const probe of [...this.#probes.values()]) this.#end(probe)
    this.#turn.cancel()
    this.#watch.cancel()
  }

  #probeInTurn(nowMs: number): void {
    const { options, health, table } = this.#state
    this.#turn.set(nowMs + options.probePeriodMs * health.multiplier)
    const target = this.cycle.next(table.present)
    if (target !== undefined) this.probe(nowMs, target)
  }

  #probeNext(nowMs: number): void {
    const { options, table, self } = this.#state
    // Poor health does not stretch this period. It bounds how long a member goes without a probe.
    this.#watch.set(nowMs + options.watchPeriodMs)
    // If neighbours on the ring die together, nobody else watches the one behind the first.
    const nearest = table.ring.after(self, options.watchers)
    const target = nearest.find(({ state }) => state !== 'suspect') ?? nearest[0]
    if (target !== undefined) this.probe(nowMs, target)
  }

  /** Probes a member, unless it is being probed or is gone. */
  probe(nowMs: number, target: Entry): void {
    if (target.isProbed || isGone(target.state) || this.#probes.isFull) return
    this.#sequence += 1
    const sequence = this.#sequence
    const timer = this.#state.timers.create((atMs) => this.#late(atMs, sequence))
    const probe: Probe = {
      sequence,
      target,
      bootTag: target.bootTag,
      sentMs: nowMs,
      pings: 1,
      helpers: null,
      nacks: 0,
      isRefused: false,
      refused: new Set(),
      timer,
    }
    this.#probes.set(sequence, probe)
    target.isProbed = true
    this.#state.counters.probes += 1
    this.#ping(target, sequence)
    timer.set(nowMs + this.#pingEveryMs())
  }

  /**
   * Pings again after each half of the probe timeout. After the whole timeout, stretched by local
   * health, it asks other members as well. After twice that time it makes the member a suspect.
   */
  #late(nowMs: number, sequence: number): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) return
    const timeoutMs = this.#timeoutMs()
    const failMs = probe.sentMs + 2 * timeoutMs
    // At the end those count who answered: others may have died with it.
    const isOver = nowMs >= failMs && probe.refused.size > 0
    if (this.#checkGone(nowMs, probe, isOver ? probe.nacks : probe.helpers)) return
    if (nowMs >= failMs) {
      this.#end(probe)
      return this.#fail(nowMs, probe)
    }
    if (probe.pings === 1) this.#checkPort(probe)
    probe.pings += 1
    this.#ping(probe.target, sequence)
    if (probe.helpers === null && nowMs >= probe.sentMs + timeoutMs) this.#askOthers(probe)
    probe.timer.set(Math.min(failMs, nowMs + this.#pingEveryMs()))
  }

  /** One ping has no answer. If somebody still listens there, the process is only slow. */
  #checkPort(probe: Probe): void {
    if (!probe.target.isPortReachable) return
    this.#ports.check(probe.target, (nowMs, answer) => {
      if (answer !== 'refused' || this.#probes.get(probe.sequence) !== probe) return
      probe.isRefused = true
      if (probe.helpers === null) this.#askOthers(probe)
      this.#checkGone(nowMs, probe, probe.helpers)
    })
  }

  /**
   * Declares the target failed if this node and so many others are refused.
   *
   * @param needed null before others were asked
   */
  #checkGone(nowMs: number, probe: Probe, needed: number | null): boolean {
    const { target, bootTag, refused, sentMs } = probe
    const isAgreed = probe.isRefused && needed !== null && refused.size >= needed
    if (!isAgreed || nowMs - sentMs < this.#state.options.probeTimeoutMs) return false
    if (target.bootTag !== bootTag || isGone(target.state) || target.linkActiveMs > sentMs) {
      return false
    }
    this.#end(probe)
    this.#state.counters.refusals += 1
    this.#updates.fail(nowMs, target)
    return true
  }

  #fail(nowMs: number, { target, bootTag, helpers, nacks }: Probe): void {
    const { counters, health, options, table } = this.#state
    counters.probesFailed += 1
    if (target.bootTag !== bootTag || isGone(target.state)) return
    const accusers = target.suspicion?.accusers.length ?? 0
    const asked = helpers ?? 0
    // If others got no answer either, or there are none, this says nothing about the health of this
    // node.
    if (accusers === 0 && table.size > 2) health.probeFailed(asked, Math.max(0, asked - nacks))
    if (target.isAliveByTraffic(nowMs, options.probePeriodMs)) {
      counters.vetoes += 1
      return
    }
    if (this.#updates.accuse(nowMs, target)) this.#announce(target)
  }

  /** Tells the suspect and its watchers at once. All others hear by gossip. */
  #announce(target: Entry): void {
    const { table, outbox, options, self } = this.#state
    const statement = target.stateStatement
    for (const entry of [target, ...table.ring.before(target, options.watchers)]) {
      if (entry !== self) outbox.send(entry, { kind: 'gossip' }, [statement])
    }
  }

  #askOthers(probe: Probe): void {
    const { table, options, outbox, random } = this.#state
    probe.helpers = 0
    const address = addressOf(probe.target)
    if (address === undefined) return
    const canHelp = (entry: Entry): boolean => entry !== probe.target && entry.state === 'alive'
    const helpers = table.pick(random.targets, options.indirectProbes, canHelp)
    probe.helpers = helpers.length
    const { sequence, target } = probe
    for (const helper of helpers) {
      const body = {
        kind: 'pingRequest',
        probe: sequence,
        target: target.nodeId,
        ...address,
      } as const
      outbox.send(helper, body)
    }
  }

  /** A ping to a suspect carries the suspicion, so that it can refute at once (Lifeguard). */
  #ping(target: Entry, sequence: number): void {
    const { outbox, table } = this.#state
    const isWell = isTrusted(target)
    if (isWell) this.#state.answers.sent()
    const suspicion = isWell ? [] : [target.stateStatement]
    const root = table.digest.root
    const body = { kind: 'ping', probe: sequence, target: target.nodeId, root } as const
    outbox.send(target, body, suspicion)
  }

  #succeed(probe: Probe): void {
    this.#end(probe)
    this.#state.health.probeSucceeded()
  }

  #end(probe: Probe): void {
    probe.timer.cancel()
    probe.target.isProbed = false
    this.#probes.delete(probe.sequence)
  }

  /** Poor health does not stretch this: the longer timeout is used for more pings. */
  #pingEveryMs(): number {
    return this.#state.options.probeTimeoutMs / 2
  }

  #timeoutMs(): number {
    return this.#state.options.probeTimeoutMs * this.#state.health.multiplier
  }
}

/** Whether nobody suspects it. */
function isTrusted({ state }: Entry): boolean {
  return state === 'alive' || state === 'draining'
}
