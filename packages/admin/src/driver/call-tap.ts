import type { ControlCaller, Scheduler, TimerHandle, Tracing } from '@nodosum/kernel'
import {
  type HandlerTrace,
  type SendingTrace,
  TokenBucket,
  type TracedArrival,
  type TracedRefusal,
  type TracedSending,
} from '@nodosum/kernel/internal'
import { payloadPreview } from '../adapters/payload-preview.ts'
import type { CallsRequest } from '../core/peer-protocol.ts'
import { payloadsRemedy } from '../core/redaction.ts'
import type { RecordedCalls, TappedCall } from '../core/tapped-call.ts'
import type { AdminNode, AdminSource } from '../ports.ts'

/** The maximum number of applications tapped at once. */
const applicationsMax = 16

const noopTrace: SendingTrace & HandlerTrace = {
  headers: {},
  logFields: {},
  retried: () => undefined,
  run: (call) => call(),
  failed: () => undefined,
  ended: () => undefined,
}

/** Calls above this rate are counted but not recorded. */
const callsPerSecondMax = 500

const retainedCallsMax = 1_000

/** Recording stops after this long without a poll. */
const lingerMs = 5_000

/**
 * Records the calls that this node's applications send and handle. It is attached to messaging only while a
 * client is polling.
 */
export class CallTap implements Tracing {
  /** Whether this node's options allow any client to see payloads. */
  showsPayloads = false
  readonly #source: AdminSource
  readonly #scheduler: Scheduler
  readonly #recorders = new Map<string, CallRecorder>()
  #timer: TimerHandle | null = null

  constructor(source: AdminSource, scheduler: Scheduler) {
    this.#source = source
    this.#scheduler = scheduler
  }

  /** Returns the recorded calls, starting a recording if needed. Returns `problem` if rejected. */
  answer(request: CallsRequest): RecordedCalls | { readonly problem: string } {
    const { application, sinceMs, after, payloads } = request
    if (payloads && !this.showsPayloads) {
      return { problem: `payload access is disabled; ${payloadsRemedy}` }
    }
    let recorder = this.#recorders.get(application)
    if (recorder === undefined) {
      if (this.#recorders.size >= applicationsMax) {
        return { problem: `limit of ${applicationsMax} tapped applications reached` }
      }
      recorder = new CallRecorder(this.#source.nodeId, this.#scheduler)
      this.#recorders.set(application, recorder)
      if (this.#recorders.size === 1) this.#begin()
    }
    recorder.polledMs = this.#scheduler.nowMs()
    if (payloads) recorder.payloadsPolledMs = recorder.polledMs
    return recorder.after(sinceMs, after, payloads)
  }

  /** Like `answer`, without the payloads that the access rules hide from the peer. */
  answerPeer(
    node: AdminNode,
    request: CallsRequest,
    peer: ControlCaller,
  ): RecordedCalls | { readonly problem: string } {
    const answer = this.answer(request)
    if ('problem' in answer) return answer
    const calls = answer.calls.map((call) =>
      call.payload === undefined || node.showsPayloads(request.application, call.method, peer)
        ? call
        : { ...call, payload: '[hidden by access rules]' },
    )
    return { ...answer, calls }
  }

  close(): void {
    this.#recorders.clear()
    this.#timer?.cancel()
    this.#timer = null
    this.#source.node?.follow(null)
  }

  sending({ kind, application, method, to = null }: TracedSending): SendingTrace {
    const recorder = this.#recorders.get(application)
    if (recorder === undefined) return noopTrace
    const self = this.#source.nodeId
    const startMs = this.#scheduler.nowMs()
    const tookMs = (): number => this.#scheduler.nowMs() - startMs
    const none = { bytes: null, tookMs: null, code: null }
    if (kind !== 'message' && recorder.admits()) {
      recorder.add({ kind: 'request', method, from: self, to, ...none })
    }
    const replied = (from: string | null, code: string | null, reply?: unknown): void => {
      if (!recorder.admits()) return
      const payload = reply === undefined ? undefined : recorder.preview(reply)
      const ended = { method, from, to: self, bytes: null, tookMs: tookMs(), code, payload }
      recorder.add({ kind: 'reply', ...ended })
    }
    return {
      headers: {},
      retried: (_, node, { type }) => replied(node, type),
      ended: ({ node = null, payloadBytes = null, reply }, failure) => {
        const code = failure?.type ?? null
        if (kind !== 'message') return replied(node, code, reply)
        if (!recorder.admits()) return
        const sent = { method, from: self, to, bytes: payloadBytes, tookMs: tookMs(), code }
        recorder.add({ kind: 'send', ...sent })
      },
    }
  }

  handling({ application, method, from, payloadBytes, payload }: TracedArrival): HandlerTrace {
    const recorder = this.#recorders.get(application)
    if (recorder === undefined || !recorder.admits()) return noopTrace
    const startMs = this.#scheduler.nowMs()
    const shown = recorder.preview(payload)
    let code: string | null = null
    return {
      logFields: {},
      run: (call) => call(),
      failed: ({ type }) => {
        code = type
      },
      ended: () => {
        const tookMs = this.#scheduler.nowMs() - startMs
        // The schema rejected the payload before the handler ran.
        const kind = code === 'ERR_NODOSUM_PAYLOAD_INVALID' ? 'refused' : 'handled'
        const who = { method, from, to: this.#source.nodeId }
        recorder.add({ kind, ...who, bytes: payloadBytes, tookMs, code, payload: shown })
      },
    }
  }

  refused({ application, method, from, payloadBytes, code }: TracedRefusal): void {
    const recorder = this.#recorders.get(application)
    if (recorder === undefined || !recorder.admits()) return
    const who = { method, from, to: this.#source.nodeId }
    recorder.add({ kind: 'refused', ...who, bytes: payloadBytes, tookMs: null, code })
  }

  #begin(): void {
    this.#source.node?.follow(this)
    this.#timer = this.#scheduler.after(lingerMs, this.#dropIdleRecorders)
  }

  readonly #dropIdleRecorders = (): void => {
    const oldestMs = this.#scheduler.nowMs() - lingerMs
    for (const [application, recorder] of this.#recorders) {
      if (recorder.polledMs < oldestMs) this.#recorders.delete(application)
    }
    if (this.#recorders.size === 0) this.close()
    else this.#timer = this.#scheduler.after(lingerMs, this.#dropIdleRecorders)
  }
}

/** The most recent calls of one application on this node. */
class CallRecorder {
  /** When a client with the `payloads` scope last polled. */
  payloadsPolledMs: number = Number.NEGATIVE_INFINITY
  polledMs: number
  readonly #self: string
  readonly #scheduler: Scheduler
  readonly #sinceMs: number
  readonly #bucket: TokenBucket
  #calls: { readonly number: number; readonly call: TappedCall }[] = []
  #last = 0

  constructor(self: string, scheduler: Scheduler) {
    const nowMs = scheduler.nowMs()
    this.#self = self
    this.#scheduler = scheduler
    this.polledMs = nowMs
    this.#sinceMs = scheduler.wallMs()
    const ratePerSecond = callsPerSecondMax
    this.#bucket = new TokenBucket({ ratePerSecond, burst: callsPerSecondMax, nowMs })
  }

  /** Returns whether the rate limit allows recording this call. If not, the call is only counted. */
  admits(): boolean {
    if (this.#bucket.tryTake(this.#scheduler.nowMs())) return true
    this.#last += 1
    return false
  }

  add(call: Omit<TappedCall, 'node' | 'atMs'>): void {
    this.#last += 1
    const seen = { atMs: this.#scheduler.wallMs(), node: this.#self, ...call }
    this.#calls.push({ number: this.#last, call: seen })
    if (this.#calls.length >= 2 * retainedCallsMax)
      this.#calls = this.#calls.slice(-retainedCallsMax)
  }

  /** Returns a payload preview, or undefined if no client has asked for payloads recently. */
  preview(payload: unknown): unknown {
    const isWanted = this.#scheduler.nowMs() - this.payloadsPolledMs < lingerMs
    return isWanted ? payloadPreview(payload) : undefined
  }

  /** @param sinceMs from the previous response; if it does not match, all recorded calls are returned */
  after(sinceMs: number | null, number: number, withPayloads: boolean): RecordedCalls {
    const from = sinceMs === this.#sinceMs ? number : 0
    const calls = this.#calls
      .filter((each) => each.number > from)
      .map(({ call }) => (withPayloads ? call : { ...call, payload: undefined }))
    return { sinceMs: this.#sinceMs, calls, last: this.#last }
  }
}
