import { NodosumError } from '@nodosum/kernel'
import type { ByteReader } from '@nodosum/kernel/internal'
import type { Environment } from '../environment/environment.ts'
import type { IncomingLane, OutgoingLane } from '../ports.ts'
import type { PeerChannel } from '../session/peer-channel.ts'
import {
  type DrainFrame,
  type DrainStage,
  decodeDrainFrame,
  drainFrame,
  encodeDrainFrame,
  type LaneMark,
} from '../wire/drain-frames.ts'
import { envelopeBit } from '../wire/envelope.ts'

/** How long a drain waits for a peer that does not respond. It outlasts an ordinary pause of that process. */
const silentMs = 5_000

/** How long a client gets to reconnect. */
const catchUpMs = 1_500

/** A lane that stays empty for this long has no more messages waiting behind its window. */
const refillMs = 50

type Marks = ReadonlyMap<number, LaneMark>

const noMarks: Marks = new Map()

/** What an agreement needs to know of the user applications' lanes in its session. */
export interface DrainedLanes {
  /** Whether messages have arrived and wait for a handler. */
  hasBacklog(): boolean
  /** The last call that each incoming lane has started or rejected. */
  taken(): Marks
  /** The last call of each outgoing lane that has calls in flight. */
  sent(): Marks
  /** The lanes with replies or stream items that a close could cut off. */
  responding(): readonly OutgoingLane[]
  /** Called when the peer has started or undone its drain. */
  peerChanged(isDraining: boolean): void
}

/** Agrees with the peer of one session on the last calls that a draining node takes. See decision 0069. */
export class DrainAgreement {
  readonly #channel: PeerChannel
  readonly #lanes: DrainedLanes
  readonly #deps: Environment
  /** The stage that the peer has been told. */
  #told: DrainStage = 'serving'
  #round = 0
  /** The calls that are taken because the peer has not confirmed yet. */
  #takes: 'all' | 'messages' | 'marked' = 'marked'
  #waitsUntilMs = 0
  /** Whether the last review found a backlog, which may have lasted until now. */
  #hadBacklog = false
  /** Null until the peer has confirmed the latest round. */
  #marks: Marks | null = null
  /** The last frame of each responding lane when the drain was done. */
  #responses: (readonly [OutgoingLane, number])[] = []
  #awaySinceMs: number | null = null
  /** Set once the peer is closing. */
  #peerTaken: Marks | null = null

  constructor(channel: PeerChannel, lanes: DrainedLanes, deps: Environment) {
    this.#channel = channel
    this.#lanes = lanes
    this.#deps = deps
  }

  /** Whether the peer drains too, or is this node. */
  get isPeerDraining(): boolean {
    return this.#deps.drain.stageOf(this.#channel.session.peer) !== 'serving'
  }

  /** Whether this node takes a call although it rejects new work. */
  readonly owes = (lane: IncomingLane, sequence: number, bits: number): boolean => {
    this.tell()
    this.#deps.idleWatch.notify()
    const isOwed = this.#isOwed(lane, sequence, bits)
    // The handler may not be tracked, and may make a call before the next review.
    if (
      isOwed &&
      !(this.isPeerDraining && (lane.kind === 'messages' || (bits & envelopeBit.nested) !== 0))
    )
      this.#deps.drain.isNestedOnly = false
    return isOwed
  }

  #isOwed({ stream, kind }: IncomingLane, sequence: number, bits: number): boolean {
    const { stage, isAnnounced } = this.#deps.drain
    if (stage !== 'finishing') return false
    if (this.#takes === 'all' || this.#channel.session.closed) return true
    const mark = this.#marks?.get(stream)
    if (mark !== undefined && sequence <= mark.sequence + mark.queued) return true
    if (kind !== 'messages')
      return isAnnounced && this.isPeerDraining && (bits & envelopeBit.nested) !== 0
    // A sender that knows of the drain chooses this node only if there is no other.
    return this.#takes === 'messages' || (isAnnounced && (bits & envelopeBit.reroutable) !== 0)
  }

  /** Tells the peer this node's stage, if that has changed. An idle connection is not reopened just for a drain. */
  tell(): void {
    const { session } = this.#channel
    const { stage, isAnnounced } = this.#deps.drain
    if (stage === this.#told || session.closed) return
    if (this.#told === 'serving' && session.isPeerAway === true && !session.needsConnection) return
    const wasSilent = this.#marks === null
    const responding = stage === 'done' && !wasSilent ? this.#lanes.responding() : []
    this.#responses = responding.map((lane) => [lane, lane.frames ?? 0])
    this.#awaySinceMs = null
    this.#ask(stage === 'finishing' && isAnnounced ? 'all' : 'marked')
  }

  /** Call this when the notice ends. Messages that have arrived since the peer confirmed may still be waiting. */
  cutOff(): void {
    this.tell()
    if (this.#takes === 'marked' && this.#lanes.hasBacklog()) this.#ask('messages')
  }

  /** Call this after each notification of a drain. Returns whether the drain must still wait for the peer. */
  review(): boolean {
    const { session } = this.#channel
    const nowMs = this.#deps.scheduler.nowMs()
    this.tell()
    const standing = this.#standing(nowMs)
    if (standing === 'gone') {
      this.giveUp()
      const message = `${session.peer} has ended, and this node is draining`
      const details = { isOrderly: true }
      session.end(new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message, { details }))
    }
    // Without a mark, only an empty lane shows that nothing else waits in the sender's buffer.
    const hasBacklog = this.#takes !== 'marked' && this.#lanes.hasBacklog()
    if (hasBacklog || this.#hadBacklog)
      this.#waitsUntilMs = Math.max(this.#waitsUntilMs, nowMs + refillMs)
    this.#hadBacklog = hasBacklog
    const isInTime = nowMs < this.#waitsUntilMs
    if (!isInTime) this.#takes = 'marked'
    if (standing !== 'present') return false
    if (this.#told === 'done')
      return isInTime && this.#responses.some(([one, last]) => (one.acknowledgedFrames ?? 0) < last)
    if (this.#marks !== null) return this.#lacksMarkedCalls()
    return this.#takes !== 'marked'
  }

  /** Call this when the drain stops waiting for the peer. Calls that it has announced and not delivered are lost. */
  giveUp(): void {
    if (this.#lacksMarkedCalls()) this.#deps.drain.refused += 1
  }

  #lacksMarkedCalls(): boolean {
    const taken = this.#lanes.taken()
    return [...(this.#marks ?? [])].some(([stream, { sequence }]) => {
      const last = taken.get(stream)?.sequence
      // An unknown lane may have been refused, or closed since.
      return last === undefined
        ? this.#deps.scheduler.nowMs() < this.#waitsUntilMs
        : last < sequence
    })
  }

  /** Call this once this node starts no more calls, so that the peer can send the others elsewhere. */
  closing(): void {
    if (this.#channel.session.isPeerAway === true) return
    this.#send(drainFrame.closing, { round: 0, stage: 'done', marks: this.#lanes.taken() })
  }

  /** Returns the last call of a lane that the peer may have started, or null if it has not said so. */
  lastTakenByPeer(stream: number): number | null {
    return this.#peerTaken && (this.#peerTaken.get(stream)?.sequence ?? 0)
  }

  /** Call this when the session has ended. The peer could no longer undo its drain here, so gossip decides. */
  ended(): void {
    if (this.#peerTaken === null) this.#peerEntered('serving')
  }

  received(type: number, reader: ByteReader): void {
    const frame = decodeDrainFrame(reader)
    if (frame === null) return this.#channel.broken(`malformed control frame of type ${type}`)
    if (type === drainFrame.routed) {
      if (frame.round !== this.#round) return
      this.#marks = frame.marks
      this.#takes = 'marked'
      return
    }
    if (type === drainFrame.closing) this.#peerTaken = frame.marks
    this.#peerEntered(frame.stage)
    if (frame.stage === 'finishing')
      this.#send(drainFrame.routed, { ...frame, marks: this.#lanes.sent() })
  }

  #peerEntered(stage: DrainStage): void {
    if (this.#deps.drain.peerEntered(this.#channel.session, stage))
      this.#lanes.peerChanged(stage !== 'serving')
  }

  #ask(takes: 'all' | 'messages' | 'marked'): void {
    const { drain, scheduler } = this.#deps
    this.#takes = takes
    this.#marks = null
    this.#told = drain.stage
    this.#waitsUntilMs = scheduler.nowMs() + silentMs
    this.#send(drainFrame.drain, { round: ++this.#round, stage: drain.stage, marks: noMarks })
  }

  /** An `absent` peer is not waited for, but may return. */
  #standing(nowMs: number): 'present' | 'absent' | 'gone' {
    const { directory } = this.#deps
    const { peer, isPeerAway, isUnreachable } = this.#channel.session
    if (directory.isPresent(peer)) return isUnreachable === true ? 'absent' : 'present'
    // A member that has left ends its session itself, after its last messages.
    if (directory.bootId?.(peer) !== undefined)
      return directory.isGone?.(peer) === true ? 'gone' : 'absent'
    // The only sign of a killed client is that it does not reconnect.
    this.#awaySinceMs = isPeerAway === true ? (this.#awaySinceMs ?? nowMs) : null
    if (this.#awaySinceMs === null) return 'present'
    return nowMs - this.#awaySinceMs < catchUpMs ? 'absent' : 'gone'
  }

  #send(type: number, frame: DrainFrame): void {
    const { session } = this.#channel
    if (session.closed) return
    const body = encodeDrainFrame(frame)
    const at = session.controlFrame(type, body.length)
    session.control.buffer.set(body, at)
  }
}
