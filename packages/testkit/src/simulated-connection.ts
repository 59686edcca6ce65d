import {
  type AbortSignal,
  type ByteStream,
  type CloseReason,
  type Connection,
  type ConnectionStats,
  type HostPort,
  type NodeId,
  NodosumError,
  type PeerIdentity,
  type Random,
  type Scheduler,
  type TimerHandle,
  type TransportLimits,
} from '@nodosum/kernel'
import { BaseConnection, checkCloseCode, cutCloseReason } from '@nodosum/kernel/internal'
import { callbackFailedCode, violationCode } from './close-codes.ts'
import {
  asksForAck,
  type LinkEnd,
  type Segment,
  type SimulatedLink,
  sizeOf,
} from './simulated-link.ts'
import { SimulatedPings } from './simulated-pings.ts'
import { SimulatedStreams } from './simulated-streams.ts'

/** State shared by all connections of a simulated transport. */
export interface ConnectionShared {
  readonly scheduler: Scheduler
  readonly random: Random
  readonly limits: TransportLimits
  readonly protocol: string
  readonly chain: readonly Uint8Array[]
  /** Verifies a certificate chain. Throws a `NodosumError` if it is rejected. */
  readonly check: (chain: readonly Uint8Array[], expect: NodeId | undefined) => PeerIdentity
  readonly opened: (connection: SimulatedConnection) => void
  readonly ended: (connection: SimulatedConnection, reason: CloseReason) => void
}

/** One end of one connection. */
export interface ConnectionEnd {
  readonly role: 'dialer' | 'acceptor'
  readonly link: SimulatedLink
  readonly local: HostPort
  readonly remote: HostPort
  readonly expect?: NodeId | undefined
}

interface LocalEnd {
  readonly code: number
  readonly reason: string
  readonly error: NodosumError | null
}

type Handshake = Extract<Segment, { readonly kind: 'hello' | 'welcome' | 'finish' }>

/** Maximum number of stream segments to buffer until the handshake completes. */
const earlyMax = 65_536

/** A `Connection` that runs on simulated time. */
export class SimulatedConnection extends BaseConnection implements Connection, LinkEnd {
  readonly kind = 'simulated'
  readonly local: HostPort
  protected readonly streams: SimulatedStreams
  readonly #shared: ConnectionShared
  readonly #endpoint: ConnectionEnd
  readonly #side: 0 | 1
  readonly #peerAddress: string
  readonly #pings: SimulatedPings
  readonly #timers = new Set<TimerHandle>()
  #isTurnDue = false
  #early: Segment[] = []
  #idleTimeoutMs: number
  #lastReceivedMs: number
  #unacked = 0
  #closing: { readonly done: Promise<void>; readonly end: LocalEnd } | null = null
  readonly #traffic = { rttMs: 0, sentBytes: 0, sentPackets: 0, receivedBytes: 0, lostPackets: 0 }

  constructor(shared: ConnectionShared, endpoint: ConnectionEnd) {
    super(endpoint.role, endpoint.remote, shared.scheduler)
    const { scheduler, limits, random } = shared
    this.#shared = shared
    this.#endpoint = endpoint
    this.local = endpoint.local
    this.#peerAddress = `${endpoint.remote.host}:${endpoint.remote.port}`
    this.#side = endpoint.role === 'dialer' ? 0 : 1
    this.#lastReceivedMs = this.startedMs
    this.#idleTimeoutMs = limits.idleTimeoutMs
    this.#pings = new SimulatedPings(
      (number) => this.#send({ kind: 'ping', number }),
      () => scheduler.nowMs(),
    )
    this.streams = new SimulatedStreams({
      isDialer: endpoint.role === 'dialer',
      limits,
      random,
      segmentBytesMax: () => endpoint.link.quality.segmentBytesMax,
      send: (segment) => this.#send(segment),
      schedule: () => this.#schedule(),
      onCallbackFailed: (error) => this.#callbackFailed(error),
    })
    endpoint.link.attach(this.#side, this)
    this.#after(limits.connectTimeoutMs, () => this.#handshakeTimedOut())
    if (endpoint.role === 'dialer') this.#send(this.#handshake('hello'))
  }

  openStream(): ByteStream {
    if (this.state !== 'open') throw this.#lostError(`is ${this.state}: dial again`)
    return this.streams.open()
  }

  ping(options: { readonly signal?: AbortSignal } = {}): Promise<number> {
    if (this.state === 'open') return this.#pings.ping(options.signal)
    return Promise.reject(this.#lostError(`is ${this.state}: dial again`))
  }

  stats(): ConnectionStats {
    return {
      ...this.#traffic,
      congestionWindowBytes: 0,
      bufferedBytes: this.streams.bufferedBytes,
      streams: this.streams.size,
    }
  }

  close(reason: { readonly code?: number; readonly reason?: string } = {}): Promise<void> {
    const code = reason.code ?? 0
    checkCloseCode(code)
    if (this.#closing !== null) return this.#closing.done
    const done = this.closed.then(() => undefined)
    const end: LocalEnd = { code, reason: cutCloseReason(reason.reason ?? ''), error: null }
    this.#closing = { done, end }
    if (this.state === 'handshaking') this.abort(end)
    else if (this.state === 'open') {
      this.state = 'closing'
      this.streams.acceptsWrites = false
      this.#after(this.#shared.limits.closeTimeoutMs, () => this.abort(end))
      this.#schedule()
    }
    return done
  }

  /** Closes the connection immediately and notifies the peer. */
  abort(end: LocalEnd): void {
    if (this.state === 'closed') return
    this.#send({ kind: 'close', code: end.code, reason: end.reason })
    this.#finish({ ...end, remote: false })
  }

  /** Stops the connection silently, without running callbacks or notifying the peer. */
  kill(): void {
    this.state = 'closed'
    for (const timer of this.#timers) timer.cancel()
    this.#endpoint.link.attach(this.#side, null)
  }

  receive(segment: Segment, sentMs: number): void {
    if (this.state === 'closed') return
    this.#lastReceivedMs = this.#shared.scheduler.nowMs()
    this.#traffic.receivedBytes += sizeOf(segment)
    switch (segment.kind) {
      case 'hello':
      case 'welcome':
      case 'finish':
        this.#onHandshake(segment)
        return
      case 'refuse': {
        const words = `${this.#peerAddress} rejected this node: ${segment.words}`
        const error = new NodosumError(segment.code, words)
        this.#finish({ code: 0, reason: segment.words, remote: true, error })
        return
      }
      case 'close':
        this.#closedByPeer(segment.code, segment.reason)
        return
      case 'noise':
        return
    }
    if (asksForAck(segment)) this.#send({ kind: 'ack', sentMs })
    if (this.state !== 'handshaking') this.#receiveOpen(segment)
    else if (this.#early.length < earlyMax) this.#early.push(segment)
  }

  broken(): void {
    const error = this.#lostError('was reset by the network')
    this.#finish({ code: 0, reason: '', remote: false, error })
  }

  #receiveOpen(segment: Segment): void {
    if (this.state === 'closed') return
    switch (segment.kind) {
      case 'ack':
        this.#unacked -= 1
        this.#traffic.rttMs = this.#shared.scheduler.nowMs() - segment.sentMs
        this.#closeStep()
        return
      case 'ping':
        this.#send({ kind: 'pong', number: segment.number })
        return
      case 'pong':
        this.#pings.answer(segment.number)
        return
      case 'data':
      case 'end':
      case 'reset':
      case 'credit': {
        const violation = this.streams.receive(segment)
        if (violation === null) return
        const error = this.#lostError(`was closed: ${violation}`)
        this.abort({ code: violationCode, reason: violation, error })
      }
    }
  }

  #onHandshake(segment: Handshake): void {
    const expected = this.role === 'dialer' ? 'welcome' : this.identity === null ? segment.kind : ''
    if (this.state !== 'handshaking' || segment.kind !== expected) return
    const { protocol, check } = this.#shared
    try {
      if (segment.protocol !== protocol) {
        throw new NodosumError(
          'ERR_NODOSUM_VERSION_INCOMPATIBLE',
          `${segment.protocol} and ${protocol} have no version in common`,
        )
      }
      if (segment.kind === 'hello') {
        this.#send(this.#handshake('welcome'))
        return
      }
      this.identity = check(segment.chain, this.#endpoint.expect)
    } catch (error) {
      const { code, message } = error as NodosumError
      this.#send({ kind: 'refuse', code, words: message })
      this.#finish({ code: 0, reason: message, remote: false, error: error as NodosumError })
      return
    }
    if (segment.kind === 'welcome') this.#send(this.#handshake('finish'))
    this.#open(segment)
  }

  #open(segment: Handshake): void {
    this.state = 'open'
    this.streams.peerWindowBytes = segment.windowBytes
    this.#idleTimeoutMs = Math.min(this.#idleTimeoutMs, segment.idleTimeoutMs)
    this.#checkIdle()
    this.streams.deliver(this.#shared.opened, this as SimulatedConnection)
    for (const early of this.#early.splice(0)) this.#receiveOpen(early)
  }

  /** Sends a keep-alive on an idle connection, and closes it at the idle timeout. */
  #checkIdle(): void {
    const { limits, scheduler } = this.#shared
    const silentMs = scheduler.nowMs() - this.#lastReceivedMs
    if (silentMs >= this.#idleTimeoutMs) {
      const error = this.#lostError(`timed out after ${this.#idleTimeoutMs} ms of inactivity`)
      this.#finish({ code: 0, reason: '', remote: false, error })
      return
    }
    if (silentMs >= limits.keepAliveMs / 2) this.#send({ kind: 'alive' })
    // Wait at least 1 ms, because a tiny rounding remainder would not advance the clock.
    const nextMs = Math.max(1, Math.min(limits.keepAliveMs, this.#idleTimeoutMs - silentMs))
    this.#after(nextMs, () => this.#checkIdle())
  }

  #schedule(): void {
    if (this.#isTurnDue || this.state === 'closed' || this.state === 'handshaking') return
    this.#isTurnDue = true
    this.#after(0, () => {
      this.#isTurnDue = false
      if (!this.streams.turn()) this.#schedule()
      this.#closeStep()
    })
  }

  #closeStep(): void {
    if (this.state !== 'closing' || this.#unacked > 0 || !this.streams.isFlushed) return
    if (this.#closing !== null) this.abort(this.#closing.end)
  }

  #closedByPeer(code: number, reason: string): void {
    this.streams.deliverAll()
    const suffix = reason === '' ? '' : `: ${reason}`
    const error =
      code === 0 ? null : this.#lostError(`was closed by the peer with code ${code}${suffix}`)
    this.#finish({ code, reason, remote: true, error })
  }

  #handshakeTimedOut(): void {
    if (this.state !== 'handshaking') return
    const { connectTimeoutMs } = this.#shared.limits
    const message = `handshake with ${this.#peerAddress} timed out after ${connectTimeoutMs} ms`
    const error = new NodosumError('ERR_NODOSUM_CONNECT_TIMEOUT', message)
    this.abort({ code: 0, reason: '', error })
  }

  #callbackFailed(cause: unknown): void {
    const error = this.#lostError('was closed: a callback threw', { cause })
    this.abort({ code: callbackFailedCode, reason: '', error })
  }

  #finish(reason: CloseReason): void {
    if (this.state === 'closed') return
    this.state = 'closed'
    for (const timer of this.#timers) timer.cancel()
    this.#timers.clear()
    this.#endpoint.link.attach(this.#side, null)
    this.#pings.close(this.#lostError('closed before the ping was answered'))
    this.streams.destroyAll(reason.code)
    this.#shared.ended(this, reason)
    this.reportClosed(reason)
  }

  #send(segment: Segment): void {
    if (this.state === 'closed') return
    if (asksForAck(segment)) this.#unacked += 1
    this.#traffic.sentBytes += sizeOf(segment)
    this.#traffic.sentPackets += 1
    this.#traffic.lostPackets += this.#endpoint.link.send(this.#side, segment)
  }

  #handshake(kind: Handshake['kind']): Segment {
    const { protocol, chain, limits } = this.#shared
    const { idleTimeoutMs, streamWindowBytes } = limits
    return { kind, protocol, chain, idleTimeoutMs, windowBytes: streamWindowBytes }
  }

  #after(delayMs: number, run: () => void): void {
    const timer = this.#shared.scheduler.after(delayMs, () => {
      this.#timers.delete(timer)
      run()
    })
    this.#timers.add(timer)
  }

  #lostError(what: string, options: { readonly cause?: unknown } = {}): NodosumError {
    const message = `the connection to ${this.#peerAddress} ${what}`
    return new NodosumError('ERR_NODOSUM_CONNECTION_LOST', message, options)
  }
}
