import type { NodeId } from '@nodosum/kernel'
import { BoundedMap, type TableSizes } from '@nodosum/kernel/internal'
import type { Coordinate } from '../wire/packet.ts'
import { Coordinates } from './coordinates.ts'
import type { PacketAddress } from './effects.ts'
import type { Entry } from './entry.ts'
import { IndirectProbes, refusedBootTag } from './indirect-probes.ts'
import type { Liveness } from './liveness.ts'
import { addressOf, isDown, isTrusted } from './member.ts'
import type { MemberUpdates } from './member-updates.ts'
import type { NodeState } from './node-state.ts'
import type { PortChecks } from './port-checks.ts'
import { ProbeCycle } from './probe-cycle.ts'
import { SentPings } from './sent-pings.ts'
import type { Source } from './source.ts'
import type { Timer } from './timers.ts'

/** A probe in flight. */
interface Probe {
  readonly sequence: number
  readonly target: Entry
  readonly bootTag: number
  readonly sentMs: number
  /** The number of direct pings sent. */
  pings: number
  /** The number of members asked to probe indirectly, or null if none has been asked yet. */
  helpers: number | null
  /** The number of indirect probes that returned a nack. */
  nacks: number
  /** Whether the target's host refuses TCP connections from this node. */
  isRefused: boolean
  /** Whether the target's host accepts them. */
  isOpen: boolean
  /** Whether the target seems slow rather than unreachable, so that more pings would only add to its work. */
  isWaiting: boolean
  /** The members whose indirect probes also found the target's TCP port closed. */
  readonly refused: Set<string>
  readonly timer: Timer
}

/** Maximum number of concurrent probes. At the limit, further members are skipped until the next cycle. */
const probesMax = 256
/** An indirect probe sends a nack after this fraction of the probe timeout. */
const nackShare = 0.8
/**
 * From this cluster size on, the watch probe shares a wake-up with a round-robin probe. In a smaller cluster
 * both often have the same target, which is probed sooner if they are apart.
 */
const sharedWakeUpMembersMin = 6
/** A shared watch probe waits this fraction of a probe period for the round-robin timer, which drifts. */
const driftShare = 0.02
/**
 * Once the view has been the same for this many probes, only one round-robin probe in `restingProbes` is sent.
 * The others go to the successor on the ring, which then needs no watch probes and is found dead as soon.
 */
const stableProbes = 20
const restingProbes = 10
/** This many watchers keep probing a slow suspect, so that they notice if it is killed. */
const slowWatchers = 2
/** Beyond this many members, each further such number adds a probe period to the wait for a busy member's ack. */
const patienceMembers = 32
const patiencePeriodsMax = 3

/**
 * Detects unresponsive members. Each period, this node probes one member in round-robin order, or mostly its
 * successor while nothing changes. Every `watchPeriodMs` it also probes its successor on the ring, which bounds the time until a dead member is
 * first probed. It also probes the suspects that it watches. A member becomes suspect only after several
 * direct and indirect pings have gone unanswered.
 *
 * A process whose port refuses connections is unreachable rather than slow. If it refuses connections from
 * all probing nodes, it is declared failed immediately.
 */
export class FailureDetector {
  readonly coordinates: Coordinates
  readonly cycle: ProbeCycle
  /** Called when a probe has succeeded only through another member. */
  onIndirectAck: ((target: Entry) => void) | null = null
  /** When an ack last took longer than the probe timeout. */
  #lateAckMs = Number.NEGATIVE_INFINITY
  #startedMs = Number.POSITIVE_INFINITY
  /** The table's revision, and the number of round-robin probes that were due since it or this node's health changed. */
  #stable = { revision: 0, probes: 0 }
  readonly #pings = new SentPings()
  readonly #state: NodeState
  readonly #updates: MemberUpdates
  readonly #ports: PortChecks
  readonly #liveness: Liveness
  readonly #probes = new BoundedMap<number, Probe>(probesMax)
  readonly #indirect: IndirectProbes
  readonly #cycleTimer: Timer
  readonly #watchTimer: Timer

  constructor(
    state: NodeState,
    updates: MemberUpdates,
    ports: PortChecks,
    liveness: Liveness,
    random: { probes: NodeState['random']['targets']; coordinates: NodeState['random']['targets'] },
  ) {
    this.#state = state
    this.#updates = updates
    this.#ports = ports
    this.#liveness = liveness
    this.cycle = new ProbeCycle(random.probes)
    this.coordinates = new Coordinates(random.coordinates)
    this.#indirect = new IndirectProbes(state, ports)
    this.#cycleTimer = state.timers.create((nowMs) => this.#probeRoundRobin(nowMs))
    this.#watchTimer = state.timers.create((nowMs) => this.#probeNext(nowMs))
  }

  /** When the next round-robin probe is due. It is in the past while none is scheduled. */
  get nextProbeMs(): number {
    return this.#cycleTimer.isSet ? this.#cycleTimer.dueMs : Number.NEGATIVE_INFINITY
  }

  countTables(tables: TableSizes): void {
    tables.add('probes', this.#probes)
    this.#indirect.countTables(tables)
    this.coordinates.countTables(tables)
  }

  joined(nowMs: number, entry: Entry): void {
    this.cycle.add(entry)
    entry.isLateJoiner = nowMs - this.#startedMs > this.#state.options.probePeriodMs
  }

  start(nowMs: number): void {
    this.#startedMs = nowMs
    const { options, random } = this.#state
    this.#cycleTimer.set(nowMs + options.probePeriodMs * random.jitter.float())
    this.#watchTimer.set(nowMs + options.watchPeriodMs * random.jitter.float())
  }

  /** Probes a newly suspected member if this node is one of that member's predecessors on the ring. */
  checkSuspect(nowMs: number, entry: Entry): void {
    if (entry.suspicion?.accusers.includes(this.#state.self.hash)) return
    if (this.#state.watches(entry)) this.probe(nowMs, entry)
  }

  /** Probes a member that has been suspect for long. A slow one is left to its nearest watchers. */
  checkOverdue(nowMs: number, entry: Entry): void {
    const isSlow = entry.suspicion?.isExtended === true || this.#liveness.isSlow(nowMs, entry)
    if (!isSlow || this.#state.watches(entry, slowWatchers)) this.probe(nowMs, entry)
  }

  /** Pings a member whose state peers disagree on, so that the member itself reports its state. */
  ping(nowMs: number, entry: Entry): void {
    this.#ping(nowMs, entry, 0)
  }

  /** Pings an address at which another process may be using this node's id. */
  pingDuplicate(nowMs: number, address: PacketAddress): void {
    const { packetQueue, self, table } = this.#state
    const root = table.digest.root
    packetQueue.send(address, {
      kind: 'ping',
      probe: this.#pings.add(nowMs),
      target: self.nodeId,
      root,
    })
  }

  receiveAck(nowMs: number, source: Source, sequence: number, coordinate: Coordinate | null): void {
    const ping = this.#pings.get(sequence)
    if (source.entry !== undefined) this.#recordAck(nowMs, source.entry, ping?.sentMs)
    const probe = this.#probes.get(ping?.probe ?? sequence)
    if (probe === undefined) {
      const isHelped = this.#indirect.answered(sequence, source)
      // A late ack still counts as delivered.
      if (!isHelped) this.#state.answers.answered()
      return
    }
    if (isTrusted(probe.target)) this.#state.answers.answered()
    // Ignore an ack from a different process at the same address.
    if (!source.isProcess(probe.target.nodeId, probe.bootTag)) return
    // Karn's algorithm: after a retransmission the ack is ambiguous, so sample only the first ping.
    if (probe.pings === 1 && coordinate !== null) {
      probe.target.coordinate = coordinate
      const isSane = this.coordinates.observe(source.nodeId, coordinate, nowMs - probe.sentMs)
      if (!isSane) this.#state.counters.poison += 1
    }
    this.#succeed(probe)
    this.#ports.learn(nowMs, probe.target, (atMs, answer) => {
      // Another ping tells a blocked port from a process that has ended since its ack.
      if (answer !== 'open') this.probe(atMs, probe.target)
    })
  }

  receiveIndirectAck(
    nowMs: number,
    source: Source,
    answer: { probe: number; target: string; bootTag: number },
  ): void {
    const probe = this.#probes.get(answer.probe)
    if (probe?.target.nodeId !== answer.target) return
    if (probe.bootTag === answer.bootTag) {
      this.onIndirectAck?.(probe.target)
      return this.#succeed(probe)
    }
    if (answer.bootTag !== refusedBootTag) return
    probe.refused.add(source.nodeId)
    this.#checkGone(nowMs, probe, probe.helpers)
  }

  receiveNack(sequence: number): void {
    const probe = this.#probes.get(sequence)
    if (probe !== undefined) probe.nacks += 1
  }

  /** Performs an indirect probe on behalf of another member. */
  probeFor(
    nowMs: number,
    source: Source,
    request: { probe: number; target: string; host: string; port: number },
  ): void {
    const sequence = this.#pings.add(nowMs)
    const nackMs = nackShare * this.#state.options.probeTimeoutMs
    const isTaken = this.#indirect.start(nowMs, sequence, source, request, nackMs)
    if (!isTaken) return
    const { packetQueue, table } = this.#state
    const { target, host, port } = request
    const root = table.digest.root
    const entry = table.get(target as NodeId)
    if (entry?.excludedAs) return
    const suspicion = entry?.state === 'suspect' ? [entry.stateUpdate] : []
    packetQueue.send({ host, port }, { kind: 'ping', probe: sequence, target, root }, suspicion)
  }

  /** Cancels all probes after this process has stalled, because missing acks then prove nothing. */
  abandonProbes(nowMs: number): void {
    for (const probe of [...this.#probes.values()]) this.#end(probe)
    this.#cycleTimer.set(nowMs + this.#state.options.probePeriodMs)
    this.#watchTimer.set(nowMs + this.#state.options.watchPeriodMs)
  }

  stop(): void {
    for (const probe of [...this.#probes.values()]) this.#end(probe)
    this.#cycleTimer.cancel()
    this.#watchTimer.cancel()
  }

  #probeRoundRobin(nowMs: number): void {
    const { options, health, table } = this.#state
    this.#cycleTimer.set(nowMs + options.probePeriodMs * health.multiplier)
    if (this.#isResting()) return this.#probeNext(nowMs, driftShare * options.probePeriodMs)
    const target = this.cycle.next(table.present)
    if (target !== undefined) this.probe(nowMs, target)
    const { probePeriodMs, watchPeriodMs } = options
    const isShared = table.size >= sharedWakeUpMembersMin && watchPeriodMs % probePeriodMs === 0
    if (isShared && this.#watchTimer.dueMs < nowMs + probePeriodMs) {
      this.#probeNext(nowMs, driftShare * probePeriodMs)
    }
  }

  /** Counts a round-robin probe that is due, and returns whether the successor gets it instead. */
  #isResting(): boolean {
    const { health, table } = this.#state
    const { revision } = table
    if (revision !== this.#stable.revision || health.score > 0)
      this.#stable = { revision, probes: 0 }
    const probes = ++this.#stable.probes
    return probes > stableProbes && probes % restingProbes !== 0
  }

  #probeNext(nowMs: number, slackMs = 0): void {
    const { options, table, self } = this.#state
    // This period is not scaled by local health, because it bounds how long a member goes without a probe.
    this.#watchTimer.set(nowMs + options.watchPeriodMs + slackMs)
    // Skip suspects. Otherwise, if two ring neighbours die together, no node would watch the second one.
    const nearest = table.ring.after(self, options.watchers)
    const target = nearest.find(({ state }) => state !== 'suspect') ?? nearest[0]
    if (target !== undefined) this.probe(nowMs, target)
  }

  /** Probes a member, unless a probe is in flight or the member is gone. */
  probe(nowMs: number, target: Entry): void {
    if (target.isProbed || isDown(target.state) || this.#probes.isFull) return
    const sequence = this.#pings.add(nowMs)
    const timer = this.#state.timers.create((atMs) => this.#onTimeout(atMs, sequence))
    const probe: Probe = {
      sequence,
      target,
      bootTag: target.bootTag,
      sentMs: nowMs,
      pings: 1,
      helpers: null,
      nacks: 0,
      isRefused: false,
      isOpen: false,
      isWaiting: false,
      refused: new Set(),
      timer,
    }
    this.#probes.set(sequence, probe)
    target.isProbed = true
    this.#state.counters.probes += 1
    target.unansweredSinceMs ??= nowMs
    this.#ping(nowMs, target, sequence)
    timer.set(nowMs + this.#pingEveryMs())
  }

  /**
   * Repeats the ping every half probe timeout. Indirect probes start after one timeout (scaled by local
   * health), and the member is marked as suspect after two.
   */
  #onTimeout(nowMs: number, sequence: number): void {
    const probe = this.#probes.get(sequence)
    if (probe === undefined) return
    const timeoutMs = this.#timeoutMs()
    const failMs = probe.sentMs + 2 * timeoutMs
    // At the deadline, count only the helpers that responded: the others may have died with the target.
    const isOver = nowMs >= failMs && probe.refused.size > 0
    if (this.#checkGone(nowMs, probe, isOver ? probe.nacks : probe.helpers)) return
    if (nowMs >= failMs) {
      const lateMs = failMs + this.#patienceMs(probe)
      if (nowMs < lateMs) return probe.timer.set(lateMs)
      this.#end(probe)
      return this.#fail(nowMs, probe)
    }
    if (probe.isWaiting) return probe.timer.set(failMs)
    if (probe.pings === 1) this.#checkPort(probe)
    probe.pings += 1
    this.#ping(nowMs, probe.target, this.#pings.add(nowMs, sequence))
    if (probe.helpers === null && nowMs >= probe.sentMs + timeoutMs) this.#probeIndirectly(probe)
    probe.timer.set(Math.min(failMs, nowMs + this.#pingEveryMs()))
  }

  /**
   * How much longer to wait for a member whose port is open. A suspicion and its refutation reach every member, so in
   * a large cluster they cost enough CPU time to make further members late (benchmark `cold-100`).
   */
  #patienceMs({ isOpen, target }: Probe): number {
    const { options, table } = this.#state
    if (!isOpen || !isTrusted(target)) return 0
    const periods = Math.max(0, Math.min(patiencePeriodsMax, table.size / patienceMembers - 1))
    return Math.floor(periods * options.probePeriodMs)
  }

  /** Probes the TCP port after the first unanswered ping. An open port means that the process is only slow. */
  #checkPort(probe: Probe): void {
    const { target } = probe
    if (target.portAccess === 'blocked') return
    this.#ports.check(target, (nowMs, answer) => {
      if (this.#probes.get(probe.sequence) !== probe) return
      const isSlow = target.state === 'suspect' || this.#liveness.isSlow(nowMs, target)
      probe.isOpen = answer === 'open'
      probe.isWaiting = probe.isOpen && isSlow && this.#state.answers.tries === 1
      if (answer !== 'refused' || !this.#ports.provesFailure(target)) return
      probe.isRefused = true
      if (probe.helpers === null) this.#probeIndirectly(probe)
      this.#checkGone(nowMs, probe, probe.helpers)
    })
  }

  /**
   * Declares the target failed if it refuses connections from this node and from `needed` helpers.
   *
   * @param needed null until helpers have been asked
   */
  #checkGone(nowMs: number, probe: Probe, needed: number | null): boolean {
    const { target, bootTag, refused, sentMs } = probe
    const isAgreed = probe.isRefused && needed !== null && refused.size >= needed
    if (!isAgreed || nowMs - sentMs < this.#state.options.probeTimeoutMs) return false
    if (target.bootTag !== bootTag || isDown(target.state) || target.linkActiveMs > sentMs) {
      return false
    }
    this.#end(probe)
    this.#state.counters.refusals += 1
    this.#updates.fail(nowMs, target)
    return true
  }

  #fail(nowMs: number, { target, bootTag, helpers, nacks, isOpen, isWaiting }: Probe): void {
    const { counters, health, options, table } = this.#state
    counters.probesFailed += 1
    if (target.bootTag !== bootTag || isDown(target.state)) return
    const accusers = target.suspicion?.accusers.length ?? 0
    const asked = helpers ?? 0
    // Blame this node's health only if the cluster has a third member and no member suspects the target yet.
    if (accusers === 0 && table.size > 2 && !isWaiting) {
      health.probeFailed(asked, Math.max(0, asked - nacks))
    }
    const unansweredMs = nowMs - (target.unansweredSinceMs ?? nowMs)
    const isAlive = target.isAliveByTraffic(nowMs, options.probePeriodMs)
    if (isAlive || (isOpen && this.#liveness.awaitsAck(nowMs, target, unansweredMs))) {
      counters.vetoes += 1
      return
    }
    if (this.#updates.accuse(nowMs, target)) this.#announce(target)
  }

  /** Notifies the suspect and its watchers directly. All other members learn by gossip. */
  #announce(target: Entry): void {
    const { table, packetQueue, options, self } = this.#state
    const update = target.stateUpdate
    for (const entry of [target, ...table.ring.before(target, options.watchers)]) {
      if (entry !== self) packetQueue.send(entry, { kind: 'gossip' }, [update])
    }
  }

  #probeIndirectly(probe: Probe): void {
    const { table, options, packetQueue, random } = this.#state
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
      packetQueue.send(helper, body)
    }
  }

  /** Pings to a suspect carry the suspicion, so the suspect can refute at once (Lifeguard's buddy system). */
  #ping(nowMs: number, target: Entry, sequence: number): void {
    const { packetQueue, table, delays } = this.#state
    const isHealthy = isTrusted(target)
    // A ping that waits at a slow member is not lost, and must not cause more retransmissions.
    const mayWait =
      nowMs - this.#lateAckMs < delays.memoryMs && this.#liveness.isSlow(nowMs, target)
    if (isHealthy && !mayWait) this.#state.answers.sent()
    const suspicion = isHealthy ? [] : [target.stateUpdate]
    const root = table.digest.root
    const body = { kind: 'ping', probe: sequence, target: target.nodeId, root } as const
    packetQueue.send(target, body, suspicion)
  }

  /** @param sentMs when the ping was sent; undefined if it is unknown */
  #recordAck(nowMs: number, entry: Entry, sentMs: number | undefined): void {
    entry.unansweredSinceMs = null
    if (sentMs === undefined) return
    // The member has read the accusation without refuting it. Such an ack must not keep views apart forever.
    const accusedMs = entry.suspicion?.startedMs ?? entry.sinceMs
    if (!isTrusted(entry) && sentMs >= accusedMs) return
    entry.ackedMs = Math.floor(nowMs)
    if (entry.state === 'failed') entry.contradictedMs ??= nowMs
    if (nowMs - sentMs >= this.#state.options.probeTimeoutMs) this.#lateAckMs = nowMs
    this.#liveness.recordDelay(nowMs, entry, nowMs - sentMs)
    if (isTrusted(entry)) this.#ports.acked(entry)
  }

  #succeed(probe: Probe): void {
    this.#end(probe)
    probe.target.unansweredSinceMs = null
    this.#state.health.probeSucceeded()
  }

  #end(probe: Probe): void {
    probe.timer.cancel()
    probe.target.isProbed = false
    this.#probes.delete(probe.sequence)
  }

  /** The ping interval ignores local health, so an unhealthy node sends more pings before timing out. */
  #pingEveryMs(): number {
    return this.#state.options.probeTimeoutMs / 2
  }

  #timeoutMs(): number {
    return this.#state.options.probeTimeoutMs * this.#state.health.multiplier
  }
}
