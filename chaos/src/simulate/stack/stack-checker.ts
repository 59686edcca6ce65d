import { neverRan, neverTaken } from '../../delivery/outcome-codes.ts'
import type { RunLog } from '../cluster/run-log.ts'
import type { SimulatedProcess } from '../cluster/simulated-process.ts'
import { checkOutcome } from './check-outcome.ts'
import {
  type Asked,
  byRule,
  type Call,
  copyOf,
  describe,
  type StackProcess,
  type StackTerms,
  type Start,
  startsOf,
} from './stack-records.ts'

/** Context that a handler receives with its job. */
export interface HandlerContext {
  readonly kind: 'message' | 'request'
  readonly from: string
  readonly application: string
  readonly lane: string
  readonly messageId: string
  readonly key: string | null
}

/** Callbacks that report a handler's progress. */
export interface HandlerProgress {
  /** The handler's signal was aborted. */
  aborted(): void
  ended(how: 'done' | 'threw'): void
}

/** On a healthy network, cancellation must reach a handler within this time. */
const cancelsWithinMs = 100

/** Records calls, their outcomes and handler starts at the public API, and checks each as it is recorded. */
export class StackChecker {
  readonly log: RunLog
  readonly terms: StackTerms
  readonly processes: StackProcess[] = []
  readonly #calls = new Map<string, Call>()
  /** Message ids seen by handlers; each may start only once. */
  readonly #messageIds = new Set<string>()
  /** Sequence number of the last started message, by sender, lane and receiver. */
  readonly #order = new Map<string, number>()
  /** Unconfirmed sends waiting for buffer space, by lane and node. */
  readonly #waiting = new Map<string, number>()
  /** Number of calls without an outcome. */
  pending = 0
  /** Nodes that have had a process killed or closed. */
  readonly touched = new Set<string>()

  constructor(log: RunLog, terms: StackTerms) {
    this.log = log
    this.terms = terms
  }

  violated(invariant: string, detail: string): void {
    this.log.violated(invariant, detail)
  }

  /** Adds empty records to a new process. */
  begin(started: SimulatedProcess): StackProcess {
    const records = { calls: [], pending: new Map(), undelivered: new Map(), running: new Map() }
    const process = Object.assign(started, records)
    this.processes.push(process)
    return process
  }

  latest(id: string): StackProcess {
    return this.processes.findLast((process) => process.id === id) as StackProcess
  }

  /** Records a call. Must precede the real call, so that nothing arrives unrecorded. */
  asked(process: StackProcess, asked: Asked): Call {
    const number = process.calls.length
    const askedMs = this.log.nowMs()
    const call: Call = {
      ...asked,
      process,
      number,
      askedMs,
      answer: null,
      cancelledMs: null,
      copies: new Map(),
    }
    process.calls.push(call)
    this.#calls.set(asked.job.id, call)
    process.pending.set(asked.application, (process.pending.get(asked.application) ?? 0) + 1)
    this.pending += 1
    this.#wait(call, 1)
    return call
  }

  /** Records that the caller cancelled. */
  cancelled(call: Call): void {
    if (call.answer === null) call.cancelledMs = this.log.nowMs()
  }

  /**
   * Records the outcome reported to the caller.
   *
   * @param failed the targets that failed, if there were several
   */
  told(call: Call, answer: string, failed: readonly string[] = []): void {
    const { process, application } = call
    if (call.answer !== null) this.violated('every call has one outcome', describe(call, answer))
    call.answer = answer
    process.pending.set(application, (process.pending.get(application) ?? 0) - 1)
    this.pending -= 1
    this.#wait(call, -1)
    this.#note(call, answer)
    if (call.way !== 'broadcast' && call.way !== 'request' && call.way !== 'stream') {
      for (const node of call.to ?? [byRule]) {
        const hasFailed = failed.length === 0 || failed.includes(node)
        // When several targets fail, only the first error code is known.
        const taken = hasFailed ? takenBy(call, answer) : 'yes'
        copyOf(call, node).taken = failed.length > 1 && hasFailed ? 'maybe' : taken
      }
    }
    checkOutcome(this, call)
  }

  /** Records the outcome of one copy of a broadcast. */
  copyTold(call: Call, node: string, status: string, code: string | null): void {
    const copy = copyOf(call, node)
    const isTaken = status !== 'refused' && code !== 'ERR_NODOSUM_CANCELLED'
    copy.taken = isTaken ? 'yes' : status === 'refused' ? 'no' : 'maybe'
    this.#note(call, `${node} ${status}`)
    if (status === 'delivered' && copy.starts.length === 0) {
      this.violated(
        'a message reported as delivered has started',
        describe(call, `${node} ${status}`),
      )
    }
    if (code !== null && neverRan.has(code) && copy.starts.length > 0) {
      this.violated('a message reported as rejected never ran', describe(call, `${node} ${code}`))
    }
  }

  /** Records a handler start and returns its progress callbacks. */
  started(process: StackProcess, id: string, meeting: HandlerContext): HandlerProgress {
    const { terms } = this
    const start: Start = {
      messageId: meeting.messageId,
      at: process,
      startedMs: this.log.nowMs(),
      ended: null,
      isAborted: false,
    }
    const unseen: HandlerProgress = { aborted: () => undefined, ended: () => undefined }
    // Ignore the activity of a killed process.
    if (process.isKilled) return unseen
    const call = this.#calls.get(id)
    if (call === undefined) {
      this.violated('no phantom messages', `${process.name} received ${id}, which was never sent`)
      return unseen
    }
    this.#note(call, `started at ${process.name}`)
    this.#checkStart(call, process, meeting)
    copyOf(call, process.id).starts.push(start)
    const key = `${meeting.application} ${meeting.kind}`
    const running = (process.running.get(key) ?? 0) + 1
    process.running.set(key, running)
    const spare = meeting.kind === 'message' ? terms.lanesMax : 0
    if (running > terms.handlersMax + spare) {
      const detail = `${running} handlers of ${key} run at ${process.name}, of ${terms.handlersMax}`
      this.violated('handlers are limited', detail)
    }
    return {
      aborted: () => {
        start.isAborted = true
      },
      ended: (how) => {
        start.ended = how
        process.running.set(key, (process.running.get(key) ?? 0) - 1)
        this.#note(call, `${how} at ${process.name}`)
        const gaveUpMs = this.log.nowMs() - (call.cancelledMs ?? Number.POSITIVE_INFINITY)
        const mustHear = meeting.kind === 'request' && terms.isCalm
        if (mustHear && gaveUpMs > cancelsWithinMs && !start.isAborted) {
          const words = describe(call, `${how} at ${process.name} ${gaveUpMs} ms later`)
          this.violated('cancellation reaches the handler', words)
        }
      },
    }
  }

  undelivered(
    process: StackProcess,
    told: { messageId: string; application: string; to: string; code: string },
  ): void {
    if (process.isKilled) return
    const { messageId, application, to, code } = told
    const words = `${process.name} to ${to}: ${messageId} ${code}`
    if (process.undelivered.has(messageId)) this.violated('every message has one outcome', words)
    process.undelivered.set(messageId, { application, to, code, atMs: this.log.nowMs() })
    this.log.trace.text(words)
    if (neverRan.has(code) && this.hasStarted(messageId)) {
      this.violated('a message reported as rejected never ran', words)
    }
    if (code === 'ERR_NODOSUM_DELIVERY_UNKNOWN' && !this.mayBeUnknown(process, [to])) {
      this.violated('only a crash or a lost session makes an outcome unknown', words)
    }
  }

  /** Returns the messages of the last `withinMs` that named this node, and have not started there. */
  unstartedFor(id: string, withinMs: number): Call[] {
    return [...this.#calls.values()].filter(
      ({ way, to, askedMs, copies }) =>
        (way === 'fire' || way === 'try') &&
        to?.includes(id) === true &&
        askedMs >= this.log.nowMs() - withinMs &&
        (copies.get(id)?.starts.length ?? 0) === 0,
    )
  }

  hasStarted(messageId: string): boolean {
    return this.#messageIds.has(messageId)
  }

  /** Whether a session with these nodes may have ended. */
  mayBeUnknown(process: StackProcess, nodes: readonly string[] | null): boolean {
    if (this.terms.sessionsMayEnd || this.touched.has(process.id)) return true
    return nodes === null ? this.touched.size > 0 : nodes.some((node) => this.touched.has(node))
  }

  #checkStart(call: Call, process: StackProcess, meeting: HandlerContext): void {
    const { application, lane, from, messageId, key } = meeting
    const words = describe(call, `started at ${process.name}`)
    const isForIt = call.to === null || call.to.includes(process.id)
    const isSame =
      application === call.application && (call.way === 'request' || lane === call.lane)
    if (!isForIt || !isSame || from !== call.process.id) {
      this.violated('everything arrives where it was sent', `${words} as ${application}/${lane}`)
    }
    if (key !== call.key)
      this.violated('the routing key reaches the handler', `${words} with the key ${key}`)
    if (process.drainReport?.complete === true || process.phase === 'closed') {
      this.violated('a drained node starts nothing', words)
    }
    if (this.#messageIds.has(messageId)) {
      this.violated('a handler starts once for a message', `${words} twice as ${messageId}`)
    }
    this.#messageIds.add(messageId)
    const before = startsOf(call)
    const here = before.filter(({ at }) => at.id === process.id)
    const mayRepeat = call.way === 'request' && call.isIdempotent
    const repeated = call.way === 'request' ? before : here
    if (!mayRepeat && repeated.length > 0) {
      this.violated(
        'a handler starts once for a message',
        `${words}, and before ${before.length} times`,
      )
    }
    const isRefused = call.answer !== null && neverRan.has(call.answer)
    const isOne = call.to?.length === 1 || call.way === 'request'
    if (isRefused && isOne && !mayRepeat)
      this.violated('a message reported as rejected never ran', words)
    if (call.way !== 'request' && call.way !== 'stream') this.#checkOrder(call, process, words)
  }

  #checkOrder(call: Call, process: StackProcess, words: string): void {
    // A rerouted message keeps its place only among those of its key.
    const key = this.terms.sessionsMayEnd || this.touched.size > 0 ? call.key : null
    const lane = `${call.process.name} ${call.application} ${call.lane} ${process.name} ${key}`
    const last = this.#order.get(lane) ?? -1
    if (call.number <= last) {
      this.violated('handlers start in the order of the lane', `${words}, after number ${last}`)
    }
    this.#order.set(lane, Math.max(last, call.number))
  }

  /** Checks the limit on sends waiting for buffer space. */
  #wait(call: Call, change: 1 | -1): void {
    if (call.way !== 'fire' || call.to?.length !== 1) return
    const lane = `${call.process.name} ${call.application} ${call.lane} ${call.to[0]}`
    const waiting = (this.#waiting.get(lane) ?? 0) + change
    this.#waiting.set(lane, waiting)
    // Allow one more for the current call, which may be rejected.
    if (waiting > this.terms.waitingSendsMax + 1 + burstOfOneTurn) {
      this.violated('queues are bounded', `${waiting} sends wait on ${lane}`)
    }
  }

  #note(call: Call, what: string): void {
    this.log.trace.number(this.log.nowMs())
    this.log.trace.text(`${call.job.id} ${what}`)
  }
}

/** Calls made in one event loop turn; rejections surface only at its end. */
const burstOfOneTurn = 16

/** Infers from the reported outcome whether the message was accepted. */
function takenBy({ way }: Call, answer: string): 'yes' | 'no' | 'maybe' {
  if (neverTaken.has(answer)) return 'no'
  if (answer !== 'ERR_NODOSUM_CANCELLED') return 'yes'
  return way === 'fire' ? 'no' : 'maybe'
}
